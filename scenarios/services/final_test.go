package services_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/services"
	"schism/sim"
)

type service = scenarios.ServiceOf[model.Request, model.Reply]

// changed returns the system of a log whose service has been changed.
func changed(v variant, change func(*service)) scenarios.System {
	y := system(services.Workload{Model: "log"}, v)
	s := y.Service.(service)
	change(&s)
	y.Service = s
	return y
}

func TestFinalReadsOfAnyService(t *testing.T) {
	for want, v := range map[string]variant{
		"clean": {localReads: true}, "convergence": {localReads: true, deaf: true}, "liveness-answer": {noFinals: true},
	} {
		y := changed(v, func(s *service) {
			s.Judge, s.Final.Settled = nil, nil
			s.Final.Reads = func(_ []sim.Op, server sim.NodeID) []model.Request {
				if v.noFinals {
					return []model.Request{{Do: "read", Key: "x", Server: server.String()}}
				}
				return []model.Request{{Do: "read", Key: "x"}}
			}
		})
		if r := scenario(y, "calm").Run(1, scenarios.Options{}); r.ID() != want {
			t.Errorf("%+v: %s, want %s", v, r.ID(), want)
		}
	}
}

func TestShrunkSizeCountsFinalReads(t *testing.T) {
	y := changed(variant{localReads: true, deaf: true}, func(s *service) {
		s.Judge, s.Final.Settled = nil, nil
		s.Final.Reads = func([]sim.Op, sim.NodeID) []model.Request { return []model.Request{{Do: "read", Key: "x"}} }
	})
	c, err := scenarios.CaseOf(scenario(y, "calm"), 1)
	if err != nil {
		t.Fatal(err)
	}
	before, err := c.Run(scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	small, err := scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Workers: 1, Runs: 200})
	if err != nil {
		t.Fatal(err)
	}
	all, listed := len(small.Case.Settled.History), small.Case.Workload.Ops()
	want := fmt.Sprintf(" %d -> %d operations (%d final reads),", len(before.History), all, all-listed)
	if !strings.Contains(small.String(), want) {
		t.Errorf("got %q, want %q in it", small, want)
	}
}

// An interrupt keeps the best case so far, so each one must really fail.
func TestShrinkerDoesNotTakeSlowReplicasForDivergedOnes(t *testing.T) {
	w := services.Workload{Model: "set", Level: "eventual", PerClient: []int{4}}
	y := system(w, variant{localReads: true, forgets: true, slow: true})
	y.Protocol.Goroutines = true
	c := scenarios.DrawCase(scenario(y, "crash-storm"), 1, sim.NewSeeded(1))
	check := func(best *scenarios.Shrunk) {
		if r, err := best.Case.Run(scenarios.Options{}); err != nil || r.ID() != best.Case.Expect {
			t.Fatalf("after %v, the best case does not fail: %v", best, err)
		}
	}
	small, err := scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Workers: 1, Runs: 100, Progress: check})
	if err != nil || small.To.Faults >= small.From.Faults {
		t.Errorf("%v, %v", small, err)
	}
}

func TestShrinkerSearchesWithShortFinalReads(t *testing.T) {
	y := system(services.Workload{Model: "set", Level: "eventual"}, variant{localReads: true, deaf: true})
	y.Protocol.Goroutines = true
	var short, long int
	s := scenario(y, "calm").WithProperty("count", func(r *scenarios.Report) error {
		const twoRounds = 10
		switch {
		case r.FinalReads <= twoRounds:
		case r.End.Sub(r.History[len(r.History)-r.FinalReads].Call) < time.Minute:
			short++
		default:
			long++
		}
		return nil
	})

	var shortTries, longTries int
	o := scenarios.ShrinkOptions{Workers: 1, Runs: 60, Tried: func(int) { shortTries, longTries = short, long }}
	small, err := scenarios.Shrink(t.Context(), scenarios.DrawCase(s, 1, sim.NewSeeded(1)), o)
	if err != nil {
		t.Fatal(err)
	}
	if shortTries <= longTries || small.Case.Settled.Virtual < time.Minute {
		t.Errorf("%d failing runs were short, and %d long; the result takes %v", shortTries, longTries,
			small.Case.Settled.Virtual)
	}
}

func TestOpOfTheCallerStays(t *testing.T) {
	y := changed(variant{}, func(s *service) {
		s.Op = func(func(int) int, string) model.Request { return model.Request{Do: "read", Key: "mine"} }
	})
	if in := typedHistory(scenario(y, "calm"))[0].Input.(model.Request); in.Key != "mine" {
		t.Errorf("the first operation is %v", in)
	}
}

func TestProbeOfAFastClientWaitsForTheHeal(t *testing.T) {
	schedule, err := nemesis.ParseSchedule("0s drift c1 +100000ppm\n40s recover")
	if err != nil {
		t.Fatal(err)
	}
	s := scenarios.Hosting(scenarios.Scenario{Name: "s", Servers: 3, Clients: 1, Plan: nemesis.Script(schedule),
		HealAt: 40 * time.Second}, changed(variant{}, func(s *service) { s.Probes = s.Probes[:1] }))
	if r := s.Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
		t.Error(r.Reasons())
	}
}

// pausing ignores all requests for 3 s after a read of the key "pause".
type pausing struct {
	sim.Machine
	until sim.Time
}

func (p *pausing) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	r, isRequest := ev.Msg.(*scenarios.Request[model.Request])
	if isRequest && now < p.until {
		return
	} else if isRequest && r.Op.Key == "pause" {
		p.until = now.Add(3 * time.Second)
	}
	p.Machine.Step(now, ev, out)
}

func TestOperationThatDisruptsRestartsTheTimeToRecover(t *testing.T) {
	for want, declared := range map[string]bool{"clean": true, "liveness-answer": false} {
		y := changed(variant{}, func(s *service) {
			s.Draw = func(sim.Chooser, sim.NodeID) []scenarios.Call[model.Request] {
				pause, read := model.Request{Do: "read", Key: "pause"}, model.Request{Do: "read", Key: "x"}
				return []scenarios.Call[model.Request]{{Pause: 20 * time.Second, Op: pause}, {Op: read},
					{Pause: 9 * time.Second, Op: read}}
			}
			s.Disrupts = func(op model.Request) bool { return declared && op.Key == "pause" }
		})
		newServer := y.Server
		y.Server = func(id sim.NodeID, all []sim.NodeID) sim.Machine { return &pausing{Machine: newServer(id, all)} }
		y.Bounds = checker.Bounds{Leader: 5 * time.Second, Answer: 5 * time.Second, Converge: 5 * time.Second}
		s := scenarios.Hosting(scenarios.Scenario{Name: "s", Servers: 1, Clients: 1}, y)
		if r := s.Run(1, scenarios.Options{}); r.ID() != want {
			t.Errorf("declared %v: %s %s, want %s", declared, r.ID(), r.Reasons(), want)
		}
	}
}
