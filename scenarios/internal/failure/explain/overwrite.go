package explain

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"schism/scenarios/internal/observe/copies"
	"schism/sim"
)

// overwrite is the step at which a server that had the newer value of a conflict has gone back to the older state.
type overwrite struct {
	// stored is the step at which the server got the newer value, or nil.
	step, stored *event
	// remark describes the change.
	remark string
	// isCertain is false if the step may only have copied the older value, as a compaction does.
	isCertain bool
}

// findOverwrite returns the overwrite on the server of last, up to that step, or nil. It uses the most direct evidence
// that the run has: the fields of the server, its files, or the messages that it has received.
func (c *conflict) findOverwrite(last *event) *overwrite {
	inMemory := c.overwriteInMemory(last)
	inFiles := c.overwriteInFiles(last)
	switch {
	case inMemory != nil && (inFiles == nil || inMemory.step.Kind != sim.Start):
		return inMemory
	case inFiles != nil:
		return inFiles
	}
	return c.overwriteByMessage(last)
}

// theOlder and backToOlder name c.older in a remark. They claim an order only if the run shows one.
func (c *conflict) theOlder() string {
	if c.isUnordered() {
		return c.older.String()
	}
	return "the older " + c.older.String()
}

func (c *conflict) backToOlder() string {
	if c.isUnordered() {
		return "to " + c.older.String()
	}
	return "back to " + c.older.String()
}

// overwriteInMemory returns the step since which a field that had the newer value has the older one, or none. After a
// deletion, that is a field that had the older value before.
func (c *conflict) overwriteInMemory(last *event) *overwrite {
	all := c.memories[last.Node]
	if len(all) == 0 {
		return nil
	}
	if c.older == nil {
		return c.erasureInMemory(all)
	}
	for _, path := range c.lastMemory(last).older {
		i := sinceWhen(all, hasOlderAt(path))
		o := &overwrite{step: all[i].step, stored: c.storedIn(all[:i], path), isCertain: all[i].step.Kind != sim.Start,
			remark: fmt.Sprintf("this sets %s %s", path, c.backToOlder())}
		hadOlder := slices.ContainsFunc(all[:i], hasOlderAt(path))
		switch {
		case c.newer == nil && hadOlder && o.step.Seq > c.update.CallSeq:
			return o
		case o.stored == nil || slices.Contains(all[i].newer, path):
		case slices.Contains(all[i-1].newer, path):
			o.remark = fmt.Sprintf("this changes %s from %s %s", path, c.newer, c.backToOlder())
			return o
		default:
			return o
		}
	}
	return nil
}

// erasureInMemory returns the step since which a field that had the newer value is empty or gone, or since which a
// collection lacks that value.
//
// Servers also keep a value in fields for the operation at hand, and clear these later. So a field does not count if
// the end of the update clears it, or if other fields still have the value. One with the key of the read in its path
// counts in spite of other fields, since a log may keep every value.
//
// Of several such steps the last one counts, since the earlier ones may only have cleared a cache.
func (c *conflict) erasureInMemory(all []memory) (last *overwrite) {
	final := all[len(all)-1]
	key := strconv.Quote(copies.Parse(c.read.Input).Key)
	var paths []string
	for _, m := range all {
		paths = append(paths, m.newer...)
	}
	slices.Sort(paths)
	for _, path := range slices.Compact(paths) {
		i := sinceWhen(all, func(m memory) bool {
			return !slices.Contains(m.newer, path) && (c.isCollection() || !slices.Contains(m.refilled, path))
		})
		stored := c.storedIn(all[:i], path)
		if i == len(all) || stored == nil {
			continue
		}
		step := all[i].step
		isKeptElsewhere := len(all[i].newer) > 0 || len(final.newer) > 0
		isTemporary := c.endsUpdate(step) || isKeptElsewhere && !strings.Contains(path, key)
		if isTemporary || last != nil && last.step.Seq >= step.Seq {
			continue
		}
		last = &overwrite{step: step, stored: stored, remark: "this clears " + path, isCertain: step.Kind != sim.Start}
		if slices.Contains(all[i-1].newer, path) {
			last.remark = fmt.Sprintf("this removes %s from %s", c.newer, path)
		}
	}
	return last
}

// storedIn returns the first step after which the field path has the newer value, or nil. A field that gets it only
// during the read does not count, since it probably collects the replies for that read.
func (c *conflict) storedIn(all []memory, path string) *event {
	for _, m := range all {
		if m.step.Seq < c.read.CallSeq && slices.Contains(m.newer, path) {
			return m.step
		}
	}
	return nil
}

// sinceWhen returns the index from which on all memories are accepted.
func sinceWhen(all []memory, accept func(memory) bool) int {
	i := len(all)
	for i > 0 && accept(all[i-1]) {
		i--
	}
	return i
}

// endsUpdate reports whether e has led to the answer to the write of the newer value, or to the update.
func (c *conflict) endsUpdate(e *event) bool {
	steps := c.wayOfUpdate()
	if returned := c.Happening(c.newer.write.ReturnSeq); returned != nil {
		steps = append(steps, c.answerOf(returned))
	}
	return slices.Contains(steps, e)
}

// overwriteInFiles returns the write that has brought the older value back after the update. It is certain only if its
// step has received that value.
func (c *conflict) overwriteInFiles(last *event) *overwrite {
	ofOlder := c.writesUpTo(c.older, last)
	ofNewer := c.writesUpTo(c.newer, last)
	w := c.returningWrite(ofOlder, ofNewer)
	if w == nil {
		return nil
	}
	o := &overwrite{step: c.Happening(w.head)}
	o.isCertain = o.step.receives(c.older)
	o.remark = fmt.Sprintf("this writes %s to %s", c.theOlder(), shortPath(c.finalName(w)))
	if w != ofOlder[0] {
		o.remark += " again"
	}
	if c.newer != nil {
		o.remark += ", after " + c.newer.String()
		o.stored = c.Happening(ofNewer[0].head)
	}
	return o
}

// returningWrite returns the write of the older value that has undone the update, or nil. Its arguments are the writes
// of one server with each value.
//
// A log keeps both values, so their order counts: the result is the first write of the older value after the last one
// of the newer value. But if a server writes all of its log or state each time, the older value has never been gone.
// Such a write counts only if it has more copies of the older value than the previous one, and these follow or replace
// the newer value. If it merely lacks the newer value, that is a loss, which fate.go finds.
func (c *conflict) returningWrite(ofOlder, ofNewer []*fileWrite) *fileWrite {
	var kept *fileWrite // a write of the older value in the same task as the last one of the newer value
	for _, w := range ofOlder {
		switch last := len(ofNewer) - 1; {
		case c.newer == nil && w.seq >= c.update.ReturnSeq:
			return w
		case last < 0:
		case w.number > ofNewer[last].number && (kept == nil || kept.head == w.head):
			return w
		case w.head == ofNewer[last].head:
			kept = w
		}
	}
	for i := len(ofNewer) - 1; i > 0; i-- {
		before, now := ofNewer[i-1].Data, ofNewer[i].Data
		if slices.Contains(ofOlder, ofNewer[i]) && c.older.count(now) > c.older.count(before) &&
			(c.newer.precedes(c.older, now) || c.newer.count(now) < c.newer.count(before)) {
			return ofNewer[i]
		}
	}
	return nil
}

// count returns the number of times that data has v in plain text.
func (v *value) count(data []byte) int { return bytes.Count(data, []byte(v.text)) }

// precedes reports whether the last copy of v in data lies before the last copy of other.
func (v *value) precedes(other *value, data []byte) bool {
	return bytes.LastIndex(data, []byte(v.text)) < bytes.LastIndex(data, []byte(other.text))
}

// overwriteByMessage returns the last request with the older value that has followed those with the newer one, on a
// server whose fields and files do not show the older value. Only the source of the answer counts, since nothing else
// proves that a server has stored the value that it has received.
func (c *conflict) overwriteByMessage(last *event) *overwrite {
	isVisible := len(c.lastMemory(last).older) > 0 || c.writesUpTo(c.older, last) != nil
	isSource := last == c.consulted[0] && (len(c.consulted) == 1 || !c.isFromReplies())
	if isVisible || !isSource {
		return nil
	}
	ofNewer := slices.DeleteFunc(c.arrivals(c.newer, last), (*event).isReply)
	ofOlder := slices.DeleteFunc(c.arrivals(c.older, last), (*event).isReply)
	if len(ofNewer) == 0 || len(ofOlder) == 0 {
		return nil
	}
	stored, step := ofNewer[len(ofNewer)-1], ofOlder[len(ofOlder)-1]
	if step.Seq <= stored.Seq || c.startBefore(last) > stored.Seq {
		return nil
	}
	return &overwrite{step: step, stored: stored, isCertain: true,
		remark: fmt.Sprintf("this brings it %s after %s", c.theOlder(), c.newer)}
}

// repetitionBehind returns the step with which the repetition of the older value began, and adds a remark to it. It
// follows the messages with that value back from the step e, and takes the first of them whose receiver had got the
// value before. It returns nil if there is none, as after a message that was only late.
func (c *conflict) repetitionBehind(e *event) *event {
	if all := c.arrivals(c.older, e); len(all) > 0 {
		e = all[len(all)-1] // the message may have waited in a queue
	}
	var origin, first *event
	way := c.triggers(e, 0)
	for _, step := range way {
		if !step.receives(c.older) {
			break
		}
		if earlier := c.sameArrivalBefore(step, way); earlier != nil {
			origin, first = step, earlier
		}
	}
	if origin == nil {
		return nil
	}
	text := fmt.Sprintf("%s already got %s at %s", origin.Node, c.older, first.At)
	if sender := c.Happening(origin.SentBy); sender != nil && sender.Kind == sim.Timeout && !origin.duplicate {
		text += fmt.Sprintf(", and %s has sent it again on a timer", sender.Node)
	}
	origin.remark("%s", text)
	return origin
}

// sameArrivalBefore returns the first step at which the node of e has received the older value in a message of the same
// kind. The steps in way do not count, since one request may pass through a server twice.
func (c *conflict) sameArrivalBefore(e *event, way []*event) *event {
	for _, earlier := range c.arrivals(c.older, e) {
		if earlier.kindOfMessage() == e.kindOfMessage() && !slices.Contains(way, earlier) {
			return earlier
		}
	}
	return nil
}
