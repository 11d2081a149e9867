// Package survey compares a system with the claim of its test, class by class. It runs the system under each class of
// faults, judges every history at each level, and finds by bisection how old a lost update can be.
//
// A survey has no verdict. A server that answers before it has synced looks like one that may lose its last
// millisecond, and only the server's documentation can tell whether the server or the claim is wrong.
package survey

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/hunt"
	"schism/scenarios/tool/inflight"
)

// Options configures a survey.
type Options struct {
	// Runs is the number of runs for each class of faults. The class without faults gets a fifth.
	Runs int
	// Workers is the number of runs at once; 0 is one for each processor.
	Workers int
	// Time ends the survey early, unless it is 0. The classes take turns, and unfinished runs are dropped.
	Time time.Duration
	// Progress, if not nil, is called after every run.
	Progress func(done, all int)
	// Command returns the command line that shows the run with the given reference; see [Subject.Case].
	Command func(reference string) string
}

// Subject is a system that can be surveyed.
type Subject struct {
	name   string
	system harness.System
	// workload is that of the runs of the survey, and claim the one by which hunts judge the system.
	workload, claim *promise.Workload
	usual           func(name string, y harness.System) []*harness.Scenario
	// notices holds those of the run that New has made. They may explain why no other run finishes in time.
	notices []string
}

// New returns the system of the scenario s as a subject, or an error if its service has no levels. usual is
// scenarios.Usual. New makes one run.
func New(name string, s *harness.Scenario, usual func(string, harness.System) []*harness.Scenario) (*Subject, error) {
	subject := &Subject{name: name, system: s.System, usual: usual}
	// The survey also measures the classes beyond the last promise, so it drops the assumptions that leave them out.
	added := harness.WorkloadOf(&s.System).Assumes()
	if s.System.Protocol.Goroutines && added&nemesis.TakesProcesses != 0 { // scenarios.Usual has left out signals, too
		added |= nemesis.TakesCause
	}
	subject.system.Assumes &^= added
	subject.system.SafetyOnly = false // which would turn off the final reads
	refusal := fmt.Errorf("%s cannot be surveyed, since its service has no levels; give it a built-in workload of "+
		"package services, such as services.Workload{Model: \"kv\"}", name)
	if s.Clients == 0 || s.System.Service == nil && s.System.Setup == nil {
		return nil, refusal
	}
	run := harness.ReadyRunOf(subject.Calm().Run(1, harness.Options{NoDigest: true}))
	switch {
	case run == nil:
		return nil, refusal
	case run.IsJudged() && run.Check == "":
		return nil, fmt.Errorf("%s cannot be surveyed, since its Judge never calls that of the built-in workload",
			name)
	}
	subject.workload = run.Workload
	subject.claim = cmp.Or(harness.WorkloadOf(&s.System), run.Workload)
	if run.Lender != nil && run.Lender != run.Workload {
		subject.claim = run.Lender
	}
	subject.notices = run.SystemNotices()
	return subject, nil
}

// Name returns the name of the system.
func (s *Subject) Name() string { return s.name }

// Calm returns the scenario of the survey that has no faults.
func (s *Subject) Calm() *harness.Scenario { return s.scenarios(promise.NoFaults)[0] }

// Survey makes the runs, and returns their result. It does not depend on the number of workers, unless the time limit
// or the context ends the survey.
func (s *Subject) Survey(ctx context.Context, o Options) (*Result, error) {
	if o.Runs < 1 || o.Runs > maxRuns {
		return nil, fmt.Errorf("want from 1 to %d runs for each class of faults, not %d", maxRuns, o.Runs)
	}
	var samples []*sample
	h := hunt.Hunt[*sample]{Order: hunt.BySeed, Workers: o.Workers, Time: o.Time,
		Decide:   func(*hunt.Result[*sample]) hunt.Decision { return hunt.Continue },
		Count:    func(r *hunt.Result[*sample]) { samples = append(samples, r.Value) },
		Progress: o.Progress, Seeds: hunt.Seeds{First: 1, Step: 1, Count: o.Runs}}
	for _, class := range classify.Classes() {
		if plan := s.plan(class, o.Runs); len(plan) > 0 {
			runs := classRuns{class, plan, s.claim}
			h.Entries = append(h.Entries, hunt.Entry[*sample]{Subject: runs, MaxRuns: len(plan)})
		}
	}
	outcome := h.Run(ctx)
	finished := filter(samples, func(s *sample) bool { return s != nil })
	if len(finished) == 0 && ctx.Err() != nil {
		return nil, fmt.Errorf("the survey has ended before its first run: %w", ctx.Err())
	}
	return s.result(finished, outcome.Interrupted || len(finished) < len(samples), o.Command), nil
}

// maxRuns bounds Options.Runs, since a survey plans all its runs at the start.
const maxRuns = 10_000

// classRuns is the [hunt.Subject] for a class. The n-th seed of the hunt stands for the n-th run of the plan.
type classRuns struct {
	class promise.Class
	plan  []plannedRun
	claim *promise.Workload
}

func (c classRuns) Name() string                    { return c.class.Word() }
func (c classRuns) Preflight(context.Context) error { return nil }

func (c classRuns) NewRunner() hunt.Runner[*sample] {
	return func(ctx context.Context, job hunt.Job) (s *sample, digest uint64) {
		run := c.plan[job.Seed-1]
		inflight.Do(inflight.Run{Scenario: run.scenario.Name, Seed: run.seed}, func() { s = run.sample(ctx, c.claim) })
		return s, 0 // the hunt that follows the survey checks that runs repeat
	}
}

// scenarios returns the default scenarios of the system without the classes of faults above the given one. They lack
// the promise to serve while a server is down, whose breach would end each run before its last final reads.
func (s *Subject) scenarios(class promise.Class) []*harness.Scenario {
	return s.scenariosWith(class, 0)
}

// scenariosWith is scenarios for a system that promises to serve with the given number of servers down.
func (s *Subject) scenariosWith(class promise.Class, mayBeDown int) []*harness.Scenario {
	y := s.system
	y.Assumes |= class.Above()
	y.Availability.MayBeDown = mayBeDown
	if w := cmp.Or(s.workload, harness.WorkloadOf(&y)); w != nil {
		// The promises must not limit the faults. But a stated window still postpones the late crash, so that a survey
		// can measure a flush period of minutes.
		all := *w
		all.Promises = append(slices.Clone(all.Promises), promise.Promise{UpTo: promise.DiskErrors})
		y.Protocol.Deployment.Workload = &all
	}
	return s.usual(s.name+"/"+class.Word(), withSetup(y, func(run *promise.Run) { run.IsSurvey = true }))
}

// withSetup returns y with a Setup that first passes the promises of the run to change.
func withSetup(y harness.System, change func(*promise.Run)) harness.System {
	setUp := y.Setup
	y.Setup = func(r *harness.Run) harness.System {
		change(harness.PromisesOf(r))
		if setUp == nil {
			return harness.System{}
		}
		return setUp(r)
	}
	return y
}
