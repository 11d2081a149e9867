package faultplan

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/sim"
)

// MeetingSoon is the maximum time from a mark to its fault.
const MeetingSoon = 30 * time.Millisecond

// DrawFault returns a random fault.
type DrawFault func(c sim.Chooser, key sim.Key, servers []sim.NodeID) nemesis.Fault

// FaultsOnMark returns a plan in which a fault follows soon after a mark, with a probability of one half. meet draws
// the fault. It counts the given number of occurrences of each mark (times) and ignores later ones. Some time later
// everything recovers. There are no faults after the time heal.
func FaultsOnMark(heal time.Duration, times int, meet DrawFault, marks ...string) nemesis.Plan {
	return Plotted(heal, func(p *PlanBuilder, servers, _ []sim.NodeID) {
		for nth := 1; nth <= times; nth++ {
			for _, mark := range marks {
				soon := p.Within(0, MeetingSoon)
				over := soon + p.Within(EpisodeMin/2, EpisodeMax/2)
				fault := meet(p.Chooser, p.key, servers)
				if p.Chance(p.key, half) {
					continue // no fault this time
				}
				p.Upon(mark, nth, soon, nemesis.Before{At: heal, Do: fault})
				p.Upon(mark, nth, over, nemesis.Recover{})
			}
		}
	})
}

// Aim describes marks that end in a hyphen and the name of a server, such as those of membership changes. Mark is the
// part before the hyphen, and Soon the maximum time from such a mark to the fault of that server.
type Aim struct {
	Mark string
	Soon time.Duration
}

// FaultsOnServerMark returns plan with further faults: soon after a mark that names a server, that server is cut off
// from the others, or loses power, or nothing happens. The parameter times is the number of occurrences of each such
// mark that this applies to. Some time later everything recovers. There are no faults after the time heal.
func FaultsOnServerMark(plan nemesis.Plan, heal time.Duration, times int, aims ...Aim) nemesis.Plan {
	return PlanOf(func(p *PlanBuilder, servers, clients []sim.NodeID) {
		p.schedule = plan(p.Chooser, servers, clients)
		for _, a := range aims {
			for _, n := range servers {
				for nth := 1; nth <= times; nth++ {
					soon := p.Within(0, a.Soon)
					over := soon + p.Within(EpisodeMin/2, EpisodeMax/2)
					mark := a.Mark + "-" + n.String()
					faults := [...]nemesis.Fault{nil, isolate(n, servers), isolate(n, servers),
						nemesis.Crash{Target: nemesis.Nodes(n), Loss: halfLost}}
					if f := faults[p.Pick(len(faults))]; f != nil {
						p.Upon(mark, nth, soon, nemesis.Before{At: heal, Do: f})
						p.Upon(mark, nth, over, nemesis.Recover{})
					}
				}
			}
		}
	})
}

// isolate returns the fault that cuts a server off from the others.
func isolate(one sim.NodeID, servers []sim.NodeID) nemesis.Fault {
	rest := slices.DeleteFunc(slices.Clone(servers), func(n sim.NodeID) bool { return n == one })
	return nemesis.Split{Groups: [][]sim.NodeID{{one}, rest}}
}

// MeetAnything returns a split of the servers, the isolation of the leader, or a power failure of the leader or another
// server.
func MeetAnything(c sim.Chooser, key sim.Key, servers []sim.NodeID) nemesis.Fault {
	other := servers[c.Index(key, len(servers))]
	switch c.Index(key, 4) {
	case 0:
		return nemesis.IsolateLeader
	case 1:
		return nemesis.Crash{Target: nemesis.Leader, Loss: halfLost}
	case 2:
		return nemesis.Crash{Target: nemesis.Nodes(other), Loss: halfLost}
	}
	return splitAround(c, key, servers, other)
}

// splitAround returns a random split into two sides, neither of which is empty. If all servers land on one side, it
// returns the isolation of the leader instead.
func splitAround(c sim.Chooser, key sim.Key, servers []sim.NodeID, other sim.NodeID) nemesis.Fault {
	sides := [2][]sim.NodeID{{other}}
	for _, n := range servers {
		if n == other {
			continue
		}
		i := c.Index(key, 2)
		sides[i] = append(sides[i], n)
	}
	if len(sides[1]) == 0 {
		return nemesis.IsolateLeader
	}
	return nemesis.Split{Groups: sides[:]}
}

// MeetOutsiders returns a function for a membership that begins with the first servers, voters in number. In half of
// the cases it cuts off one of the other servers, which join and leave. Otherwise it does the same as MeetAnything.
func MeetOutsiders(voters int) DrawFault {
	return func(c sim.Chooser, key sim.Key, servers []sim.NodeID) nemesis.Fault {
		late := servers[voters+c.Index(key, len(servers)-voters)]
		fault := MeetAnything(c, key, servers)
		if c.Chance(key, 50*sim.Percent) {
			return fault
		}
		return isolate(late, servers)
	}
}

// MeetHalves returns a split of the servers, or a power failure of the leader.
func MeetHalves(c sim.Chooser, key sim.Key, servers []sim.NodeID) nemesis.Fault {
	split := splitAround(c, key, servers, servers[c.Index(key, len(servers))])
	if c.Index(key, 3) == 0 {
		return nemesis.Crash{Target: nemesis.Leader, Loss: halfLost}
	}
	return split
}

// MeetLate makes followers apply committed entries up to 3 s late, or does the same as MeetAnything.
func MeetLate(c sim.Chooser, key sim.Key, servers []sim.NodeID) nemesis.Fault {
	late := c.Span(key, 500*time.Millisecond, 3*time.Second)
	fault := MeetAnything(c, key, servers)
	if c.Chance(key, 50*sim.Percent) {
		return fault
	}
	return nemesis.Slow{Target: nemesis.Followers, Min: late / 2, Max: late}
}
