package services_test

import (
	"bytes"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/files"
	"schism/checker/model"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/services"
	"schism/sim"
)

var runs = flag.Int("schism.runs", 12, "the number of runs of each healthy service")

var workloads = []services.Workload{
	{Model: "kv"},
	{Model: "kv", Operations: []string{"read", "write", "cas", "delete"}, Keys: []int{3, 1, 20}},
	{Model: "kv", Operations: []string{"read", "append"}},
	{Model: "kv", Level: "local-reads"},
	{Model: "kv", Level: "local-reads", Operations: []string{"read", "write", "cas", "delete"}},
	{Model: "kv", Level: "eventual", ValueSize: []int{0, 4096}},
	{Model: "log", PerClient: []int{30, 100}},
	{Model: "log", Level: "gaps"},
	{Model: "log", Level: "local-reads"},
	{Model: "log", Level: "eventual"},
	{Model: "counter"},
	{Model: "counter", Operations: []string{"read", "increment"}, Level: "local-reads"},
	{Model: "counter", Level: "eventual"},
	{Model: "set", Keys: []int{1, 2}},
	{Model: "set", Level: "local-reads"},
	{Model: "set", Level: "set-full"},
	{Model: "queue"},
	{Model: "queue", Level: "total-queue"},
	{Model: "bank"},
	{Model: "bank", Level: "local-reads"},
	{Model: "mutex"},
	{Model: "list-append"},
	{Model: "list-append", Level: "read-committed"},
}

func name(w services.Workload) string {
	return strings.Join(strings.Fields(fmt.Sprint(w.Model, " ", w.Level, " ", strings.Join(w.Operations, "+"))), "/")
}

func allowsStaleReads(w services.Workload) bool {
	return slices.Contains([]string{"local-reads", "eventual", "set-full", "read-committed"}, w.Level)
}

func scenario(y scenarios.System, name string) *scenarios.Scenario {
	return scenarios.Table(scenarios.Usual("s", y)).Must("s/" + name)
}

// checkFile fails the test unless the history of r, without any flag, gets the verdict of the service's judge.
func checkFile(t *testing.T, r *scenarios.Report, w services.Workload) {
	t.Helper()
	var file bytes.Buffer
	if err := r.WriteHistory(&file); err != nil {
		t.Fatal(err)
	}
	f, err := files.JudgeReader(&file, "history", files.Options{})
	if err != nil {
		t.Fatal(err)
	}

	// A run lets each unanswered dequeue excuse a missing element, but a file then has no verdict.
	want := r.Verdict
	if want == checker.Valid && strings.Contains(f.Reason, "which dequeues with unknown outcomes may have taken") {
		want = checker.Unknown
	}
	if f.Verdict != want.String() || f.Model != w.Model {
		t.Errorf("seed %d: the run is %v, its file %s as %s: %s", r.Seed, r.Verdict, f.Verdict, f.Model, f.Reason)
	}
}

func TestHealthyServersPass(t *testing.T) { testHealthyServers(t, true) }

// testHealthyServers makes either a sample of the runs, in which the workloads take turns with the scenarios, or all
// the rest.
func testHealthyServers(t *testing.T, sample bool) {
	for turn, w := range workloads {
		t.Run(name(w), func(t *testing.T) {
			all := scenarios.Usual("s", system(w, variant{localReads: allowsStaleReads(w)}))
			for seed := range max(*runs, len(all)) {
				if (seed%7 == turn%7) != sample {
					continue
				}
				s := all[seed%len(all)]
				r := s.Run(uint64(seed), scenarios.Options{})
				if r.Verdict != checker.Valid {
					t.Fatalf("%s seed %d: %v %s", s.Name, seed, r.Violations, r.Reasons())
				}
				if seed%4 == 1 {
					checkFile(t, r, w)
				}
			}
		})
	}
}

func TestLostUpdatesAreFound(t *testing.T) {
	for _, w := range workloads {
		t.Run(name(w), func(t *testing.T) {
			s := scenario(system(w, variant{localReads: allowsStaleReads(w), forgets: true}), "crash-storm")
			for seed := range uint64(10) {
				if r := s.Run(seed, scenarios.Options{}); r.Verdict == checker.Invalid {
					checkFile(t, r, w)
					return
				}
			}
			t.Error("10 seeds have not found the bug")
		})
	}
}

func TestServerThatNeverConvergesIsFound(t *testing.T) {
	for _, w := range append(workloads, services.Workload{Model: "set", Level: "convergent"}) {
		if !allowsStaleReads(w) && w.Level != "convergent" {
			continue
		}
		r := scenario(system(w, variant{localReads: true, deaf: true}), "calm").Run(1, scenarios.Options{})
		checkFile(t, r, w)
		if r.Verdict != checker.Invalid {
			t.Errorf("%s: %v", name(w), r.Verdict)
		}
	}
}

func TestLevelsDiffer(t *testing.T) {
	for _, c := range []struct {
		level string
		variant
		want checker.Verdict
	}{
		{"linearizable", variant{localReads: true}, checker.Invalid},
		{"local-reads", variant{localReads: true}, checker.Valid},
		{"eventual", variant{localReads: true, forgets: true}, checker.Invalid},
		{"convergent", variant{localReads: true, forgets: true}, checker.Valid},
	} {
		y := system(services.Workload{Model: "set", Level: c.level}, c.variant)
		if r := scenario(y, "crash-storm").Run(1, scenarios.Options{}); r.Verdict != c.want {
			t.Errorf("%s, %+v: %v, want %v", c.level, c.variant, r.Verdict, c.want)
		}
	}
}

func TestFailureShrinks(t *testing.T) {
	w := services.Workload{Model: "log", Level: "local-reads", ValueSize: []int{512}, PerClient: []int{4}}
	c, err := scenarios.CaseOf(scenario(system(w, variant{localReads: true, forgets: true}), "crash-storm"), 1)
	if err != nil {
		t.Fatal(err)
	}
	shrunk, err := scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Runs: 300})
	if err != nil {
		t.Fatal(err)
	}
	small := shrunk.Case
	if n := small.Workload.Ops(); n > 4 || strings.Contains(small.Workload.String(), "~") {
		t.Errorf("want at most 4 operations with short values:\n%s", small.Workload)
	}
}

func TestEveryKindOfOperationSucceeds(t *testing.T) {
	for _, w := range workloads {
		w.Keys = nil
		done := map[string]int{}
		for _, op := range typedHistory(scenario(system(w, variant{}), "calm")) {
			if out, _ := op.Output.(model.Reply); op.Outcome == sim.OK && !out.No {
				done[op.Input.(model.Request).Do]++
			}
		}
		for _, do := range []string{"cas", "acquire", "release", "transfer"} {
			if n, drawn := done[do]; (drawn || slices.Contains(w.Operations, do)) && n < 5 {
				t.Errorf("%s: only %d of %s succeed", name(w), n, do)
			}
		}
	}
}

func typedHistory(s *scenarios.Scenario) (history []sim.Op) {
	keep := func(r *scenarios.Report) error { history = r.History; return nil }
	s.WithProperty("keep", keep).Run(1, scenarios.Options{})
	return history
}

func TestWrongWorkloadsAreRefused(t *testing.T) {
	for want, w := range map[string]services.Workload{
		"one of kv, log":            {Model: "logs"},
		"Workload.Level":            {Model: "queue", Level: "local-reads"},
		"enqueue, dequeue":          {Model: "queue", Operations: []string{"read"}},
		"Keys from 1":               {Keys: []int{3, 0}},
		"MaxValueSize that is":      {MaxValueSize: -1},
		"any ValueSize, not 8":      {ValueSize: []int{16}, MaxValueSize: 8},
		"remove Workload.ValueSize": {Model: "counter", ValueSize: []int{8}},
		"PerClient":                 {PerClient: []int{1 << 30}},
	} {
		if err := w.Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want %s", w, err, want)
		}
	}
}

// TestHealthyServersPassTheirTurns checks that each judge accepts the reads and writes that follow the final reads.
func TestHealthyServersPassTheirTurns(t *testing.T) {
	turns, err := nemesis.ParseSchedule("0s after closing-turn#1 crash n2\n0s after closing-turn#2 isolate n3")
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range workloads {
		y := system(w, variant{localReads: allowsStaleReads(w)})
		y.Availability.MayBeDown = 1
		s := scenarios.Scenario{Name: "s/turns", Servers: 3, Clients: 2, Plan: nemesis.Script(turns)}
		r := scenarios.Hosting(s, y).Run(1, scenarios.Options{})
		if r.Verdict != checker.Valid || len(r.Applied) != 2*len(turns) {
			t.Errorf("%s after %d faults: %v %s", name(w), len(r.Applied), r.Violations, r.Reasons())
		}
		checkFile(t, r, w)
	}
}

func TestSessionGuaranteesAreJudged(t *testing.T) {
	for _, modelName := range []string{"set", "kv"} {
		for deaf, want := range map[bool]string{false: "clean", true: "read-your-writes"} { // order: any
			// Only a server that is deaf answers reads from a copy.
			w := services.Workload{Model: modelName, Level: "convergent", Keys: []int{2}}
			y := system(w, variant{localReads: deaf, deaf: deaf})
			y.Eventual.ReadYourWrites = scenarios.AnyServer
			r := scenario(y, "calm").Run(1, scenarios.Options{})
			got := r.ID()
			if len(r.Violations) > 0 {
				got = r.Violations[len(r.Violations)-1].ID
			}
			if got != want {
				t.Errorf("%s: %s %v, want %s", modelName, got, r.Violations, want)
			}
		}
	}
}
