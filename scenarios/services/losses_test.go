package services_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/checker/model"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/services"
	"schism/sim"
)

// These tests are about the losses that a hunt plants to test its own checks.

func lossesOf(r *scenarios.HuntReport) (sum promise.Tally) {
	for _, s := range r.Summaries {
		sum = sum.Add(s.Losses)
	}
	return sum
}

func summary(r *scenarios.HuntReport) string { return r.Result(huntreport.ResultOptions{}).Summary() }

func wantText(t *testing.T, text string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in\n%s", want, text)
		}
	}
}

func TestPlantedLossShowsInEveryModel(t *testing.T) {
	for _, w := range workloads {
		y := system(w, variant{})
		r := huntAll(t, scenarios.Table{scenario(y, "calm"), scenario(y, "one-crash")}, 3)
		var shown, runs int
		for _, c := range lossesOf(r) {
			shown += c.Shown
			runs += c.Runs
		}
		allowsLosses := slices.Contains([]string{"convergent", "total", "total-overdraft"}, w.Level)
		if runs != 6 || r.Verdict() != checker.Valid || allowsLosses && shown > 0 || !allowsLosses && shown < 3 {
			t.Errorf("%s: %v, %+v", name(w), r.Verdict(), lossesOf(r))
		}
	}
}

// A hunt judges only an excerpt with the loss, unless the test has a known finding.
func TestExcerptShowsOnlyLossesThatWholeHistoryShows(t *testing.T) {
	for _, w := range workloads {
		if w.Model == "mutex" || w.Model == "queue" { // they have no reads, and so no excerpts
			continue
		}
		w.PerClient = []int{8}
		table := scenarios.Table{scenario(system(w, variant{}), "one-crash")}
		whole := table.WithKnown(scenarios.KnownFinding{ID: "other", Reason: "it never matches"})
		if diff := cmp.Diff(lossesOf(huntAll(t, whole, 2)), lossesOf(huntAll(t, table, 2))); diff != "" {
			t.Errorf("%s: %s", name(w), diff)
		}
	}
}

func TestKnownFindingThatHidesEveryLossLeavesNoVerdict(t *testing.T) {
	eventual := services.Workload{Level: "eventual"}
	wide := scenarios.KnownFinding{ID: "level:eventual", Subkind: "lost", Takes: nemesis.TakesProcesses,
		Reason: "flush"}
	for _, v := range []variant{{}, flushing, {wipes: true}} {
		y := system(eventual, v)
		table := scenarios.Table{scenario(y, "calm"), scenario(y, "crash-storm"), scenario(y, "one-crash")}
		r := huntAll(t, table.WithKnown(wide), 1)
		if r.Verdict() != checker.Unknown {
			t.Errorf("%+v: %v", v, r.Verdict())
		}
		wantText(t, summary(r), "the known finding level:eventual hides every lost update", "Workload.Promises",
			"system.Assumes |= nemesis.Takes")
	}
	// Both ways that the message names restore a verdict.
	promised := mayLose("kv")
	promised.Level = "eventual"
	assuming := system(eventual, flushing)
	assuming.Assumes = nemesis.TakesProcesses | nemesis.TakesDiskSuccess
	for want, y := range map[string]scenarios.System{
		"with power losses": system(promised, flushing),
		"crashes, power losses, disk errors: left out by System.Assumes": assuming,
	} {
		r := huntAll(t, scenarios.Usual("s", y), 1)
		if r.Verdict() != checker.Valid {
			t.Errorf("%v: %s", r.Verdict(), summary(r))
		}
		wantText(t, summary(r), want)
	}
}

func TestSoundTestHasVerdictInEverySingleRun(t *testing.T) {
	narrow := []scenarios.KnownFinding{
		{ID: "linearizability", Takes: nemesis.TakesWall, Reason: "clocks"},
		{ID: "linearizability", Detail: `key "x"`, Reason: "one key"},
		{ID: "linearizability", Reason: "restarts",
			If: func(r *scenarios.Report, _ *sim.Violation) bool { return r.Restarts > 3 }},
	}
	table := scenarios.Table(scenarios.Usual("s", system(services.Workload{}, variant{}))).WithKnown(narrow...)
	hidden := 0
	for _, s := range table {
		r := huntAll(t, scenarios.Table{s}, 1)
		hidden += lossesOf(r)[0].Hidden
		if r.Verdict() != checker.Valid {
			t.Errorf("%s: %s", s.Name, summary(r))
		}
	}
	if hidden == 0 {
		t.Error("no finding has hidden a planted loss")
	}
}

func TestFindingOfOneScenarioLeavesVerdict(t *testing.T) {
	y := system(services.Workload{}, variant{})
	wide := scenarios.KnownFinding{ID: "linearizability", Reason: "rings"}
	table := append(scenarios.Table{scenario(y, "one-crash")}.WithKnown(wide), scenario(y, "calm"))
	if r := huntAll(t, table, 1); r.Verdict() != checker.Valid {
		t.Error(summary(r))
	}
}

// panicsAfterRestart is a server that panics when it starts with a log.
type panicsAfterRestart struct{ sim.Machine }

func (p panicsAfterRestart) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start {
		if data, _ := ev.Disk.ReadFile("log"); len(data) > 0 {
			panic("cannot recover")
		}
	}
	p.Machine.Step(now, ev, out)
}

func TestTenUnjudgedRunsOfClassLeaveNoVerdict(t *testing.T) {
	y := system(services.Workload{}, variant{})
	y.Assumes = nemesis.TakesUnsynced
	server := y.Server
	y.Server = func(id sim.NodeID, all []sim.NodeID) sim.Machine { return panicsAfterRestart{server(id, all)} }
	table := scenarios.Table{scenario(y, "calm"), scenario(y, "one-crash")}
	table = table.WithKnown(scenarios.KnownFinding{ID: table[1].Run(1, scenarios.Options{}).ID(), Reason: "recovery"})
	if r := huntAll(t, table, 9); r.Verdict() != checker.Valid {
		t.Error(summary(r))
	} else {
		wantText(t, summary(r), "a known finding kept them from being judged (with crashes)")
	}
	if r := huntAll(t, table, 10); r.Verdict() != checker.Unknown {
		t.Error(summary(r))
	} else {
		wantText(t, summary(r), "with crashes, known findings kept each of 10 runs", "|= nemesis.TakesProcesses")
	}
	if r := huntAll(t, table[1:], 1); r.Verdict() != checker.Unknown {
		t.Errorf("a hunt that has judged nothing: %s", summary(r))
	}
}

func TestWeakChecksGiveNotice(t *testing.T) {
	convergent := system(services.Workload{Level: "convergent"}, variant{})
	lenient := changed(variant{}, func(s *service) {
		s.Judge = func([]sim.Op, checker.Budget) []checker.Report { return []checker.Report{checker.Passed("mine", 1)} }
	})
	total := system(services.Workload{Model: "bank", Level: "total-overdraft"}, variant{})
	rarelyWrites := changed(variant{}, func(s *service) {
		s.Op = func(func(int) int, string) model.Request { return model.Request{Do: "read", Key: "probe"} }
	})
	for want, y := range map[string]scenarios.System{
		"lost updates are not checked at the level convergent": convergent,
		"their histories pass with one":                        total,
		"whether your own Judge reports a lost update":         lenient,
		"from before their last crash was read after it":       rarelyWrites,
	} {
		r := huntAll(t, scenarios.Table{scenario(y, "one-crash")}, 2)
		if r.Verdict() != checker.Valid {
			t.Error(summary(r))
		}
		wantText(t, summary(r), want)
	}
}

func TestClassesBeyondPromisesAreListed(t *testing.T) {
	w := services.Workload{Promises: []services.Promise{{UpTo: services.Crashes}}}
	r := huntAll(t, scenarios.Usual("s", system(w, variant{noSync: true})), 1)
	if r.Verdict() != checker.Valid {
		t.Error(summary(r))
	}
	wantText(t, summary(r), "power losses, disk errors: Workload.Promises ends before these classes")
}

func TestShardsAddUpToLossesOfHunt(t *testing.T) {
	wide := scenarios.KnownFinding{ID: "linearizability", Takes: nemesis.TakesUnsynced, Reason: "power"}
	y := system(services.Workload{}, variant{})
	table := scenarios.Table{scenario(y, "calm"), scenario(y, "ring"), scenario(y, "crash-storm")}.WithKnown(wide)
	whole := huntAll(t, table, 2)
	var parts []scenarios.HuntSummary
	for i := range 2 {
		shard := scenarios.HuntAll(t.Context(), table, scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 2},
			Shard: harness.Shard{Index: i + 1, Of: 2}})
		var read []scenarios.HuntSummary
		text, err := json.Marshal(shard.Summaries)
		if err == nil {
			err = json.Unmarshal(text, &read)
		}
		if err != nil {
			t.Fatal(err)
		}
		parts = append(parts, read...)
	}
	merged := huntreport.MergeHunts(table, parts, huntreport.MergeOptions{})
	if diff := cmp.Diff(lossesOf(whole), lossesOf(merged)); diff != "" || merged.Verdict() != checker.Unknown {
		t.Error(merged.Verdict(), diff)
	}
}

func TestReportOfWrongAnswerOffersSurveyAndNoFinding(t *testing.T) {
	r := scenario(system(services.Workload{}, variant{wipes: true}), "late-crash").Run(1, scenarios.Options{})
	text := r.WayPast(nil)
	wantText(t, text, "Workload.Promises", " survey ")
	if strings.Contains(text, "KnownFinding") || strings.Contains(text, "Assumes") {
		t.Error(text)
	}
}

func TestFindingThatHidesAllPlantedLossesLeavesNoVerdict(t *testing.T) {
	always := func(*scenarios.Report, *sim.Violation) bool { return true }
	afterCrash := func(r *scenarios.Report, _ *sim.Violation) bool { return r.Restarts > 0 }
	for _, tt := range []struct {
		known   scenarios.KnownFinding
		server  variant
		hasCalm bool
		seeds   uint64
		want    checker.Verdict
	}{
		{scenarios.KnownFinding{Detail: "key"}, variant{wipes: true}, false, 5, checker.Unknown},
		{scenarios.KnownFinding{Detail: "cannot be linearized"}, variant{wipes: true}, false, 5, checker.Unknown},
		{scenarios.KnownFinding{If: always}, variant{}, false, 5, checker.Unknown},
		{scenarios.KnownFinding{If: always}, variant{}, false, 4, checker.Valid}, // too few runs to tell
		{scenarios.KnownFinding{If: afterCrash}, variant{}, true, 9, checker.Valid},
		{scenarios.KnownFinding{If: afterCrash}, variant{}, true, 10, checker.Unknown},
		{scenarios.KnownFinding{Detail: "other words"}, variant{}, false, 5, checker.Valid},
		{scenarios.KnownFinding{Detail: `key "x"`}, variant{}, false, 10, checker.Valid},
	} {
		y := system(services.Workload{PerClient: []int{5}}, tt.server)
		y.Assumes = nemesis.TakesUnsynced
		table := scenarios.Table{scenario(y, "late-crash")}
		if tt.hasCalm {
			table = append(table, scenario(y, "calm"))
		}
		tt.known.ID = checker.Linearizability
		tt.known.Reason = "open"
		r := huntAll(t, table.WithKnown(tt.known), tt.seeds)
		if r.Verdict() != tt.want || strings.Contains(summary(r), "hides every") != (tt.want == checker.Unknown) {
			t.Errorf("%q in %d seeds: %s", tt.known.Detail, tt.seeds, summary(r))
		}
	}
}

func TestPlantedLossesGoToABorrowedJudge(t *testing.T) {
	y := system(services.Workload{Level: "convergent", PerClient: []int{5}}, variant{})
	s := y.Service.(service)
	s.Judge = services.Workload{}.Service().Judge
	y.Service = s
	text := summary(huntAll(t, scenarios.Table{scenario(y, "calm")}, 2))
	if strings.Contains(text, "not checked") || !strings.Contains(text, "would have shown: 2 of 2") {
		t.Errorf("the linearizable judge checks for lost updates, but the result is\n%s", text)
	}
}
