package nemesis

import (
	"slices"
	"strconv"
	"strings"

	"schism/sim"
)

// partitionFaults cut links, so that they deliver nothing.
var partitionFaults = family{"Partitions", []form{
	{"split", (*parser).split, []example{
		{"split 2|3", "cuts the servers into sides of these sizes, which the seed fills; `2/3` is the same",
			github2018},
		{"split {n1 n2} | {n3 n4 n5}", "drops all messages between the two groups", github2018},
		{"split {n1 n2} | rest", "cuts n1 and n2 off from all other servers", github2018},
		{"split leader+1 | rest", "cuts the leader and one other server off from the rest", relateIQ},
		{"split {leader c1} | rest", "cuts the leader and the client c1 off from all other servers", relateIQ},
	}},
	{"isolate", func(p *parser) Fault { return Isolate{p.target()} }, []example{
		{"isolate leader for 3s", "disconnects the leader from all other servers, and reconnects it after 3 s",
			github2012},
		{"isolate leaders", "disconnects every server that claims to be the leader from all other servers", github2012},
	}},
	{"deafen", func(p *parser) Fault { return Deafen{p.target()} }, []example{
		{"deafen leader", "the leader can send, but receives nothing from other servers", bcm5709},
	}},
	{"mute", func(p *parser) Fault { return Mute{p.target()} }, []example{
		{"mute leader", "the leader can receive, but its messages to other servers are lost", oneWay},
	}},
	{"bridge", func(p *parser) Fault { return Bridge{p.targetOrAll()} }, []example{
		{"bridge all",
			"one server still reaches everyone; the others form two groups that cannot reach each other",
			cloudflare2020},
	}},
	{"ring", func(p *parser) Fault { return Ring{p.targetOrAll()} }, []example{
		{"ring all", "each server reaches a different majority of the servers", cloudflare2020},
	}},
	{"cut", func(p *parser) Fault { from, to := p.arrow(); return Cut{from, to} }, []example{
		{"cut n1 -> n3", "nothing that n1 sends reaches n3", mnesiaEC2},
		{"cut leader <-> follower", "cuts both links between the leader and one follower", cloudflare2020},
		{"cut n2", "cuts all links to and from n2", mnesiaEC2},
	}},
	{"mend", func(p *parser) Fault { from, to := p.arrow(); return Mend{from, to} }, []example{
		{"mend n1 -> n3", "restores the link from n1 to n3 after it was cut", ""},
	}},
}}

// Split cuts, both ways, every link between nodes of different groups. A node that is in no group keeps all its links.
type Split struct {
	// Groups holds servers and clients: at least one group, which may be empty.
	Groups [][]sim.NodeID
}

// Apply implements [Fault].
func (s Split) Apply(f sim.Faults) {
	GroupsGrudge(resolveGroups(f, Target.resolve, true, s.Groups...)...).apply(f)
}

// String returns "split {n1 n2} | {n3 n4 n5}" or "split 2|3".
func (s Split) String() string {
	var sides []string
	bar := "|"
	for _, g := range s.Groups {
		side := sideText(g)
		if !isNumber(side) {
			bar = " | "
		}
		sides = append(sides, side)
	}
	return strings.TrimSpace("split " + strings.Join(sides, bar))
}

// Takes implements [Fault].
func (Split) Takes() Takes { return TakesDelivery }

// Plainer implements [Fault]: one node less, each in turn. Sizes must add up, so one side first becomes the rest.
func (s Split) Plainer() []Fault {
	var list []Fault
	if members := slices.Concat(s.Groups...); slices.ContainsFunc(members, isSize) {
		if len(s.Groups) > 1 && !slices.Contains(members, roleRest.id()) {
			return []Fault{SplitRest{s.Groups[:len(s.Groups)-1]}}
		}
	}
	for _, groups := range fewerInGroups(s.Groups) {
		if len(groups) > 1 {
			list = append(list, Split{groups})
		}
	}
	return list
}

// fewerInGroups leaves out one node, each in turn, and groups without nodes.
func fewerInGroups(all [][]sim.NodeID) [][][]sim.NodeID {
	var list [][][]sim.NodeID
	for i, g := range all {
		for _, smaller := range smallerCounts(g) {
			groups := slices.Clone(all)
			groups[i] = smaller
			list = append(list, groups)
		}
		for j := range g {
			groups := slices.Clone(all)
			groups[i] = slices.Delete(slices.Clone(g), j, j+1)
			list = append(list, slices.DeleteFunc(groups, func(g []sim.NodeID) bool { return len(g) == 0 }))
		}
	}
	return list
}

// SplitRest cuts, both ways, every link between different groups, where the servers that are in no group are a group
// together. Clients that are in no group keep all their links.
type SplitRest struct {
	// Groups has at least one group.
	Groups [][]sim.NodeID
}

// Apply implements [Fault].
func (s SplitRest) Apply(f sim.Faults) {
	Split{append(slices.Clip(s.Groups), []sim.NodeID{roleRest.id()})}.Apply(f)
}

// String returns "split {n1 n2} | rest".
func (s SplitRest) String() string { return Split(s).String() + " | rest" }

// Takes implements [Fault].
func (SplitRest) Takes() Takes { return TakesDelivery }

// Plainer implements [Fault]: one node less in the groups, each in turn.
func (s SplitRest) Plainer() []Fault {
	var list []Fault
	for _, groups := range fewerInGroups(s.Groups) {
		if len(groups) > 0 {
			list = append(list, SplitRest{groups})
		}
	}
	return list
}

// split reads the groups of a Split, a SplitRest or a SplitLeader.
func (p *parser) split() Fault {
	if strings.EqualFold(p.peek(), "any") {
		p.word("any")
		return splitAny{}
	}

	with, isLeader := strings.CutPrefix(strings.ToLower(p.peek()), "leader")
	isAlone := with == "" && len(p.words) == 3 && p.words[1].text == "|" && strings.EqualFold(p.words[2].text, "rest")
	if isLeader && (isAlone || strings.HasPrefix(with, "+")) {
		return p.splitLeader(with)
	}

	p.isInSplit = true
	p.slashesAsBars()
	groups := [][]sim.NodeID{p.side()}
	for p.take("|") {
		if len(p.words) == 1 && p.take("rest") {
			p.checkMember(roleRest.id(), nil, groups)
			p.checkSizes(append(slices.Concat(groups...), roleRest.id()))
			return SplitRest{groups}
		}
		groups = append(groups, p.side(groups...))
	}
	if len(groups) == 1 {
		p.checkSecondGroup()
	}
	p.checkSizes(slices.Concat(groups...))
	return Split{groups}
}

// splitLeader reads a SplitLeader; with is the rest of its first word: "", or "+1".
func (p *parser) splitLeader(with string) Fault {
	p.word("a leader")
	s := SplitLeader{}
	if digits, plus := strings.CutPrefix(with, "+"); plus {
		s.With = p.positive(digits)
	}
	p.expect("|")
	p.expect("rest")
	return s
}

// SplitLeader cuts, both ways, every link between two groups of servers: the leader with the With lowest-numbered other
// servers, and the remaining servers. Clients keep their links. With is at least 0.
type SplitLeader struct{ With int }

// IsolateLeader cuts the leader off from all other servers.
var IsolateLeader = SplitLeader{}

// Apply implements [Fault].
func (s SplitLeader) Apply(f sim.Faults) {
	side := slices.Clip(Leader.resolve(f))
	if len(side) == 0 {
		return
	}
	others := movedToEnd(without(f.Servers(), side), nonVoters(f))
	k := min(max(0, s.With), len(others))
	GroupsGrudge(append(side, others[:k]...), append(others[k:], dependencies(f)...)).apply(f)
}

// String returns "split leader+1 | rest".
func (s SplitLeader) String() string {
	if s.With <= 0 {
		return "split leader | rest"
	}
	return "split leader+" + strconv.Itoa(s.With) + " | rest"
}

// Takes implements [Fault].
func (SplitLeader) Takes() Takes { return TakesDelivery }

// Plainer implements [Fault]: the leader alone, or with fewer.
func (s SplitLeader) Plainer() []Fault {
	if s.With <= 0 {
		return nil
	}
	return append([]Fault{IsolateLeader}, smaller(s.With, func(n int) Fault { return SplitLeader{n} })...)
}

// Isolate cuts, both ways, every link between a node of the target and any other server: each of them is alone. With
// [Leaders] it isolates every server that claims to lead.
type Isolate struct{ Target Target }

// Apply implements [Fault].
func (i Isolate) Apply(f sim.Faults) { AloneGrudge(i.Target.resolve(f), backends(f)).apply(f) }

// String returns "isolate leaders".
func (i Isolate) String() string { return "isolate " + i.Target.String() }

// Takes implements [Fault].
func (Isolate) Takes() Takes { return TakesDelivery }

// Plainer implements [Fault].
func (i Isolate) Plainer() []Fault { return onFewerNodes(i) }

// Deafen cuts the links from other servers to the target. The target can still send.
type Deafen struct{ Target Target }

// Apply implements [Fault].
func (d Deafen) Apply(f sim.Faults) {
	t := d.Target.resolve(f)
	OneWayGrudge(without(backends(f), t), t).apply(f)
}

// String returns "deafen leader".
func (d Deafen) String() string { return "deafen " + d.Target.String() }

// Takes implements [Fault].
func (Deafen) Takes() Takes { return TakesDelivery }

// Plainer implements [Fault].
func (d Deafen) Plainer() []Fault { return onFewerNodes(d) }

// Mute cuts the links from the target to other servers. The target can still receive.
type Mute struct{ Target Target }

// Apply implements [Fault].
func (m Mute) Apply(f sim.Faults) {
	t := m.Target.resolve(f)
	OneWayGrudge(t, without(backends(f), t)).apply(f)
}

// String returns "mute leader".
func (m Mute) String() string { return "mute " + m.Target.String() }

// Takes implements [Fault].
func (Mute) Takes() Takes { return TakesDelivery }

// Plainer implements [Fault].
func (m Mute) Plainer() []Fault { return onFewerNodes(m) }

// Bridge cuts the links between two halves of the nodes, except for one node that keeps its links to both; see
// [BridgeGrudge].
type Bridge struct {
	// Over lists the nodes: the first half, the one in the middle, the rest of the second half.
	Over Target
}

// Apply implements [Fault].
func (b Bridge) Apply(f sim.Faults) { BridgeGrudge(b.Over.resolve(f)).apply(f) }

// String returns "bridge {n1 n2 n3 n4 n5}", "bridge all".
func (b Bridge) String() string { return "bridge " + b.Over.String() }

// Takes implements [Fault].
func (Bridge) Takes() Takes { return TakesDelivery }

// Plainer implements [Fault].
func (b Bridge) Plainer() []Fault { return fewer(b.Over, func(t Target) Fault { return Bridge{t} }) }

// Ring cuts links so that every node reaches a majority of the nodes, and no two nodes reach the same one; see
// [MajoritiesRingGrudge].
type Ring struct {
	// Of lists the nodes in their order on the ring.
	Of Target
}

// Apply implements [Fault].
func (r Ring) Apply(f sim.Faults) { MajoritiesRingGrudge(r.Of.resolve(f)).apply(f) }

// String returns "ring {n1 n2 n3 n4 n5}", "ring all".
func (r Ring) String() string { return "ring " + r.Of.String() }

// Takes implements [Fault].
func (Ring) Takes() Takes { return TakesDelivery }

// Plainer implements [Fault].
func (r Ring) Plainer() []Fault { return fewer(r.Of, func(t Target) Fault { return Ring{t} }) }

// Cut makes the links from one target to the other deliver nothing, not even messages in flight. The links back
// stay as they are.
type Cut struct{ From, To Target }

// Apply implements [Fault].
func (c Cut) Apply(f sim.Faults) { eachLink(f, c.From, c.To, f.Cut) }

// String returns "cut n1 -> n3".
func (c Cut) String() string { return "cut " + arrow(c.From, c.To) }

// Takes implements [Fault].
func (Cut) Takes() Takes { return TakesDelivery }

// Plainer implements [Fault].
func (c Cut) Plainer() []Fault { return onFewerLinks(c) }

// Mend undoes cuts on the links from one target to the other, whichever fault has made them.
type Mend struct{ From, To Target }

// Apply implements [Fault].
func (m Mend) Apply(f sim.Faults) {
	f = undoing(f, "cut")
	eachLink(f, m.From, m.To, f.Mend)
}

// String returns "mend n1 -> n3", "mend *".
func (m Mend) String() string { return "mend " + arrow(m.From, m.To) }

// Takes implements [Fault].
func (Mend) Takes() Takes { return 0 }

// Plainer implements [Fault].
func (m Mend) Plainer() []Fault { return onFewerLinks(m) }
