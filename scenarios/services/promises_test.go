package services_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/services"
	"schism/sim"
)

// flushing is the server whose promises mayLose states.
var flushing = variant{flushes: 2 * time.Second}

func mayLose(model string) services.Workload {
	return services.Workload{Model: model, Promises: []services.Promise{
		{UpTo: services.Pauses}, {UpTo: services.DiskErrors, MayLose: 3 * time.Second}}}
}

func huntAll(t *testing.T, table scenarios.Table, seeds uint64) *scenarios.HuntReport {
	return scenarios.HuntAll(t.Context(), table, scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: seeds},
		NoRepeat: true})
}

func TestWindowAllowsRecentLossesOnly(t *testing.T) { testWindows(t, true) }

// testWindows makes either a sample of the runs, with one level for each workload and the scenarios with the most
// crashes, or all of them.
func testWindows(t *testing.T, sample bool) {
	workloads := []services.Workload{mayLose("kv"), mayLose("log"), mayLose("set"), mayLose("counter"), mayLose("kv")}
	workloads[4].Operations = []string{"read", "write", "cas", "delete", "append"}
	table := func(w services.Workload, v variant) scenarios.Table {
		y := system(w, v)
		if sample {
			return scenarios.Table{scenario(y, "late-crash"), scenario(y, "one-crash"), scenario(y, "blackout")}
		}
		return scenarios.Usual("s", y)
	}
	for i, w := range workloads {
		for j, level := range []string{"linearizable", "local-reads", "eventual"} {
			if sample && j != i%3 {
				continue
			}
			t.Run(fmt.Sprint(w.Model, len(w.Operations), "/", level), func(t *testing.T) {
				w.Level = level
				if r := huntAll(t, table(w, flushing), 2); r.Verdict() != checker.Valid {
					t.Errorf("a server that flushes every 2 s: %v, %v", r.Verdict(), r.Findings)
				}
				for _, v := range []variant{{flushes: 2 * time.Second, wipes: true}, {flushes: 10 * time.Second}} {
					if r := huntAll(t, table(w, v), 10); r.First() == nil {
						t.Errorf("%+v has passed %d runs", v, r.Runs)
					}
				}
				strict := w
				strict.Promises = nil
				if r := huntAll(t, table(strict, flushing), 2); r.First() == nil {
					t.Error("the server passes without a window, too")
				}
			})
		}
	}
}

// scripted returns a case with the given faults, in which only c1 has operations.
func scripted(t *testing.T, y scenarios.System, faults string, operations ...string) *scenarios.Case {
	t.Helper()
	s := scenarios.Hosting(scenarios.Scenario{Name: "s/scripted", Servers: 3, Clients: 1, HealAt: 40 * time.Second,
		Plan: scenarios.Scripted(faults)}, y)
	c := scenarios.DrawCase(s, 1, sim.NewSeeded(1))
	c.Workload = scenarios.Workload{operations}
	c.Probe = false
	return c
}

func run(t *testing.T, c *scenarios.Case) *scenarios.Report {
	t.Helper()
	r, err := c.Run(scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestCrashOfFollowerDoesNotExcuseWriteForEver(t *testing.T) {
	const faults = "1100ms crash n2\n1200ms restart n2\n30s crash n1\n31s recover"
	for model, update := range map[string]string{"kv": "write x 1.1", "log": "append x 1.1", "set": "add x 1.1"} {
		y := system(mayLose(model), variant{wipes: true})
		r := run(t, scripted(t, y, faults, "1s n1 "+update, "2s n1 read x"))
		if r.Verdict != checker.Invalid || !strings.Contains(r.Violations[0].Detail, "this loss reaches back 27s") {
			t.Errorf("%s, read back after the first crash: %s", model, r.Story())
		}
		// Without that read, the first crash may have lost the write.
		if r := run(t, scripted(t, y, faults, "1s n1 "+update)); r.Verdict != checker.Valid {
			t.Errorf("%s, never read back: %s", model, r.Story())
		}
	}
}

func TestOnlyALossBeyondTheWindowIsGivenAnAge(t *testing.T) {
	const crash = "9s crash n1\n10s recover"
	stated := services.Workload{Promises: []services.Promise{{UpTo: services.DiskErrors}}}
	for name, c := range map[string]*scenarios.Case{
		"no loss":   scripted(t, system(mayLose("kv"), variant{}), crash, "1s n1 write x 1.1"),
		"no window": scripted(t, system(stated, variant{wipes: true}), crash, "1s n1 write x 1.1"),
		"a stale read": scripted(t, system(mayLose("kv"), variant{localReads: true, slow: true}), crash,
			"1s n1 write y 1.1", "10s n1 write x 1.2", "1s n2 read x"),
	} {
		r := run(t, c)
		text := fmt.Sprint(r.Judgements)
		if strings.Contains(text, "reaches back") || (r.Verdict == checker.Valid) != (name == "no loss") {
			t.Errorf("%s: %s", name, r.Story())
		}
	}
}

func TestDirtyReadsExcuseNoAcknowledgedUpdate(t *testing.T) {
	updates := map[string]string{"kv": "write x 1.1", "log": "append x 1.1", "set": "add x 1.1", "counter": "add x 3"}
	for model, update := range updates {
		for _, tt := range []struct {
			server    variant
			isAllowed bool
			want      checker.Verdict
		}{
			{variant{dirty: true}, false, checker.Invalid},
			{variant{dirty: true}, true, checker.Valid},
			{flushing, true, checker.Invalid},
		} {
			w := services.Workload{Model: model,
				Promises: []services.Promise{{UpTo: services.Crashes, DirtyReads: tt.isAllowed}}}
			s := scenarios.Hosting(scenarios.Scenario{Name: "s/dirty", Servers: 3, Clients: 2, HealAt: 5 * time.Second,
				Plan: scenarios.Scripted("1200ms crash n1\n2s recover")}, system(w, tt.server))
			c := scenarios.DrawCase(s, 1, sim.NewSeeded(1))
			c.Workload = scenarios.Workload{{"1s n1 " + update}, {"1100ms n1 read x"}}
			c.Probe = false
			if r := run(t, c); r.Verdict != tt.want {
				t.Errorf("%s, %+v: %s", model, tt, r.Story())
			}
		}
	}
}

func TestQueueWithPromiseOfTotalQueueHasVerdict(t *testing.T) {
	w := services.Workload{Model: "queue", Promises: []services.Promise{
		{UpTo: services.NoFaults}, {UpTo: services.DiskErrors, Level: "total-queue"}}}
	for v, want := range map[variant]checker.Verdict{{}: checker.Valid, {wipes: true}: checker.Invalid} {
		if r := huntAll(t, scenarios.Table{scenario(system(w, v), "blackout")}, 4); r.Verdict() != want {
			t.Errorf("%+v: %s", v, summary(r))
		}
	}
}

func TestHuntSaysWhyRunsHaveNoVerdict(t *testing.T) {
	y := system(services.Workload{Promises: []services.Promise{{UpTo: services.Pauses}}}, variant{})
	r := huntAll(t, scenarios.Table{scripted(t, y, "2s crash n1\n3s recover").Scenario}, 2)
	wantText(t, summary(r), "no verdict", "Workload.Promises ends with pauses and clocks")
}

func TestTroubledTimeDoesNotAgeWrite(t *testing.T) {
	y := system(mayLose("kv"), variant{wipes: true})
	for faults, want := range map[string]checker.Verdict{
		"9s crash n1\n10s recover":                            checker.Invalid,
		"2s pause n1\n9s crash n1\n10s recover":               checker.Valid,
		"2s isolate n3\n9s crash n1\n10s recover":             checker.Valid,
		"2s pause n1\n3s resume n1\n9s crash n1\n10s recover": checker.Invalid,
	} {
		if r := run(t, scripted(t, y, faults, "1s n1 write x 1.1")); r.Verdict != want {
			t.Errorf("%q: got %v, want %v", faults, r.Verdict, want)
		}
	}
}

func TestTroubleWithADependencyDoesNotAgeWrite(t *testing.T) {
	y := system(mayLose("kv"), variant{wipes: true})
	y.Protocol.Deployment.Dependencies = []harness.Dependency{{Nodes: []sim.NodeID{sim.Dependency(1)}}}
	for fault, want := range map[string]checker.Verdict{
		"":                             checker.Invalid,
		"2s cut n1 -> d1":              checker.Valid,
		"2s pause d1":                  checker.Valid,
		"2s blackhole n1 -> d1":        checker.Valid,
		"2s rule drop * from n1 to d1": checker.Valid,
		"2s cut n1 -> d1\n3s heal":     checker.Invalid,
	} {
		c := scripted(t, y, fault+"\n9s crash n1\n10s recover", "1s n1 write x 1.1")
		if r := run(t, c); r.Verdict != want {
			t.Errorf("%q: got %v, want %v", fault, r.Verdict, want)
		}
	}
}

func TestCaseKeepsPromiseOfItsRun(t *testing.T) {
	w := services.Workload{Promises: []services.Promise{
		{UpTo: services.Crashes}, {UpTo: services.PowerLosses, MayLose: 3 * time.Second}}}
	y := system(w, variant{wipes: true})
	c := scripted(t, y, "20s crash n1 losing 100%\n21s recover", "1s n1 write x 1.1")
	if err := c.Settle(); err != nil {
		t.Fatal(err)
	}
	small, err := scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Workers: 1, Runs: 400})
	if err != nil {
		t.Fatal(err)
	}
	text := small.Case.Text()
	// Under the promise for plain crashes, the loss of the last millisecond would do.
	if !bytes.Contains(text, []byte("setting promise.class power-losses")) ||
		!bytes.Contains(text, []byte("a crash may lose the last 3s")) {
		t.Fatalf("the shrunk case has another promise:\n%s", text)
	}
	table := scenarios.Table{c.Scenario}
	parsed, err := table.ParseCase(text)
	if err != nil {
		t.Fatal(err)
	}
	if drift := parsed.Drift(run(t, parsed)); drift != nil {
		t.Error(drift)
	}
	parsed, err = table.ParseCase(bytes.Replace(text, []byte("class power-losses"), []byte("class floods"), 1))
	if err == nil {
		_, err = parsed.Run(scenarios.Options{})
	}
	if err == nil || !strings.Contains(err.Error(), "want a class of faults") {
		t.Errorf("with an unknown class: %v", err)
	}
}

func TestFaultsStayWithinLastPromise(t *testing.T) {
	for _, class := range classify.Classes() {
		w := services.Workload{Promises: []services.Promise{{UpTo: class}}}
		for _, isProgram := range []bool{false, true} {
			y := system(w, variant{})
			y.Protocol.Goroutines = isProgram
			y.Availability.MayBeDown = 1
			y.Startup = 5 * time.Second
			var harshest promise.Class
			var names []string
			for _, s := range scenarios.Usual("s", y) {
				names = append(names, s.Name)
				for seed := range uint64(20) {
					harshest = max(harshest, classify.ClassOf(s.Schedule(seed).Takes(), isProgram))
				}
			}
			if harshest != class {
				t.Errorf("up to %s: the harshest faults are %s", class, harshest)
			}
			for _, name := range []string{"s/crash-storm", "s/startup", "s/one-crash", "s/late-crash"} {
				if slices.Contains(names, name) != (class >= services.Crashes) {
					t.Errorf("up to %s: %s in %v", class, name, names)
				}
			}
		}
	}
}

func TestRunBeyondLastPromiseHasNoVerdict(t *testing.T) {
	y := system(services.Workload{Promises: []services.Promise{{UpTo: services.Pauses}}}, variant{})
	r := run(t, scripted(t, y, "2s crash n1\n3s recover", "1s n1 write x 1.1"))
	if r.Verdict != checker.Unknown || !strings.Contains(r.Reasons(), "ends with pauses and clocks") {
		t.Error(r.Story())
	}
}

func TestFaultThatNeverStrikesDoesNotWeakenPromise(t *testing.T) {
	w := services.Workload{Promises: []services.Promise{
		{UpTo: services.Pauses}, {UpTo: services.Crashes, Level: "local-reads"}}}
	c := scripted(t, system(w, variant{localReads: true, slow: true}), "", "1s n1 write x 1.1", "1s n2 read x")
	late := nemesis.Entry{When: sim.Trigger{State: sim.StateAcknowledged, After: 5 * time.Second}}
	for limit, want := range map[time.Duration]checker.Verdict{5500 * time.Millisecond: checker.Invalid,
		time.Minute: checker.Valid} {
		late.Do = nemesis.Before{At: limit, Do: nemesis.Crash{Target: nemesis.Nodes(sim.Server(3))}}
		c.Schedule = nemesis.Schedule{late, {When: sim.Trigger{After: 9 * time.Second}, Do: nemesis.Recover{}}}
		if r := run(t, c); r.Verdict != want {
			t.Errorf("%v: %s", late.Do, r.Story())
		}
	}
}

func TestObservingRunDoesNotChangeItsPromise(t *testing.T) {
	w := services.Workload{Promises: []services.Promise{
		{UpTo: services.NoFaults}, {UpTo: services.Network, Level: "local-reads"}}}
	c := scripted(t, system(w, variant{localReads: true, slow: true}), "5s isolate n3\n6s recover",
		"1s n1 write x 1.1", "1s n2 read x")
	for _, o := range []scenarios.Options{{}, {Story: true}, {Coverage: true}} {
		if r, err := c.Run(o); err != nil || r.Verdict != checker.Valid {
			t.Errorf("%+v: %v, %v", o, r.Verdict, err)
		}
	}
}

// wrapped returns the system with a judge that passes a copy of the history to the ready one, and adds a report.
func wrapped(w services.Workload, v variant) scenarios.System {
	y := system(w, v)
	service := w.Service()
	judge, settled := service.Judge, service.Final.Settled
	service.Judge = func(history []sim.Op, budget checker.Budget) []checker.Report {
		return append(judge(slices.Clone(history), budget), checker.Passed("mine", 1))
	}
	service.Final.Settled = func(history []sim.Op) bool { return settled(history) }
	y.Service = service
	return y
}

func TestPromisesSurviveWrappedJudgeWithManyWorkers(t *testing.T) {
	table := func(v variant) scenarios.Table {
		y := wrapped(mayLose("kv"), v)
		return scenarios.Table{scenario(y, "calm"), scenario(y, "one-crash"), scenario(y, "late-crash")}
	}
	if r := huntAll(t, table(flushing), 4); r.Verdict() != checker.Valid {
		t.Errorf("%v, %v", r.Verdict(), r.Findings)
	}
	if r := huntAll(t, table(variant{wipes: true}), 2); r.First() == nil {
		t.Error("a server that deletes its data has passed")
	}
}

func TestHistoryFileHasVerdictOfItsRun(t *testing.T) {
	y := system(mayLose("kv"), variant{wipes: true})
	for _, faults := range []string{"2s crash n1\n3s recover", "9s crash n1\n10s recover"} {
		// The file leaves out the read of an excused write. The read of y keeps two of its operations ordered.
		r := run(t, scripted(t, y, faults, "1s n1 write x 1.1", "100ms n1 read x", "100ms n1 read y"))
		checkFile(t, r, mayLose("kv"))
	}
}

func TestWrongPromisesAreRefused(t *testing.T) {
	type list = []services.Promise
	for _, tt := range []struct {
		model    string
		promises list
		want     string
	}{
		{"kv", list{{}}, "Promises[0]: want UpTo"},
		{"kv", list{{UpTo: 9}}, "want UpTo"},
		{"kv", list{{UpTo: services.Crashes, Level: "linearisable"}}, "Promises[0].Level"},
		{"kv", list{{UpTo: services.Crashes, MayLose: 2}}, "such as 2 * time.Second"},
		{"kv", list{{UpTo: services.Crashes, MayLose: -time.Second}}, "want MayLose from"},
		{"kv", list{{UpTo: services.Crashes, MayLose: time.Hour}}, "want MayLose from"},
		{"kv", list{{UpTo: services.Network, MayLose: time.Second}}, "only the losses of crashes"},
		{"kv", list{{UpTo: services.Crashes, Level: "convergent", MayLose: time.Second}}, "allows every loss"},
		{"kv", list{{UpTo: services.Crashes}, {UpTo: services.Crashes}}, "Promises[1]: want harsher faults"},
		{"kv", list{{UpTo: services.Network, Level: "sequential"}, {UpTo: services.Crashes}}, "is stronger"},
		{"kv", list{{UpTo: services.Network, Level: "eventual"}, {UpTo: services.Crashes, Level: "local-reads"}},
			"is stronger"},
		{"kv", list{{UpTo: services.Crashes, MayLose: time.Second}, {UpTo: services.PowerLosses}}, "at least 1s"},
		{"queue", list{{UpTo: services.Crashes, MayLose: time.Second}}, "the model queue cannot have MayLose"},
		{"queue", list{{UpTo: services.Crashes, DirtyReads: true}}, "the model queue cannot have DirtyReads"},
		{"kv", list{{UpTo: services.Pauses, DirtyReads: true}}, "DirtyReads excuses only"},
		{"kv", list{{UpTo: services.Crashes, DirtyReads: true}, {UpTo: services.DiskErrors}}, "want DirtyReads or"},
		{"kv", list{{UpTo: services.Network, GracefulRestarts: true}}, "Pauses or a harsher class"},
		{"kv", list{{UpTo: services.Pauses, Level: "convergent", GracefulRestarts: true}}, "allows every loss"},
		{"kv", list{{UpTo: services.Crashes}, {UpTo: services.DiskErrors, GracefulRestarts: true}}, "an earlier"},
		{"bank", list{{UpTo: services.Crashes, MayLose: time.Second}}, "kv, log, set, counter can"},
		{"mutex", list{{UpTo: services.Crashes, MayLose: time.Second}}, "cannot have MayLose"},
		{"list-append", list{{UpTo: services.Crashes, MayLose: time.Second}}, "cannot have MayLose"},
	} {
		err := services.Workload{Model: tt.model, Promises: tt.promises}.Check()
		if err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s %v: want %q in: %v", tt.model, tt.promises, tt.want, err)
		}
	}
}
