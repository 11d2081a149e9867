//go:build expensive

package audit

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/sim"
	"schism/zab/zkapi"
)

// TestNothingIsDeadWhileItIsImpaired disturbs Raft by faults that last until the end of the run. Such a run must have
// no verdict, with the fault as the reason: it shows neither that the system is live nor that it is not.
func TestNothingIsDeadWhileItIsImpaired(t *testing.T) {
	runner := harness.NewRunner(scenarios.Must("raft/kv/split-2-3"))
	for text, why := range map[string]string{
		"3s hold all":                   "is held",
		"3s clog all for 50s":           "what ended by itself",
		"3s clog all for 10m0s":         "is clogged",
		"3s links all loss 100%":        "has other properties",
		"3s rule drop * from * to *":    "a rule about messages",
		"3s disk all sync 60s":          "the disk of n1",
		"3s freeze all":                 "the clocks of n1 stand still",
		"3s blackhole *":                "swallows",
		"3s slow all 1m0s":              "the tasks of n1",
		"3s drift all -900000ppm":       "the clocks of n1 drift",
		"3s crash c1":                   "c1 is down",
		"3s pause c1":                   "c1 is paused",
		"3s cut all\n4s pause {n1 n2}":  "n1 is paused",
		"3s hold all\n4s release {n1}":  "is held",
		"3s crash c1\n4s freeze leader": "c1 is down",
	} {
		schedule, err := nemesis.ParseSchedule(text)
		if err != nil {
			t.Fatal(err)
		}
		for seed := uint64(1); seed <= 3; seed++ {
			r := runner.RunWith(sim.NewSeeded(seed), schedule, harness.Options{})
			if r.Verdict != checker.Unknown {
				t.Errorf("%q, seed %d: %s\n%s", text, seed, r.Verdict, r.Failure())
			}
			if !strings.Contains(r.Failure(), why) {
				t.Errorf("%q, seed %d: the reason is not %q\n%s", text, seed, why, r.Failure())
			}
		}
	}
}

// TestProbesWriteAfterTheHeal: in every run with faults, a client calls a write at about the time at which there must
// be a leader again, and the write succeeds. Clocks may differ, so the write may come 10 % earlier.
func TestProbesWriteAfterTheHeal(t *testing.T) {
	for _, s := range zabzk.ZabZKScenarios {
		runner := harness.NewRunner(s)
		r := runner.Run(1, harness.Options{})
		if s.Whole || len(r.Applied) == 0 || s.Mutant() {
			continue
		}
		healed := harness.LastInstant(r.Schedule)
		leader := s.System.Setup(harness.NewRun(s, 1)).Bounds.Leader
		last := r.History[len(r.History)-1]
		if !last.Input.(*zkapi.Op).Kind.Writes() || last.Outcome != sim.OK || last.Call < healed.Add(leader*9/10) {
			t.Errorf("%s: the last operation is %v, called at %v: %v", s.Name, last.Input, last.Call, last.Outcome)
		}
	}
}
