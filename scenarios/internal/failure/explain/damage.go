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
	// writers lists those of steps that have left the files on which a start fails.
	writers []*event
	// storers lists the functions that the fate of the missed value names.
	storers []string
	// missed is the value of the update, or nil.
	missed *value
	// localRead is the end of the local read that has missed the update, or nil.
	localRead *event
	// isOverwritten is set if a running server has replaced the update by an older state.
	isOverwritten bool
	// isUnordered is set if that state is not known to be older; see conflict.isUnordered.
	isUnordered bool
	// isErased is set if that state has no value at all.
	isErased bool
	// hasUpdates is set if the steps are the updates before the final reads.
	hasUpdates bool
}

// findDamage returns the damage behind the violation. It is empty unless the violation is an answer that has missed an
// update or shows one twice, final or local reads that differ, or a start that fails.
//
// On the servers from which the answer came, the update was overwritten, or lost, or received and not used, or it
// has not arrived in time. The first of these that the run shows counts. In the last two cases the servers may be
// right, and the mistake lies in the replies that were counted.
func (q *inquiry) findDamage() (d damage) {
	c := q.findConflict()
	q.probeMemory(c)
	if c == nil && q.violation.Subkind == duplicatedUpdate && len(q.values()) > 0 {
		return q.findSecondCopy()
	}
	if writers := q.writersBeforeFailedStart(); writers != nil {
		return damage{steps: writers, writers: writers, servers: []sim.NodeID{q.violation.Node}}
	}
	if c == nil {
		return q.followUpdates()
	}
	d.missed = c.newer
	if c.isLocal {
		d.localRead = q.Happening(c.read.ReturnSeq)
	}
	isLost := false
	for _, last := range c.consulted {
		if c.addOverwrite(&d, last) || c.addFate(&d, last) {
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
	if o == nil || !o.isCertain && (c.hasLogs || c.fateAt(c.newer, last).isUndone()) {
		return false
	}
	o.step.remark("%s", o.remark)
	d.steps = append(d.steps, o.step)
	d.servers = append(d.servers, last.Node)
	d.isOverwritten = o.isCertain
	d.isUnordered = c.isUnordered()
	d.isErased = c.older == nil
	if o.step.Kind == sim.Start {
		d.steps = append(d.steps, c.Happening(c.fateAt(c.newer, last).lostAt()))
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

// serversBehind returns the servers whose messages have led to the step e, the first sender first.
func (c *conflict) serversBehind(e *event) (servers []sim.NodeID) {
	for _, step := range slices.Backward(c.triggers(e, 0)) {
		servers = append(servers, step.Node)
	}
	return servers
}

// addFate reports whether the server of last has lost its copy of the newer value, or has restarted since it got that
// value. It then adds the loss, and the step at which the server has written the value to a file, or should have.
func (c *conflict) addFate(d *damage, last *event) bool {
	f := c.fateAt(c.newer, last)
	isLost := f.loss != nil && !c.followsElection(f)
	if c.hasLogs || !isLost && !f.hasRestarted || c.holdsNewer(last) {
		return false
	}
	d.servers = append(d.servers, last.Node)
	if isLost && f.loss.Op != opStart { // the start is a step anyway
		d.steps = append(d.steps, c.Happening(f.loss.seq))
	}
	if f.first != nil {
		d.steps = append(d.steps, c.Happening(f.first.head))
	} else if i := slices.IndexFunc(f.arrivals, c.mayStore); i >= 0 {
		d.steps = append(d.steps, f.arrivals[i])
	} else if len(f.arrivals) > 0 {
		d.steps = append(d.steps, f.arrivals[len(f.arrivals)-1])
	}
	return true
}

// events returns all steps of d.
func (d *damage) events() []*event { return slices.Concat(d.steps, d.support) }

// withoutNil removes nil from a list of events.
func withoutNil(events []*event) []*event {
	return slices.DeleteFunc(events, func(e *event) bool { return e == nil })
}
