package checker

import "schism/sim"

// Options configures [JudgeWith].
type Options struct {
	Ordering Ordering
	Budget   Budget
	// Sessions, if not nil, holds a number for each operation, which replaces its Process for the orderings below
	// Linearizable. The operations of a session take effect in the order of the history, even if a coarse clock makes
	// them overlap.
	Sessions []int
	// Stop, if not nil, is called at each step of a search. If it returns true, the search ends as it does at the end
	// of its budget.
	Stop func() bool
}

// JudgeWith is [JudgeOrdering] with further options.
func JudgeWith[S, I, O any](spec *Spec[S, I, O], history []sim.Op, o Options) Report {
	s := *spec
	s.stop = o.Stop
	if o.Ordering == Linearizable {
		return Judge(&s, history, o.Budget)
	}
	return s.checked(history, func(s *Spec[S, I, O]) Report {
		report := s.judgeSessions(history, o)
		if report.Verdict == Invalid && s.foreign != nil && s.guard.lacksReplies {
			return NotTold(report.Check, "no order was found, but a missing reply may be the reason")
		}
		return report
	})
}
