package shrink

import (
	"slices"
	"sort"
	"strings"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
)

// A run violates liveness only after a long wait, which tells a stuck system from a slow one. With expensive runs, that
// wait is most of the cost of each successful try. So the tries have harness.Options.Hasty, and the search confirms its
// best case with the full wait from time to time.

// failedTurn is the ID of the violation of a system that accepts no write in a turn.
const failedTurn = "liveness-write"

// violatesLiveness reports whether the violation is that the system makes no progress.
func (s *Shrinking) violatesLiveness() bool { return strings.HasPrefix(s.Best.Expect, "liveness-") }

// longFinalReads is the duration of a try's final reads from which shorter ones are worth their confirmations.
const longFinalReads = 30 * time.Second

// hastenAfter makes the further tries hasty if r, a successful one, has long repeated its final reads. At a weak level,
// a missing update is a violation only once the servers have had a minute to converge.
func (s *Shrinking) hastenAfter(r *harness.Report) {
	if !s.mayHasten || r.FinalReads == 0 {
		return
	}
	reads := r.History[max(0, len(r.History)-r.FinalReads):]
	if len(reads) > 0 && reads[len(reads)-1].Call.Sub(reads[0].Call) >= longFinalReads {
		s.hasty = true
		s.mayHasten = false
	}
}

// lacksTurn reports whether c cannot have the violation, since that needs a turn.
func lacksTurn(c *harness.Case) bool {
	return c.Expect == failedTurn && !slices.ContainsFunc(c.Schedule, caseedit.IsTurn)
}

// maxUnconfirmed is the number of hasty successes after which the next step begins with a confirmation. It bounds the
// work that is lost if the search has followed a system that was only slow.
const maxUnconfirmed = 8

// confirmWait runs the best case with the full wait, if a hasty try has found it. If the case passes, the search goes
// back to a late case that does fail, and continues without haste.
//
// The cases after the first slow one are derived from it, and so are probably slow too. That allows a bisection.
func (s *Shrinking) confirmWait() {
	earlier := s.beforeHaste
	s.beforeHaste = nil
	if len(earlier) == 0 {
		return
	}

	defer s.reportProgress()
	if s.failsWithFullWait(s.Best) {
		return
	}
	s.hasty = false
	// The first case is confirmed already. Search returns an index whose case it has seen to fail, or else 0.
	last := sort.Search(len(earlier)-1, func(i int) bool { return !s.failsWithFullWait(earlier[i+1].best) })
	s.resume(earlier[last])
}

// failsWithFullWait reports whether c has the violation in a run without haste.
func (s *Shrinking) failsWithFullWait(c *harness.Case) bool {
	r := s.Crew.Run(0, c, harness.Options{Budget: s.budget, NoDigest: true})
	s.countRun(confirmation, r)
	return r != nil && s.sameFailure(r)
}
