package steps_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/rapidtest"
	"schism/scenarios/steps"
	"schism/sim"
)

// register has one value, which it saves unless it has the bug.
type register struct {
	value  string
	hasBug bool
}

func (r *register) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start {
		data, _ := ev.Disk.ReadFile("value")
		r.value = string(data)
	}
	if request, ok := ev.Msg.(*scenarios.Request[scenarios.KVOp]); ok {
		if request.Op.Put {
			r.value = request.Op.Value
		}
		if request.Op.Put && !r.hasBug {
			out.Replace("value", []byte(r.value))
		}
		out.Send(request.Client, request.Answer(r.value))
	}
}

// registerOf returns the scenario of a register, which counts its runs.
func registerOf(hasBug bool, runs *int) *scenarios.Scenario {
	setUp := func(*scenarios.Run) scenarios.System {
		*runs++
		return scenarios.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return &register{hasBug: hasBug} }}
	}
	s := scenarios.Scenario{Name: "register/calm", Servers: 1, Clients: 1, Network: scenarios.LAN()}
	return scenarios.Hosting(s, scenarios.System{Setup: setUp, Service: scenarios.KV(1)})
}

// casesOfTheRegister returns the case of the register's bug, before and after the fix.
func casesOfTheRegister(t *testing.T) (open, regression string) {
	t.Helper()
	c, err := scenarios.CaseOf(registerOf(true, new(int)).WithFaults(
		"1s call put k0 1; 2s crash all; 3s restart all; 4s call get k0"), 1)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "open.txtar")
	if err := os.WriteFile(file, c.Text(), 0o666); err != nil {
		t.Fatal(err)
	}

	fixed, err := scenarios.Table{registerOf(false, new(int))}.ReadCase(file)
	if err != nil {
		t.Fatal(err)
	}
	if err := fixed.Settle(); err != nil || !fixed.Regression() {
		t.Fatalf("the fix gives the result %s, %v", fixed.Expect, err)
	}
	return string(c.Text()), string(fixed.Text())
}

// keepCase writes the only case of a child.
func (c child) keepCase(text string) {
	c.t.Helper()
	dir := filepath.Join(c.dir, scenarios.CasesDir)
	if err := os.MkdirAll(dir, 0o777); err != nil {
		c.t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "kept.txtar"), []byte(text), 0o666); err != nil {
		c.t.Fatal(err)
	}
}

func TestOnlyACheckedCaseOfTheScenarioPasses(t *testing.T) {
	c := newChild(t, func() {
		s := registerOf(os.Getenv("BUG") != "", new(int))
		scenarios.Usual("register", s.System) // for another test of the package
		for range 2 {
			switch os.Getenv("ENTRANCE") {
			case "Check":
				steps.Check(t, s, func(*rapid.T, *steps.Cluster) {})
			case "Start":
				steps.Start(t, s)
			case "Hunt":
				scenarios.Hunt(t, s, fewSeeds)
			case "rapidtest":
				rapidtest.Check(t, s)
			default:
				steps.Run(t, s, func(*testing.T, *steps.Cluster) {}, fewSeeds)
			}
		}
	})
	open, regression := casesOfTheRegister(t)

	c.keepCase(regression)
	reject(t, c.passes(), "schism:")
	for _, entrance := range []string{"Run", "Check", "Start", "Hunt", "rapidtest"} {
		output := c.fails("BUG=1", "ENTRANCE="+entrance, "-rapid.checks=2")
		expect(t, output, "VIOLATION linearizability", "SCHISM_CASE=", "kept.txtar: regression: .* is back")
		reject(t, output, "(?s)is back.*is back", "panic")
	}

	edit := func(old, new string) string { return strings.Replace(regression, old, new, 1) }
	c.keepCase(edit("guards linearizability", "guards panic"))
	expect(t, c.fails("BUG=1"), "regression: linearizability; the case guards against panic")

	c.keepCase(edit("\nseed ", "\nsetting removed on\nseed "))
	expect(t, c.fails("BUG=1"), "is back")

	for _, tt := range []struct {
		name, text string
		run        func(...string) string
		want       string
	}{
		{"open", open, c.fails, "fails as saved"},
		{"unreadable", "no case", c.fails, "is not checked"},
		{"without its guard", edit("guards linearizability", "# none"), c.fails, "kept.txtar"},
		{"a renamed system", edit("scenario register/calm", "scenario cell/calm"), c.passes, "^PASS"},
		{"a built-in system", edit("scenario register/calm", "scenario raft/kv/calm"), c.passes, "^PASS"},
		{"another scenario", edit("scenario register/calm", "scenario register/swarm"), c.passes, "^PASS"},
	} {
		t.Log(tt.name)
		c.keepCase(tt.text)
		expect(t, tt.run("BUG=1"), tt.want)
	}
}

func TestSavedFailurePassesOnlyIfItIsPlantedOrKnown(t *testing.T) {
	c := newChild(t, func() { steps.Start(t, modeOf(os.Getenv("MODE"))) })
	open, _ := casesOfTheRegister(t)
	c.keepCase(open)
	reject(t, c.passes("MODE=mutant"), "kept.txtar")
	reject(t, c.passes("MODE=known"), "kept.txtar")
	expect(t, c.fails("MODE=broken"), "fails as saved")
	expect(t, c.fails("MODE=safe"), "no longer fails", "SCHISM_SAVE=1")
}

func TestFailingCaseHasItsOwnSubtestAndTheStepsStillRun(t *testing.T) {
	c := newChild(t, func() {
		s := registerOf(true, new(int))
		say := func() { fmt.Println("the test's own code runs") }
		switch os.Getenv("ENTRANCE") {
		case "Check":
			steps.Check(t, s, func(*rapid.T, *steps.Cluster) { say() })
		case "Start":
			t.Run("own", func(t *testing.T) { // its task runs only in the cleanup
				c := steps.Start(t, s)
				c.Go(func() {
					c.Sleep(time.Second)
					say()
				})
			})
		case "Hunt":
			scenarios.Hunt(t, s, fewSeeds)
			say()
		case "TellLast":
			scenarios.TellLast(t, scenarios.WithScenarios(s))
			rapid.Check(t, func(*rapid.T) { say() })
		default:
			steps.Run(t, s, func(*testing.T, *steps.Cluster) { say() }, fewSeeds)
		}
	})
	_, regression := casesOfTheRegister(t)
	c.keepCase(regression)

	for _, entrance := range []string{"Run", "Check", "Start", "Hunt", "TellLast"} {
		output := c.fails("ENTRANCE="+entrance, "-rapid.checks=2")
		expect(t, output, `--- FAIL: \S+/kept.txtar `, "is back", "the test's own code runs")
		reject(t, output, "the timeline of", "panic", `--- FAIL: \S+/seed=`)
	}
}

// Package testing prints no report of a test with a parallel subtest if one of its cleanups skips or ends it.
func TestFailingCaseIsReportedHoweverItsTestEnds(t *testing.T) {
	for _, tt := range []struct {
		name string
		test func(*testing.T, *steps.Cluster)
		want string
	}{
		{"it skips itself", func(t *testing.T, _ *steps.Cluster) { t.Skip("not today") }, "not today"},
		{"a task fails", func(_ *testing.T, c *steps.Cluster) {
			c.Go(func() {
				c.Sleep(time.Second)
				c.Want("k0", "never written")
			})
		}, "never written"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := newChild(t, func() {
				t.Run("own", func(t *testing.T) { tt.test(t, steps.Start(t, registerOf(true, new(int)))) })
			})
			_, regression := casesOfTheRegister(t)
			c.keepCase(regression)
			expect(t, c.fails(), `--- FAIL: \S+/kept.txtar `, "is back", tt.want)
		})
	}
}

func TestPropertyHidesNoOpenOrDamagedCase(t *testing.T) {
	c := newChild(t, func() {
		s := registerOf(os.Getenv("BUG") != "", new(int))
		steps.Start(t, s.WithProperty("new", func(*scenarios.Report) error { return nil }))
	})
	open, regression := casesOfTheRegister(t)
	c.keepCase(regression)
	c.passes()

	damaged := strings.Replace(regression, "crash all", "crsh all", 1)
	renamed := strings.Replace(damaged, "scenario register/calm", "scenario register/calm+old", 1)
	for _, tt := range []struct{ text, want string }{
		{open, "fails as saved"},
		{damaged, "is not checked: .*crsh"},
		{renamed, "is not checked: .*crsh"},
	} {
		c.keepCase(tt.text)
		expect(t, c.fails("BUG=1"), tt.want)
	}
	expect(t, c.fails("SCHISM_CASE="+scenarios.CasesDir+"/kept.txtar"), "crsh")
}

// The variable that a function of the user's reads may differ between two tests, and only a variant may show that.
func TestSystemWithAFunctionOfTheUsersSharesNoResult(t *testing.T) {
	c := newChild(t, func() {
		runs := 0
		s := registerOf(false, &runs)
		for i, s := range []*scenarios.Scenario{s, s, s.WithServers(1)} {
			runs = 0
			steps.Start(t, s)
			if variants := 100; runs < variants {
				t.Errorf("test %d has set up %d runs", i, runs)
			}
		}
	})
	_, regression := casesOfTheRegister(t)
	c.keepCase(regression)
	reject(t, c.passes("-test.v"), "on the same system")
}

// modeOf returns a register with the bug, unless the mode is "safe". The modes differ in their claims.
func modeOf(mode string) *scenarios.Scenario {
	s := registerOf(mode != "safe", new(int))
	switch mode {
	case "volatile":
		s.System.Assumes = nemesis.TakesProcesses
	case "unsynced":
		s.System.Assumes = nemesis.TakesUnsynced
	case "mutant":
		s.Finds = []string{"linearizability"}
	case "other-mutant":
		s.Finds = []string{"agreement"}
	case "known":
		s.Known = []scenarios.KnownFinding{{ID: "linearizability", Reason: "nothing is saved"}}
	}
	return s
}

func TestEachSystemOfANameRunsItsCasesInAnyOrder(t *testing.T) {
	c := newChild(t, func() {
		for mode := range strings.FieldsSeq(os.Getenv("MODES")) {
			t.Run(mode, func(t *testing.T) {
				s := modeOf(mode)
				steps.Start(t, s)
				if !s.Mutant() {
					scenarios.Table{s}.Replay(t, scenarios.CasesDir)
				}
			})
		}
	})
	_, regression := casesOfTheRegister(t)
	c.keepCase(regression)

	for _, tt := range []struct {
		mode string
		run  func(...string) string
		want string
	}{
		{"broken", c.fails, "(?s)give it a name of its.*is back"},
		{"other-mutant", c.fails, "is back"},
		{"volatile", c.fails, `weakened: it passes only without its fault "crash all", which the system does not`},
		{"mutant", c.fails, "weakened: Scenario.Finds hides linearizability"},
		{"known", c.fails, "weakened: a known finding hides linearizability"},
	} {
		for _, order := range []string{"safe " + tt.mode, tt.mode + " safe"} {
			output := tt.run("MODES=" + order)
			expect(t, output, tt.want)
			reject(t, output, "FAIL: .*/safe")
		}
	}

	// A power loss becomes a crash, which still shows the bug.
	c.keepCase(strings.ReplaceAll(regression, "crash all", "crash all losing 100%"))
	expect(t, c.fails("MODES=unsynced"), "is back")
}

func TestCaseKeepsAnUnclaimedFaultThatItsOwnTestHad(t *testing.T) {
	const script = "1s call put k0 1; 2s crash all; 3s restart all; 4s call get k0"
	c := newChild(t, func() { steps.Start(t, modeOf("volatile")) })
	failure, err := scenarios.CaseOf(modeOf("volatile").WithFaults(script), 1)
	if err != nil {
		t.Fatal(err)
	}
	c.keepCase(strings.Replace(string(failure.Text()), "expect linearizability", "expect clean", 1))
	expect(t, c.fails(), "is back")
}

func TestReplayKeepsTheWrittenFaultsOfAnOlderCase(t *testing.T) {
	const script = "1s call put k0 1; 2s crash all; 3s restart all; 4s call get k0"
	c := newChild(t, func() { scenarios.Table{modeOf("volatile")}.Replay(t, scenarios.CasesDir) })
	failure, err := scenarios.CaseOf(modeOf("volatile").WithFaults(script), 1)
	if err != nil {
		t.Fatal(err)
	}
	failure.Guard.Unclaimed = 0
	failure.Expect = scenarios.Clean
	c.keepCase(strings.Replace(string(failure.Text()), fmt.Sprintf("schema %d\nsimulator %d\n", harness.CaseSchema,
		harness.Simulator), "schema 2\n", 1))
	expect(t, c.fails(), "is back")
}

func TestPassingCaseWithAnUnclaimedFaultIsNotCalledStale(t *testing.T) {
	s := registerOf(os.Getenv("BUG") != "", new(int))
	s.System.Assumes = nemesis.TakesProcesses
	c := newChild(t, func() { steps.Start(t, s) })
	saved, err := scenarios.CaseOf(s.WithFaults("1s call put k0 1; 2s crash all for 1s; 4s call get k0"), 1)
	if err != nil {
		t.Fatal(err)
	}
	c.keepCase(string(saved.Text()))
	reject(t, c.passes(), "schism:")
	expect(t, c.fails("BUG=1"), "does not repeat its saved run, and passes without its fault")
}

func TestCaseInASubdirectoryCounts(t *testing.T) {
	c := newChild(t, func() { steps.Start(t, modeOf("broken")) })
	_, regression := casesOfTheRegister(t)
	child{t, filepath.Join(c.dir, scenarios.CasesDir)}.keepCase(regression)
	expect(t, c.fails(), "is back")
}

func TestHuntOfAVariantTakesNoCaseFromSteps(t *testing.T) {
	c := newChild(t, func() {
		scenarios.Hunt(t, registerOf(false, new(int)), fewSeeds)
		steps.Run(t, registerOf(true, new(int)), func(t *testing.T, _ *steps.Cluster) { t.Error("the seed has run") })
	})
	_, regression := casesOfTheRegister(t)
	c.keepCase(regression)
	expect(t, c.fails("SCHISM_SEED=5"), "is back", "the seed has run")
}

func TestHuntEachIgnoresTheCaseOfAScenarioThatItLacks(t *testing.T) {
	c := newChild(t, func() {
		y := registerOf(false, new(int)).System
		y.Sizes = []int{1}
		scenarios.HuntEach(t, scenarios.Usual("register", y)[:1], fewSeeds)
	})
	_, regression := casesOfTheRegister(t)
	c.keepCase(strings.Replace(regression, "scenario register/calm", "scenario register/swarm", 1))
	reject(t, c.passes(), "kept.txtar")
}

func TestCaseOfThePackageCountsInAnotherDirectory(t *testing.T) {
	c := newChild(t, func() {
		t.Chdir(t.TempDir())
		steps.Start(t, modeOf("broken"))
	})
	_, regression := casesOfTheRegister(t)
	c.keepCase(regression)
	expect(t, c.fails(), "is back")
}

func TestRequestedCaseReachesALaterScenarioOfItsTest(t *testing.T) {
	c := newChild(t, func() {
		for _, s := range []*scenarios.Scenario{scenarios.Must("raft/kv/calm"), modeOf("broken")} {
			switch os.Getenv("ENTRANCE") {
			case "Check":
				steps.Check(t, s, func(*rapid.T, *steps.Cluster) {})
			case "Start":
				steps.Start(t, s)
			default:
				scenarios.Hunt(t, s)
			}
		}
	})
	open, _ := casesOfTheRegister(t)
	const requested = "SCHISM_CASE=" + scenarios.CasesDir + "/kept.txtar"
	for _, entrance := range []string{"Check", "Start", "Hunt"} {
		c.keepCase(open)
		expect(t, c.fails(requested, "ENTRANCE="+entrance), "fails as saved")
		c.keepCase(strings.Replace(open, "scenario register/calm", "scenario zab/zk/calm", 1))
		expect(t, c.passes(requested, "ENTRANCE="+entrance, "-test.v"), "the case is of zab/zk/calm", "SKIP")
	}
}

func TestStartFaultsRefusesASizeThatTheFaultsCannotHave(t *testing.T) {
	s := scenarios.Must("raft/kv/bridge").WithServers(3)
	output, _ := failing(t, func() { steps.Start(t, s).StartFaults() })
	expect(t, output, "its faults need another number of servers")
	steps.Start(t, s)
}
