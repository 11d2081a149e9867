package harness

import (
	"fmt"
	"slices"

	"schism/checker/model"
	"schism/sim"
)

// This file has the behaviour of the default client under recorded.ReadBack. A crash in the middle of an update can
// damage the value of its key, and the next update of that key would repair it unseen. So a client reads such a key in
// place of updating it, until some read has had an answer. The final reads see a key that no client updates again.
//
// As with rechecks, [Case.Literal] writes the replaced operations into the workload.

// isOnInEveryLine returns the value of a setting that only the runs of every-line and their cases have.
func (h *host) isOnInEveryLine(name string) bool {
	r := &h.Run
	isNewEveryLine := h.scenario.tools.Lines != nil && (!r.replays || r.isOfNewFile)
	return (isNewEveryLine || r.isGiven(name)) && Record(r, name, "true") == "true"
}

// readBacks holds the state that the clients of a run share for this.
type readBacks struct {
	// crashes counts the stalls that are known to have ended with a crash.
	crashes int
	// restarts grows whenever a server ends or starts.
	restarts int
	// owed holds the texts of the reads that have had no answer since.
	owed []string
}

// countCrashes updates b.crashes, and reports whether it has grown.
func (b *readBacks) countCrashes(w *sim.World) bool {
	restarts := 0
	for _, n := range w.View().Servers() {
		restarts += 2 * w.View().Incarnation(n)
		if !w.View().Up(n) {
			restarts++
		}
	}
	if restarts == b.restarts { // World.Result copies the history, which is too slow for each step
		return false
	}
	b.restarts = restarts

	before := b.crashes
	b.crashes = 0
	for _, stall := range w.Result().Stalls {
		if stall.Crashed {
			b.crashes++
		}
	}
	return b.crashes > before
}

// noticeCrashes adds the keys of the open updates to the owed reads, if a server has crashed in a stall. Each step of
// a client begins with it, so no operation has begun or ended since that crash.
func (c *readyClient) noticeCrashes() {
	s := c.script.stage
	if s == nil || !(s.readsBack || s.yields) || !s.back.countCrashes(s.world) {
		return
	}

	for _, op := range s.view.History() {
		if op.Return == sim.Never && c.service.isInput(op.Input) {
			for _, read := range c.readsOf(op.Input) {
				s.back.owed = append(s.back.owed, fmt.Sprint(read))
			}
		}
	}
}

// readsOf returns the ordinary reads of the keys that op updates. A queue or a mutex has none.
func (c *readyClient) readsOf(op any) (reads []any) {
	final := &c.service.Final
	history := []sim.Op{{Input: op}}
	_, isBuiltIn := op.(model.Request)
	switch {
	case c.service.reads(op):
		return nil
	case final.Ordinary != nil:
		return final.Ordinary(history)
	case final.Reads == nil || !isBuiltIn:
		return nil
	}

	// The weak levels of the built-in workloads have only final reads, which differ by naming their server.
	for _, read := range final.Reads(history, c.servers[0]) {
		if r, ok := read.(model.Request); ok && c.service.reads(read) {
			r.Server = ""
			reads = append(reads, r)
		}
	}
	return reads
}

// owedRead returns a read that must precede op, which is the next or the open operation. Only the drawn operations
// wait for one: the checks of liveness need the probes, and a service with its own Draw may rely on each operation.
func (c *readyClient) owedRead(op any) (_ any, isOwed bool) {
	s := c.script.stage
	if s == nil || len(s.back.owed) == 0 || c.isProbe() || c.service.hasDraw || c.player.Plays() {
		return op, false
	}

	for _, read := range c.readsOf(op) {
		if slices.Contains(s.back.owed, fmt.Sprint(read)) {
			return read, true
		}
	}
	return op, false
}

// readBack returns the read to call in place of the next operation of the script, if one is owed.
func (c *readyClient) readBack(call Call[any]) (_ any, isReplaced bool) {
	s := c.script.stage
	read, isOwed := c.owedRead(call.Op)
	if !isOwed || !s.readsBack {
		return call.Op, false
	}

	call.Op = read
	s.rechecked = append(s.rechecked, replacedOp{c.id, c.next, call.String()})
	return read, true
}

// yields reports whether the client gives up the open update; see recorded.YieldingClients. After the heal it never
// does, since each operation then has a deadline.
func (c *readyClient) yields() bool {
	s := c.script.stage
	_, isOwed := c.owedRead(c.open.Op)
	return isOwed && s.yields && c.crashesAtCall < s.back.crashes && s.view.Now() < s.healed
}

// noteReadBack records that the open operation has had an answer. The answer to a read from before the last crash does
// not count, since it may have left the server before the damage.
func (c *readyClient) noteReadBack() {
	s := c.script.stage
	if s == nil || len(s.back.owed) == 0 || c.crashesAtCall < s.back.crashes {
		return
	}

	text := fmt.Sprint(c.open.Op)
	s.back.owed = slices.DeleteFunc(s.back.owed, func(read string) bool { return read == text })
}
