package survey

import (
	"context"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/clients/promise"
	"schism/sim"
)

// sample holds what a survey keeps of a run.
type sample struct {
	plannedRun
	// struck is the class of the faults that have happened, and so the row of the run.
	struck promise.Class
	// levels has an element for each of promise.Workload.Levels. It is nil if the run has ended before it was judged,
	// or if it is kept down.
	levels []measure
	// claimed is the verdict by the claim of the test, if the level of that claim is not among those levels.
	claimed checker.Verdict
	// isComplete is set if final reads have shown the state of each key. A server that never starts again has a
	// linearizable history, too.
	isComplete bool
	// isExposed is set if the answers would have shown the loss of an update, and oldest is the age of the oldest
	// operation at a crash.
	isExposed bool
	oldest    time.Duration
	// losesSaved is set if the run has a promise.SavedLoss, and showsRefused if it has read a refused update.
	losesSaved, showsRefused bool
	// failures lists the violations other than wrong answers, and isKeptDown is set if the exits among them have
	// kept a server from the final reads.
	failures   []*sim.Violation
	isKeptDown bool
	// doubt says why the run has no verdict, or is "". notices holds the texts of harness.Run.Notice.
	doubt   string
	notices []string
	// question asks for the meaning of a reply on which the measures depend, or is "".
	question string
}

// measure is the result of a history at one level.
type measure struct {
	// window is the least MayLose with which nothing refutes the level, or promise.Forever.
	window time.Duration
	// isProven is set if the history is then valid, and not only inconclusive.
	isProven bool
}

// noWrite is the ID of the violation of a system that accepts no write while a server is down.
const noWrite = "liveness-write"

// canceller is the [sim.Observer] that ends a run once its context is done. A single run of a server that polls can
// take minutes.
type canceller struct{ ctx context.Context }

func (c canceller) Observe(sim.View, *sim.StepInfo) error { return c.ctx.Err() }

// sample makes the run, for a test with the given claim. It returns nil if the context ends first.
func (r plannedRun) sample(ctx context.Context, claim *promise.Workload) *sample {
	s := &sample{plannedRun: r}
	hasExited := false
	report := r.with(nil, func(v *sim.Violation) bool {
		hasExited = hasExited || !isRecovered(v.Detail)
		s.failures = append(s.failures, v)
		return true
	}).Run(r.seed, harness.Options{NoDigest: true, Watch: canceller{ctx}})
	if ctx.Err() != nil {
		return nil
	}
	run := harness.ReadyRunOf(report)
	if run == nil { // a view of a server has panicked, or the service of this run is another one
		s.struck = r.class
		s.failures = append(s.failures, report.Violations...)
		return s
	}
	s.struck = run.Class()
	s.notices = run.SystemNotices()
	if !hasExited { // otherwise the exits are the reason
		s.doubt = report.Reasons()
	}
	for _, v := range report.Violations {
		if v.ID != run.Check {
			s.failures = append(s.failures, v)
		}
	}
	history := run.History()
	if history == nil {
		s.struck = max(s.struck, r.class) // the run may have ended before its faults
		return s
	}
	s.measure(run, history, claim)
	s.ask(run, history, attempts.DoubtsOf(report.History), claim)
	// The data of a server that is down may well be on its disk, while the others answer from their empty memory.
	if run.HasServerDown || hasExited && !s.isComplete {
		s.isKeptDown = true
		s.isComplete = false
		s.levels = nil
	}
	return s
}

// ask sets s.question if the probable meaning of a reply would break the claim. If the run has broken that already, the
// same goes for the strongest level that has held, which the survey may offer in its place.
func (s *sample) ask(run *harness.ReadyRun, history []sim.Op, doubts *attempts.Doubts, claim *promise.Workload) {
	p, _ := claim.For(s.struck)
	if s.verdictOn(slices.Index(run.Workload.Levels, p.Level), p.MayLose) == checker.Invalid {
		at := slices.IndexFunc(s.levels, func(m measure) bool { return m.window != promise.Forever })
		if at < 0 {
			return
		}
		p.Level = run.Workload.Levels[at]
		p.MayLose = s.levels[at].window
	}
	run.Imposed = &promise.Promise{UpTo: promise.DiskErrors, Level: p.Level, MayLose: p.MayLose}
	s.question = doubts.Question(history, func(other []sim.Op) bool {
		return run.OwnJudge(other, checker.DefaultBudget)[0].Verdict == checker.Invalid
	})
}

// verdictOn returns the verdict on the run at the level with the given index, and with the given window. The index -1
// stands for the claim of the test.
func (s *sample) verdictOn(level int, window time.Duration) checker.Verdict {
	switch {
	case s.levels == nil:
		return checker.Unknown
	case level < 0:
		return s.claimed
	case s.levels[level].window > window:
		return checker.Invalid
	case s.levels[level].isProven:
		return checker.Valid
	}
	return checker.Unknown
}

// with returns the scenario of r with a promise for its judge, which may be nil. `passes` is called with each panic or
// exit, and reports whether the run continues. One that ends the process always ends the run too, unless the
// system must survive a restart.
func (r plannedRun) with(imposed *promise.Promise, passes func(*sim.Violation) bool) *harness.Scenario {
	s := *r.scenario
	s.System = withSetup(s.System, func(run *promise.Run) {
		run.Imposed = imposed
		run.PassesExit = func(v *sim.Violation) bool {
			return (s.System.Assumes&nemesis.TakesProcesses == 0 || isRecovered(v.Detail)) && passes(v)
		}
	})
	return &s
}

// hasFailure reports whether one of s.failures has the given ID.
func (s *sample) hasFailure(id string) bool {
	return slices.ContainsFunc(s.failures, func(v *sim.Violation) bool { return v.ID == id })
}

// isExit reports whether a violation with the given ID is a panic or an exit.
func isExit(id string) bool {
	kind, _, _ := strings.Cut(id, ":")
	return kind == "panic" || kind == "exit" || kind == "fatal"
}

// isRecovered reports whether a violation with the given detail is a panic after which the program keeps running.
func isRecovered(detail string) bool { return strings.Contains(detail, promise.RecoveredPanic) }

// measure judges the history of the run at each level.
func (s *sample) measure(run *harness.ReadyRun, history []sim.Op, claim *promise.Workload) {
	w := run.Workload
	run.IsTrying = true
	verdict := func(level string, window time.Duration) checker.Verdict {
		run.Imposed = &promise.Promise{UpTo: promise.DiskErrors, Level: level, MayLose: window}
		verdict := checker.Valid
		for _, report := range run.Judge(history) {
			if report.Check == run.Check { // the others are those that a wrapper of the judge has added
				verdict = verdict.And(report.Verdict)
			}
		}
		return verdict
	}
	for i, level := range w.Levels {
		if i > 0 && s.levels[0] == (measure{isProven: true}) { // the strongest level implies all others
			s.levels = append(s.levels, s.levels[0])
			continue
		}
		m := measure{window: promise.Forever}
		holds := func(window time.Duration) bool {
			v := verdict(level, window)
			if v != checker.Invalid && window < m.window {
				m = measure{window, v == checker.Valid}
			}
			return v != checker.Invalid
		}
		if w.HasWindows && level != promise.Convergent {
			run.LeastWindow(history, holds)
		} else {
			holds(0)
		}
		s.levels = append(s.levels, m)
	}
	p, _ := claim.For(s.struck)
	switch {
	case slices.Contains(w.Levels, p.Level): // s.levels has the verdict
	case s.levels[0] == measure{isProven: true}: // the strongest level has held without a loss, so all others have
		s.claimed = checker.Valid
	default:
		s.claimed = verdict(p.Level, p.MayLose)
	}
	s.isComplete = !slices.Contains(w.Levels, promise.Convergent) || verdict(promise.Convergent, 0) != checker.Unknown
	s.isExposed = run.PlantLoss(w.Model, history) != nil
	s.showsRefused = w.ShowsRefusedUpdate(history)
	var saved promise.SavedLoss
	if w.HasWindows {
		saved = run.OldestSavedLoss(w.Model, history)
	}
	s.losesSaved = saved.Age > 0
	s.oldest = slices.Max(append(run.Ages(history), saved.Age))
}
