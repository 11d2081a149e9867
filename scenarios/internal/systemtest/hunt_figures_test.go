//go:build expensive

package systemtest

import (
	"encoding/json"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/sim"
)

func covered(t *testing.T, s *scenarios.Scenario, plan string) *scenarios.HuntReport {
	scripted := *s
	scripted.Plan, scripted.Swarm = scenarios.Scripted(plan), nil
	return scenarios.HuntAll(t.Context(), scenarios.Table{&scripted},
		scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 2}, KeepGoing: true})
}

func TestHuntsCountWhatHappened(t *testing.T) {
	// Only the first power loss meets unsynced writes, and only in the careless register.
	const outages = "5s crash n1 losing 100%\n6s restart n1\n6.000001s crash n1 losing 100%\n7s restart n1"
	for _, tt := range []struct {
		s          *scenarios.Scenario
		plan, want string
	}{
		{registers(true), outages, "4 restarts, 2 power losses that undid changes"},
		{registers(false), outages, "4 restarts, 0 power losses that undid changes"},
		{registers(true), "5s crash n1 losing 100%", "0 restarts, 2 power losses that undid changes"},
		{scenarios.Must("raft/kv/calm"), "5s isolate leader\n12s heal",
			"2 leader changes, 0 restarts, 0 power losses that undid changes"},
	} {
		if got := covered(t, tt.s, tt.plan).Activity.String(); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.plan, got, tt.want)
		}
	}
}

func TestElectionThatBreaksARuleCountsAsALeaderChange(t *testing.T) {
	if r := scenarios.Must("raft/kv/canary").Run(1, scenarios.Options{}); r.Leaders != 2 {
		t.Errorf("%d leaders before %v, want 2", r.Leaders, r.Violations)
	}
}

func TestSummariesOfEarlierReleasesClaimNoActivity(t *testing.T) {
	s := registers(false)
	var old scenarios.HuntSummary
	err := json.Unmarshal([]byte(`{"scenario":"mine/register","runs":3,"operations":{"called":4,"succeeded":2}}`), &old)
	r := huntreport.MergeHunts(scenarios.Table{s}, []scenarios.HuntSummary{old}, huntreport.MergeOptions{})
	got := r.Result(huntreport.ResultOptions{}).Figures
	if diff := cmp.Diff([]string{"2 of 4 operations succeeded (50.0 %)"}, got); diff != "" || err != nil {
		t.Error(err, diff)
	}
}

// transcript is a test that records all messages.
type transcript struct {
	*testing.T
	lines []string
}

func (t *transcript) Logf(format string, args ...any) {
	t.lines = append(t.lines, fmt.Sprintf(format, args...))
}
func (t *transcript) Errorf(format string, args ...any) { t.Logf("error: "+format, args...) }
func (t *transcript) Fatalf(format string, args ...any) { t.Logf("fatal: "+format, args...) }

func TestAllCoresChangeNoMessage(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(4))
	with := func(s *scenarios.Scenario, change func(*scenarios.Scenario)) *scenarios.Scenario {
		change(s)
		return scenarios.Hosting(*s, s.System)
	}
	// rarely gives about one run in ten the verdict.
	rarely := func(verdict checker.Verdict) *scenarios.Scenario {
		return with(registers(false), func(s *scenarios.Scenario) {
			s.System.Judge = func(history []sim.Op, _ checker.Budget) []checker.Report {
				r := checker.Passed("rare", 1)
				if history[0].Call%10 == 0 {
					r.Verdict = verdict
				}
				return []checker.Report{r}
			}
		})
	}
	for want, s := range map[string]*scenarios.Scenario{
		"restarts":       registers(false),
		"VIOLATION rare": rarely(checker.Invalid),
		"fatal: ":        rarely(checker.Unknown),
		"known: ": with(registers(true), func(s *scenarios.Scenario) {
			s.Known = []scenarios.KnownFinding{{ID: "linearizability", Reason: "no sync"}}
		}),
		"not reach the mark": with(registers(false), func(s *scenarios.Scenario) { s.Want = []string{"never"} }),
	} {
		hunt := func(more ...scenarios.Option) string {
			test, dir := &transcript{T: t}, t.TempDir()
			scenarios.Hunt(test, s, append(more, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 40}),
				scenarios.WithShrinking(0), scenarios.WithArtifacts(dir))...)
			return strings.ReplaceAll(strings.Join(test.lines, "\n"), dir, "")
		}
		one, all := hunt(), hunt(scenarios.WithAllCores())
		if diff := cmp.Diff(one, all); diff != "" || !strings.Contains(one, want) {
			t.Errorf("want equal messages with %q:\n%s\n%s", want, one, diff)
		}
	}
}

// TestPorcupineConfirmsEachHistoryOfAHunt covers each way to the judges: registers, a specification, and both stores.
func TestPorcupineConfirmsEachHistoryOfAHunt(t *testing.T) {
	kv := parrots("a/kv", parrot{""}, nil)
	service := scenarios.KV(1)
	service.Op = func(func(int) int, string) scenarios.KVOp { return scenarios.KVOp{Key: "x"} }
	service.PerClient = 2
	kv.System.Service = service
	table := scenarios.Table{kv, registers(false), scenarios.Must("raft/kv/calm"), scenarios.Must("zab/zk/calm")}
	r := scenarios.HuntAll(t.Context(), table, scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 2}})
	if r.Audits.Histories != 8 || r.Audits.Confirmed != 8 {
		t.Errorf("%d runs: %v", r.Runs, r.Audits)
	}
	audited, plain := table[2].Run(1, scenarios.Options{Audit: true}), table[2].Run(1, scenarios.Options{})
	if audited.Digest != plain.Digest || !strings.Contains(audited.Story(), "; confirmed by porcupine\n") ||
		strings.Contains(plain.Story(), "porcupine") {
		t.Errorf("with an audit:\n%s\nwithout one:\n%s", audited.Story(), plain.Story())
	}
}

// TestHuntHasNoVerdictIfPorcupineRefutesAValidHistory: the direct check of the specification accepts every history, but
// its steps allow none.
func TestHuntHasNoVerdictIfPorcupineRefutesAValidHistory(t *testing.T) {
	type spec = checker.Spec[int, scenarios.KVOp, string]
	s := parrots("a/lenient", parrot{"1"}, nil)
	s.System.Judge = scenarios.Linearizable(&spec{
		Init:   func() int { return 0 },
		Step:   func(int, *scenarios.KVOp, *string) (int, bool) { return 0, false },
		Decide: func(*spec, []sim.Op, checker.Options) checker.Report { return checker.Passed("", 1) },
	})
	r := huntAndMerge(t, s)
	if r.Unknown != r.Runs || r.Audits.Histories > 0 || !strings.Contains(r.Findings[0].Reason, "porcupine finds no") {
		t.Errorf("%v: %v", r.Audits, r.Findings)
	}
	test := &transcript{T: t}
	scenarios.Hunt(test, s)
	if text := strings.Join(test.lines, "\n"); !strings.Contains(text, "porcupine finds no") ||
		!strings.Contains(text, "SCHISM_SEED=1 ") {
		t.Error(text)
	}
}

func TestAdviceOnSnapshotsEndsOnceItIsFollowed(t *testing.T) {
	for setting, isAdvised := range map[string]bool{
		"snapshot 1000 10": false, "snap-size 1MB 1kB": false, "limit 1000 10": false,
		"snapshot 1000": true, "batch 1 2": true,
	} {
		words := strings.Fields(setting)
		s := new(scenarios.Scenario)
		s.System.Protocol.Goroutines = true
		s.System.Protocol.Deployment.HasSnapshots = true
		s.System.Protocol.Deployment.Settings = map[string][]string{words[0]: words[1:]}
		r := scenarios.HuntReport{Tallies: []huntreport.Tally{{Scenario: s, Runs: 1}}}
		r.Tallies[0].Operations.UpdatesSucceeded = 50
		if line := r.Result(huntreport.ResultOptions{}).Figures[0]; strings.Contains(line, "draw both") != isAdvised {
			t.Errorf("%s: %s", setting, line)
		}
	}
}
