package explain

import (
	"slices"

	"schism/sim"
)

// damage holds the steps that show what has become of an update that an answer has missed.
type damage struct {
	// steps has the most important step first. Each of support helps to understand one of them.
	steps, support []*event
	// servers lists the servers whose last restart may matter, the most likely first.
	servers []sim.NodeID
	// isOverwritten is set if a running server has replaced the update by an older state.
	isOverwritten bool
	// isErased is set if that state has no value at all.
	isErased bool
	// hasUpdates is set if the steps are the updates before the final reads.
	hasUpdates bool
}

// findDamage returns the damage behind the violation. It is empty unless the violation is an answer that has missed an
// update or shows one twice, or final reads that differ.
//
// On the servers from which the answer came, the update was overwritten, or lost in a restart, or received and not
// used, or it has not arrived in time. The first of these that the run shows counts. In the last two cases the servers
// may be right, and the mistake lies in the replies that were counted.
func (q *inquiry) findDamage() (d damage) {
	c := q.findConflict()
	q.probeMemory(c)
	if c == nil && q.violation.Subkind == duplicatedUpdate && len(q.values()) > 0 {
		return q.findSecondCopy()
	}
	if c == nil {
		return q.followUpdates()
	}
	isLost := false
	for _, last := range c.consulted {
		if c.addOverwrite(&d, last) || c.addRestart(&d, last) {
			isLost = true
			break
		}
	}
	if !d.isOverwritten && !q.hasLogs && c.newer != nil {
		rounds := c.shortRounds()
		d.steps = append(d.steps, rounds...)
		if !isLost {
			c.addMissedUpdate(&d, len(rounds) > 0)
		}
	}
	d.steps = withoutNil(d.steps)
	d.support = withoutNil(d.support)
	return d
}

// duplicatedUpdate is the subkind of an answer that shows an update more often than it was written.
const duplicatedUpdate = "duplicate"

// findSecondCopy returns the damage behind a value that an answer of a shrunk run shows twice. It is the first step at
// which a server receives and writes the value for the second time, with the step at which it first did. Both messages
// must be of one kind, since a protocol with two phases rightly stores a value in each of them.
func (q *inquiry) findSecondCopy() (d damage) {
	shown := q.valuesIn(q.report.Judged().Cause)
	if !q.isShrunk() || q.hasLogs || len(shown) != 1 {
		return d
	}
	v := shown[0]
	var stores []*event
	for _, w := range q.writesOf(v) {
		e := q.Happening(w.head)
		if e == nil || e.Seq > q.violation.Seq || !e.receives(v) || slices.Contains(stores, e) {
			continue
		}
		for _, first := range stores {
			if first.Node == e.Node && first.Seq < e.Seq && first.kindOfMessage() == e.kindOfMessage() {
				e.remark("so %s receives and writes %s again, as it did at %s", e.Node, v, first.At)
				d.steps = []*event{e, first}
				return d
			}
		}
		stores = append(stores, e)
	}
	return d
}

// addOverwrite adds the overwrite on the server of last, and reports whether there is one.
func (c *conflict) addOverwrite(d *damage, last *event) bool {
	o := c.findOverwrite(last)
	if o == nil || !o.isCertain && (c.hasLogs || c.isUndoneAt(last)) {
		return false
	}
	o.step.remark("%s", o.remark)
	d.steps = append(d.steps, o.step)
	d.servers = append(d.servers, last.Node)
	d.isOverwritten = o.isCertain
	d.isErased = c.older == nil
	if o.step.Kind == sim.Start {
		d.steps = append(d.steps, c.lastFileWith(last))
		d.support = append(d.support, o.stored)
	} else if origin := c.repetitionBehind(o.step); origin != nil {
		d.steps = append(d.steps, origin)
		d.servers = append(d.servers, origin.Node)
	} else {
		d.servers = append(d.servers, c.serversBehind(o.step)...)
		d.support = append(d.support, o.stored)
	}
	return true
}

// isUndoneAt reports whether a power failure has undone the last write of the newer value on the server of last.
func (c *conflict) isUndoneAt(last *event) bool {
	writes := c.writesUpTo(c.newer, last)
	if len(writes) == 0 {
		return false
	}
	start := c.undoneAt(writes[len(writes)-1], c.newer)
	return start != nil && start.Seq <= last.Seq
}

// serversBehind returns the servers whose messages have led to the step e, the first sender first.
func (c *conflict) serversBehind(e *event) (servers []sim.NodeID) {
	for _, step := range slices.Backward(c.triggers(e, 0)) {
		servers = append(servers, step.Node)
	}
	return servers
}

// addRestart reports whether the server of last has restarted since it got the newer value. It then adds the step at
// which the server has written the value to a file, or should have.
func (c *conflict) addRestart(d *damage, last *event) bool {
	had := c.arrivals(c.newer, last)
	writes := c.writesUpTo(c.newer, last)
	if len(writes) > 0 {
		had = append(had, c.Happening(writes[0].head))
	}
	start := c.startBefore(last)
	isLater := func(e *event) bool { return e.Seq >= start }
	if c.hasLogs || len(had) == 0 || slices.ContainsFunc(had, isLater) || c.holdsNewer(last) {
		return false
	}
	stored := had[len(had)-1]
	if i := slices.IndexFunc(had, c.mayStore); i >= 0 && len(writes) == 0 {
		stored = had[i]
	}
	d.servers = append(d.servers, last.Node)
	d.steps = append(d.steps, c.lastFileWith(last), stored)
	return true
}

// lastFileWith returns the step at which the machine of last has replaced or removed its last file with the newer
// value, with a remark. It returns nil if a file may still have the value.
func (c *conflict) lastFileWith(last *event) *event {
	files := map[string]bool{}
	var erasing *fileWrite
	for _, w := range c.writes {
		switch {
		case c.newer == nil || w.node != last.Node || w.seq > last.Seq:
		case c.newer.isWrittenBy(w):
			files[w.Name] = true
		case w.clears && files[w.Name]:
			delete(files, w.Name)
			erasing = w
		}
	}
	if erasing == nil || len(files) > 0 {
		return nil
	}
	e := c.Happening(erasing.head)
	e.remark("this removes %s from %s", c.newer, erasing.Name)
	return e
}

// events returns all steps of d.
func (d *damage) events() []*event { return slices.Concat(d.steps, d.support) }

// withoutNil removes nil from a list of events.
func withoutNil(events []*event) []*event {
	return slices.DeleteFunc(events, func(e *event) bool { return e == nil })
}
