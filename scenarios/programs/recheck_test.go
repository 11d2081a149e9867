//go:build expensive && linux

package programs_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/programs"
	"schism/scenarios/services"
	"schism/sim"
)

// unloggedRaft is the example as init would describe it: without log patterns, and with many keys.
func unloggedRaft(bug string) programs.Cluster {
	c := raft(bug)
	c.Server.Log = programs.Log{}
	c.Clients = programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}", Refused: []int{503},
		Workload: services.Workload{Level: "linearizable", Keys: []int{48}}}
	c.Sizes = []int{3}
	return c
}

// withSetting returns the case of a seed with another value of a setting that it has.
func withSetting(t *testing.T, s *scenarios.Scenario, seed uint64, name, value string) *scenarios.Case {
	t.Helper()
	c := scenarios.DrawCase(s, seed, sim.NewSeeded(seed))
	i := slices.IndexFunc(c.Settings, func(s harness.Setting) bool { return s.Name == name })
	if i < 0 {
		t.Fatalf("the case has no setting %s: %v", name, c.Settings)
	}
	c.Settings[i].Value = value
	return c
}

func mustRun(t *testing.T, c *scenarios.Case) *scenarios.Report {
	t.Helper()
	r, err := c.Run(scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestReadsAskForTheLatestWrites(t *testing.T) {
	s := usual(t, unloggedRaft(""), "new-leaders")
	emptyReads := func(r *scenarios.Report) (n int) {
		isWritten := map[string]bool{}
		for _, op := range r.History {
			in := op.Input.(model.Request)
			if in.Do == "write" {
				isWritten[in.Key] = true
			} else if op.Outcome == sim.OK && !isWritten[in.Key] {
				n++
			}
		}
		return n
	}
	c := withSetting(t, s, 1, "clients.recheck", "true")
	aimed := mustRun(t, c)
	blind := mustRun(t, withSetting(t, s, 1, "clients.recheck", "false"))
	if 3*emptyReads(aimed) >= emptyReads(blind) {
		t.Errorf("%d reads of unwritten keys, and %d without the setting", emptyReads(aimed), emptyReads(blind))
	}
	literal, err := c.Literal()
	if err != nil {
		t.Fatal(err)
	}
	if text := string(literal.Text()); !strings.Contains(text, "clients.recheck false") {
		t.Errorf("the literal case still aims its reads:\n%s", text)
	}
	if again := mustRun(t, literal); again.Digest != aimed.Digest {
		t.Errorf("the literal case has another run: %v, not %v", again.Digest, aimed.Digest)
	}
}

func TestRefusedClientsBackOff(t *testing.T) {
	c := scenarios.DrawCase(usual(t, unloggedRaft(""), "new-leaders"), 1, sim.NewSeeded(1))
	c.Schedule = scenarios.Scripted("1ms isolate n1\n1ms isolate n2\n10s recover")(nil, nil, nil)
	// The run has about 5,000 events. Clients that kept their pace would cause about 9,500.
	if events := mustRun(t, c).Events; events > 6500 {
		t.Errorf("a run without a leader has %d events", events)
	}
}

// About one failure in five needs more runs to lose its operations, so this test asks for two of three.
func TestLongRunsShrinkInFewRuns(t *testing.T) {
	s := usual(t, unloggedRaft("unsaved-entries"), "blackout")
	failures := 0
	shrunk := 0
	for seed := uint64(1); seed <= 12 && failures < 3 && shrunk < 2; seed++ {
		if s.Run(seed, scenarios.Options{}).Verdict != checker.Invalid {
			continue
		}
		failures++
		c := scenarios.DrawCase(s, seed, sim.NewSeeded(seed))
		small, err := scenarios.Shrink(context.Background(), c, scenarios.ShrinkOptions{Runs: 60})
		if err != nil {
			t.Fatal(err)
		}
		t.Log(small)
		if small.From.Ops < 200 || small.To.Faults > 5 {
			t.Errorf("want at most 5 faults from a long run:\n%s", small.Case.Text())
		}
		if small.Case.Workload.Ops() <= 10 {
			shrunk++
		}
	}
	if shrunk < 2 {
		t.Errorf("%d of %d failures have at most 10 operations, want 2 of 3", shrunk, failures)
	}
}
