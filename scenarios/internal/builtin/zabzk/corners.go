package zabzk

import (
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// Corners are the scenarios with the settings and requests that no other scenario draws. Their clients pipeline writes,
// which a history cannot express, so the reference tree of package zkcheck judges the replies in place of a search.
var Corners = []*harness.Scenario{
	cornerScenario("zab/zk/corners",
		"Pipelined writes, unreadable nodes, odd paths and rare settings amid short faults",
		cornerSetup(), "session-expired", "session-reopened", "snapshot-installed"),
	cornerScenario("zab/zk/reconfig-corners",
		"Reconfiguration meets pipelined writes and rare settings, such as one voter",
		reconfigCornerSetup(), "reconfig-activated", "designated-leader"),
}

// cornerFaults are the faults of Corners.
var cornerFaults = faultplan.CornerFaults()

// cornerScenario returns a short scenario with many faults.
func cornerScenario(name, doc string, setup ZabSetup, want ...string) *harness.Scenario {
	return &harness.Scenario{
		Name: name, Doc: doc, Servers: 5, Clients: 4,
		Plan: nemesis.Swarm(cornerFaults), Swarm: &cornerFaults, Budget: faultplan.ShortBudget,
		HealAt: cornerFaults.Until, Settle: 2 * time.Minute, Network: faultplan.LAN, Disk: faultplan.HDD,
		Want: want, System: NewZabZK(setup),
	}
}

// cornerSetup is the setup of zab/zk/corners.
func cornerSetup() ZabSetup {
	w := crowded()
	w.Ops, w.Mix.Ephemeral, w.Mix.Delete, w.Mix.Close, w.Mix.AddWatch = 80, 3, 3, 2, 2
	return ZabSetup{Workload: w, varied: true, corners: true, SnapshotEvery: 8}
}

// reconfigCornerSetup is the setup of zab/zk/reconfig-corners.
func reconfigCornerSetup() ZabSetup {
	s := cornerSetup()
	s.varied = false
	s.recipeClients = 1
	s.ensemble = zab.Ensemble{Voters: 0b00111, Observers: 0b01000}
	s.Recipe = zkserver.MemberWork{Rounds: 12, Servers: []sim.NodeID{1, 2, 3, 4, 5}, MinVoters: 1, Any: true,
		ThinkMax: 500 * time.Millisecond}.Draw
	s.MayStop = true // each change of roles may need an election
	return s
}

// cornerSettings are drawn for a quarter of the runs each.
var cornerSettings = []struct {
	name string
	set  func(*zkserver.Config)
}{
	{"no-ttl-nodes", func(c *zkserver.Config) { c.ExtendedTypes = false }},
	{"no-reconfig", func(c *zkserver.Config) { c.ReconfigEnabled = false }},
	{"single-voter", func(c *zkserver.Config) { c.SingleVoter = true }},
	{"small-requests", func(c *zkserver.Config) { c.MaxRequestBytes = smallRequest }},
	{"long-sessions", func(c *zkserver.Config) { c.MinTicks, c.MaxTicks = 45, 60 }},
	{"short-sessions", func(c *zkserver.Config) { c.MinTicks, c.MaxTicks = 2, 10 }},
	{"slow-snapshots", func(c *zkserver.Config) { c.SnapshotStep, c.ApplyBatch = 1, 2 }},
	{"quick-timers", func(c *zkserver.Config) {
		z := &c.Zab
		z.InitLimit, z.SyncLimit, z.FinalizeWait, z.NotifyMin, z.NotifyMax = 8, 6, z.Tick, z.Tick, 8*z.Tick
		z.ConnectTries, z.ConnectWait = 8, z.Tick/2
	}},
}

// smallRequest is a limit on requests that only padded writes reach.
const smallRequest = 600

// drawCorners draws the corner settings of the run, if the scenario has them.
func (k *ZabZK) drawCorners() {
	k.corners = k.corners[:0]
	k.contended = k.Setup.corners && harness.Pick(k.run, "contention", false, true)
	for _, s := range cornerSettings {
		if k.Setup.corners && harness.Pick(k.run, s.name, false, false, false, true) {
			k.corners = append(k.corners, s.set)
		}
	}
}

// twice returns each server twice in a row, so that a client first reconnects to the server that it has lost.
func twice(servers []sim.NodeID) []sim.NodeID {
	return slices.Sorted(slices.Values(slices.Repeat(servers, 2)))
}

// addCorners removes the pause before half of the operations of the client id, so that they are pipelined, and turns a
// quarter of them into rare forms. With contention, it replaces most writes.
func (k *ZabZK) addCorners(ops []zkserver.Operation, c sim.Chooser, id sim.NodeID) {
	index := func(n int) int { return c.Index(sim.Key{Decision: sim.DecideWorkload, From: id}, n) }
	for i := range ops {
		if index(2) == 1 {
			ops[i].Think = 0
		}
		switch op := &ops[i].In; {
		case k.contended && (op.Kind == zkapi.Create || op.Kind == zkapi.Multi || index(2) == 1):
			*op = contendedOp(index)
		case index(4) == 3:
			toCorner(op, index)
		}
	}
}

// oddPaths are invalid, reserved, or have a common path as a prefix without being below it.
var oddPaths = []string{"/xx", "/xx/x", "/", zkapi.SystemPath, "x", "/x//y", "/x/.", "/x/\x00"}

// toCorner turns op into a rare form. index draws a number below its argument.
func toCorner(op *zkapi.Op, index func(int) int) {
	switch {
	case op.Kind == zkapi.Multi:
		toCorner(&op.Ops[index(len(op.Ops))], index)
	case op.Kind == zkapi.AddAuth:
		op.Data = otherUser
	case op.Path == "":
	case op.Kind == zkapi.SetACL && op.Path != "/", op.Kind == zkapi.Create && index(2) == 0:
		op.ACL = cornerACL(index)
	case op.Kind == zkapi.SetData && index(2) == 0:
		op.Data = [...]string{"", zkapi.Null, op.Data + strings.Repeat("-", smallRequest-op.Size()+index(2))}[index(3)]
	case op.Kind == zkapi.GetACL && index(4) == 3:
		*op = zkapi.Op{Kind: zkapi.CreateSession, Timeout: 1000} // only a server may ask for it
	case op.Kind == zkapi.GetChildren && index(2) == 1: // an incremental change cannot introduce a group
		*op = zkapi.Op{Kind: zkapi.Reconfig, Change: &zkapi.Change{From: zkapi.AnyMembership,
			Joining: []zkapi.Member{{Server: 1, Group: 1, Weight: 1}}}}
	default:
		op.Path = oddPaths[index(len(oddPaths))]
	}
}

// otherUser is a second identity that clients prove, with its password.
const otherUser = "other:word"

// cornerACL returns an access list that may hide a node from some clients, repeat an entry, or be invalid.
func cornerACL(index func(int) int) []zkapi.ACL {
	ids := []zkapi.Identity{{Scheme: "ip", ID: "c1"}, {Scheme: "ip", ID: "c2"}, {Scheme: "auth"},
		zkapi.DigestIdentity(otherUser)}
	if index(6) == 5 {
		ids = []zkapi.Identity{{Scheme: "world", ID: "all"}, {Scheme: "ip", ID: "?"}, {Scheme: "digest", ID: "?"},
			{Scheme: "super"}}
	}
	acl := []zkapi.ACL{{Identity: zkapi.Anyone, Perms: zkapi.PermAll &^ zkapi.PermRead &^ (1 << index(8))}}
	for range index(3) {
		acl = append(acl, zkapi.ACL{Identity: ids[index(len(ids))], Perms: zkapi.PermAll})
	}
	return acl
}
