//go:build !lessononly

package lesson

import (
	"slices"
	"time"

	"schism/raft/kvserver"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/tuning"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/scenarios/internal/cases/pagename"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/scenarios/tool/recording"
	"schism/sim"
)

// Run runs the experiment under the harness, with its checks. The run has the same digest as on the page. Run returns
// an error if the experiment is out of bounds or has a part that cannot be read.
func (x *Experiment) Run() (*recording.Recording, error) {
	c, err := x.Case()
	if err != nil {
		return nil, err
	}
	// Where a guarantee can fail, the run continues after that, so that its clients see the consequences.
	return recording.Of(c, harness.Options{Outside: x.breaks()})
}

// breaks reports whether a switch of x makes the protocol wrong.
func (x *Experiment) breaks() bool {
	return slices.ContainsFunc(switches, func(s Switch) bool { return s.Breaks && slices.Contains(x.Switches, s.Name) })
}

// Case returns the experiment as a case. Its run continues after a broken invariant, as on the page, and reports it.
// The text of the case records the whole experiment, and scenarios.ParseCase reads it.
func (x *Experiment) Case() (*harness.Case, error) {
	c, err := x.cluster()
	if err != nil {
		return nil, err
	}

	// Switches commute, so the name lists each once, in a fixed order.
	name := pagename.Name{Protocol: x.Protocol, Classroom: x.Classroom, Clients: len(x.Work), Seconds: x.Seconds,
		Switches: slices.Compact(slices.Sorted(slices.Values(x.Switches)))}
	s := harness.Scenario{Name: name.String(), Doc: "The cluster of the teaching page", Servers: c.Servers,
		Clients: c.Clients(), HealAt: c.Length, Whole: true, Network: c.Network(), Disk: cluster.Disk}

	// On the page, the seed orders the faults of one instant.
	settings := []harness.Setting{{Name: recorded.AsWritten, Value: "false"}}
	return &harness.Case{Scenario: s.WithSystem(systemOf(c, name.Switches)), Seed: c.Seed, Servers: c.Servers,
		Network: s.Network, Disk: s.Disk, Settings: settings, Schedule: c.Schedule, Workload: slices.Clone(x.Work),
		Simulator: harness.Simulator}, nil
}

// systemOf returns the built-in system of a cluster's protocol, with the clients of the page. turnedOn names its
// switches.
func systemOf(c *cluster.Cluster, turnedOn []string) harness.System {
	y := storeOf(c)
	y.HarmOnly = true // a switch breaks a rule on purpose
	y.Outside = true  // with PastViolations, the run continues after a broken invariant, and reports it
	y.Protocol.Deployment.PastViolations = true
	y.Protocol.Deployment.IsBuiltIn = true
	y.Sizes = nil // a case may have any number of servers that the page offers
	for n := range maxServers {
		y.Sizes = append(y.Sizes, n+1)
	}
	isTimeout := func(p harness.Provocation) bool { return p.Name == cluster.Timeout }
	y.Protocol.Provocations = append(slices.DeleteFunc(slices.Clone(y.Protocol.Provocations), isTimeout),
		harness.Provocation{Name: cluster.Timeout, Message: cluster.Expire}) // the page has it for both protocols
	y.Setup = func(r *harness.Run) harness.System {
		// The number of servers is that of the case, which may have been read from a file or shrunk.
		sized := *c
		sized.Servers = len(r.Servers)
		parts := storeOf(&sized).Setup(r)

		// An experiment ends at a fixed time, often with a cut in place or a server down, so no recovery is owed.
		parts.SafetyOnly = true
		r.CheckOff("recovery after the last fault, and the protocol's rules for each step: the page leaves them out")
		for _, name := range turnedOn {
			if c.ZAB && tuning.ZAB.Find(name) == nil {
				r.Notice("the switch " + name + " is Raft's, and has no effect on ZAB")
			}
		}
		parts.Service = harness.Clients[cluster.Line, any, any]{
			Draw:  func(none []cluster.Line, _ sim.Chooser, _ sim.NodeID) []cluster.Line { return none },
			Parse: cluster.ParseLine, Retry: 500 * time.Millisecond,
			Writes: func(input any) bool { op, ok := input.(interface{ Writes() bool }); return ok && op.Writes() },
			Machine: func(id sim.NodeID, servers []sim.NodeID, s harness.Script[cluster.Line, any, any]) sim.Machine {
				if id.Number() > len(c.Work) && c.Classroom && len(s.Ops) > 0 {
					r.Notice(id.String() + " is the storage that the lock protects, so its operations are left out")
				}
				if c.ZAB && slices.ContainsFunc(s.Ops,
					func(l cluster.Line) bool { return l.Verb == cluster.GetSynced }) {
					r.Notice("the page also judges whether a read after sync is fresh; ZooKeeper does not promise " +
						"that, so a stale one leaves this run valid")
				}
				return c.Client(id, servers, s.Ops)
			},
		}
		return parts
	}
	return harness.Provided(y)
}

// storeOf returns the built-in system of a cluster's protocol.
func storeOf(c *cluster.Cluster) harness.System {
	if c.ZAB {
		return zabzk.NewZabZK(zabzk.ZabSetup{MayStop: true, Tune: c.TuneZAB})
	}
	return raftkv.NewRaftKV(raftkv.RaftSetup{MayStop: true, Tune: c.TuneRaft, Quorums: c.Quorums,
		Decorate: func(s *kvserver.Server) raftkv.RaftDecorator { return c.Decorate(s) }})
}
