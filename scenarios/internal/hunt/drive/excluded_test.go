package drive

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker/model"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/brief"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/plans/faultplan"
	"schism/scenarios/internal/plans/usual"
	"schism/scenarios/internal/systemtest/toys"
	"schism/scenarios/services"
	"schism/sim"
)

// userTest describes a test of a store. The zero value has three servers and no faults.
type userTest struct {
	workload services.Workload
	script   string
	swarm    *nemesis.SwarmConfig
	// hidesSwarm leaves out Scenario.Swarm.
	hidesSwarm bool
	sizes      []int
	timeouts   []time.Duration
	modes      []string
	loss       sim.Ratio
	// drawsDeletes replaces ServiceOf.Op by one that exceeds the workload.
	drawsDeletes bool
}

func (u userTest) scenario() *harness.Scenario {
	service := u.workload.Service()
	if u.drawsDeletes {
		service.Op = func(func(int) int, string) model.Request { return model.Request{Do: "delete", Key: "mine"} }
	}
	y := harness.System{Service: service, Sizes: u.sizes}
	y.Setup = func(r *harness.Run) harness.System {
		if u.timeouts != nil {
			harness.Pick(r, "timeout", u.timeouts[0], u.timeouts[1:]...)
		}
		if u.modes != nil {
			harness.Pick(r, "mode", u.modes[0], u.modes[1:]...)
		}
		return harness.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return toys.Answering{} }}
	}
	y.Protocol.Provocations = []harness.Provocation{{Name: "compact"}, {Name: "resign"}}

	s := harness.Scenario{Name: "store/own", Servers: 3, Clients: 2, Network: faultplan.LAN, HealAt: 20 * time.Second}
	s.Network.Loss = u.loss
	if u.sizes != nil {
		s.Servers = u.sizes[0]
	}
	if u.script != "" {
		s.Plan = usual.Scripted(strings.ReplaceAll(u.script, "; ", "\n"))
	}
	if u.swarm != nil {
		u.swarm.Until = s.HealAt
		s.Plan = nemesis.Swarm(*u.swarm)
	}
	if !u.hidesSwarm {
		s.Swarm = u.swarm
	}
	return usual.Hosting(s, y)
}

// failureOf returns a case that the test "before" has drawn, as the table of the test "now" reads it. shrink, if not
// nil, stands in for the shrinker.
func failureOf(before userTest, now *harness.Scenario, seed uint64, shrink func(*harness.Case)) *harness.Case {
	original := harness.DrawCase(before.scenario(), seed, sim.NewSeeded(seed))
	original.Scenario = now
	c := caseedit.Inputs(original)
	if shrink != nil {
		shrink(c)
	}
	c.Guard = &harness.Guard{Original: original}
	return c
}

func fit(c *harness.Case, table ...*harness.Scenario) []string {
	plan := NewPlan(TableOf(append(table, c.Scenario)))
	return newDriver(plan).fitToTest(c, &reported{})
}

func withSchedule(text string) func(*harness.Case) {
	return func(c *harness.Case) {
		c.Schedule = usual.Scripted(strings.ReplaceAll(text, "; ", "\n"))(nil, nil, nil)
	}
}

func withWorkload(lines ...string) func(*harness.Case) {
	return func(c *harness.Case) { c.Workload = harness.Workload{slices.Clone(lines)} }
}

func TestNarrowedTestExcludesAnInput(t *testing.T) {
	type w = services.Workload
	const ms = time.Millisecond
	crashes := []nemesis.Kind{nemesis.KindCrash, nemesis.KindPause}
	for _, tt := range []struct {
		name        string
		before, now userTest
		shrink      func(*harness.Case)
		// want is the first name, and left a part of the fitted case.
		want, left string
	}{
		{"an operation", userTest{workload: w{Operations: []string{"read", "write", "delete"}}}, userTest{},
			withWorkload("1s n1 delete x", "2s n2 read x"), `its operation "delete"`, "c1 3s n2 read x\n"},
		{"keys", userTest{workload: w{Keys: []int{9}}}, userTest{workload: w{Keys: []int{2}}},
			withWorkload("1s write x 1.1", "1s read k5", "1s read k6"), `its key "k5"`, "c1 1s read y\n--"},
		{"keys of a transaction", userTest{workload: w{Model: "list-append"}},
			userTest{workload: w{Model: "list-append", Keys: []int{1}}},
			withWorkload("1s txn read z append z 1.1"), `its key "z"`, "txn read x append x 1.1"},
		{"large values", userTest{workload: w{ValueSize: []int{4096}}}, userTest{workload: w{ValueSize: []int{8, 64}}},
			withWorkload("1s write x 1.1~4096B"), "its values of 4096 bytes", "write x 1.1~64B"},
		{"values without a size", userTest{}, userTest{workload: w{ValueSize: []int{16}}},
			withWorkload("1s write x 1.1", "1s write x 1.10"), `its value "1.10" without a size`, "x 1.10~16B"},
		{"operations of a client", userTest{}, userTest{workload: w{PerClient: []int{1}}},
			withWorkload("1s write x 1.1", "1s write x 1.2", "1s read x"), "a client with more than 1 operation",
			"1.1\nc1 2s read x"},

		{"a power loss", userTest{script: "1s crash n1 losing 100%"}, userTest{script: "1s crash n1"}, nil,
			`its fault "crash n1 losing 100%"`, "1s crash n1\n"},
		{"one of two crashes", userTest{script: "1s crash n1; 2s crash n2 losing 100%; 3s crash n3 losing 100%"},
			userTest{script: "1s crash n1; 5s crash n3 losing 100%"}, withSchedule("1s crash n1; 2s crash n2"),
			`its fault "crash n2"`, "1s crash n1\n--"},
		{"a repetition", userTest{script: "1s pause n1; 2s resume n1; 3s pause n1"}, userTest{script: "1s pause n1"},
			nil, `its fault "pause n1"`, "1s pause n1\n2s resume n1\n--"},
		{"a provocation", userTest{script: "1s provoke n1 compact"}, userTest{script: "1s provoke n1 resign"}, nil,
			`its fault "provoke n1 compact"`, ""},
		{"a call", userTest{script: "1s call delete x; 2s call read x"}, userTest{script: "2s call read x"}, nil,
			`its line "call delete x"`, "2s call read x"},
		{"a kind of a swarm", userTest{swarm: &nemesis.SwarmConfig{Kinds: crashes}},
			userTest{swarm: &nemesis.SwarmConfig{Kinds: crashes[1:]}}, withSchedule("1s crash n1; 2s pause n2"),
			`its fault "crash n1"`, "2s pause n2"},

		{"a size", userTest{sizes: []int{3, 1}}, userTest{sizes: []int{5, 3}}, func(c *harness.Case) { c.Servers = 1 },
			"its size of 1 server", "servers 3"},
		{"the largest size", userTest{sizes: []int{5}, script: "1s pause n5; 2s pause n1"},
			userTest{sizes: []int{3}, script: "1s pause all"}, nil, "its size of 5 servers",
			"schedule --\n2s pause n1"},
		{"lost messages", userTest{loss: 50_000}, userTest{}, nil, "its former Scenario.Network", "loss 0%"},
		{"a time", userTest{timeouts: []time.Duration{ms, ms}}, userTest{timeouts: []time.Duration{9 * ms, 5 * ms}},
			nil, `its setting "timeout 1ms"`, "setting timeout 5ms"},
		{"a mode", userTest{modes: []string{"fast", "fast"}}, userTest{modes: []string{"safe"}}, nil,
			`its setting "mode fast"`, "setting mode safe"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			// The drawn run must have the input too, which not every seed gives.
			var c *harness.Case
			var excluded []string
			for seed := uint64(1); seed <= 8 && excluded == nil; seed++ {
				c = failureOf(tt.before, tt.now.scenario(), seed, tt.shrink)
				excluded = fit(c)
			}

			text := string(caseedit.Inputs(c).Text()) + "--"
			if len(excluded) == 0 || excluded[0] != tt.want || !strings.Contains(text, tt.left) {
				t.Fatalf("got %q, want %s and %q in\n%s", excluded, tt.want, tt.left, text)
			}
			if again := fit(c.Guard.Original); again != nil {
				t.Errorf("the original still has %q", again)
			}
		})
	}
}

func TestWiderTestExcludesNothing(t *testing.T) {
	type w = services.Workload
	const ms = time.Millisecond
	crashes := []nemesis.Kind{nemesis.KindCrash, nemesis.KindPause}
	for _, tt := range []struct {
		name        string
		before, now userTest
		shrink      func(*harness.Case)
	}{
		{"more operations", userTest{}, userTest{workload: w{Operations: []string{"cas", "read", "write"}}}, nil},
		{"a stronger level with fewer default keys", userTest{workload: w{Level: "eventual"}}, userTest{}, nil},
		{"larger values", userTest{workload: w{ValueSize: []int{16}}}, userTest{workload: w{ValueSize: []int{4096}}},
			withWorkload("1s write x 1.1", "1s write x 1.10~16B")},
		{"increments", userTest{workload: w{Model: "counter", Operations: []string{"increment"}}},
			userTest{workload: w{Model: "counter", Operations: []string{"increment"}}}, withWorkload("1s read x")},
		{"an Op of the user's", userTest{drawsDeletes: true}, userTest{drawsDeletes: true, script: "1s crash n1"}, nil},

		{"a later fault", userTest{script: "1s crash n1"}, userTest{script: "2s pause n2; 4s crash n1"}, nil},
		{"more targets", userTest{script: "1s crash n1"}, userTest{script: "1s crash all"}, nil},
		{"a greater loss", userTest{script: "1s crash n1 losing 50%"}, userTest{script: "1s crash n1 losing 100%"},
			withSchedule("1s crash n1")},
		{"a fault that the case does not need", userTest{script: "1s crash n1; 2s crash n2"},
			userTest{script: "2s crash n2"}, withSchedule("1s crash n2")},
		{"the workload in place of calls", userTest{script: "1s call read x"}, userTest{script: "1s pause n1"}, nil},
		{"a plan without a stated bound", userTest{swarm: &nemesis.SwarmConfig{Kinds: crashes}},
			userTest{swarm: &nemesis.SwarmConfig{Kinds: crashes[1:]}, hidesSwarm: true}, nil},

		{"a cluster that the shrinker has made", userTest{}, userTest{}, func(c *harness.Case) { c.Servers = 1 }},
		{"more sizes", userTest{sizes: []int{3}}, userTest{sizes: []int{5, 3}}, nil},
		{"a wider range", userTest{timeouts: []time.Duration{5 * ms, 5 * ms}},
			userTest{timeouts: []time.Duration{9 * ms, ms}}, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			for seed := range uint64(4) {
				c := failureOf(tt.before, tt.now.scenario(), seed, tt.shrink)
				want := string(caseedit.Inputs(c).Text())
				if excluded := fit(c); excluded != nil || string(caseedit.Inputs(c).Text()) != want {
					t.Errorf("seed %d has lost %q:\n%s", seed, excluded, c.Text())
				}
			}
		})
	}
}

func TestRecordKeepsTheSettingsThatACaseLacks(t *testing.T) {
	const ms = time.Millisecond
	toFirst := func(c *harness.Case) { c.Settings[0].Value = "1ms" }
	for _, tt := range []struct {
		name        string
		before, now userTest
		shrink      func(*harness.Case)
		// want is the setting of the fitted case, and excluded the number of its lost inputs.
		want     string
		excluded int
	}{
		{"a constant that stays", userTest{modes: []string{"fast"}}, userTest{modes: []string{"fast"}}, nil, "", 0},
		{"a further value", userTest{modes: []string{"fast"}}, userTest{modes: []string{"safe", "fast"}}, nil,
			"", 0},
		{"a constant that a fix has changed", userTest{modes: []string{"fast"}}, userTest{modes: []string{"safe"}}, nil,
			"", 0},
		{"a constant with another unit", userTest{modes: []string{"4KiB"}}, userTest{modes: []string{"1MiB"}}, nil,
			"", 0},
		{"a value that the shrinker has chosen", userTest{timeouts: []time.Duration{ms, 9 * ms, 9 * ms}},
			userTest{timeouts: []time.Duration{9 * ms}}, toFirst, "timeout 9ms", 1},
	} {
		t.Run(tt.name, func(t *testing.T) {
			for seed := range uint64(4) {
				c := failureOf(tt.before, tt.now.scenario(), seed, tt.shrink)
				record := &reported{offers: offersOf(tt.before.scenario(), c.Guard.Original)}
				excluded := newDriver(NewPlan(TableOf([]*harness.Scenario{c.Scenario}))).fitToTest(c, record)
				own := slices.DeleteFunc(c.Settings, func(s harness.Setting) bool { return isOwnSetting(s.Name) })
				if got := strings.Trim(fmt.Sprint(own), "[]"); got != tt.want || len(excluded) != tt.excluded {
					t.Errorf("seed %d has the settings %q, and has lost %q", seed, got, excluded)
				}
			}
		})
	}
}

func TestFailureInTheRunsOfACaseIsNoDrawnRun(t *testing.T) {
	now := userTest{workload: services.Workload{Operations: []string{"write"}}}.scenario()
	dir := t.TempDir()
	first := harness.DrawCase(now, 1, sim.NewSeeded(1))
	if err := os.WriteFile(filepath.Join(dir, "first.txtar"), first.Text(), 0o666); err != nil {
		t.Fatal(err)
	}

	// The shrinker has listed a final read of the first failure.
	for _, drawnIn := range []string{"first.txtar", "deleted.txtar"} {
		c := caseedit.Inputs(first)
		withWorkload("1s write x 1.1", "1s read x")(c)
		record := &reported{file: filepath.ToSlash(dir) + "/further.txtar", DrawnIn: drawnIn}
		if excluded := newDriver(NewPlan(TableOf([]*harness.Scenario{now}))).fitToTest(c, record); excluded != nil {
			t.Errorf("with %s, the case has lost %q", drawnIn, excluded)
		}
	}
}

func TestDefaultScenariosExcludeNoRunOfTheirOwn(t *testing.T) {
	before := usual.Usual("store", userTest{sizes: []int{5}}.scenario().System)
	wider := usual.Usual("store", userTest{sizes: []int{5, 3}}.scenario().System)
	for _, s := range before {
		for _, table := range [][]*harness.Scenario{before, wider} {
			c := harness.DrawCase(s, 1, sim.NewSeeded(1))
			c.Scenario = TableOf(table).Must(s.Name)
			if excluded := newDriver(NewPlan(TableOf(table))).fitToTest(c, &reported{}); excluded != nil {
				t.Errorf("%s has lost %q", s.Name, excluded)
			}
		}
	}
}

func TestKnownFindingCoversOnlyASizeThatTheShrinkerHasMade(t *testing.T) {
	for _, tt := range []struct {
		sizes []int
		want  int
	}{{nil, 0}, {[]int{3, 1}, 3}} {
		now := userTest{sizes: tt.sizes}.scenario()
		now.Known = []harness.KnownFinding{{ID: "lost", Servers: 3, Reason: "known"}}
		c := failureOf(userTest{}, now, 1, func(c *harness.Case) { c.Servers = 1 })
		fit(c)
		if got := c.Scenario.Known[0].Servers; got != tt.want || now.Known[0].Servers != 3 {
			t.Errorf("with the sizes %v, the finding asks for %d servers, want %d", tt.sizes, got, tt.want)
		}
	}
}

func TestFailureOfAnEarlierCaseAndOfANewRunIsPrintedOnce(t *testing.T) {
	failure := func(id string, status result.Status) []*result.Failure {
		f := &result.Failure{Status: status, Kind: result.Kind{ID: id}, HasSeed: true, Runs: 1}
		f.Headline = "A server has exited"
		f.Account = brief.Report{Headline: f.Headline, Violations: []string{id + ": n1 has exited\nthe port is taken"}}
		return []*result.Failure{f}
	}
	for id, want := range map[string]int{"exit:main": 1, "exit:other": 2} {
		plan := NewPlan(BuiltIn)
		plan.Result.Checks = []*result.Check{
			{File: "old.txtar", Scenario: "store/calm", IsEarlier: true, Failures: failure(id, result.Open)},
			{Scenario: "store/calm", Failures: failure("exit:main", result.Failed)},
		}
		newDriver(plan).shortenEarlier()
		if text := plan.Result.Text(); strings.Count(text, "the port is taken") != want {
			t.Errorf("want the details %d times:\n%s", want, text)
		}
	}
}

func TestLargeValuesOfAnEarlierFailure(t *testing.T) {
	const large, ordinary = "1.1~307200B 1.2~16B 1.3~16B", "1.1~20000B 1.2~20000B 1.3~20000B"
	for _, tt := range []struct {
		name, values string
		drawsLarge   bool
		limit        int
		want, left   string
	}{
		{"unchanged", large, true, 0, "[]", large},
		{"a stated limit", large, true, 1000, "[its values of 307200 bytes]", "1.1~1000B 1.2~16B 1.3~16B"},
		{"a scenario without large values states no limit", large, false, 0, "[]", large},
		{"one former size stays as the large value", ordinary, true, 0, "[its values of 20000 bytes]",
			"1.1~20000B 1.2~16B 1.3~16B"},
		{"within the limit", ordinary, true, 1000, "[its values of 20000 bytes]", "1.1~1000B 1.2~16B 1.3~16B"},
		{"a compare-and-set still matches", "1.1~20000B 1.1~20000B,1.2~20000B", true, 0, "[its values of 20000 bytes]",
			"1.1~20000B 1.1~20000B,1.2~16B"},
		{"none stays without large values", ordinary, false, 0, "[its values of 20000 bytes]",
			"1.1~16B 1.2~16B 1.3~16B"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := userTest{workload: services.Workload{Operations: []string{"read", "write", "cas"},
				ValueSize: []int{16}, MaxValueSize: tt.limit}}.scenario()
			s.System.Protocol.Goroutines = true
			tools := harness.ToolsOf(s)
			tools.IsDefault = true
			tools.HasExtremes = tt.drawsLarge
			s.Equip(tools, false)

			c := harness.DrawCase(s, 1, sim.NewSeeded(1))
			c.Workload = writesOf(tt.values)

			got := fmt.Sprint(slices.Compact(fit(c)))
			if got != tt.want || fmt.Sprint(c.Workload) != fmt.Sprint(writesOf(tt.left)) {
				t.Errorf("got %s and %v, want %s and %s", got, c.Workload, tt.want, tt.left)
			}
		})
	}
}

// writesOf returns a workload in which one client writes the given values, which spaces separate. Two
// values with a comma between them are a compare-and-set.
func writesOf(values string) harness.Workload {
	var lines []string
	for value := range strings.FieldsSeq(values) {
		if old, next, isSwap := strings.Cut(value, ","); isSwap {
			lines = append(lines, "1s cas x "+old+" "+next)
		} else {
			lines = append(lines, "1s write x "+value)
		}
	}
	return harness.Workload{lines}
}
