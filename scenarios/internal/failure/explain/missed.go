package explain

import (
	"slices"

	"schism/sim"
)

// addMissedUpdate adds the steps that show why an answer lacks an update that no server has lost. The newer value came
// in a reply that the server has not used, or in a message that it has not stored, or it has not arrived in time. If
// hasShortRound is set, a step already shows that the server has used too few replies.
func (c *conflict) addMissedUpdate(d *damage, hasShortRound bool) {
	if !hasShortRound && c.addUnusedReply(d) {
		return
	}
	if !c.addRefusal(d) {
		c.addAbsence(d)
	}
}

// addUnusedReply adds a reply with the newer value that the answering server has received during the read, and reports
// whether there is one.
func (c *conflict) addUnusedReply(d *damage) bool {
	for _, e := range c.arrivals(c.newer, c.answer) {
		if e.Seq < c.requestOfRead() || !e.isReply() || c.Happening(e.SentBy).SentBy < c.requestOfRead() {
			continue
		}
		e.remark("so it has %s before it answers %s", c.newer, c.read.Client)
		d.steps = append(d.steps, e)
		for _, step := range c.triggers(c.answer, e.Seq) {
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
	if len(arrivals) == 0 && c.isLocal { // a follower that polls gets its updates in replies
		arrivals = c.arrivals(c.newer, last)
	}
	// A server that has stored the value, and then answers from the replies of others, has not refused it.
	isOutvoted := c.isFromReplies() && last.Seq == c.answer.Seq && c.holdsNewer(last)
	if len(arrivals) == 0 || isOutvoted {
		return false
	}
	e := arrivals[max(0, slices.IndexFunc(arrivals, func(e *event) bool { return e.Wrote }))]
	source, path := c.sourceOfOlder(last)
	if source != nil && source.Seq < e.Seq && path != "" {
		e.remark("%s stays %s", path, c.older)
	}
	d.steps = append(d.steps, e)
	d.support = append(d.support, source)
	d.servers = append(d.servers, last.Node)
	d.servers = append(d.servers, c.serversBehind(e)...)
	return true
}

// mayStore reports whether the server of e, which receives the newer value, is meant to store it in that step.
func (c *conflict) mayStore(e *event) bool { return !e.isReply() && (e.Wrote || !c.passesOn(e)) }

// passesOn reports whether the step e sends the newer value to a server.
func (c *conflict) passesOn(e *event) bool {
	for i := e.Seq + 1; i <= c.answer.Seq; i++ {
		if next := &c.Events[i]; next.SentBy == e.Seq && !next.Node.IsClient() && !next.isReply() &&
			next.receives(c.newer) {
			return true
		}
	}
	return false
}

// sourceOfOlder returns the step at which the server of last got the older value, or nil. path is a field that has held
// the value since, or "".
func (c *conflict) sourceOfOlder(last *event) (step *event, path string) {
	if paths := c.lastMemory(last).older; len(paths) > 0 {
		all := c.memories[last.Node]
		return all[sinceWhen(all, hasOlderAt(paths[0]))].step, paths[0]
	}
	if writes := c.writesUpTo(c.older, last); writes != nil {
		return c.Happening(writes[0].head), ""
	}
	for _, e := range slices.Backward(c.arrivals(c.older, last)) {
		if e.Seq < c.requestOfRead() {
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
	if c.isFromReplies() {
		return
	}
	d.servers = append(d.servers, last.Node)
	news, lost := c.newsFor(last.Node)
	switch {
	case news != nil && news.Seq <= last.Seq:
		d.steps = append(d.steps, news)
	case lost != nil:
		d.steps = append(d.steps, c.showLoss(*lost, lost.text()))
	case news != nil:
		news.remark("this is too late for the operation of %s", c.read.Client)
		d.steps = append(d.steps, news)
	}
	source, path := c.sourceOfOlder(last)
	if source == nil {
		d.support = append(d.support, c.earlierAnswer())
	} else if source.Seq < c.requestOfRead() {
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
			returned.From == c.answer.Node {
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
			(hasStored[c.taskOf(e).Seq] || len(hasStored) == 0 && e.receives(c.newer))
	}
	for i := c.newer.write.CallSeq; i < uint64(len(c.Events)) && news == nil; i++ {
		e := &c.Events[i]
		if e.Node == n && !e.From.IsClient() && c.receivesMessage(e) && !e.isReply() &&
			(e.receives(c.newer) || isOfUpdate(e.SentBy)) {
			news = e
		}
	}
	for i, l := range c.Losses {
		if l.To == n && l.SentBy >= c.newer.write.CallSeq && l.SentBy < c.answer.Seq &&
			(c.newer.isIn([]byte(l.Content)) || isOfUpdate(l.SentBy)) {
			return news, (*loss)(&c.Losses[i])
		}
	}
	return news, nil
}
