package steps_test

import (
	"testing"
	"time"

	"schism/checker"
	"schism/raft/kvapi"
	"schism/scenarios"
	"schism/scenarios/examples/paxos"
	"schism/scenarios/internal/systemtest/contract"
	"schism/scenarios/steps"
	"schism/sim"
	"schism/zab/zkapi"
)

// The refusals of the contract. The column of etcd's library is in the module scenarios/hosted/raftrules.
const (
	needsReplica   = "shows no log: .* must implement checker.Replica.* use Leads"
	needsLeader    = "do not show their leader: .* sim.Leader.* Log.Leads"
	needsOperation = `^"(delete|watch) x.*": .*(want|only) `
)

func TestContractOnRaft(t *testing.T) {
	contract.Test(t, contract.Column{Scenario: raft.WithServers(3), Seeds: 2, Reply: `replied "ErrNotLeader"`,
		Watch: "watch x id 1",
		IsEvent: func(m sim.Message) bool {
			w, ok := m.(*kvapi.WatchResponse)
			return ok && len(w.Events) > 0
		}})
}

func TestContractOnZAB(t *testing.T) {
	contract.Test(t, contract.Column{Scenario: zab.WithServers(3), Seeds: 2,
		Watch: "add-watch /x persistent-recursive",
		IsEvent: func(m sim.Message) bool {
			_, ok := m.(*zkapi.WatchEvent)
			return ok
		}})
}

// simpleStoreRefuses returns the refusals of a system that has only put and get, and shows no log.
func simpleStoreRefuses() map[string]string {
	return map[string]string{"Delete": needsOperation, "watch": needsOperation, "watch with At": needsOperation,
		"State": needsReplica}
}

func TestContractOnPaxos(t *testing.T) {
	contract.Test(t, contract.Column{Scenario: paxos.Table[0].WithServers(3), Seeds: 2,
		Reply: "no server has accepted it", Refuses: simpleStoreRefuses()})
}

// modest is a server that is no sim.Leader. It records its claims as the log of a program would.
type modest struct{ inner sim.Machine }

func (m modest) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	_, led := m.inner.(sim.Leader).Reign()
	m.inner.Step(now, ev, out)
	switch _, leads := m.inner.(sim.Leader).Reign(); {
	case leads && !led:
		out.Mark(contract.MarkLeads)
	case led && !leads:
		out.Mark(contract.MarkFollows)
	}
}

func modestPaxos() *scenarios.Scenario {
	y := paxos.Table[0].System
	server := func(id sim.NodeID, servers []sim.NodeID) sim.Machine { return modest{y.Server(id, servers)} }
	hidden := scenarios.System{Server: server, Service: y.Service}
	hidden.Decisions.Of = func(m sim.Machine) []checker.Decision { return y.Decisions.Of(m.(modest).inner) }
	return scenarios.Usual("modest", hidden)[0].WithServers(3)
}

func TestContractOnMachinesThatShowNoLeader(t *testing.T) {
	refuses := simpleStoreRefuses()
	refuses["Leader"] = needsLeader
	refuses["Leads"] = needsLeader
	contract.Test(t, contract.Column{Scenario: modestPaxos(), Seeds: 2, Reply: "no server has accepted it",
		Refuses: refuses})
}

func TestGuessedRoleIsReported(t *testing.T) {
	for _, tt := range []struct {
		scenario         *scenarios.Scenario
		notice, timeline string
	}{
		{raft, `"pause leader" had to guess its role, since no server led`, `pause leader \(n\d\); no leader is known`},
		{modestPaxos(), `"crash leader" had to guess .*sim.Leader`, `crash leader \(n\d\); n\d is inferred to lead`},
	} {
		t.Run(tt.scenario.Name, func(t *testing.T) {
			strike := func(_ testing.TB, c *steps.Cluster) {
				c.Fault("crash leader")
				c.Fault("pause leader")
				c.Sleep(time.Millisecond)
			}
			expect(t, record(t, tt.scenario, strike).log, tt.notice)

			failed := record(t, tt.scenario, func(t testing.TB, c *steps.Cluster) {
				strike(t, c)
				t.Fatal("the assertion fails")
			})
			expect(t, failed.log, tt.notice, tt.timeline, `picture  .*calm-TestGuessedRoleIsReported-[\w-]*1-steps`)
			reject(t, failed.log, `crash leader \(n\d\); no leader`)
		})
	}
}

func TestWaitForNoLeaderExplainsItself(t *testing.T) {
	r := record(t, raft, func(_ testing.TB, c *steps.Cluster) {
		c.Fault("crash all")
		c.Until(func() bool { return c.Leader() == 0 })
	})
	expect(t, r.log, "never holds while there is no leader, so use Leads")
}

func TestChecksThatAreOffAreListedOnce(t *testing.T) {
	s := modestPaxos()
	s.Name = "listed/calm"
	s.System.SafetyOnly = true
	for _, want := range []string{"not checked: recovery", "not checked: the same as in " + t.Name()} {
		t.Run("test", func(t *testing.T) { expect(t, record(t, s, func(testing.TB, *steps.Cluster) {}).log, want) })
	}
}

func TestFaultAtAMissingLeaderExplainsItself(t *testing.T) {
	r := record(t, raft, func(_ testing.TB, c *steps.Cluster) {
		c.Fault("crash all")
		c.Fault("isolate %v", c.Leader())
	})
	expect(t, r.log, `"isolate %v" has got no server; Leader returns 0`)
}
