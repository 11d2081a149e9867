// Package toys has tiny systems whose results a test dictates. The tests of several packages share them.
package toys

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/usual"
	"schism/sim"
)

// Answering is a server that gives each request the same answer.
type Answering struct{}

// Step implements [sim.Machine].
func (Answering) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if r, ok := ev.Msg.(*harness.Request[harness.KVOp]); ok {
		out.Send(r.Client, r.Answer("42"))
	}
}

// Dictated returns the scenario of that name. *outcome is the result of its runs: "valid", "unknown", or the ID of a
// violation, which a subkind may follow.
func Dictated(name string, outcome *string) *harness.Scenario {
	clients := harness.KV(1)
	clients.PerClient = 2
	clients.Judge = nil
	s := &harness.Scenario{Name: name, Servers: 1, Clients: 1,
		System: harness.System{Service: clients, SafetyOnly: true,
			Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return Answering{} }}}
	s.System.Judge = func([]sim.Op, checker.Budget) []checker.Report {
		id, subkind, _ := strings.Cut(*outcome, " ")
		r := checker.Passed(id, 1)
		switch id {
		case "valid":
		case "unknown":
			r.Verdict = checker.Unknown
		default:
			r.Verdict = checker.Invalid
			r.Subkind = subkind
		}
		return []checker.Report{r}
	}
	s.System.Cost = 100 // so a regression case has few variants
	return usual.Hosting(*s, s.System)
}

// SavedAs returns a case of s that was saved with each of the outcomes in turn. So "bug valid" is a regression case.
func SavedAs(t *testing.T, s *harness.Scenario, outcome *string, outcomes string) *harness.Case {
	t.Helper()
	c := harness.DrawCase(s, 1, sim.NewSeeded(1))
	for _, *outcome = range strings.Fields(outcomes) {
		if err := c.Settle(); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

// Thrower is a client whose only operation is the number that it has thrown.
type Thrower string

// Step implements [sim.Machine].
func (c Thrower) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start {
		out.Invoke(string(c))
		out.SetTimer(0, time.Millisecond, time.Millisecond)
		return
	}
	out.Return(nil, sim.OK)
}

// Dice is a scenario whose only client throws a die with the given number of sides. To throw a 0 is a violation.
func Dice(name string, sides int) *harness.Scenario {
	return &harness.Scenario{Name: name, Clients: 1, Settle: time.Second, Plan: nemesis.Script(nil),
		System: harness.System{
			Workload: func(c sim.Chooser, id sim.NodeID) []string {
				return []string{fmt.Sprint(c.Index(sim.Key{Decision: sim.DecideWorkload, From: id}, sides))}
			},
			Client: func(_ sim.NodeID, _ []sim.NodeID, operations []string) sim.Machine {
				return Thrower(operations[0])
			},
			Judge: func(history []sim.Op, _ checker.Budget) []checker.Report {
				r := checker.Passed("zero", 1)
				if history[0].Input == "0" {
					r.Verdict = checker.Invalid
				}
				return []checker.Report{r}
			},
		}}
}

// HalfRepeating returns a scenario in which about half of the seeds give another run each time. It is for one worker.
func HalfRepeating() *harness.Scenario {
	s, runs := Dice("restless", 2), 0
	s.System.Judge = nil
	s.System.Client = func(_ sim.NodeID, _ []sim.NodeID, operations []string) sim.Machine {
		runs++
		if operations[0] == "0" {
			return Thrower(fmt.Sprint(runs))
		}
		return Thrower("steady")
	}
	return s
}
