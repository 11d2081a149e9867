package nemesis

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"schism/sim"
	"schism/sim/printable"
)

// Names has everything that the faults of one run can name. With it, a schedule is checked before the run: every name
// exists, and every fault can happen.
type Names struct {
	// Servers, Clients and Dependencies are the numbers of nodes.
	Servers, Clients, Dependencies int
	// Marks, States, Messages and Provocations are those of the system.
	Marks, States, Messages, Provocations NameList
	// End is the longest time that the run can take. 0 is no limit.
	End time.Duration
	// Present is the number of servers to which the sizes of a split must add up. 0 means Servers, and a negative
	// number that it is not known yet. It is exported for schism's own packages only.
	Present int
	// TakesRange allows one line whose time is a range. It is exported for schism's own packages only.
	TakesRange bool
}

// present returns the number of servers that the run has, or less than 1 if that is not known. n may be nil.
func (n *Names) present() int {
	if n == nil {
		return 0
	}
	return cmp.Or(n.Present, n.Servers)
}

// NameList lists names of one kind.
type NameList struct {
	// Names are the known names. A * in a name stands for any characters.
	Names []string
	// More is set if there can be others. Then a name is refused only if it differs from a known one by one typing
	// error.
	More bool
}

// ParseSchedule is like the function [ParseSchedule], and refuses faults that cannot happen in the run: those with
// unknown names, with a link from a node to itself, with a node in two groups, or at a time at which the run has not
// begun or is over. The error is a [*SyntaxError] where it has a place.
func (n *Names) ParseSchedule(text string) (Schedule, error) { return parseSchedule(text, n) }

// Check returns an error for the first fault of s that cannot happen in the run. Faults without an effect are allowed,
// such as a pause of 0 s: a plan may draw them.
func (n *Names) Check(s Schedule) error {
	for _, e := range s {
		text := e.String()
		p, err := newParser(text, n)
		if err == nil {
			p.drawn = true
			_, err = p.entry(nil)
		}
		if err != nil {
			return fmt.Errorf("%w, in %s", err, printable.Excerpt(text))
		}
	}
	return checkOverlaps(s)
}

// Unlisted returns the names in a line of a schedule that could not be checked, such as `mark "leader-electd"`: they
// are not in their list, which need not be complete.
func (n *Names) Unlisted(line string) []string {
	p, err := newParser(line, n)
	if err != nil {
		return nil
	}
	p.drawn = true
	if _, err := p.entry(nil); err != nil {
		return nil
	}
	return p.unlisted
}

// of returns the names of a kind.
func (n *Names) of(kind string) *NameList {
	switch kind {
	case "mark":
		return &n.Marks
	case "state":
		return &n.States
	case "message":
		return &n.Messages
	}
	return &n.Provocations
}

// known returns the name that was read last as the run spells it: upper and lower case do not matter. It fails if the
// run has no such name. kind is one of those of Names.of.
func (p *parser) known(kind, name string) string {
	if p.err != nil || p.names == nil {
		return name
	}
	list := p.names.of(kind)
	for _, known := range list.Names {
		if ok, err := path.Match(known, name); ok && err == nil {
			return name
		}
	}
	for _, known := range list.Names {
		switch {
		case strings.EqualFold(known, name):
			return known
		case list.More && oneSlip(known, name):
			p.fail("unknown %s %s; did you mean %s?", kind, printable.Excerpt(name), known)
		}
	}
	if !list.More {
		p.fail("unknown %s %s%s", kind, printable.Excerpt(name), suggestOrList(name, list.Names))
	}
	p.unlisted = append(p.unlisted, kind+" "+printable.Excerpt(name))
	return name
}

// maxListed is the greatest number of names that an error lists.
const maxListed = 18

// suggestOrList returns the end of an error about an unknown name: names that are similar, or all if there are few.
func suggestOrList(name string, known []string) string {
	known = slices.Sorted(slices.Values(known))
	if s := printable.Suggest(name, known); s != "" || len(known) == 0 || len(known) > maxListed {
		return s
	}
	return "; there are " + strings.Join(known, ", ")
}

// oneSlip reports whether a and b differ by one typing error: a letter too much, too little, or another one, or two
// letters in the wrong order.
func oneSlip(a, b string) bool {
	if len(a) > len(b) {
		a, b = b, a
	}
	i := 0
	for i < len(a) && a[i] == b[i] {
		i++
	}
	switch restA, restB := a[i:], b[i:]; len(b) - len(a) {
	case 1:
		return restA == restB[1:]
	case 0:
		return restA != "" && (restA[1:] == restB[1:] ||
			len(restA) > 1 && restA[0] == restB[1] && restA[1] == restB[0] && restA[2:] == restB[2:])
	}
	return false
}

// checkNode fails if the run has no node n.
func (p *parser) checkNode(n sim.NodeID) {
	if p.names == nil {
		return
	}
	count := p.names.Servers
	node := sim.Server
	kind := "server"
	if n.IsDependency() {
		count = p.names.Dependencies
		node = sim.Dependency
		kind = "dependency node"
	} else if n.IsClient() {
		count = p.names.Clients
		node = sim.Client
		kind = "client"
	}
	switch {
	case n.Number() <= count:
	case count == 0:
		p.fail("there is no %s: the run has no %ss", n, kind)
	case count == 1:
		p.fail("there is no %s: the run has one %s, %s", n, kind, node(1))
	default:
		p.fail("there is no %s: the run has %s, %s to %s", n, printable.Count(count, kind), node(1), node(count))
	}
}

// checkMember fails if the node n, which was read last, is already in its group, or in one of the other groups.
func (p *parser) checkMember(n sim.NodeID, group []sim.NodeID, others [][]sim.NodeID) {
	switch {
	case p.names == nil || roleOf(n) == roleCount:
	case slices.Contains(group, n):
		p.fail("%s is in the group twice", targetOf(n))
	case slices.ContainsFunc(others, func(other []sim.NodeID) bool { return slices.Contains(other, n) }):
		p.fail("%s is in two groups; leave out a server that should reach all sides", targetOf(n))
	}
}

// checkEffect fails if a value that was read last is zero, and so the fault has no effect. what names the value.
func (p *parser) checkEffect(zero bool, what string) {
	if p.names != nil && !p.drawn && zero {
		p.fail("%s that is 0 has no effect", what)
	}
}

// checkSecondGroup fails since a split has only one group, which separates no nodes.
func (p *parser) checkSecondGroup() {
	if p.names != nil {
		p.fail("a second group is missing: write | rest for all other servers")
	}
}

// checkLink fails if all links from one target to the other lead from a node to itself.
func (p *parser) checkLink(from, to Target) {
	if p.names != nil && from.single() && from.String() == to.String() {
		p.fail("a link from %s to itself: %[1]s without an arrow stands for all its links", from)
	}
}

// single reports whether t means at most one node.
func (t Target) single() bool {
	isNode := t.Role == RoleNamed && len(t.Nodes) == 1 && !isRole(t.Nodes[0])
	return t.Role == RoleLeader || t.Role == RoleFollower || isNode
}

// checkBefore fails if the fault of e cannot happen: at the end of the run, or after its own limit.
func (p *parser) checkBefore(e Entry) {
	if p.names == nil {
		return
	}
	if end := p.names.End; end > 0 && e.When.Since+e.When.After > end {
		p.failAt(1, "the run is over by %s: it takes at most %s", e.When.Since+e.When.After, end)
	}
	if d := durationOf(e.Do); p.names.End > 0 && e.When.Since+e.When.After+d > p.names.End {
		p.failAt(1, "the run is over before the end of this fault: it takes at most %s", p.names.End)
	}
	if b, ok := e.Do.(Before); ok && !e.When.Waits() && e.When.After >= b.At {
		p.failAt(1, "%s is not before %s", e.When.After, b.At)
	} else if ok && e.When.Since > 0 && e.When.Since >= b.At {
		p.failAt(1, "since %s is not before %s", e.When.Since, b.At)
	}
}
