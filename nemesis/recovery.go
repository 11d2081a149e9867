package nemesis

import (
	"slices"

	"schism/sim"
)

// recoveryFaults undo the faults of several families at once.
var recoveryFaults = family{"Recovery", []form{
	{"heal", func(*parser) Fault { return Heal{} }, []example{
		{"heal",
			"ends all network partitions, and the faults `clog`, `hold`, " +
				"`blackhole` and `firewall`",
			""},
	}},
	{"recover", func(*parser) Fault { return Recover{} }, []example{
		{"recover",
			"ends all active faults, and restarts the nodes that are down; it does not undo disk damage, `jump`, " +
				"`slew` or `crash ... forever`",
			""},
	}},
	{"core", (*parser).core, []example{
		{"core {n1 n3 n4}",
			"acts like `recover`; from then on, schism requires only n1, n3 and n4 to answer clients",
			""},
	}},
}}

// Heal mends every cut, releases held messages, and ends clogs and blackholes, between all nodes. A datagram that a
// clog has already delayed still arrives when the clog would have ended. Other properties of links stay; see
// [ResetLinks] and [Recover]. Channels that have lost something to a blackhole are reset, since a stream never has a
// gap.
type Heal struct{}

// Apply implements [Fault].
func (Heal) Apply(f sim.Faults) {
	eachLink(f, Everyone, Everyone, func(from, to sim.NodeID) {
		f.Blackhole(from, to, false)
		f.Clog(from, to, 0)
		f.Mend(from, to)
		f.Release(from, to)
	})
	if c, ok := f.(sim.Control); ok {
		c.EndHolds()
	}
}

// String returns "heal".
func (Heal) String() string { return "heal" }

// Takes implements [Fault].
func (Heal) Takes() Takes { return 0 }

// Plainer implements [Fault]: nothing is plainer.
func (Heal) Plainer() []Fault { return nil }

// Recover undoes every fault that can be undone. It heals; gives links, disks, task delays and the drift of clocks
// their configured values; clears all rules; lets every clock run evenly and steps take no time; ends stalls; resumes
// every paused node, and restarts every node that is down. Four effects stay: wiped disks, damage to disks, which only
// Repair undoes, jumps of wall clocks, and the absence of nodes after [CrashForever].
type Recover struct{}

// Apply implements [Fault].
func (Recover) Apply(f sim.Faults) {
	if c, ok := f.(sim.Control); ok {
		each(f, Nodes(backends(f)...), c.EndStalls)
	}
	for _, r := range []Fault{
		ClearRules{},
		ResetLinks{Everyone, Everyone},
		Heal{},
		ResetDisk{Everyone},
		Unslow{Everyone},
		Undrag{Everyone},
		CoarsenWall{Everyone, 0},
		Undrift{Everyone},
		Thaw{Everyone},
		Resume{Everyone},
		Restart{Everyone},
	} {
		r.Apply(f)
	}
}

// String returns "recover".
func (Recover) String() string { return "recover" }

// Takes implements [Fault].
func (Recover) Takes() Takes { return 0 }

// Plainer implements [Fault]: nothing is plainer.
func (Recover) Plainer() []Fault { return nil }

// Core recovers all nodes, as [Recover] does. From then on only the servers of the target, which are a quorum, must
// answer: faults of the other servers that come later are not undone.
type Core struct{ Target Target }

// core reads a Core.
func (p *parser) core() Fault {
	t := p.target()
	if t.Role == RoleFollower || t.Role == roleMajority || slices.ContainsFunc(t.Nodes, isRole) {
		p.fail("a core must name its servers, since the checks need them before the run")
	}
	return Core{t}
}

// Apply implements [Fault].
func (Core) Apply(f sim.Faults) { Recover{}.Apply(f) }

// String returns "core {n1 n3 n4}".
func (c Core) String() string { return "core " + c.Target.String() }

// Takes implements [Fault].
func (Core) Takes() Takes { return 0 }

// Plainer implements [Fault].
func (Core) Plainer() []Fault { return []Fault{Recover{}} }
