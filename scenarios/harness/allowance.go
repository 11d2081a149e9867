package harness

import (
	"slices"
	"time"

	"schism/checker"
	"schism/scenarios/internal/observe/expense"
	"schism/scenarios/internal/observe/stall"
	"schism/sim"
)

// Livelock is the ID of the violation of a run that has a million events or more without progress: little virtual time
// passes, and no client gets an answer any more.
const Livelock = "livelock"

// allowance bounds the number of events of a run. The bounds grow with the number of nodes, and with the virtual time
// that the scenario allows.
type allowance struct {
	// stretch is the number of events after which the run is checked for progress. A run without progress is a
	// livelock. There is progress if an operation succeeded in the last part of the stretch, or if the stretch took
	// more virtual time than usualLength: then events come at an ordinary pace, and the run is merely long. recent is
	// the number of events in that last part.
	stretch, recent uint64
	// all is the number of events after which a run ends without a verdict even though it still makes progress.
	all uint64
}

const (
	// MaxEvents is the number of events after which a run is checked for progress; with 13 nodes or more there are
	// more. Ordinary runs have about ten thousand events. MaxEvents is exported for schism's own packages only.
	MaxEvents = 1_000_000
	// nodeEvents is the smallest stretch for each node. With 13 nodes or more this is greater than MaxEvents.
	nodeEvents = 80_000
	// usualLength is the length of the longest scenario in the table. A run may have usualStretches stretches for each
	// usualLength that its scenario may last.
	usualLength    = 150 * time.Second
	usualStretches = 10
)

// allowance returns the bounds for a run of s. If maxEvents is not 0, it is the only bound: the run ends after one
// stretch of maxEvents events.
func (s *Scenario) allowance(maxEvents int) allowance {
	stretch := max(MaxEvents, nodeEvents*uint64(s.Servers+s.Clients))
	if maxEvents > 0 {
		n := uint64(maxEvents)
		return allowance{stretch: n, recent: min(n, stretch) / 10, all: n}
	}
	lengths := 1 + uint64((s.Length()-1)/usualLength)
	return allowance{stretch: stretch, recent: stretch / 10, all: usualStretches * lengths * stretch}
}

// run runs the world to its end. After each stretch of events it checks for progress; see [allowance]. cut is nil
// unless the run has stopped halfway without a violation. Then it holds the only judgement on the run.
func (r *Runner) run(o Options) (result *sim.Result, cut []Judgement) {
	a := r.Scenario.allowance(o.MaxEvents)
	var watch *stall.Watch
	between := uint64(stall.Events)
	if !r.Scenario.System.isWholeProgram() { // programs have a check of their own, and may be compiled in a step
		watch = stall.Start(KeyOf(r.Scenario))
		defer watch.Stop()
	} else {
		r.meter = r.newMeter()
		defer func() { r.meter = nil }()
		between = 1 // a single step of a program may take seconds
	}

	if err := r.Host.Run.refusal; err != nil {
		r.world.Advance(1) // every report has an event
		return cutShort(r.world.Result(), refusedCheck, err.Error())
	}
	if err := r.obstacle(); err != nil {
		r.world.Advance(1) // every report has an event
		return cutShort(r.world.Result(), expense.AbortID, err.Error())
	}

	for begin := sim.Time(0); ; begin = result.End {
		for r.world.Advance(between) {
			watch.Pulse()
			if r.meter.Check(r.world.View()) {
				break
			}
		}
		result = r.world.Result()
		r.retryLastWrite(result, &o)
		long := o.MaxEvents == 0 && result.End.Sub(begin) > usualLength
		switch abort := r.abortOf(result); {
		case r.meter.Reason() != "": // a violation of this event may rest on an aborted rerun
			return cutShort(result, expense.AbortID, r.meter.Reason())
		case abort != nil:
			return cutShort(result, expense.AbortID, abort.Detail)
		case result.Stop != sim.StopEvents || !long && !a.answering(result):
			return result, nil
		case result.Events >= a.all:
			return result, exhausted()
		}
		r.world.Extend(result.Events + a.stretch)
	}
}

// newMeter returns the meter for the current run, which has whole programs.
func (r *Runner) newMeter() *expense.Meter {
	if !r.origin.hasSeed { // a trial run has the name of a scenario, but not its faults
		return expense.NewMeter("a run")
	}
	return expense.NewMeter(NameOfSeed(r.Scenario, r.origin.seed))
}

// cutShort returns the results of [Runner.run] for a run that has no verdict, since it was aborted or refused.
func cutShort(result *sim.Result, check, reason string) (*sim.Result, []Judgement) {
	result.Violation = nil
	result.Stop = sim.StopEvents
	return result, judgements(checker.NotTold(check, reason))
}

// isAbort reports whether cut, a result of [Runner.run], is that of an aborted run.
func isAbort(cut []Judgement) bool { return len(cut) > 0 && cut[0].Name == expense.AbortID }

// answering reports whether an operation succeeded among the last events of a stretch.
func (a *allowance) answering(r *sim.Result) bool {
	return slices.ContainsFunc(r.History, func(op sim.Op) bool {
		return op.Outcome == sim.OK && op.ReturnSeq+a.recent > r.Events
	})
}

// exhausted returns the judgement on a run that used up its events. Nothing else is judged, because the run stopped
// halfway.
func exhausted() []Judgement {
	return []Judgement{{"end", checker.NotTold("end", "ran out of events while clients were still answered")}}
}
