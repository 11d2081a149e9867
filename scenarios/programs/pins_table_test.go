package programs_test

import (
	"slices"
	"testing"
	"time"

	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/programs"
	"schism/scenarios/services"
	"schism/sim"
)

// pin is a small case whose run depends on one correction. Its inputs are written out, so that a new setting or a new
// generator cannot change it. Its name is spelled out too, since saved cases would not follow a renamed constant.
type pin struct {
	name string
	// quirk is the argument of testdata/pinned. If maelstrom is not "", it holds the flags of a test of Maelstrom.
	quirk, maelstrom string
	// builtIn, if not "", names a built-in scenario that replaces the program.
	builtIn string
	// servers and seed are 1 if they are 0.
	servers, seed int
	// settings, ops and faults are lines of a case, separated by "; ". The default of ops is one write and one read.
	settings, ops, faults string
	// cluster and scenario, if not nil, change the defaults.
	cluster  func(*programs.Cluster, *programs.HTTP)
	scenario func(*scenarios.Scenario, *scenarios.System)
}

const (
	pinnedCrash    = "1s stall goroutine n1 at main.go:105 for 1ms then crash; 2500ms restart n1; 5s recover"
	pinnedTurn     = "5s recover; 0s after closing-turn#1 crash n2"
	pinnedEnqueues = "c1 1s n1 enqueue x 1; c1 0s n1 enqueue x 2; c1 0s n1 enqueue x 3; c1 0s n1 enqueue x 4"
	pinnedWrites   = "c1 0s write 1 1; c1 100ms write 1 2"
	pinnedFlags    = "--workload lin-kv --node-count 1 --concurrency 2 --time-limit 1 --recovery"
)

var pins = []pin{
	{name: "calls.at-leader", builtIn: "raft/kv/calm", settings: "all-settings true; forwarding true",
		ops: "c1 1s put x 1", faults: "1s call put x 2; 5s recover"},
	{name: "calls.await-watches", builtIn: "raft/kv/calm", ops: "c1 1s put x 1",
		faults: "1s call watch x id 1; 5s recover"},
	{name: "calls.borrowed-clients", ops: "c1 1s put x 1", faults: "4s end; 5s recover", scenario: borrowingClients},
	{name: "calls.exact", faults: `2s call put x " padded "; 5s recover`},
	{name: "calls.read-back", faults: "2s call put y 1; 5s recover"},
	{name: "calls.routed", servers: 2, faults: "2s call put x 1 at n2; 5s recover"},
	{name: "checks.delayed-work", builtIn: "raft/kv/calm", ops: "c1 3s put x 1",
		faults: "2s disk all sync 1m blocking; 5s recover"},
	{name: "checks.excuses", faults: "1s disk n1 sync 1s; 4s crash n1 losing 100%; 5s recover",
		ops: "c1 2s n1 write only 1",
		cluster: func(_ *programs.Cluster, h *programs.HTTP) {
			h.Workload.Promises = []services.Promise{{UpTo: services.PowerLosses, MayLose: time.Second}}
		}},
	{name: "checks.follow-operations", builtIn: "raft/kv/calm", ops: "c1 1s put x 1",
		faults: "1s call member-remove node n1; 5s recover"},
	{name: "checks.last-write", quirk: "refuses-writes"},
	{name: "checks.late-recovery", builtIn: "raft/kv/calm", settings: "faults.as-written true", ops: "c1 1s put x 1",
		faults: "0s after leader-elected crash leader; 5s recover"},
	{name: "checks.left-down", builtIn: "raft/kv/calm", ops: "c1 1s put x 1", faults: "2s crash n1"},
	{name: "checks.own-faults", builtIn: "zab/zk/corners", settings: "faults.as-written true",
		ops: "c1 1s create /x 1", faults: "2s crash n1; 5s recover"},
	{name: "client.keeps-host", servers: 2, ops: "c1 1s n2 write x 1",
		cluster: func(_ *programs.Cluster, h *programs.HTTP) { h.Header = map[string]string{"Host": "store"} }},
	{name: "client.large-replies", ops: "c1 2s n1 write x 1.1~300000B; c1 1s n1 read x"},
	{name: "client.masks-words", settings: "client.replies learned",
		ops:     `c1 2s n1 write x "sky blue"; c1 1s n1 read x`,
		cluster: func(c *programs.Cluster, _ *programs.HTTP) { c.Edition = 2 }},
	{name: "client.replies", quirk: "accepts"},
	// After its restart, the server has only the first line of the stored document.
	{name: "client.sees-damage", settings: "client.replies learned", faults: "3s crash n1; 3500ms recover",
		ops: `c1 2s n1 write only "\n1.1"; c1 2s n1 read only`,
		cluster: func(c *programs.Cluster, h *programs.HTTP) {
			c.Edition = 2
			h.Get += " -> value"
			h.Put = "PUT /put?k={key}&v=%7B%22value%22:%22{value}%22%7D"
		}},
	{name: "clients.backoff", servers: 2, ops: "c2 1s n1 write x refused",
		scenario: func(s *scenarios.Scenario, _ *scenarios.System) { s.Busy = true }},
	{name: "clients.compare-patiently", servers: 2, cluster: comparingNames},
	{name: "clients.wait-in-rerun", servers: 2, settings: "clients.compare-patiently true", cluster: comparingNames},
	{name: "clients.epilogue", servers: 2, cluster: comparingNames,
		scenario: func(_ *scenarios.Scenario, y *scenarios.System) { y.SafetyOnly = true }},
	{name: "clients.full-drain", ops: pinnedEnqueues, cluster: servingQueue},
	{name: "clients.insist", quirk: "refuses", servers: 3, faults: pinnedTurn, scenario: owingFailover},
	{name: "clients.living", servers: 2, cluster: comparingNames, faults: "4s crash c1 forever; 5s recover"},
	{name: "clients.pacing", maelstrom: pinnedFlags, ops: pinnedWrites},
	{name: "clients.persist", quirk: "flaky"},
	{name: "clients.refilled-drain", quirk: "loads", settings: "clients.full-drain true", ops: pinnedEnqueues,
		cluster: servingQueue},
	{name: "clients.reprobe", quirk: "refuses-writes", servers: 3, faults: pinnedTurn, scenario: owingFailover},
	{name: "clients.set-up", ops: "c1 1s n1 put x 1",
		cluster: func(_ *programs.Cluster, h *programs.HTTP) {
			kv := scenarios.KV(1)
			kv.Setup = func(_ *scenarios.Run, y *harness.ServiceOf[harness.KVOp, string]) {
				y.GiveUp = time.Microsecond
			}
			h.Service = &kv
			h.Workload = services.Workload{}
		}},
	{name: "clients.settle", ops: "c1 30s n1 write x 1",
		scenario: func(s *scenarios.Scenario, y *scenarios.System) {
			s.Settle = 0
			y.SafetyOnly = true
		}},
	{name: "clock.offsets", servers: 9, seed: 2}, // with this seed, two servers draw the same offset
	{name: "clocks.lasting-drift", faults: "1s drift n1 +500ppm"},
	{name: "disk.power-loss", ops: "c1 1s n1 write x 1; c1 0s n1 write y 2; c1 0s n1 write z 3",
		faults: "3s crash n1 losing 20% tearing 100% garbage 100%; 5s recover"},
	{name: "faults.as-written", faults: "1s crash leader; 1500ms restart leader; 5s recover"},
	{name: "faults.at-start", builtIn: "raft/kv/calm", settings: "faults.as-written true", ops: "c1 1s put x 1",
		faults: "0s pause all; 5s recover"},
	{name: "faults.closing-replies", faults: "5ms when replied on n1 crash n1 losing 100%; 5s recover"},
	{name: "faults.forced-lists", builtIn: "zab/zk/calm", servers: 5, ops: "c1 1s create /x 1",
		faults: "2s crash all; 3s restart n1 with members=n1,n2; 5s recover"},
	{name: "faults.likely-leader", servers: 5, settings: "faults.as-written true",
		faults: "2500ms crash leader; 5s recover"},
	{name: "faults.next-follower", servers: 5, settings: "faults.as-written true",
		ops:    "c1 3500ms n2 write x 1; c2 3500ms n3 write x 2",
		faults: "1s pause follower; 2s pause follower; 3s pause follower; 5s recover"},
	{name: "go.draws", settings: "yield 3; lag 5ms"},
	{name: "go.layout", faults: pinnedCrash},
	{name: "host.restarts", quirk: "exits",
		cluster: func(c *programs.Cluster, _ *programs.HTTP) { c.Server.MayExit = true }, scenario: endingAtLimit},
	{name: "host.stops", quirk: "ignores-sigterm", faults: "4s provoke n1 sigterm; 5s recover"},
	{name: "host.timely-repair", faults: "1s disk n1 write-error 100%; 2100ms freeze n1; 30s recover",
		scenario: func(s *scenarios.Scenario, _ *scenarios.System) { s.HealAt = 30 * time.Second }},
	{name: "host.version"},
	{name: "known-exits.end-early", quirk: "exits", servers: 2,
		settings: "known-exits exit:main.main; clients.final-reads false",
		scenario: func(s *scenarios.Scenario, y *scenarios.System) {
			s.Settle = 2 * time.Minute
			y.Pending = func(sim.View) string { return "the servers never recover" }
		}},
	{name: "lease.holders-may-fail", quirk: "exits", faults: "# none", scenario: endingAtLimit,
		cluster: func(c *programs.Cluster, _ *programs.HTTP) {
			idle := programs.Program{Package: c.Server.Package, Args: []string{""}}
			c.Dependencies = []programs.Dependency{{Host: "locks", Program: idle}}
			c.Lease = &programs.Lease{Duration: time.Second, Holds: "leads", Acts: "works"}
		}},
	{name: "maelstrom.rules", maelstrom: pinnedFlags, ops: pinnedWrites},
	{name: "operator.follows-replies", quirk: "only-n1", servers: 3, settings: "client.replies learned",
		faults: "3s provoke n2 remove; 4s provoke n2 add; 5s recover",
		cluster: func(c *programs.Cluster, h *programs.HTTP) {
			c.Edition = 2
			c.Operator = map[string]programs.OperatorRequest{
				"remove": {Send: "POST /remove", Removes: true},
				"add":    {Send: "POST /add", Adds: true},
			}
			h.Refused = nil
		}},
	{name: "promise.disk-faults", faults: "1s disk n1 sync-error 1%; 4s crash n1 losing 100%; 5s recover",
		ops: "c1 2s n1 write only 1", cluster: losingAtDiskErrors},
	{name: "redis.version", quirk: "asks-redis",
		cluster: func(c *programs.Cluster, _ *programs.HTTP) {
			c.Dependencies = []programs.Dependency{programs.RedisDependency()}
		}},
	{name: "sweep.read-back", ops: "c1 2s n1 write x 1; c1 1s n1 write x 2", faults: pinnedCrash},
	{name: "sweep.yield", ops: "c1 2s n1 write x 1; c2 1900ms n1 write x refused", faults: pinnedCrash},
	{name: "raft.rules", servers: 3, cluster: misreadingRaft},
	{name: "raft.unchecked-leader", builtIn: "raft/kv/calm", settings: "all-settings true; unchecked-reads true",
		ops: "c1 1s put x 1", faults: "1s call get x at follower; 5s recover"},
}

// misreadingRaft runs the example Raft with two names swapped, so that it breaks a rule without any fault.
func misreadingRaft(c *programs.Cluster, h *programs.HTTP) {
	c.Server = programs.Program{Package: "./examples/raft", Args: []string{"-name", "{name}", "-peers", "{peers}"}}
	c.Raft = &programs.Raft{Names: map[string]string{
		"lastLogIndex": "Index", "lastLogTerm": "LogTerm", "prevLogIndex": "LogTerm", "prevLogTerm": "Index"}}
	h.Get = "GET /{key}"
	h.Put = "PUT /{key}?v={value}"
}

func comparingNames(c *programs.Cluster, _ *programs.HTTP) { c.LocalRead = "GET /name" }

func servingQueue(_ *programs.Cluster, h *programs.HTTP) {
	*h = programs.HTTP{Port: 8080,
		Requests: map[string]string{"enqueue": "POST /push?v={value}", "dequeue": "POST /take"},
		Workload: services.Workload{Model: "queue", Level: "total-queue"}}
}

func losingAtDiskErrors(_ *programs.Cluster, h *programs.HTTP) {
	h.Workload.Promises = []services.Promise{
		{UpTo: services.PowerLosses}, {UpTo: services.DiskErrors, MayLose: time.Minute}}
}

func owingFailover(_ *scenarios.Scenario, y *scenarios.System) { y.Availability.MayBeDown = 1 }

// endingAtLimit keeps the run of a server that never works short.
func endingAtLimit(s *scenarios.Scenario, _ *scenarios.System) {
	s.Whole = true
	s.Settle = 10 * time.Second
}

func TestEveryCorrectionHasAPin(t *testing.T) {
	corrections := programs.Corrections()
	for _, row := range corrections {
		if !slices.ContainsFunc(pins, func(p pin) bool { return p.name == row.Name }) {
			t.Errorf("%s needs a row in pins, with a case whose run it changes", row.Name)
		}
	}
	for _, p := range pins {
		if !slices.ContainsFunc(corrections, func(r recorded.Row) bool { return r.Name == p.name }) {
			t.Errorf("%s is no correction any more, but saved cases rely on it", p.name)
		}
	}
}

// borrowingClients replaces the program by a user's system that has the client of the built-in Raft.
func borrowingClients(_ *scenarios.Scenario, y *scenarios.System) {
	type script = scenarios.Script[kvserver.Operation, kvapi.Op, kvapi.Output]
	*y = scenarios.System{
		Build: y.Build, // with it, the test compares the digest
		Server: func(id sim.NodeID, servers []sim.NodeID) sim.Machine {
			return kvserver.NewServer(kvserver.DefaultConfig(id, servers))
		},
		Service: scenarios.Clients[kvserver.Operation, kvapi.Op, kvapi.Output]{
			Draw:  func(ops []kvserver.Operation, _ sim.Chooser, _ sim.NodeID) []kvserver.Operation { return ops },
			Parse: kvserver.ParseOperation,
			Machine: func(id sim.NodeID, servers []sim.NodeID, s script) sim.Machine {
				return kvserver.NewClient(kvserver.DefaultClientConfig(id, servers, s.Ops))
			},
		},
	}
}
