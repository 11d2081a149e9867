//go:build expensive && linux

package programs_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/programs"
	"schism/scenarios/services"
	"schism/scenarios/tool"
	"schism/sim"
)

// generations returns a cluster of testdata/generations with a mistake, or with "none".
func generations(mistake string) programs.Cluster {
	return programs.Cluster{Server: programs.Program{Package: "./testdata/generations", Args: []string{mistake}},
		Clients: raft("").Clients, Sizes: []int{1}}
}

// lineOfGenerations returns the line of that program which ends with the given comment.
func lineOfGenerations(t *testing.T, comment string) string {
	before, _, _ := strings.Cut(readFile(t, "testdata/generations/main.go"), "// "+comment+"\n")
	return fmt.Sprint("main.go:", 1+strings.Count(before, "\n"))
}

// scriptedGenerations returns a scenario of the cluster c with the given faults.
func scriptedGenerations(t *testing.T, c programs.Cluster, faults string) *scenarios.Scenario {
	s := usual(t, c, "dense")
	s.Plan = scenarios.Scripted(faults + "\n8s recover")
	return s
}

func TestStallsAtCallsThatChangeFiles(t *testing.T) {
	create, remove := lineOfGenerations(t, "CREATE"), lineOfGenerations(t, "REMOVE")
	const restart, unreached = "\n2s crash n1\n3s restart n1", `did not happen .* no goroutine reached`
	for _, tt := range []struct{ name, faults, story string }{
		{"a write", "1s stall goroutine n1 at " + lineOfGenerations(t, "WRITE") + " for 10ms then crash", `stalls at`},
		{"a creation", "1s stall goroutine n1 at " + create + " for 10ms then crash", `stalls at ` + create},
		{"a line without a call", "1s stall goroutine n1 at main.go:3 for 10ms", unreached},
		{"a restart cancels a stall", "1s stall goroutine n1 at " + remove + " for 10ms" + restart, unreached},
		{"across restarts", "1s stall goroutine n1 at " + remove + " across restarts for 10ms" + restart,
			`t=3.\d+s +a goroutine of n1 stalls at ` + remove},
		{"the first start", "0s stall goroutine n1 at " + lineOfGenerations(t, "DIRECTORY") + " across restarts for 1s",
			`t=0.000\d+s +a goroutine of n1 stalls`},
		{"a recovery cancels it", "1s stall goroutine n1 at " + remove + " across restarts for 10ms\n2s crash n1",
			unreached},
	} {
		r := scriptedGenerations(t, generations("none"), tt.faults).Run(1, scenarios.Options{Story: true})
		contains(t, r.Story(), tt.story)
		if r.Verdict != checker.Valid || len(r.Stalls) > 1 {
			t.Errorf("%s: %d stalls, and the verdict is %v", tt.name, len(r.Stalls), r.Verdict)
		}
	}
}

func TestGoroutineStallsAtACreation(t *testing.T) {
	faults := "1s stall goroutine n1 at " + lineOfGenerations(t, "CREATE") + " for 10ms"
	c := scenarios.DrawCase(scriptedGenerations(t, generations("none"), faults), 1, sim.NewSeeded(1))
	if r := mustRun(t, c); len(r.Stalls) != 1 {
		t.Errorf("got the stalls %v, want one", r.Stalls)
	}
}

func TestMarkerCanOutliveTheNameOfItsFile(t *testing.T) {
	cut := "1s stall goroutine n1 at " + lineOfGenerations(t, "DIRECTORY") + " for 1s\n" +
		"10ms when stalled on n1 crash n1 losing 50%"
	for _, tt := range []struct {
		mistake, order string
		want           checker.Verdict
	}{
		{"early-marker", "any", checker.Invalid},
		{"early-marker", "kept", checker.Valid},
		{"none", "any", checker.Valid},
	} {
		c := generations(tt.mistake)
		c.Settings = map[string][]string{"strict-sync": {"true"}, "disk.power-loss": {"posix"},
			"disk.name-order": {tt.order}}
		report := huntTable(t, scenarios.Table{scriptedGenerations(t, c, cut)}, 30)
		if report.Verdict() != tt.want {
			t.Errorf("%+v: %v", tt, report.Findings)
		}
	}
}

func TestShardsCrashAtEveryLine(t *testing.T) {
	const lines = 6
	var parts []scenarios.HuntSummary
	table := scenarios.Table{usual(t, generations("none"), "every-line")}
	for shard := 1; shard <= 2; shard++ {
		own := scenarios.Table{usual(t, generations("none"), "every-line")} // each process lists the lines itself
		own = own.WithKnown(scenarios.KnownFinding{ID: "never", Reason: "a copy keeps the list"})
		report := scenarios.HuntAll(t.Context(), own, scenarios.HuntOptions{
			Seeds: scenarios.Seeds{First: 1, Last: lines}, Shard: harness.Shard{Index: shard, Of: 2}})
		contains(t, report.Result(huntreport.ResultOptions{}).Text(), `crashed at 3 of 6 lines that change files`,
			`no crash at these lines, which change files: main.go:\d+, main.go:\d+, main.go:\d+\n`)
		var stored scenarios.HuntSummary
		text, _ := json.Marshal(report.Summaries[0])
		if err := json.Unmarshal(text, &stored); err != nil || report.Verdict() != checker.Valid {
			t.Fatal(err, report.Findings)
		}
		parts = append(parts, stored)
	}
	text := huntreport.MergeHunts(table, parts, huntreport.MergeOptions{}).Result(huntreport.ResultOptions{}).Text()
	contains(t, text, `crashed at 6 of 6 lines that change files`)
	if strings.Contains(text, "no crash at") {
		t.Errorf("no line is left:\n%s", text)
	}
}

// The server has one line with two calls. It never syncs, so the test leaves out power losses.
func TestEveryLineCrashesInsideWriteFile(t *testing.T) {
	y := generations("in-place").System(t)
	y.Assumes = nemesis.TakesUnsynced
	s := scenarios.Table(scenarios.Usual("s", y)).Must("s/every-line")
	list := harness.ToolsOf(s).Lines()

	text := huntTable(t, scenarios.Table{s}, len(list.Lines)).Result(huntreport.ResultOptions{}).Text()
	contains(t, text, `crashed at 1 of 2 lines`, `some calls of .*: `+lineOfGenerations(t, "OVERWRITE"))

	// Each crash between the two calls must show, unless the key has had no value yet.
	hidden := 0
	for trip := range 4 {
		seed := uint64(list.Sites + trip*len(list.Entries))
		drawn := scenarios.DrawCase(s, seed, sim.NewSeeded(seed))
		r := mustRun(t, drawn)
		literal, err := drawn.Literal()
		if err != nil || r.ID() != checker.Linearizability || mustRun(t, literal).Digest != r.Digest {
			t.Errorf("seed %d is %s, or its literal case has another run: %v", seed, r.ID(), err)
		}

		drawn.Settings = slices.DeleteFunc(drawn.Settings, isOfEveryLine)
		if mustRun(t, drawn).Verdict == checker.Valid {
			hidden++
		}
	}
	if hidden == 0 {
		t.Error("no run has needed the read-back")
	}
}

// The cluster is the one that the comment of the example describes.
func TestLibraryExampleCrashesAtItsLinesUnderEachSetting(t *testing.T) {
	c := programs.Cluster{Sizes: []int{1},
		Server:   programs.Program{Package: "./examples/library", Args: []string{"-snapshot={snapshot}"}},
		Settings: map[string][]string{"snapshot": {"1000", "10"}},
		Operator: map[string]programs.OperatorRequest{"compact": {Send: "POST /compact"}},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key} {value}",
			Requests: map[string]string{"delete": "DELETE /{key}"}, Workload: services.Workload{ValueSize: []int{16}}},
	}
	s := usual(t, c, "every-line")
	list := harness.ToolsOf(s).Lines()

	report := huntTable(t, scenarios.Table{s}, 2*list.FirstRound())
	text := report.Result(huntreport.ResultOptions{}).Text()
	contains(t, text, `crashed at 5 of 5 lines`)
	if report.Verdict() != checker.Valid || strings.Contains(text, "no crash") {
		t.Error(text)
	}
	contains(t, report.Summaries[0].Lines.Under, `snapshot 10:true`, `snapshot 1000:true`)
}

// Only a crash in the middle of a recovery shows the mistake, and only a recovery passes the line.
func TestEveryLineFindsAMistakeInRecovery(t *testing.T) {
	s := usual(t, generations("early-cleanup"), "every-line")
	found := huntTable(t, scenarios.Table{s}, 60).First()
	if found == nil {
		t.Fatal("every-line has not found the mistake")
	}
	c, err := scenarios.CaseOf(s, found.Seed)
	if err != nil || c.Expect != found.ID {
		t.Fatalf("the case of %v: %v, %v", found, c.Expect, err)
	}
	correct := usual(t, generations("none"), "every-line")
	if r := correct.Run(found.Seed, scenarios.Options{}); r.ID() != scenarios.Clean {
		t.Errorf("without the mistake: %v", r.Violations)
	}
}

func TestEveryLineIncludesTheLinesOfTheOperatorsRequests(t *testing.T) {
	lines := func(c programs.Cluster, seeds int) (crashed, all int) {
		report := huntTable(t, scenarios.Table{usual(t, c, "every-line")}, seeds)
		if report.Verdict() != checker.Valid {
			t.Error(report.Findings)
		}
		for line := range strings.Lines(workAndGaps(report)) {
			_, _ = fmt.Sscanf(line, "crashed at %d of %d", &crashed, &all)
		}
		return crashed, all
	}
	unattended := journal("")
	unattended.Operator = nil
	_, without := lines(unattended, 1)
	if crashed, all := lines(journal(""), 16); all <= without || crashed != all {
		t.Errorf("crashed at %d of %d lines; without the operator, there are %d", crashed, all, without)
	}
}

func TestEveryLineRepeatsTheRunThatListedItsLine(t *testing.T) {
	s := usual(t, journalQueue(""), "every-line")
	list := harness.ToolsOf(s).Lines()
	for seed := uint64(5); seed <= 10; seed++ {
		r := s.Run(seed, scenarios.Options{})
		if len(r.Stalls) == 0 {
			t.Errorf("seed %d has not reached %v", seed, list.Of(seed))
		}
		listed := scenarios.DrawCase(withoutOrigins(s), list.Origin(seed), sim.NewSeeded(list.Origin(seed)))
		drawn := scenarios.DrawCase(s, seed, sim.NewSeeded(seed))
		settings := append(slices.DeleteFunc(r.Settings, isOfEveryLine), // only a case has the last one
			scenarios.Setting{Name: "faults.as-written", Value: "false"})
		if fmt.Sprint(drawn.Workload, settings) != fmt.Sprint(listed.Workload, listed.Settings) {
			t.Errorf("seed %d departs from its origin, with the settings %v for %v", seed, settings, listed.Settings)
		}
		if again, err := drawn.Run(scenarios.Options{}); err != nil || again.Digest != r.Digest {
			t.Errorf("the case of seed %d has another run: %v", seed, err)
		}
	}
}

func isOfEveryLine(s scenarios.Setting) bool { return strings.HasPrefix(s.Name, "sweep.") }

// withoutOrigins returns a copy of the scenario every-line in which each seed decides its whole run.
func withoutOrigins(s *scenarios.Scenario) *scenarios.Scenario {
	plain := *s
	tools := harness.ToolsOf(s)
	tools.Lines = nil
	plain.Equip(tools, false)
	return &plain
}

func TestStallBeforeTheFirstStartIsNoOutage(t *testing.T) {
	faults := "0s stall goroutine n1 at " + lineOfGenerations(t, "CREATE") + " from " +
		lineOfGenerations(t, "RESAVE") + " across restarts for 1ms then crash\n2s crash n1\n3s restart n1"
	s := scriptedGenerations(t, generations("early-cleanup"), faults)
	_, steps, err := scenarios.DrawCase(s, 1, sim.NewSeeded(1)).Explain()
	if err != nil {
		t.Fatal(err)
	}
	contains(t, steps, `stalls at main.go`)
	if strings.Contains(steps.String(), "this lasts until 0.000001s") {
		t.Error(steps)
	}
}

func TestEveryLineFindsALostWriteBehindAFailedFirstStart(t *testing.T) {
	const lost, exit = `VIOLATION.*linearizability`, "exit:main.setUp"
	for _, tt := range []struct {
		name, bugs string
		runs       uint64
		known      []scenarios.KnownFinding
		want       []string
	}{
		{"alone", "rewrite", 8, nil, []string{lost}},
		{"behind a new bug", "setup,rewrite", 12, nil,
			[]string{lost, `VIOLATION.*` + exit, `past it .*\n.*\n.*KnownFinding\{`}},
		{"behind a known bug", "setup,rewrite", 12, []scenarios.KnownFinding{{ID: exit, Reason: "listed"}},
			[]string{lost}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			skipByDay(t, "alone")
			claim := services.Workload{ValueSize: []int{16}, Promises: []services.Promise{{UpTo: services.Crashes}}}
			c := programs.Cluster{Sizes: []int{1},
				Server:  programs.Program{Package: "./testdata/halfmade", Args: []string{"-bugs=" + tt.bugs}},
				Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key} {value}", Workload: claim}}
			table := scenarios.Table{usual(t, c, "every-line")}.WithKnown(tt.known...)
			seeds, _ := harness.CommitSeeds("a41d09c6e5b8", tt.runs)

			plan := tool.NewPlan(table)
			plan.Result.IsCI = true
			plan.ChoosesSeeds = true
			plan.Shard = harness.Shard{Index: 1, Of: 1}
			plan.Hunt = &scenarios.HuntOptions{Seeds: seeds, KeepGoing: true}
			contains(t, tool.Drive(t.Context(), table, plan).Text(), tt.want...)
		})
	}
}
