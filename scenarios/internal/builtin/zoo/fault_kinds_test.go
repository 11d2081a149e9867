//go:build expensive

package zoo

import (
	"maps"
	"slices"
	"testing"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

// need is a run that fails, but passes without the faults of one kind.
type need struct {
	// fault is the kind of fault, as harness.FaultKind returns it.
	fault string
	// mutant is the name of the bug that makes the run fail, "" if the scenario itself fails.
	mutant string
	// scenario and seed are the run. If seed is 0, the test fails and prints the seed that is needed.
	scenario string
	seed     uint64
}

// needs has a run for every kind of fault that does harm.
var needs = []need{
	{"split", "a leader confirms a read with a heartbeat that it sent before the read arrived", "raft/kv/swarm", 4},
	{"split leader", "a leader confirms a read with a heartbeat that it sent before the read arrived",
		"raft/kv/swarm", 3},
	{"isolate", "a leader serves reads before it has committed anything in its term", "raft/kv/catalogue", 8},
	{"deafen", "exactly half of the servers are mistaken for a quorum", "zab/zk/swarm", 199},
	{"mute", "a leader starts its lease when heartbeats are answered, not when they are sent", "etcd/lease-reads", 1},
	{"bridge", "a server grants votes while its leader is healthy, causing needless leader changes",
		"etcd/partial-partition", 1},
	{"ring", "the highest server ID wins an election, even with an outdated log", "zab/zk/swarm", 51},
	{"cut", "a leader starts its lease when heartbeats are answered, not when they are sent", "etcd/lease-reads", 1},

	{"crash", "a snapshot loses the sessions", "raft/kv/crash-storm", 61},
	{"crash losing", "a leader serves reads before it has committed anything in its term", "raft/kv/swarm", 5},
	{"crash midway", "a retried request is applied twice", "raft/kv/catalogue", 25},
	{"crash forever", "a leader serves reads before it has committed anything in its term", "raft/kv/lost-leaders",
		190},
	{"wipe", "", "raft/kv/wiped", 1},
	{"pause", "a leader confirms a read with a heartbeat that it sent before the read arrived", "raft/kv/swarm", 17},
	{"slow", "a read does not wait until earlier entries are applied", "raft/kv/swarm", 22},
	{"drag", "a leader serves reads before it has committed anything in its term", "raft/kv/catalogue", 17},
	{"provoke", "a leader serves reads before it has committed anything in its term", "raft/kv/catalogue", 10},

	{"links loss", "a retried request is applied twice", "raft/kv/swarm", 3},
	{"links latency", "a leader starts its lease when heartbeats are answered, not when they are sent",
		"etcd/lease-reads", 1},
	{"links tail", "a server installs a snapshot that is older than its own state", "raft/kv/swarm", 26},
	{"links duplicate", "a retried request is applied twice", "raft/kv/swarm", 1},
	{"links reorder", "a server installs a snapshot that is older than its own state", "raft/kv/catalogue", 172},
	{"links queue", "a leader serves reads before it has committed anything in its term", "raft/kv/swarm", 1024},
	{"links spacing", "a leader serves reads before it has committed anything in its term", "raft/kv/catalogue", 1},
	{"clog", "a leader serves reads before it has committed anything in its term", "raft/kv/swarm", 13},
	{"hold", "a leader confirms a read with a heartbeat that it sent before the read arrived", "raft/kv/swarm", 9},
	{"rule drop", "a server fails to tell an outdated leader about the newer term",
		"etcd/move-leader", 3},
	{"rule delay", "a leader serves reads before it has committed anything in its term", "raft/kv/swarm", 60},
	{"rule duplicate", "a duplicated vote is counted twice", "etcd/late-messages", 5},
	{"reset channels", "a compaction at revision N makes N unreadable, not just the older revisions", "etcd/watch", 4},
	{"half-open", "a server fails to restore a client's watches when the client reconnects", "zab/zk/catalogue", 73},
	{"firewall", "in an election, a higher server ID can wrongly outrank a newer epoch",
		"zab/zk/rare", 165},
	{"blackhole", "the highest server ID wins an election, even with an outdated log",
		"zab/zk/swarm", 28},
	{"blackhole off", "the validation of a request ignores writes that are still in progress", "zab/zk/swarm", 63},

	{"replace", "new servers with reused IDs elect their own leader instead of joining the cluster",
		"etcd/member-renewed", 27},
	{"restore", "", "outage/old-data-2024", 29},
	{"stall", "a server answers a read without confirming that it is the leader", "outage/patroni-2026", 57},
	{"disk sync", "a leader counts its own unsynced entries towards the quorum", "etcd/figure-8", 1},
	{"disk sync-error", "a server installs a snapshot that is older than its own state", "raft/kv/swarm", 26},
	{"disk write-error", "a server installs a snapshot that is older than its own state", "raft/kv/swarm", 72},
	{"disk capacity", "errors of the disk are ignored", "etcd/disk-full", 1},
	{"fill", "errors of the disk are ignored", "etcd/disk-filling", 1},
	{"disk lying", "", "raft/kv/lying-disk", 1},
	{"disk names-lying", "", "zab/zk/lying-disk", 4},
	{"rot", "", "raft/kv/rotten-disk", 60},
	{"misdirect", "", "raft/kv/rotten-disk", 1},
	{"break", "a server ignores a disk read error, and starts with empty state", "raft/kv/bad-sectors", 4},

	{"drift", "leases ignore the drift of clocks", "etcd/lease-reads", 2},
	{"freeze", "a read does not wait until earlier entries are applied", "raft/kv/swarm", 161},
	{"jump", "the leader's lease is timed by the wall clock, which can jump", "etcd/lease-reads-wall", 6},
	{"slew", "the leader's lease is timed by the wall clock, which can jump", "etcd/lease-reads-wall", 5},
	{"coarsen", "the leader's lease is timed by the wall clock, which can jump", "etcd/lease-reads-wall", 3},
}

// TestEachFaultIsNeeded makes the runs of needs, each with and without the faults of its kind.
func TestEachFaultIsNeeded(t *testing.T) {
	for _, n := range needs {
		t.Run(n.fault, n.test)
	}
}

// TestEveryKindOfFaultIsThere draws schedules of all scenarios, and checks that needs has each kind of fault in them.
func TestEveryKindOfFaultIsThere(t *testing.T) {
	missing := make(map[string]string)
	for _, s := range scenarios.All {
		for seed := uint64(1); seed <= 20; seed++ {
			for _, e := range harness.DrawCase(s, seed, sim.NewSeeded(seed)).Schedule {
				if kind := harness.FaultKind(unbounded(e.Do).String()); e.Do.Takes() != 0 {
					missing[kind] = s.Name
				}
			}
		}
	}
	for _, n := range needs {
		if missing[n.fault] == "" {
			t.Errorf("no schedule has the fault %s", n.fault)
		}
		delete(missing, n.fault)
	}
	for _, kind := range slices.Sorted(maps.Keys(missing)) {
		t.Errorf("needs has no run for the fault %s, which occurs in schedules of %s", kind, missing[kind])
	}
}

func (n need) test(t *testing.T) {
	s := n.failing(t)
	if n.seed == 0 {
		for seed := uint64(1); seed <= searched; seed++ {
			if n.needed(t, s, seed) {
				t.Fatalf("%s is needed in %s with seed %d", n.fault, n.scenario, seed)
			}
		}
		t.Fatalf("%s is needed in none of %d runs of %s", n.fault, searched, n.scenario)
	}
	if !n.needed(t, s, n.seed) {
		t.Errorf("%s is not needed in %s with seed %d", n.fault, n.scenario, n.seed)
	}
}

// failing returns the scenario with the bug in it.
func (n need) failing(t *testing.T) *harness.Scenario {
	t.Helper()
	where := *scenarios.Must(n.scenario)
	if n.mutant == "" {
		return &where
	}
	for _, m := range failingMutants() {
		if m.bug == n.mutant {
			where.System = m.scenario.System
			return &where
		}
	}
	t.Fatalf("there is no mutant %q", n.mutant)
	return nil
}

// needed reports whether the run fails, and is clean without the faults of the kind n.fault.
func (n need) needed(t *testing.T, s *harness.Scenario, seed uint64) bool {
	t.Helper()
	c := harness.DrawCase(s, seed, sim.NewSeeded(seed))
	without := *c
	without.Schedule = slices.DeleteFunc(slices.Clone(c.Schedule), func(e nemesis.Entry) bool {
		return e.Do.Takes() != 0 && harness.FaultKind(unbounded(e.Do).String()) == n.fault
	})
	if len(without.Schedule) == len(c.Schedule) {
		return false
	}
	return verdictOf(t, c) == checker.Invalid && verdictOf(t, &without) == checker.Valid
}

// unbounded returns the fault inside of f if f is a nemesis.Before, else f.
func unbounded(f nemesis.Fault) nemesis.Fault {
	if b, ok := f.(nemesis.Before); ok {
		return b.Do
	}
	return f
}

func verdictOf(t *testing.T, c *harness.Case) checker.Verdict {
	t.Helper()
	r, err := c.Run(harness.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return r.Verdict
}
