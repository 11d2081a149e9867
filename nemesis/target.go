package nemesis

import (
	"slices"
	"strings"

	"schism/sim"
)

// Target names nodes. Which nodes it means is found out when a fault is applied.
type Target struct {
	// Role is what the nodes are; the zero value means those in Nodes.
	Role Role
	// Nodes lists nodes, for the zero Role and RoleBothWays only. Their order matters to [Ring] and [Bridge]; naming
	// one twice does not. In a parsed list such as "{leader c1}", a role has an ID that no node has.
	Nodes []sim.NodeID
}

// Role names nodes by what they are.
type Role uint8

// The roles.
const (
	// RoleNamed means the nodes that are listed.
	RoleNamed Role = iota
	// RoleLeader is the running server that claims to lead the highest reign; the lowest-numbered running
	// server if none claims to; nobody if no server runs.
	RoleLeader
	// RoleFollowers are the servers, running or not, that RoleLeader does not mean.
	RoleFollowers
	// RoleAll are the servers.
	RoleAll
	// RoleClients are the clients.
	RoleClients
	// RoleLeaders are the running servers that claim to lead, whatever their reigns; often nobody.
	RoleLeaders
	// RoleEveryone are the servers, then the clients and the dependencies.
	RoleEveryone
	// RoleBothWays, as the second end of links, means all links of the first end, in both directions. If the
	// target has Nodes, it means only the links to and from these.
	RoleBothWays
	// RoleMinority are as many servers as the system can do without, chosen so that the others are the most likely to
	// fail: those that hold the latest acknowledged value, or the leader.
	RoleMinority
	// RoleFollower is the lowest-numbered running server that neither is RoleLeader nor claims to lead, and that the
	// fault does not name otherwise. In a written schedule, it prefers a server that is neither paused nor isolated,
	// and that the same fault does not affect already. It prefers [sim.Control.Voters].
	RoleFollower
	// roleRest means the servers and dependencies that the fault does not name otherwise.
	roleRest
	// roleMajority means just over half of the voters. As the side of a split without roleRest, it also has the others
	// that the fault does not name.
	roleMajority
	// roleCount is the role of each [count]. No Target has it as its Role.
	roleCount
)

var roleNames = [...]string{"named", "leader", "followers", "all", "clients", "leaders", "*", "both ways", "minority",
	"follower", "rest", "majority"}

// String returns the word that stands for the role.
func (r Role) String() string {
	if int(r) < len(roleNames) {
		return roleNames[r]
	}
	return "Role(?)"
}

// The targets that are not lists.
var (
	Leader    = Target{Role: RoleLeader}
	Follower  = Target{Role: RoleFollower}
	Followers = Target{Role: RoleFollowers}
	All       = Target{Role: RoleAll}
	Clients   = Target{Role: RoleClients}
	Leaders   = Target{Role: RoleLeaders}
	Everyone  = Target{Role: RoleEveryone}
	BothWays  = Target{Role: RoleBothWays}
	Minority  = Target{Role: RoleMinority}
)

// Nodes returns the target that means exactly those nodes. It keeps the slice.
func Nodes(nodes ...sim.NodeID) Target { return Target{Nodes: nodes} }

// String returns "n3", "{n1 n2}", or the word for a role: "leader", "follower", "followers", "all",
// "clients", "leaders", "*", "minority".
func (t Target) String() string {
	switch {
	case t.Role != RoleNamed:
		return t.Role.String()
	case len(t.Nodes) == 1:
		if c, isCount := countOf(t.Nodes[0]); isCount {
			return c.String()
		}
		return t.Nodes[0].String()
	}
	return group(t.Nodes)
}

// group returns "{n1 n2}".
func group(nodes []sim.NodeID) string {
	names := make([]string, len(nodes))
	for i, n := range nodes {
		names[i] = targetOf(n).String()
	}
	return "{" + strings.Join(names, " ") + "}"
}

// resolve returns the nodes that t means in the world of f. The slice must not be changed.
func (t Target) resolve(f sim.Faults) []sim.NodeID {
	switch t.Role {
	case RoleLeader, RoleFollower, RoleFollowers, RoleLeaders, RoleMinority:
		return t.Role.aim(f, nil)
	case roleMajority:
		return majority(f).choose(f, t.String(), nil, nonVoters(f))
	case RoleAll:
		return f.Servers()
	case RoleClients:
		return f.Clients()
	case RoleEveryone:
		return slices.Concat(f.Servers(), f.Clients(), dependencies(f))
	}
	if slices.ContainsFunc(t.Nodes, isRole) {
		return resolveGroups(f, Target.resolve, true, t.Nodes)[0]
	}
	return existing(f, t.Nodes)
}

// dependencies returns the dependencies in the world of f.
func dependencies(f sim.Faults) []sim.NodeID {
	if c, ok := f.(sim.Control); ok {
		return c.Dependencies()
	}
	return nil
}

// backends returns the servers and their dependencies. A server that a partition separates from "the rest" loses both.
func backends(f sim.Faults) []sim.NodeID { return append(slices.Clip(f.Servers()), dependencies(f)...) }

// leader returns what RoleLeader means.
func leader(f sim.Faults) (sim.NodeID, bool) {
	if l, ok := f.Leader(); ok {
		return l, true
	}
	for _, n := range f.Servers() {
		if f.Up(n) {
			return n, true
		}
	}
	return 0, false
}

// existing returns those of nodes that exist, each once.
func existing(f sim.Faults, nodes []sim.NodeID) []sim.NodeID {
	var kept []sim.NodeID
	for _, n := range nodes {
		exists := slices.Contains(f.Servers(), n) || slices.Contains(f.Clients(), n) ||
			slices.Contains(dependencies(f), n)
		if exists && !slices.Contains(kept, n) {
			kept = append(kept, n)
		}
	}
	return kept
}

// without returns those of nodes that are not in gone, in order.
func without(nodes, gone []sim.NodeID) []sim.NodeID {
	var kept []sim.NodeID
	for _, n := range nodes {
		if !slices.Contains(gone, n) {
			kept = append(kept, n)
		}
	}
	return kept
}

// each calls do for every node that t means.
func each(f sim.Faults, t Target, do func(sim.NodeID)) {
	for _, n := range t.resolve(f) {
		do(n)
	}
}

// endpoints is resolve for one end of links. The links among all servers include those of their dependencies.
func (t Target) endpoints(f sim.Faults) []sim.NodeID {
	if t.Role == RoleAll {
		return backends(f)
	}
	return t.resolve(f)
}

// eachLink calls do for every directed link between two different nodes that leads from a node in from to one
// in to. With [BothWays] it also does so for the links back to the nodes in from.
func eachLink(f sim.Faults, from, to Target, do func(from, to sim.NodeID)) {
	isTwoWay := to.Role == RoleBothWays
	if isTwoWay && to.Nodes != nil {
		to = targetOf(to.Nodes...)
	} else if isTwoWay {
		to = Everyone
	}

	begins, ends := resolveEnds(f, Target.endpoints, from, to)
	if isTwoWay {
		for _, a := range ends {
			for _, b := range begins {
				if isForward := slices.Contains(begins, a) && slices.Contains(ends, b); !isForward {
					do(a, b)
				}
			}
		}
	}
	for _, a := range begins {
		for _, b := range ends {
			if a != b {
				do(a, b)
			}
		}
	}
}

// arrow returns "n1 -> all", "n1 <-> n2", just "all" for the links among all, and "n1" for all links of n1.
func arrow(from, to Target) string {
	if to.Role == RoleBothWays && to.Nodes != nil {
		return from.String() + " <-> " + targetOf(to.Nodes...).String()
	}
	if to.Role == RoleBothWays || from.Role == to.Role && (from.Role == RoleAll || from.Role == RoleEveryone) {
		return from.String()
	}
	return from.String() + " -> " + to.String()
}
