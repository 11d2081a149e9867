package harness

import (
	"cmp"
	"fmt"

	"schism/checker"
	"schism/scenarios/internal/observe/proofs"
	"schism/sim"
)

// Servers that still differ at the end of the usual window get ten minutes in all. If the run itself waited, so would
// every repetition of it. So a rerun waits instead, whose result is remembered. If the servers give the same answers
// in each of its rounds, the run ends at once. Otherwise they may be slow, and the run does wait.

// roundResult describes the latest round of the final reads or of the comparison.
type roundResult struct {
	// number counts the rounds of the run.
	number int
	// answers is "" if the servers agree. isLast is set if their time is over.
	answers string
	isLast  bool
}

// noteRound records the end of a round; see [roundResult].
func (s *stage) noteRound(answers string, isLast bool) {
	s.lastRound = roundResult{s.lastRound.number + 1, answers, isLast}
}

// isLasting reports whether the servers are known to differ for good, given the answers of the round that is ending.
// One proof serves the whole run: if the final reads have shown a lasting difference, the comparison does not wait.
func (s *stage) isLasting(answers string) bool {
	if s.lastingFrom == 0 && s.proveLasting != nil && s.proveLasting(answers) {
		s.lastingFrom = s.view.Seq()
	}
	return s.lastingFrom != 0 && s.lastingFrom <= s.view.Seq()
}

// proveLasting reports whether the answers stay as they are in a rerun. It is called in the middle of a client's step,
// so the rerun departs from the run just before that step.
func (r *Runner) proveLasting(answers string) bool {
	wait := cmp.Or(r.origin.options.Wait, new(proofs.Wait))
	wait.IsNeeded = true
	if wait.IsSkipped {
		r.Host.Run.Notice("once a scenario had shown a lasting difference, its later runs with the same violation " +
			"were counted without the long wait; the servers of some may only have been slow")
		return true
	}

	seq := r.world.View().Seq() - 1
	isLasting := r.once("lasting "+answers, func() any {
		var last roundResult
		r.rerun(seq, func(w *sim.World, _ *checker.Ledger) { last = r.twin.Host.stage.awaitChange(w, answers) })
		return last.isLast && last.answers == answers
	}).(bool)

	if isLasting {
		wait.IsInVain = true
		r.Host.Run.Notice(fmt.Sprintf("in some runs, servers that still differed at the end were not just slow: "+
			"in a rerun, the difference lasted for %v", maxFinalWindow))
	}
	return isLasting
}

// awaitChange runs the world of s until a round has other answers or is the last. It returns that round, or zero.
func (s *stage) awaitChange(w *sim.World, answers string) roundResult {
	before := s.lastRound.number
	end := s.view.Now().Add(2 * maxFinalWindow)
	for s.view.Now() < end && w.Step() {
		if round := s.lastRound; round.number > before && (round.isLast || round.answers != answers) {
			return round
		}
	}
	return roundResult{}
}

// NoteComparison records the end of a round of the comparison. difference is "" if the servers agree.
func (c *readyClient) NoteComparison(difference string, isLast bool) {
	c.script.stage.noteRound(difference, isLast)
}

// IsLasting reports whether the comparison need not wait any longer; see [stage.isLasting].
func (c *readyClient) IsLasting(difference string) bool {
	return c.script.stage.isLasting(difference)
}
