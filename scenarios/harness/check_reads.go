package harness

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/sim"
	"schism/sim/printable"
)

// readsCheck leaves a run with written calls without a verdict if a system that has recovered in time has not answered
// the reads after them. It may have lost the keys. In all other runs, the check of the recovery decides whether an
// answer was owed.
type readsCheck struct{ checkBase }

func startReads(h *host, _ *Options) check {
	if !h.hasCalls || !h.revives || h.stage.window > 0 {
		return nil
	}
	return &readsCheck{checkBase{h}}
}

func (c *readsCheck) judge(f finished) []Judgement {
	h := c.host
	if h.Run.live != checker.Valid {
		return nil
	}

	unread, _ := h.board.Unread()
	isDown := func(n sim.NodeID) bool { return !f.view.Up(n) }
	wasLate := func(o checker.Obligations) bool { return o.Missed > 0 }
	if unread.Unanswered == nil || slices.ContainsFunc(f.view.Servers(), isDown) ||
		slices.ContainsFunc(h.ledger.Obligations(), wasLate) {
		return nil
	}

	reason := fmt.Sprintf("for %v after the recovery, no server has answered %s", h.board.ReadFor,
		printable.Excerpt(unread.Unanswered[0]))
	return judgements(checker.NotTold(readsLabel, reason))
}
