package harness

import (
	"cmp"
	"slices"

	"schism/checker"
	"schism/sim"
)

// This file lets a run continue after a broken invariant, and still report it.
//
// An observer that has found a violation holds a state for which it was not written, and the judges rely on the states
// of observers. So no observer continues. Instead, an ordinary run comes first. If a violation ends it, the run is made
// again without the observers, and keeps that violation. Observing never changes a run, so both have the same events
// up to there. If no violation ends the first run, there is nothing to get past, and the second one has its observers.
//
// In both cases the second run ends as under Options.Outside, without waiting for equal logs. The first run has done
// that wait. So the digest is that of a run under Outside, unless System.Pending depends on an observer.

// PastViolations returns a copy of s whose runs all have Options.PastViolations. Its cases record that, so they shrink
// and replay with the same harm. PastViolations is exported for schism's own packages only.
func PastViolations(s *Scenario) *Scenario {
	c := s.clone()
	c.changes.IsPast = true
	return c
}

// isOutside reports whether the user has turned off the checks that look into the servers.
func (s *Scenario) isOutside(o *Options) bool {
	return o.Outside || s.System.Outside && !s.System.Protocol.Deployment.PastViolations
}

// continues reports whether a run of s with the options o continues after a broken invariant, and reports it.
func (s *Scenario) continues(o *Options) bool {
	return (o.PastViolations || s.changes.IsPast || s.System.Outside) && !s.isOutside(o) && !o.NoChecks
}

// continuing returns the report of a run that may continue after a broken invariant. makeRun makes the run with the
// options that it gets, and must make the same choices each time. It returns nil if the run cannot be made.
func (r *Runner) continuing(o Options, makeRun func(Options) *Report) *Report {
	if !r.Scenario.continues(&o) {
		return makeRun(o)
	}

	first := Options{NoDigest: true, Budget: o.Budget, MaxEvents: o.MaxEvents, Patience: o.Patience, Hasty: o.Hasty,
		Repeats: true, looksInside: true}
	var afterTurn rewinder
	if o.Turn != nil {
		afterTurn.rest = o.Turn.Next
		first.Turn = o.Turn.copyWith(afterTurn.rewound())
	}
	stopped := makeRun(first)
	if stopped == nil {
		return nil
	}

	if o.Turn != nil {
		o.Turn = o.Turn.copyWith(afterTurn.rewound())
	}
	if len(stopped.Violations) > 0 {
		o.kept = stopped.Violations[0]
	}
	o.declared = &stopped.Checklist
	o.Outside = stopped.Violation != nil
	o.looksInside = !o.Outside
	o.skipsConvergence = stopped.Verdict != checker.Unknown // that run may have waited in vain
	report := makeRun(o)
	if report != nil {
		report.isPast = o.PastViolations && !r.Scenario.changes.IsPast // the changes have their own flag
	}
	return report
}

// mutedObservers returns those observers of a run under Options.Outside whose knowledge others need: progress is owed
// only by the members of the cluster, and a fault at the leader may hit the holder of a lease.
func (h *host) mutedObservers(o *Options) (all []sim.Observer) {
	if o.Outside && h.y.Members != nil {
		all = append(all, &muted{Observer: h.split})
	}
	if o.Outside && o.kept != nil && h.Run.lease != nil {
		all = append(all, &muted{Observer: h.Run.lease})
	}
	return all
}

// muted is an observer that stops at its first violation, and lets the run continue.
type muted struct {
	sim.Observer
	hasFailed bool
}

// Observe implements [sim.Observer].
func (m *muted) Observe(v sim.View, s *sim.StepInfo) error {
	_, seesDependencies := m.Observer.(interface{ SeesDependencies() })
	if !m.hasFailed && (seesDependencies || !s.Node.IsDependency()) {
		m.hasFailed = m.Observer.Observe(v, s) != nil
	}
	return nil
}

// SeesDependencies makes the world show the events of dependencies too.
func (*muted) SeesDependencies() {}

// rewinder lets several runs have the same choices, whatever their chooser is.
type rewinder struct {
	// rest makes the choices that no run has made yet. made lists the others.
	rest sim.Chooser
	made origin
}

// rewound returns a chooser that repeats the choices so far, and then continues with new ones.
func (w *rewinder) rewound() sim.Chooser {
	return &playback{answers: w.made.answers, rest: &recorder{w.rest, &w.made}}
}

// addKeptViolation adds the violation that the run has continued past. It comes after the new violations of the
// clients, whose consequences the run is there to show.
func (h *host) addKeptViolation(r *Report) {
	v := h.kept
	if v == nil {
		return
	}
	if h.hasCalls && r.Known == nil {
		// The probes follow the last written call, and often run into the harm that a call has met first.
		slices.SortStableFunc(r.met, func(a, b metViolation) int { return cmp.Compare(a.At, b.At) })
	}

	r.kept = v
	kept := metViolation{Violation: v, source: ofFirstRun, known: r.findingFor(v, h.Run.settings)}
	// A wrong answer, or a server that is stuck for ever, is found in both runs. But a known violation with the same ID
	// is no repetition of a new one.
	isRepeated := func(m metViolation) bool { return m.ID == v.ID && (m.known == nil || kept.known != nil) }
	if slices.ContainsFunc(r.met, isRepeated) {
		r.kept = nil
		r.decide()
		return
	}
	// Servers that stop after a split-brain are only its last consequence, and no longer wait would let them settle.
	r.dropJudgement(settledCheck)
	r.add(kept)
}

// isKept reports whether the first violation of r is one that the run has continued past.
func (r *Report) isKept() bool { return r.kept != nil && r.Violations[0] == r.kept }

// Continuing returns a copy of c whose runs all have Options.PastViolations, also those that explain it. It is exported
// for schism's own packages only.
func Continuing(c *Case) *Case {
	past := *c
	past.isPast = true
	past.Settled = nil
	past.Needed = nil
	return &past
}

// stopping returns a copy of c whose run ends at the first broken invariant.
func (c *Case) stopping() *Case {
	s := *c.Scenario
	s.System.Outside = false
	s.changes.IsPast = false
	stopped := *c
	stopped.Scenario = &s
	stopped.isPast = false
	return &stopped
}

// explainPast is [Case.Explain] for a case that continues after a broken invariant. An explanation describes the
// servers as they are at the end of its run, so that of an invariant needs the run that ends there.
func (c *Case) explainPast() (*Report, *Slice, error) {
	r, err := c.Run(Options{Story: true, Repeats: true})
	if err != nil || !r.isKept() {
		return c.Scenario.tools.Explain(c)
	}
	_, causes, err := c.Scenario.tools.Explain(c.stopping())
	return r, causes, err
}
