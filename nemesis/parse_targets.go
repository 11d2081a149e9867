package nemesis

import (
	"slices"
	"strings"

	"schism/sim"
)

// target reads the target of a fault that acts on nodes.
func (p *parser) target() Target { return p.withoutRest(p.linkEnd()) }

// targetOrAll reads a target, which is "all" at the end of the line.
func (p *parser) targetOrAll() Target {
	if p.peek() == "" {
		return All
	}
	return p.target()
}

// withoutRest returns t, and fails if it has the role "rest".
func (p *parser) withoutRest(t Target) Target {
	if slices.Contains(t.members(), roleRest.id()) {
		p.fail("rest needs another side, as in split n1 | rest, or cut rest -> n1")
	}
	return t
}

// linkEnd reads a target that may have the role "rest".
func (p *parser) linkEnd() Target {
	if p.take(RoleEveryone.String()) {
		return Everyone
	}
	return targetOf(p.group()...)
}

// otherEnd reads an end of links. from is the opposite end, or zero if that comes later in the line.
func (p *parser) otherEnd(from Target) Target {
	to := p.linkEnd()
	if slices.Contains(from.members(), roleRest.id()) {
		p.withoutRest(to)
	}
	p.checkLink(from, to)
	return to
}

// arrow reads the two ends of links: "n1 -> all" or "n1 <-> n2". A single target stands for all its links, in both
// directions, and "all" and "*" for the links between these nodes.
func (p *parser) arrow() (from, to Target) {
	hasBraces := p.peek() == "{"
	from = p.linkEnd()
	switch {
	case p.take("->"):
		return from, p.otherEnd(from)
	case p.take("<->"):
		members := p.otherEnd(from).members()
		if len(members) == 0 {
			p.fail("a group without nodes")
		}
		return from, Target{Role: RoleBothWays, Nodes: members}
	case from.Role == RoleAll || from.Role == RoleEveryone:
		return from, from
	case len(from.Nodes) > 1 && !hasBraces:
		p.fail("want -> or <-> between the ends of a link, or %s for all links of these nodes", from)
	}
	return p.withoutRest(from), BothWays
}

// oneWay reads the two ends of links like arrow, for faults whose direction has a meaning. A single target stands for
// its links to all other nodes.
func (p *parser) oneWay() (from, to Target) {
	if from, to = p.arrow(); to.Role == RoleBothWays && to.Nodes == nil {
		to = Everyone
	}
	return from, to
}

// group reads nodes and roles, such as "{leader c1}", with or without the braces. Commas may stand between them. others
// are the groups before it, with which it must share no member.
func (p *parser) group(others ...[]sim.NodeID) (members []sim.NodeID) {
	add := func() {
		p.splitAtComma()
		m := p.member()
		p.checkMember(m, members, others)
		members = append(members, m)
	}
	if !p.take("{") {
		add()
		for p.seesMember() {
			add()
		}
		return members
	}

	for p.err == nil && !p.take("}") {
		add()
	}
	if p.names != nil && !p.drawn && len(members) == 0 {
		p.fail("a group without nodes")
	}
	return members
}

// memberRoles lists the roles that a group can have.
var memberRoles = []Role{RoleLeader, RoleFollower, RoleFollowers, RoleAll, RoleClients, RoleLeaders, RoleMinority,
	roleMajority, roleRest}

// member reads a node, a role or a count.
func (p *parser) member() sim.NodeID {
	if p.seesCount() {
		return p.count().id()
	}

	var words []string
	for _, r := range memberRoles {
		if p.take(r.String()) {
			return r.id()
		}
		words = append(words, r.String())
	}
	return p.nodeOr(words)
}

// seesMember reports whether the next word continues a group without braces.
func (p *parser) seesMember() bool {
	if p.endsWithName && len(p.words) == 1 {
		return false
	}
	w, _, _ := strings.Cut(strings.ToLower(p.peek()), ",")
	_, isNode := sim.ParseNodeID(w)
	return isNode || p.seesCount() || slices.ContainsFunc(memberRoles, func(r Role) bool { return r.String() == w })
}

// watched reads the server in "when STATE on n1".
func (p *parser) watched() sim.NodeID {
	switch {
	case p.take("leader"):
		return sim.OnLeader
	case p.take("follower"), p.take("followers"):
		return sim.OnFollower
	}
	return p.nodeOr([]string{"leader", "follower"})
}

// watchedName returns the text that watched reads.
func watchedName(on sim.NodeID) string {
	switch on {
	case sim.OnLeader:
		return "leader"
	case sim.OnFollower:
		return "follower"
	}
	return on.String()
}
