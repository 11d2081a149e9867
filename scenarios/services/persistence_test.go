package services_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/proofs"
	"schism/scenarios/services"
	"schism/scenarios/tool"
	"schism/sim"
)

// hindered is a server that ignores the messages for which ignores returns true.
type hindered struct {
	sim.Machine
	ignores func(now sim.Time, m sim.Message) bool
}

func (h *hindered) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind != sim.Receive || !h.ignores(now, ev.Msg) {
		h.Machine.Step(now, ev, out)
	}
}

// hinderedProgram returns a system that counts as a whole program, and whose servers ignore some messages.
func hinderedProgram(w services.Workload, ignores func(sim.NodeID, sim.Time, sim.Message) bool) scenarios.System {
	y := system(w, variant{localReads: true})
	y.Protocol.Goroutines = true
	newServer := y.Server
	y.Server = func(id sim.NodeID, all []sim.NodeID) sim.Machine {
		return &hindered{newServer(id, all), func(now sim.Time, m sim.Message) bool { return ignores(id, now, m) }}
	}
	return y
}

func TestServerThatConvergesLateIsSlow(t *testing.T) {
	behindFor := func(d time.Duration) scenarios.System {
		w := services.Workload{Model: "set", Level: "eventual", PerClient: []int{4}}
		return hinderedProgram(w, func(id sim.NodeID, now sim.Time, m sim.Message) bool {
			return id == sim.Server(3) && m.Kind() == "Log" && now < sim.Time(d)
		})
	}
	promised := behindFor(5 * time.Minute)
	promised.Bounds = checker.Bounds{Leader: 10 * time.Second, Answer: 10 * time.Second, Converge: time.Minute}
	for name, tt := range map[string]struct {
		system scenarios.System
		want   string
		isSlow bool
	}{
		"in time":  {behindFor(40 * time.Second), "clean", false},
		"late":     {behindFor(5 * time.Minute), "clean", true},
		"never":    {behindFor(time.Hour), "level:eventual", false},
		"promised": {promised, "level:eventual", false},
	} {
		r := scenario(tt.system, "calm").Run(1, scenarios.Options{})
		if r.ID() != tt.want || strings.Contains(fmt.Sprint(r.Notices), "converge slowly") != tt.isSlow {
			t.Errorf("%s: %s %s %q", name, r.ID(), r.Reasons(), r.Notices)
		}
	}
}

func TestLastingFailureIsProvedOnce(t *testing.T) {
	for _, tt := range []struct {
		level, want string
		isLost      func(id sim.NodeID, m sim.Message) bool
	}{
		{"eventual", "level:eventual", func(id sim.NodeID, m sim.Message) bool {
			return id == sim.Server(3) && m.Kind() == "Log"
		}},
		{"linearizable", "liveness-answer", func(sim.NodeID, sim.Message) bool { return true }},
	} {
		t.Run(tt.want, func(t *testing.T) {
			starts := 0
			y := hinderedProgram(services.Workload{Model: "set", Level: tt.level, PerClient: []int{4}},
				func(id sim.NodeID, _ sim.Time, m sim.Message) bool { return tt.isLost(id, m) })
			y.Protocol.Deployment.Proofs = new(proofs.Memory)
			y.Bounds = checker.Bounds{Leader: time.Second, Answer: time.Second, Converge: time.Second,
				Baseline: checker.DefaultBaseline}
			server := y.Server
			y.Server = func(id sim.NodeID, all []sim.NodeID) sim.Machine {
				starts++
				return server(id, all)
			}
			s := scenario(y, "calm")
			run := func(seed uint64) (_ *scenarios.Report, reruns int) {
				starts = 0
				r := s.Run(seed, scenarios.Options{})
				return r, starts/r.Scenario.Servers - 2 // one more rerun proves nothing, but measures the waits
			}

			first, reruns := run(1)
			if first.ID() != tt.want || reruns == 0 || first.Virtual > 5*time.Minute {
				t.Fatalf("%v after %v and %d reruns", first.Violations, first.Virtual, reruns)
			}
			again, reruns := run(1)
			if reruns != 0 || again.Digest != first.Digest || *again.Violations[0] != *first.Violations[0] {
				t.Errorf("the repetition has %d reruns, and the violations %v", reruns, again.Violations)
			}
			if _, reruns := run(2); reruns == 0 {
				t.Error("another seed has used the proof")
			}
		})
	}
}

func TestCIProvesTheDivergenceOfAScenarioOnce(t *testing.T) {
	ci := func(behind time.Duration, workers int) *scenarios.HuntReport {
		w := services.Workload{Model: "set", Level: "eventual", PerClient: []int{4}}
		table := scenarios.Table{scenario(hinderedProgram(w, func(id sim.NodeID, now sim.Time, m sim.Message) bool {
			return id == sim.Server(3) && m.Kind() == "Log" && now < sim.Time(behind)
		}), "calm")}
		plan := tool.NewPlan(table)
		plan.Hunt = &scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 3}, Workers: workers, KeepGoing: true}
		plan.ChoosesSeeds = true
		plan.Shard = harness.Shard{Index: 1, Of: 1}
		tool.Drive(t.Context(), table, plan)
		return plan.Report
	}

	for _, workers := range []int{1, 3} {
		r := ci(time.Hour, workers)
		g := r.Groups()[0]
		if g.Runs != 3 || g.Best.Seed != 1 || len(r.Samples) != 1 ||
			!strings.Contains(fmt.Sprint(r.Notices), "without the long wait") {
			t.Errorf("%d workers: %+v, %d samples, %q", workers, g, len(r.Samples), r.Notices)
		}
	}
	if r := ci(2*time.Minute, 3); len(r.Findings) > 0 {
		t.Errorf("slow servers have the findings %v", r.Findings)
	}
}

func TestCaseWithATurnAndWithoutProbesHasAVerdict(t *testing.T) {
	y := hinderedProgram(services.Workload{Level: "eventual"}, func(sim.NodeID, sim.Time, sim.Message) bool {
		return false
	})
	y.Availability.MayBeDown = 1
	c, err := scenarios.Table{scenario(y, "calm")}.ParseCase([]byte("-- case --\nschema 2\nscenario " +
		scenario(y, "calm").Name + "\nseed 1\nprobe false\nsetting clients.insist true\n-- workload --\n" +
		"-- schedule --\n0s after closing-turn#2 isolate minority\n5s recover\n"))
	if err != nil {
		t.Fatal(err)
	}
	r, err := c.Run(scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if r.ID() != "clean" {
		t.Errorf("%s: %s", r.ID(), r.Reasons())
	}
}

func TestRunThatNeverSettlesEndsAtItsUsualLimit(t *testing.T) {
	y := hinderedProgram(services.Workload{Model: "set", Level: "eventual", PerClient: []int{4}},
		func(sim.NodeID, sim.Time, sim.Message) bool { return false })
	y.Pending = func(sim.View) string { return "it never ends" }
	s := scenario(y, "calm")
	r := s.Run(1, scenarios.Options{})
	// The world looks at the limit every 64 events, which take these idle servers up to half a minute.
	if r.Stop != sim.StopLimit || r.Verdict != checker.Unknown || r.Virtual > 5*time.Minute {
		t.Errorf("%v at %v, %v", r.Verdict, r.End, s.Settle)
	}
}

func TestFinalReadIsRetried(t *testing.T) {
	answersOneIn := func(n int) scenarios.System {
		finalReads := map[sim.NodeID]int{}
		w := services.Workload{Model: "kv", Level: "eventual", Keys: []int{8}, PerClient: []int{10}}
		return hinderedProgram(w, func(id sim.NodeID, _ sim.Time, m sim.Message) bool {
			r, isRequest := m.(*scenarios.Request[model.Request])
			if !isRequest || r.Op.Server == "" {
				return false
			}
			finalReads[id]++
			return finalReads[id]%n != 0
		})
	}
	if r := scenario(answersOneIn(3), "calm").Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
		t.Error(r.Violations, r.Reasons())
	}
	r := scenario(answersOneIn(1000), "calm").Run(1, scenarios.Options{})
	if r.ID() != "liveness-answer" || !strings.Contains(r.Violations[0].Detail, "at n3 got no reply") {
		t.Error(r.Violations, r.Reasons())
	}
}
