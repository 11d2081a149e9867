package harness

import (
	"errors"
	"slices"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/observe/lease"
	"schism/sim"
)

func TestRunThatIsCutOffByItsLimitHasNoVerdict(t *testing.T) {
	for _, tt := range []struct {
		name               string
		stop               sim.Stop
		isWhole, isPending bool
		want               bool
	}{
		{name: "work is pending at the limit", stop: sim.StopLimit, isPending: true, want: true},
		{name: "the system has settled at the limit", stop: sim.StopLimit},
		{name: "no event is left", stop: sim.StopQuiet, isPending: true},
		{name: "every run lasts until the limit", stop: sim.StopLimit, isPending: true, isWhole: true},
	} {
		s := rigScenario()
		s.System.SafetyOnly = true
		r := NewRunner(s)
		result := r.Run(1, Options{}).Result
		result.Stop = tt.stop
		s.Whole = tt.isWhole
		if tt.isPending {
			r.Host.y.Pending = func(sim.View) string { return "a lease" }
			r.Host.checks = append(r.Host.checks, startOwnJudge(r.Host, nil))
		}
		got := slices.ContainsFunc(r.judge(result), func(j Judgement) bool { return j.Verdict == checker.Unknown })
		rigWant(t, tt.name, got, tt.want)
	}
}

func TestOnlyPassedChecksThatExaminedNothingAreLeftOut(t *testing.T) {
	for _, tt := range []struct {
		name     string
		report   checker.Report
		isListed bool
	}{
		{"passed, with an operation", checker.Passed("own", 1), true},
		{"passed, without operations", checker.Passed("own", 0), false},
		{"inconclusive, without operations", checker.NotTold("own", "no answers"), true},
	} {
		s := rigScenario()
		s.System.Judge = func([]sim.Op, checker.Budget) []checker.Report { return []checker.Report{tt.report} }
		got := slices.ContainsFunc(s.Run(1, Options{}).Judgements, func(j Judgement) bool { return j.Name == "own" })
		rigWant(t, tt.name, got, tt.isListed)
	}
}

func TestAnswersWithoutAJudgeAreReportedAsNotJudged(t *testing.T) {
	s := rigScenario()
	rigWant(t, "no judge", s.Run(1, Options{}).NotJudged, true)
	s.System.Judge = func([]sim.Op, checker.Budget) []checker.Report { return nil }
	rigWant(t, "a judge", s.Run(1, Options{}).NotJudged, false)
	s = rigScenario()
	s.System.SafetyOnly = true
	s.System.Server = func(sim.NodeID, []sim.NodeID) sim.Machine { return idleMachine{} }
	rigWant(t, "no answers", s.Run(1, Options{}).NotJudged, false)
}

func TestRunWhoseWindowMayGrowStillHasALimit(t *testing.T) {
	for _, tt := range []struct {
		name, pending string
		panics        bool
		want          sim.Stop
	}{
		{name: "the run settles", want: sim.StopUntil},
		{name: "the run passes its limit", pending: "a lease", want: sim.StopLimit},
		{name: "a server panics just then", pending: "a lease", panics: true, want: sim.StopViolation},
	} {
		s := rigScenario()
		service := rigService()
		service.Final = rigFinalReads()
		service.Probes = []string{}
		s.Servers = 1
		s.System.Service = service
		s.System.Protocol.Goroutines = true
		s.System.Pending = func(sim.View) string { return tt.pending }
		s.System.Server = func(sim.NodeID, []sim.NodeID) sim.Machine {
			var elapsed time.Duration
			return rigMachine(func(ev sim.Event, out *sim.Effects) {
				switch ev.Kind {
				case sim.Receive:
					new(rigServer).Step(0, ev, out)
				case sim.Start, sim.Timeout:
					if tt.panics && elapsed > s.Length()+2*finalWindow {
						panic("a bug")
					}
					elapsed += time.Second
					out.SetTimer(0, time.Second, time.Second)
				}
			})
		}
		rigWant(t, tt.name, s.Run(1, Options{}).Stop, tt.want)
	}
}

func TestServerThatTheScheduleLeavesDownIsNoViolation(t *testing.T) {
	const down = "1s crash n3"
	for _, tt := range []struct {
		name, faults string
		conditions   runConditions
		isDown       bool
	}{
		{name: "n3 is down", faults: down, isDown: true},
		{name: "n3 belongs to the core", faults: down, conditions: runConditions{core: 0b110}, isDown: true},
		{name: "n3 is outside of the core", faults: down, conditions: runConditions{core: 0b011}},
		{name: "n3 has crashed forever", faults: down + " forever"},
		{name: "all servers run"},
	} {
		v := rigWorld{faults: tt.faults}.view(t)
		h := &host{runConditions: tt.conditions}
		rigWant(t, tt.name+": n3 should run", h.isDown(v, sim.Server(3)), tt.isDown)
		c := recoveryCheck{checkBase: checkBase{h}}
		rigWant(t, tt.name, c.cannotStart(v, checker.Report{}).Verdict, checker.Unknown)
	}
}

func TestFaultThatWaitsPostponesTheHealUnlessItBelongsToATurn(t *testing.T) {
	s := rigScenario()
	s.HealAt = 30 * time.Second
	for schedule, want := range map[string]sim.Time{
		"2s heal":                                 2 * rigSecond,
		"2s heal\n0s after elected crash n1":      30 * rigSecond,
		"2s heal\n0s after closing-turn crash n1": 2 * rigSecond,
	} {
		rigWant(t, schedule, NewRunner(s).healed(rigSchedule(t, schedule)), want)
	}
}

func TestNodesStartLaterOnlyForAStallThatMustPrecedeThem(t *testing.T) {
	stall := func(after time.Duration, s sim.Stall) nemesis.Entry {
		return nemesis.Entry{When: sim.Trigger{After: after}, Do: nemesis.StallGoroutine{Stall: s}}
	}
	lasting := sim.Stall{At: "wal.go:9", AcrossRestarts: true}
	for _, tt := range []struct {
		name       string
		schedule   nemesis.Schedule
		startsLate bool
	}{
		{"a drawn stall at the start", nemesis.Schedule{stall(0, sim.Stall{})}, false},
		{"a lasting stall at the start", nemesis.Schedule{stall(0, lasting), stall(0, sim.Stall{})}, true},
		{"a later one", nemesis.Schedule{stall(time.Second, lasting)}, false},
	} {
		f := NewRunner(rigScenario()).forecast(tt.schedule)
		rigWant(t, tt.name+": the nodes start later", f.startAt > 0, tt.startsLate)
	}
}

func TestSizesOfTheSystemPrecedeThoseOfTheTools(t *testing.T) {
	s := rigScenario()
	c := sim.NewSeeded(1)
	rigWant(t, "the scenario's", s.size(c), 3)
	s.tools.Servers = func(*Scenario) int { return 1 }
	rigWant(t, "the tools'", s.size(c), 1)
	s.System.Sizes = []int{5, 5}
	rigWant(t, "the system's", s.size(c), 5)
}

func TestStoryAndCoverageBothRecordTheFaults(t *testing.T) {
	for name, o := range map[string]Options{"neither": {}, "story": {Story: true}, "coverage": {Coverage: true}} {
		r := NewRunner(rigScenario())
		hits := r.RunWith(r.chooser, rigSchedule(t, "1s pause n1"), o).Hits
		rigWant(t, name+": the fault is a hit", len(hits) == 1, name != "neither")
		observers := r.config(r.chooser, nil, o).Observers
		isWatched := slices.Contains(observers, sim.Observer(&r.missed))
		rigWant(t, name+": faults without an effect are watched", isWatched, name != "neither")
	}
}

func TestTimelineShortensOnlyAStoryThatMayOmitOperations(t *testing.T) {
	for _, tt := range []struct {
		name string
		o    Options
		want bool
	}{
		{"a story", Options{Story: true}, true},
		{"no story", Options{}, false},
		{"every operation", Options{Story: true, EveryOperation: true}, false},
	} {
		isCalled := false
		s := rigScenario()
		s.System.Timeline = func(*Report) []TimelineEvent {
			isCalled = true
			return nil
		}
		s.Run(1, tt.o)
		rigWant(t, tt.name, isCalled, tt.want)
	}
}

func TestDecisionsAreTracedOnlyForAStoryWithoutTextsOfMarks(t *testing.T) {
	r := rigRunner(rigScenario())
	rigWant(t, "no story", r.config(r.chooser, nil, Options{}).Trace != nil, false)
	rigWant(t, "a story", r.config(r.chooser, nil, Options{Story: true}).Trace != nil, true)
	r.Host.y.Protocol.Marks = map[string]string{}
	rigWant(t, "texts of marks", r.config(r.chooser, nil, Options{Story: true}).Trace != nil, false)
}

// rigObjection is an observer that rejects the first step.
type rigObjection struct{}

func (rigObjection) Observe(sim.View, *sim.StepInfo) error { return errors.New("a bug") }

func TestLeaderWhoseFirstStepIsAViolationIsCounted(t *testing.T) {
	s := rigScenario()
	s.Servers = 1
	s.Clients = 0
	s.System.Service = nil
	s.System.Observers = func() []sim.Observer { return []sim.Observer{rigObjection{}} }
	rigWant(t, "no leader", s.Run(1, Options{}).Leaders, 0)
	s.System.Server = func(sim.NodeID, []sim.NodeID) sim.Machine { return &rigLog{reign: 1} }
	rigWant(t, "a leader", s.Run(1, Options{}).Leaders, 1)
	rigWant(t, "a run without checks counts none", s.Run(1, Options{NoChecks: true}).Leaders, 0)
}

func TestPatienceEndsAQuietRun(t *testing.T) {
	v := rigWorld{}.view(t)
	for _, tt := range []struct {
		name                   string
		patience               time.Duration
		isProgram, hasLease    bool
		wantEnd, wantImpatient bool
	}{
		{name: "machines", patience: time.Second, wantEnd: true},
		{name: "programs", patience: time.Second, isProgram: true, wantEnd: true, wantImpatient: true},
		{name: "programs without patience", isProgram: true},
		{name: "workers with a lease", patience: time.Second, hasLease: true},
	} {
		s := rigScenario()
		s.Whole = true
		s.System.Protocol.Goroutines = tt.isProgram
		r := rigRunner(s)
		if tt.hasLease {
			WatchLease(&r.Host.Run, new(lease.Monitor))
		}
		until := r.config(r.chooser, nemesis.Schedule{}, Options{Patience: tt.patience}).Until
		ends := until != nil && !until(v) && until(rigWorld{now: 11 * rigSecond}.view(t))
		rigWant(t, tt.name+": there is a condition", until != nil, tt.wantEnd)
		rigWant(t, tt.name+": it holds after 1 s", ends, tt.wantEnd)
		rigWant(t, tt.name+": final reads are impatient", r.Host.stage.isImpatient, tt.wantImpatient)
	}
}
