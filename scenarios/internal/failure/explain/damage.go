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
	isLost := slices.ContainsFunc(c.consulted, func(last *event) bool {
		return c.addOverwrite(&d, last) || c.addRestart(&d, last)
	})
	if !d.isOverwritten && !q.hasLogs && c.newer != nil {
		rounds := c.shortRounds()
		d.steps = append(d.steps, rounds...)
		if !isLost && (len(rounds) > 0 || !c.addUnusedReply(&d)) && !c.addRefusal(&d) {
			c.addAbsence(&d)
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
		if e == nil || e.seq > q.violation.Seq || !e.receives(v) || slices.Contains(stores, e) {
			continue
		}
		for _, first := range stores {
			if first.Node == e.Node && first.seq < e.seq && first.kindOfMessage() == e.kindOfMessage() {
				e.remark("so %s receives and writes %s again, as it did at %s", e.Node, v, first.at)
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
	if o.step.kind == sim.Start {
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
	return start != nil && start.seq <= last.seq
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
	isLater := func(e *event) bool { return e.seq >= start }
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

// holdsNewer reports whether a field of the server of last is known to hold the newer value after that step.
func (c *conflict) holdsNewer(last *event) bool {
	all := c.memories[last.Node]
	return len(all) > 0 && len(all[len(all)-1].newer) > 0
}

// lastFileWith returns the step at which the machine of last has replaced or removed its last file with the newer
// value, with a remark. It returns nil if a file may still have the value.
func (c *conflict) lastFileWith(last *event) *event {
	files := map[string]bool{}
	var erasing *fileWrite
	for _, w := range c.writes {
		switch {
		case c.newer == nil || w.node != last.Node || w.seq > last.seq:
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
	e.remark("this removes %s from %s, its last file with that value", c.newer, erasing.Name)
	return e
}

// addUnusedReply adds a reply with the newer value that the answering server has received during the read, and reports
// whether there is one.
func (c *conflict) addUnusedReply(d *damage) bool {
	for _, e := range c.arrivals(c.newer, c.answer) {
		if e.seq < c.requestOfRead() || !e.isReply() || c.Happening(e.SentBy).SentBy < c.requestOfRead() {
			continue
		}
		e.remark("so it has %s before it answers %s", c.newer, c.read.Client)
		d.steps = append(d.steps, e)
		for _, step := range c.triggers(c.answer, e.seq) {
			if step.Node == e.Node && step.kindOfMessage() == e.kindOfMessage() {
				d.steps = append(d.steps, step)
			}
		}
		return true
	}
	return false
}

// addRefusal adds the step at which the source of the answer has received the newer value, which it then has not used.
// It reports whether there is one. The step at which the server got the older value shows what it has compared.
func (c *conflict) addRefusal(d *damage) bool {
	last := c.consulted[0]
	arrivals := slices.DeleteFunc(c.arrivals(c.newer, last), func(e *event) bool { return !c.mayStore(e) })
	if len(arrivals) == 0 || len(c.hops) == 0 && c.asksOthers() && last.seq == c.answer.seq && c.holdsNewer(last) {
		return false
	}
	e := arrivals[max(0, slices.IndexFunc(arrivals, func(e *event) bool { return e.wrote }))]
	source, path := c.sourceOfOlder(last)
	isWritten := c.writesUpTo(c.newer, last) != nil
	switch {
	case source != nil && source.seq < e.seq && path != "":
		e.remark("%s stays %s", path, c.older)
	case e.wrote && !isWritten && c.writesUpTo(c.older, last) != nil:
		e.remark("the data does not include %s", c.newer)
	}
	d.steps = append(d.steps, e)
	d.support = append(d.support, source)
	d.servers = append(append(d.servers, last.Node), c.serversBehind(e)...)
	return true
}

// mayStore reports whether the server of e, which receives the newer value, is meant to store it in that step.
func (c *conflict) mayStore(e *event) bool { return !e.isReply() && (e.wrote || !c.passesOn(e)) }

// passesOn reports whether the step e sends the newer value to a server.
func (c *conflict) passesOn(e *event) bool {
	for i := e.seq + 1; i <= c.answer.seq; i++ {
		if next := &c.Events[i]; next.SentBy == e.seq && !next.Node.IsClient() && !next.isReply() &&
			next.receives(c.newer) {
			return true
		}
	}
	return false
}

// sourceOfOlder returns the step at which the server of last got the older value, or nil. path is a field that has held
// the value since, or "".
func (c *conflict) sourceOfOlder(last *event) (step *event, path string) {
	if all := c.memories[last.Node]; len(all) > 0 && len(all[len(all)-1].older) > 0 {
		path = all[len(all)-1].older[0]
		return all[sinceWhen(all, func(m memory) bool { return slices.Contains(m.older, path) })].step, path
	}
	if writes := c.writesUpTo(c.older, last); writes != nil {
		return c.Happening(writes[0].head), ""
	}
	for _, e := range slices.Backward(c.arrivals(c.older, last)) {
		if e.seq < c.requestOfRead() {
			return e, ""
		}
	}
	return nil, ""
}

// addAbsence adds the steps that show why the source of the answer has not got the newer value in time: a message of
// the update is lost, or is late, or does not bring the value. A server with a cache, for example, may get only a
// notice. The step at which it got the older value then matters too.
func (c *conflict) addAbsence(d *damage) {
	last := c.consulted[0]
	if len(c.hops) == 0 && c.asksOthers() {
		return // no single server is the source
	}
	d.servers = append(d.servers, last.Node)
	news, lost := c.newsFor(last.Node)
	switch {
	case lost != nil && (news == nil || news.seq > last.seq):
		d.steps = append(d.steps, c.showLoss(*lost, lost.text()))
	case news == nil:
	case news.seq > last.seq:
		news.remark("this is too late for the operation of %s", c.read.Client)
		d.steps = append(d.steps, news)
	default:
		d.steps = append(d.steps, news)
	}
	if source, path := c.sourceOfOlder(last); source == nil {
		d.support = append(d.support, c.earlierAnswer())
	} else if source.seq < c.requestOfRead() {
		if path != "" {
			source.remark("this sets %s to %s", path, c.older)
		}
		d.steps = append(d.steps, source)
	}
}

// earlierAnswer returns the return of the last earlier operation that has got the wrong answer from the same server, or
// nil. The server may have kept that answer.
func (c *conflict) earlierAnswer() (last *event) {
	for _, op := range c.report.History {
		returned := c.Happening(op.ReturnSeq)
		if op.ReturnSeq < c.read.CallSeq && c.returns[op.ReturnSeq].text == c.returns[c.read.ReturnSeq].text &&
			returned.from == c.answer.Node {
			last = returned
		}
	}
	return last
}

// newsFor returns the first step at which the server n hears of the newer value from another server, and the first
// such message that is lost. Either may be nil. A message counts if it has the value, or if its sender has just stored
// the value.
func (c *conflict) newsFor(n sim.NodeID) (news *event, lost *loss) {
	hasStored := map[uint64]bool{}
	for _, w := range c.writesOf(c.newer) {
		if w.node != n && c.Events[w.head].receives(c.newer) {
			hasStored[w.head] = true
		}
	}
	isOfUpdate := func(sentBy uint64) bool {
		e := c.Happening(sentBy)
		return e != nil && c.isServerStep(e) && e.Node != n &&
			(hasStored[c.taskOf(e).seq] || len(hasStored) == 0 && e.receives(c.newer))
	}
	for i := c.newer.write.CallSeq; i < uint64(len(c.Events)) && news == nil; i++ {
		e := &c.Events[i]
		if e.Node == n && !e.from.IsClient() && c.receivesMessage(e) && !e.isReply() &&
			(e.receives(c.newer) || isOfUpdate(e.SentBy)) {
			news = e
		}
	}
	for i, l := range c.faults.lost {
		if l.to == n && l.sentBy >= c.newer.write.CallSeq && l.sentBy < c.answer.seq &&
			(c.newer.isIn([]byte(l.content)) || isOfUpdate(l.sentBy)) {
			return news, &c.faults.lost[i]
		}
	}
	return news, nil
}

// events returns all steps of d.
func (d *damage) events() []*event { return slices.Concat(d.steps, d.support) }

// withoutNil removes nil from a list of events.
func withoutNil(events []*event) []*event {
	return slices.DeleteFunc(events, func(e *event) bool { return e == nil })
}
