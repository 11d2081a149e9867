package survey

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/plans/situations"
	"schism/scenarios/services"
	"schism/sim"
)

// flaws selects the behaviour of a store.
type flaws struct {
	// forgets loses all values at each start, and noFinals refuses the final reads.
	forgets, noFinals bool
	// exits lists the details of exits that the store reports at its first request, as a whole program would.
	exits []string
	// down is the time after each exit for which the server counts as down, although it answers.
	down time.Duration
}

// store is a single server for the model kv, whose values belong to its run.
type store struct {
	flaws
	run    *harness.Run
	values map[string]string
}

func (s *store) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start && s.forgets {
		clear(s.values)
	}
	r, isRequest := ev.Msg.(*harness.Request[model.Request])
	if !isRequest {
		return
	}
	for ; len(s.exits) > 0; s.exits = s.exits[1:] {
		if !harness.PassExit(s.run, &sim.Violation{ID: "exit:a", Detail: s.exits[0]}, s.down) {
			panic("the run ends")
		}
	}
	switch {
	case s.noFinals && r.Op.Server != "":
		out.Send(r.Client, r.Refuse())
	case r.Op.Do == "write":
		s.values[r.Op.Key] = r.Op.Value
		out.Send(r.Client, r.Answer(model.Reply{}))
	default:
		out.Send(r.Client, r.Answer(model.Reply{Value: s.values[r.Op.Key]}))
	}
}

func systemOf(f flaws) harness.System {
	service := services.Workload{PerClient: []int{6}, Keys: []int{1}}.Service()
	return harness.System{Service: service, Setup: func(r *harness.Run) harness.System {
		s := &store{f, r, map[string]string{}}
		return harness.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return s }}
	}}
}

// crashing returns a stand-in for scenarios.Usual. Its table has calm, and a scenario with a crash for each title.
func crashing(titles ...string) func(string, harness.System) []*harness.Scenario {
	return func(name string, y harness.System) []*harness.Scenario {
		s := harness.Scenario{Name: name + "/calm", Servers: 1, Clients: 2}
		table := []*harness.Scenario{s.WithSystem(y)}
		s.Plan = nemesis.Script(nemesis.Schedule{
			{When: sim.Trigger{After: 7 * time.Second}, Do: nemesis.Crash{Target: nemesis.All}},
			{When: sim.Trigger{After: 8 * time.Second}, Do: nemesis.Recover{}}})
		s.HealAt = 8 * time.Second
		for _, title := range titles {
			s.Name = name + "/" + title
			table = append(table, s.WithSystem(y))
		}
		return table
	}
}

func subjectOf(t *testing.T, y harness.System, titles ...string) *Subject {
	t.Helper()
	usual := crashing(titles...)
	subject, err := New("s", usual("s", y)[0], usual)
	if err != nil {
		t.Fatal(err)
	}
	return subject
}

func sampleOf(t *testing.T, y harness.System, title string) *sample {
	t.Helper()
	subject := subjectOf(t, y, "crash")
	scenario := titled(subject.scenarios(promise.Crashes), title)
	return plannedRun{promise.Crashes, scenario, 1}.sample(t.Context(), subject.claim)
}

func TestSampleHasTheLeastWindowOfEachLevel(t *testing.T) {
	correct := sampleOf(t, systemOf(flaws{}), "crash")
	if !correct.isComplete || !slices.Equal(correct.levels, slices.Repeat([]measure{{0, true}}, 4)) {
		t.Errorf("a correct store: %+v", correct)
	}
	forgetful := sampleOf(t, systemOf(flaws{forgets: true}), "crash")
	strongest, weakest := forgetful.levels[0], forgetful.levels[3]
	if strongest.window < time.Second || strongest.window > 7*time.Second || weakest != (measure{0, true}) {
		t.Errorf("a store that forgets: %+v", forgetful)
	}
}

func TestServerIsKeptDownIfItExitsAndIsNeverRead(t *testing.T) {
	const recovered = promise.RecoveredPanic
	for _, tt := range []struct {
		flaws                flaws
		assumes              nemesis.Takes
		isJudged, isKeptDown bool
	}{
		{flaws{noFinals: true, exits: []string{"ends"}}, 0, false, true},
		{flaws{noFinals: true, exits: []string{"ends", recovered}}, 0, false, true},
		{flaws{forgets: true, exits: []string{"ends"}, down: time.Hour}, 0, false, true},
		{flaws{noFinals: true, exits: []string{recovered}}, 0, true, false},
		{flaws{exits: []string{"ends"}}, 0, true, false},
		{flaws{exits: []string{"ends"}}, nemesis.TakesProcesses, false, false},
		{flaws{exits: []string{recovered}}, nemesis.TakesProcesses, true, false},
	} {
		y := systemOf(tt.flaws)
		y.Assumes = tt.assumes
		if s := sampleOf(t, y, "calm"); (s.levels != nil) != tt.isJudged || s.isKeptDown != tt.isKeptDown {
			t.Errorf("%+v: %+v", tt, s)
		}
	}
}

func TestPlanAlternatesBetweenItsScenarios(t *testing.T) {
	for _, tt := range []struct {
		titles, want string
		sizes        []int
	}{
		{"storm", "storm storm storm storm", nil},
		{situations.LateCrash, "late-crash late-crash late-crash late-crash", nil},
		{"storm late-crash", "late-crash storm late-crash storm", nil},
		{"storm failover", "storm failover failover storm", []int{3}},
		{"storm failover", "storm failover storm failover", []int{1}},
		{"", "", nil},
	} {
		subject := subjectOf(t, systemOf(flaws{}), strings.Fields(tt.titles)...)
		subject.system.Sizes = tt.sizes
		var got []string
		for _, run := range subject.plan(promise.Crashes, 4) {
			got = append(got, run.title())
		}
		if strings.Join(got, " ") != tt.want {
			t.Errorf("%q with the sizes %v: got %q, want %q", tt.titles, tt.sizes, got, tt.want)
		}
	}
	if s := subjectOf(t, systemOf(flaws{}), failover).failover(promise.NoFaults); s != nil {
		t.Errorf("%s takes servers down without faults", s.Name)
	}
}

func TestSurveyIgnoresTheAssumptionsOfPromises(t *testing.T) {
	for _, tt := range []struct {
		upTo      promise.Class
		isProgram bool
		want      nemesis.Takes
	}{
		{promise.Pauses, true, 0},
		{promise.Pauses, false, nemesis.TakesCause},
		{promise.Crashes, true, nemesis.TakesCause},
	} {
		y := systemOf(flaws{})
		y.Service = services.Workload{PerClient: []int{1}, Promises: []services.Promise{{UpTo: tt.upTo}}}.Service()
		y.Protocol.Goroutines = tt.isProgram
		y.Assumes = tt.upTo.Above() | nemesis.TakesCause
		if got := subjectOf(t, y).system.Assumes; got != tt.want {
			t.Errorf("%+v: the survey assumes %v", tt, got)
		}
	}
}

func TestOnlySystemThatIsJudgedByItsWorkloadIsASubject(t *testing.T) {
	for i, tt := range []struct {
		change func(*harness.Scenario)
		want   string
	}{
		{func(s *harness.Scenario) { s.Clients = 0 }, "has no levels"},
		{func(s *harness.Scenario) { s.System = harness.System{} }, "has no levels"},
		{func(s *harness.Scenario) {
			service := services.Workload{PerClient: []int{1}}.Service()
			service.Judge = func([]sim.Op, checker.Budget) []checker.Report { return nil }
			s.System.Service = service
		}, "never calls"},
		{func(s *harness.Scenario) { // the service comes from the setup
			y := s.System
			s.System = harness.System{Setup: func(r *harness.Run) harness.System {
				return harness.System{Service: y.Service, Server: y.Setup(r).Server}
			}}
		}, ""},
		{func(s *harness.Scenario) {
			s.System.Setup = nil
			s.System.Server = func(sim.NodeID, []sim.NodeID) sim.Machine { return &store{values: map[string]string{}} }
		}, ""},
	} {
		s := crashing()("s", systemOf(flaws{}))[0]
		tt.change(s)
		_, err := New("s", s, crashing())
		if (err == nil) != (tt.want == "") || err != nil && !strings.Contains(err.Error(), tt.want) {
			t.Errorf("change %d: got %v, want %q", i, err, tt.want)
		}
	}
}

func TestSurveyRefusesWrongNumbersOfRunsAndAnEndedContext(t *testing.T) {
	subject := subjectOf(t, systemOf(flaws{}))
	ended, end := context.WithCancel(t.Context())
	end()
	for runs, want := range map[int]string{0: "want from 1", maxRuns + 1: "want from 1", 1: "before its first run"} {
		if _, err := subject.Survey(ended, Options{Runs: runs}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("with %d runs: got %v, want %q", runs, err, want)
		}
	}
}

func TestSurveyThatEndsAfterARunHasAResult(t *testing.T) {
	ctx, end := context.WithCancel(t.Context())
	defer end()
	r, err := subjectOf(t, systemOf(flaws{}), "crash").Survey(ctx, Options{Runs: 3, Workers: 1,
		Command: func(string) string { return "" }, Progress: func(int, int) { end() }})
	if err != nil || !r.Interrupted {
		t.Errorf("%v, %+v", err, r)
	}
}

func TestCaseShowsWhatItsReferenceNames(t *testing.T) {
	exiting := systemOf(flaws{forgets: true, exits: []string{"ends"}})
	ending := exiting
	ending.Assumes = nemesis.TakesProcesses
	for _, tt := range []struct {
		system          harness.System
		reference, want string
	}{
		{exiting, "crashes/crash/1/linearizable", checker.Linearizability},
		{exiting, "crashes/crash/1/convergent", ""},
		{exiting, "crashes/crash/1/exit:b", ""},
		{exiting, "crashes/crash/1/exit:a", "panic:"},
		{ending, "crashes/calm/1/linearizable", ""},
		{systemOf(flaws{noFinals: true}), "crashes/calm/1/liveness-answer", "liveness-answer"},
	} {
		c, err := subjectOf(t, tt.system, "crash").Case(tt.reference)
		switch {
		case (err != nil) != (tt.want == ""):
			t.Errorf("%s: %v", tt.reference, err)
		case err == nil && (!strings.HasPrefix(c.Expect, tt.want) || len(c.Scenario.Known) > 0):
			t.Errorf("%s expects %s, and knows %v", tt.reference, c.Expect, c.Scenario.Known)
		}
	}
}

func TestClaimAtALevelThatIsNotMeasuredIsJudged(t *testing.T) {
	for forgets, want := range map[bool]string{false: held, true: broken} {
		y := systemOf(flaws{forgets: forgets})
		y.Service = services.Workload{Level: "sequential", PerClient: []int{30}, Keys: []int{1}}.Service()
		subject := subjectOf(t, y, "crash")
		r, err := subject.Survey(t.Context(), Options{Runs: 6, Command: func(name string) string { return name }})
		if err != nil {
			t.Fatal(err)
		}
		row := r.Rows[promise.Crashes-1]
		if row.ClaimStatus != want || row.isAllowed {
			t.Fatalf("want %s and no offer:\n%s", want, r.Text())
		}
		if forgets {
			c, err := subject.Case(row.Weaknesses[len(row.Weaknesses)-1].Command)
			if err != nil || c.Expect != "sequential" {
				t.Errorf("the command shows %v, %v", c, err)
			}
		}
	}
}

func TestShownRunGetsAWindowThatIsTooShort(t *testing.T) {
	for _, tt := range []struct {
		hasWindows   bool
		needed, want time.Duration
	}{
		{true, 4 * time.Second, 3 * time.Second},
		{true, promise.Unacknowledged, 0},
		{true, promise.Forever, promise.AnyAge},
		{false, promise.Forever, 0},
	} {
		subject := &Subject{workload: &promise.Workload{HasWindows: tt.hasWindows}}
		if got := subject.justBelow(tt.needed); got != tt.want {
			t.Errorf("%+v: got %v", tt, got)
		}
	}
}

func TestRunWithoutARefusedUpdateGetsNoAdvice(t *testing.T) {
	subject := &Subject{workload: &promise.Workload{}}
	for _, r := range []*harness.Report{nil, {Result: &sim.Result{}}} {
		if advice := subject.Advice(r); advice != "" {
			t.Error(advice)
		}
	}
}

func TestModelWithoutTheLevelConvergentNeedsNoFinalReads(t *testing.T) {
	subject := subjectOf(t, systemOf(flaws{noFinals: true}), "crash")
	subject.workload.Levels = []string{"linearizable"}
	run := plannedRun{promise.Crashes, titled(subject.scenarios(promise.Crashes), "calm"), 1}
	if s := run.sample(t.Context(), subject.claim); !s.isComplete {
		t.Errorf("%+v", s)
	}
}
