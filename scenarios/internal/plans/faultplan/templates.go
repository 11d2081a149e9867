package faultplan

import (
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/sim"
)

// Template is a scenario without a system: the nodes, the network and the faults. Its name is the last part of the
// scenario's name. Both protocols use the same templates, so that their runs can be compared.
type Template harness.Scenario

// On returns the scenario that runs the template with a system. name is "protocol/service", and want lists the marks
// that some run must reach.
func (o Template) On(name string, system harness.System, want ...string) *harness.Scenario {
	s := harness.Scenario(o)
	s.Name = name + "/" + o.Name
	s.System = system
	s.Want = want
	return &s
}

var (
	// Calm has no faults.
	Calm = Template{
		Name: "calm", Servers: 5, Clients: 4,
		Doc:    "No faults: the servers must serve every client",
		Plan:   nemesis.Script(nil),
		Settle: time.Minute, Network: LAN, Disk: SSD,
	}
	// SplitTwoThree cuts the leader and one other off from three.
	SplitTwoThree = partitions("split-2-3",
		"Partition 2|3, the leader among the 2: they must stop, the 3 elect a new leader and go on",
		nemesis.SplitLeader{With: 1})
	// SplitThreeWays leaves no group with a quorum.
	SplitThreeWays = partitions("split-2-2-1",
		"Partition 2|2|1: no group has a quorum, so no write may commit until the network heals",
		nemesis.Split{Groups: [][]sim.NodeID{{1, 2}, {3, 4}, {5}}})
	// IsolateLeader cuts off each leader, three times.
	IsolateLeader = partitions("isolate-leader",
		"The leader is isolated, three times: the others elect a new one, and the old one steps down",
		nemesis.IsolateLeader, nemesis.IsolateLeader, nemesis.IsolateLeader)
	// OneWay breaks links in one direction.
	OneWay = partitions("one-way",
		"One-way partitions: a leader that cannot receive, then a leader that cannot send",
		nemesis.Deafen{Target: nemesis.Leader}, nemesis.Mute{Target: nemesis.Leader})
	// Bridge leaves one server with links to both sides.
	Bridge = partitions("bridge",
		"Bridge partition: two pairs of servers are cut off from each other, the fifth server sees both",
		nemesis.Bridge{Over: nemesis.All}, nemesis.Bridge{Over: nemesis.Nodes(3, 1, 5, 2, 4)})
	// Ring leaves each server with links to a different majority.
	Ring = partitions("ring",
		"Majorities ring: each server sees a majority, and no two see the same one",
		nemesis.Ring{Of: nemesis.All}, nemesis.Ring{Of: nemesis.Nodes(3, 1, 5, 2, 4)})
	// CrashStorm crashes servers all the time.
	CrashStorm = Template{
		Name: "crash-storm", Servers: 5, Clients: 4,
		Doc:    "Servers crash and restart all the time, often several at once, often with a loss of power",
		Plan:   nemesis.CrashStorm(nemesis.CrashStormConfig{Start: time.Second, Until: 25 * time.Second}),
		Budget: Crashes,
		HealAt: 25 * time.Second, Settle: time.Minute, Network: LAN, Disk: SSD,
	}
	// LostLeaders lets two leaders crash that never come back.
	LostLeaders = Template{
		Name: "lost-leaders", Servers: 5, Clients: 4,
		Doc: "The first two leaders crash and never come back: the three others must go on",
		Plan: Plotted(12*time.Second, func(p *PlanBuilder, _, _ []sim.NodeID) {
			for nth := 1; nth <= 2; nth++ {
				p.Upon("leader-elected", nth, p.Within(0, 3*time.Second), nemesis.Before{At: 10 * time.Second,
					Do: nemesis.CrashForever{Target: nemesis.Leader, Loss: sim.PowerLoss{Drop: half}}})
			}
		}),
		Budget: Crashes,
		HealAt: 12 * time.Second, Settle: time.Minute, Network: LAN, Disk: SSD,
	}
	// ClockSkew makes clocks drift, jump and stand still.
	ClockSkew = Template{
		Name: "clock-skew", Servers: 5, Clients: 4,
		Doc: "Clocks drift by up to 10 %, jump by minutes and freeze for seconds",
		Plan: nemesis.ClockSkew(nemesis.ClockSkewConfig{
			Start: time.Second, Until: 25 * time.Second, DriftPPM: 100_000,
			MaxJump: 5 * time.Minute, MaxFreeze: 3 * time.Second,
		}),
		Budget: wrongClocks,
		HealAt: 25 * time.Second, Settle: time.Minute, Network: LAN, Disk: SSD,
	}
	// StandardWorkload is the template for comparisons of speed.
	StandardWorkload = Template{
		Name: "standard", Servers: 5, Clients: 5,
		Doc: "The benchmark workload: a 2|3 partition, an isolated leader and crashes, in 60 s",
		Plan: Script(`
			8s   split {n1 n2} | {n3 n4 n5}
			14s  heal
			20s  split leader | rest
			25s  heal
			28s  crash n2
			31s  restart n2
			33s  crash leader
			36s  restart all
			38s  crash n4 losing 50%
			41s  restart n4
			44s  recover`),
		Budget: PartitionsAndCrashes,
		HealAt: 44 * time.Second, Settle: 16 * time.Second, Whole: true, Network: standardLink, Disk: SSD,
	}
)

// MinoritySplit returns SplitTwoThree with a plan that isolates the leader if there are three or four servers. With
// another server at its side, it would have a majority of three, and half of four.
func MinoritySplit() Template {
	t := SplitTwoThree
	t.Plan = func(c sim.Chooser, servers, clients []sim.NodeID) nemesis.Schedule {
		if n := len(servers); n == 3 || n == 4 {
			return Episodes(nemesis.IsolateLeader)(c, servers, clients)
		}
		return SplitTwoThree.Plan(c, servers, clients)
	}
	return t
}

// partitions returns a template with one episode for each of the faults.
func partitions(name, doc string, faults ...nemesis.Fault) Template {
	return Template{
		Name: name, Doc: doc, Servers: 5, Clients: 4, Plan: Episodes(faults...), Budget: Partitions,
		HealAt: time.Duration(len(faults)) * EpisodeSlot, Settle: time.Minute, Network: LAN, Disk: SSD,
	}
}

// half is the share of the writes without a sync that are lost when the machine of a leader fails.
const half = 50 * sim.Percent

// standardLink is the network of StandardWorkload.
var standardLink = sim.Link{Min: 500 * time.Microsecond, Max: 10 * time.Millisecond, Loss: sim.Percent}
