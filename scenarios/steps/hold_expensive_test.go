//go:build expensive

package steps_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/steps"
	"schism/sim"
)

func TestSavedCaseRepeatsTheHeldMessages(t *testing.T) {
	for _, s := range []*scenarios.Scenario{raft.WithServers(3), zab.WithServers(3)} {
		t.Run(s.Name, func(t *testing.T) {
			lines := map[string]int{}
			rapid.Check(t, func(rt *rapid.T) {
				seed := rapid.Uint64Range(1, 1000).Draw(rt, "seed")
				options := []scenarios.Option{scenarios.WithSeeds(scenarios.Seeds{First: seed, Last: seed})}
				if rapid.Bool().Draw(rt, "cold") {
					options = append(options, steps.WithColdStart())
				}

				var want []string
				var begin time.Duration
				text, err := steps.CaseOf(rt, t, s, options, func(c *steps.Cluster) {
					begin = c.Now()
					c.OnMessage(func(from, to sim.NodeID, m sim.Message) {
						if !from.IsClient() && !to.IsClient() {
							want = append(want, reception(c.View(), from, to, m))
						}
					})
					takeDrawnSteps(rt, c)
				})
				if err != nil {
					rt.Fatal(err)
				}

				saved, err := scenarios.Table{s}.ParseCase(text)
				if err != nil {
					rt.Fatalf("%v in\n%s", err, text)
				}
				var got receptions
				report, err := saved.Run(harness.Options{Watch: &got})
				if err != nil || report.Digest != saved.Digest || report.ID() != harness.Clean {
					rt.Fatalf("the case does not pass with its digest: %v\n%s", err, text)
				}
				if !strings.Contains(strings.Join(got, ""), strings.Join(want, "")) {
					rt.Fatalf("from %v on, the case has other messages:\n%s", begin, cmp.Diff(want, []string(got)))
				}
				for _, e := range saved.Schedule {
					lines[strings.Fields(e.Do.String())[0]]++
				}
			})
			if lines["deliver"] == 0 || lines["drop"] == 0 {
				t.Errorf("the cases have only these lines: %v", lines)
			}
		})
	}
}
