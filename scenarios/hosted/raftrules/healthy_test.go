package raftrules

import (
	"flag"
	"hosted/etcdraft"
	"slices"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
)

var (
	first = flag.Int("schism.first", 1, "the first seed of TestHealthyMachinesBreakNoRule")
	runs  = flag.Int("schism.runs", 100, "its number of seeds for each machine, which take the scenarios in turn")
)

func TestHealthyMachinesBreakNoRule(t *testing.T) {
	builtIn := slices.DeleteFunc(slices.Clone(scenarios.All), func(s *harness.Scenario) bool {
		isRaft := strings.HasPrefix(s.Name, "raft/") || strings.HasPrefix(s.Name, "etcd/")
		return !isRaft || s.Mutant()
	})
	t.Run("built-in", func(t *testing.T) { testHealthy(t, builtIn) })
	t.Run("etcd", func(t *testing.T) { testHealthy(t, etcdraft.Table) })
}

func testHealthy(t *testing.T, table scenarios.Table) {
	var f feed
	var runners []*harness.Runner
	for _, s := range table {
		runners = append(runners, f.watch(s))
	}

	options := harness.Options{Watch: &f, Outside: true, NoDigest: true}
	judged := 0
	complete := 0
	gaps := map[string]int{}
	for seed := *first; seed < *first+*runs; seed++ {
		report := runners[seed%len(runners)].Run(uint64(seed), options)
		result := f.transcript.Check()
		for _, a := range result.Alarms {
			t.Errorf("%s, seed %d: %s: %s: %q", report.Scenario.Name, seed, a.Rule.ID, a.Text, a.Messages)
		}
		judged += result.Judged
		for _, gap := range result.Gaps {
			gaps[gap.Reason]++
		}
		if len(result.Gaps) == 0 && result.Judged > 0 {
			complete++
		}
	}

	t.Logf("%d scenarios, %d messages, %d of %d runs with all rules; gaps: %v",
		len(table), judged, complete, *runs, gaps)
	if complete < *runs/2 {
		t.Error("most runs were not judged by all rules")
	}
}
