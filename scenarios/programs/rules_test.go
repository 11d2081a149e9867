//go:build expensive && linux

package programs_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/programs"
	"schism/scenarios/services"
)

// lazyStore returns a scenario whose store never syncs, but may lose only the writes of one second.
func lazyStore(t *testing.T) *scenarios.Scenario {
	c := withHTTP(neverSyncing(), func(h *programs.HTTP) {
		h.Workload.Promises = []services.Promise{{UpTo: services.DiskErrors, MayLose: time.Second}}
	})
	c.Server.StopsWithin = 2 * time.Second
	c.Settings = map[string][]string{"clock.date": {"2030-01-01"}, "clock.offsets": {"spread"}}
	return scenarios.Hosting(scenarios.Scenario{Name: "lazy", Servers: 1, Clients: 2, Plan: scenarios.Scripted(""),
		HealAt: 5 * time.Second, Settle: 20 * time.Second, Network: scenarios.LAN(), Disk: scenarios.SSD()},
		c.System(t))
}

// rulesOf lists the settings that a test states, the checks of a run, and its result.
func rulesOf(r *scenarios.Report) []string {
	rules := append([]string{"result " + r.ID()}, r.ChecksOff...)
	for _, s := range r.Settings {
		if s.Name == "client.replies" || strings.HasPrefix(s.Name, "clock.") {
			rules = append(rules, s.String())
		}
	}
	for _, j := range r.Judgements {
		rules = append(rules, "check "+j.Name)
	}
	slices.Sort(rules)
	return rules
}

func parseFor(t *testing.T, s *scenarios.Scenario, text string) *scenarios.Case {
	t.Helper()
	c, err := harness.ParseCase([]byte(text), func(string) (*scenarios.Scenario, error) { return s, nil })
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return c
}

func minimalFile(s *scenarios.Scenario, schedule string) string {
	return fmt.Sprintf("-- case --\nschema 2\nscenario %s\nseed 1\n-- schedule --\n%s", s.Name, schedule)
}

func TestScriptHasTheSameRulesInEachForm(t *testing.T) {
	common := []string{"call put y 2", "call get x", "crash c2 forever", "disk n1 sync 1ms..20ms", "drift n1 1%"}
	roles := []string{"crash follower for 500ms", "pause leader for 500ms", "split 2|3 for 500ms"}
	for _, test := range []struct {
		s     *scenarios.Scenario
		lines []string
	}{
		{scenarios.Must("raft/kv/calm"), append(roles, "call member-remove node n1", "call watch x id 1")},
		{scenarios.Must("zab/zk/calm"), append(roles, "call reconfig leaving n1")},
		{scenarios.Must("zab/zk/corners"), roles},
		{lazyStore(t), []string{"crash n1 for 500ms", "pause n1 for 500ms", "crash n1 losing 100% for 500ms"}},
	} {
		t.Run(test.s.Name, func(t *testing.T) {
			saved, err := scenarios.CaseOf(test.s.WithFaults("12s call put x 1"), 1)
			if err != nil {
				t.Fatal(err)
			}
			head, _, _ := strings.Cut(string(saved.Text()), "-- schedule --\n")

			scripts := rapid.SliceOfNDistinct(rapid.SampledFrom(slices.Concat(common, test.lines)), 1, 4, rapid.ID)
			for seed := range 12 {
				script := "1s call put x 1"
				for i, line := range scripts.Example(seed) {
					script += fmt.Sprintf("; %ds %s", 4+2*i, line)
				}
				flagged := test.s.WithFaults(script).Run(1, scenarios.Options{})
				schedule := flagged.Schedule.String()
				for _, text := range []string{minimalFile(test.s, schedule), head + "-- schedule --\n" + schedule} {
					if diff := cmp.Diff(rulesOf(flagged), rulesOf(mustRun(t, parseFor(t, test.s, text)))); diff != "" {
						t.Fatalf("(-script +file):\n%s\n%s", diff, text)
					}
				}
			}
		})
	}
}

func TestEachKindOfFileIsJudgedAsANewRun(t *testing.T) {
	s := lazyStore(t)
	const loss = "200ms disk n1 sync 1ms..1s\n1s call put x 1\n15s crash n1 losing 100%\n20s recover\n"
	for _, line := range []string{"", "setting rules.level 1", "setting rules.level 1\nexpect clean",
		"setting rules.level 0", "expect clean", "guards linearizability", "setting host.version 2",
		"digest 0123456789abcdef"} {
		t.Run(line, func(t *testing.T) {
			text := strings.Replace(minimalFile(s, loss), "seed 1\n", "seed 1\n"+line+"\n", 1)
			c := parseFor(t, s, text)
			r := mustRun(t, c)
			if r.Verdict != checker.Invalid {
				t.Errorf("the result is %s %s", r.ID(), r.Reasons())
			}

			if err := c.Settle(); err != nil {
				t.Fatal(err)
			}
			again := mustRun(t, parseFor(t, s, string(c.Rewrite([]byte(text)))))
			if again.Digest != r.Digest || !slices.Equal(rulesOf(again), rulesOf(r)) {
				t.Errorf("saving has changed the run:\n%s", cmp.Diff(rulesOf(r), rulesOf(again)))
			}
		})
	}
}

func TestProgramThatIsLeftDownIsNotBlamed(t *testing.T) {
	s := lazyStore(t)
	r := mustRun(t, parseFor(t, s, minimalFile(s, "1s call put x 1\n3s crash n1\n")))
	if r.ID() != harness.UnknownID || !strings.Contains(r.Reasons(), "the schedule does not restart n1") {
		t.Errorf("the result is %s: %s", r.ID(), r.Reasons())
	}
}
