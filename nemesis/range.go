package nemesis

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"

	"schism/sim"
)

// This file has the line whose time is a range, as in "2s..2.02s split any". No run has such a line. A sweep makes one
// run for each of its variants, at each instant of the range.

// rangeExample is a valid line with a range.
const rangeExample = "2s..2.02s split any"

// rangeEnd reads the end of the range of e, after the two dots. earlier holds the entries before e.
func (p *parser) rangeEnd(e *Entry, earlier Schedule) {
	p.absolute()
	e.Until = p.instant()
	switch {
	case p.names == nil || !p.names.TakesRange:
		p.fail("only the faults of run, hunt and WithFaults can have a range; here a line needs one time")
	case e.Until == e.When.After:
		p.fail("the range is empty: want an end after the beginning, as in %q", rangeExample)
	case e.Until < e.When.After:
		p.fail(`the end comes before the beginning: "%s..%s"`, e.When.After, e.Until)
	case slices.ContainsFunc(earlier, func(other Entry) bool { return other.Until > 0 }):
		p.fail("a second range: only one line can have one")
	}
}

// IsInstant reports whether e is a sweep at one time, as "2s split any" is. Its range has a length of 1 ns, and so
// holds no other time. IsInstant is exported for schism's own packages only.
func IsInstant(e Entry) bool { return e.Until == e.When.After+1 }

func isSplitAny(f Fault) bool {
	_, is := untimed(f).(splitAny)
	return is
}

// sweepInstant gives a line "split any" with one time its range, where it can have one.
func (p *parser) sweepInstant(e *Entry, earlier Schedule) {
	mayHaveRange := p.names != nil && p.names.TakesRange && !e.When.Waits() &&
		!slices.ContainsFunc(earlier, func(other Entry) bool { return other.Until > 0 })
	if mayHaveRange && e.Until == 0 && isSplitAny(e.Do) {
		e.Until = e.When.After + 1
	}
}

// checkRange fails if the fault of e needs a range that it lacks, or cannot have the one that it has.
func (p *parser) checkRange(e Entry) {
	do := untimed(e.Do)
	if b, isLimited := do.(Before); isLimited && e.Until == 0 {
		p.checkRange(Entry{When: sim.Trigger{After: b.At}, Do: b.Do})
	}

	switch do.(type) {
	case splitAny:
		if e.Until == 0 {
			p.failAt(p.faultColumn, "split any is many runs, so only one line in the faults of run, hunt and "+
				"WithFaults can have it, with a time or a range, as in %q", rangeExample)
		}
	case State:
		if e.When != (sim.Trigger{}) || e.Until > 0 {
			p.failAt(p.faultColumn, "servers start from a state, so its time must be 0s")
		}
	case call, Sites, Before:
		if e.Until > 0 {
			p.failAt(p.faultColumn, "only a fault can have a range, and %q cannot", do)
		}
	}
}

// splitAny stands for every division of the servers into two sides.
type splitAny struct{}

// Apply implements [Fault]. A run has one of the variants instead.
func (splitAny) Apply(sim.Faults) {}
func (splitAny) String() string   { return "split any" }
func (splitAny) Takes() Takes     { return TakesDelivery }
func (splitAny) Plainer() []Fault { return nil }

// Variant is one of the faults for which a line with a range stands. It is exported for schism's own packages only.
type Variant struct {
	// Do has no duration.
	Do Fault
	// IsCut is set if Do only cuts links.
	IsCut bool
	// HasRole is set if the nodes that Do hits depend on the run. Otherwise Cuts lists the links of a cut, and Nodes
	// the nodes of another fault; if that is nil, the fault can concern any node.
	HasRole bool
	Cuts    Grudge
	Nodes   []sim.NodeID
}

// VariantsOf returns the faults that f can be: one for each choice of the servers that the seed would otherwise make,
// as in "split 2|3" and "crash 1 server". A fault with a role such as "leader" has one variant. The sequence can be
// very long. VariantsOf is exported for schism's own packages only.
func VariantsOf(f Fault, servers, clients []sim.NodeID) iter.Seq[Variant] {
	f = untimed(f)
	return func(yield func(Variant) bool) {
		if slices.ContainsFunc(wordsIn(f.String()), isRoleWord) {
			yield(Variant{Do: f, IsCut: isCut(f), HasRole: true})
			return
		}

		isSeen := map[string]bool{} // the sides of 2|2 can be exchanged
		for _, pattern := range patternsOf(f, len(servers)) {
			for text := range withServers(pattern, servers, nil) {
				do, err := ParseFault(text)
				if err != nil {
					panic("nemesis: a variant of a valid fault cannot be read: " + err.Error())
				}

				v, key := variantOf(do, servers, clients)
				if !isSeen[key] && !yield(v) {
					return
				}
				isSeen[key] = true
			}
		}
	}
}

// variantOf describes a fault without roles and counts. Faults with the same effect get the same key.
func variantOf(do Fault, servers, clients []sim.NodeID) (v Variant, key string) {
	if !isCut(do) {
		v = Variant{Do: do}
		if words := wordsIn(do.String()); !slices.ContainsFunc(words, isGroupWord) {
			v.Nodes = nodesIn(words)
		}
		return v, do.String()
	}

	list := &cutList{servers: servers, clients: clients}
	do.Apply(list)
	byNodes := func(a, b DirectedLink) int { return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To)) }
	var links []rune
	for _, l := range slices.SortedFunc(slices.Values(list.cuts), byNodes) {
		links = append(links, rune(l.From), rune(l.To))
	}
	return Variant{Do: do, IsCut: true, Cuts: list.cuts}, string(links)
}

func isCut(f Fault) bool {
	switch f.(type) {
	case splitAny, Split, SplitRest, SplitLeader, Isolate, Deafen, Mute, Bridge, Ring, Cut:
		return true
	}
	return false
}

// cutList is a world that only lists the links which a fault cuts. It serves the faults of isCut without roles.
type cutList struct {
	sim.Faults
	servers, clients []sim.NodeID
	cuts             Grudge
}

func (c *cutList) Servers() []sim.NodeID   { return c.servers }
func (c *cutList) Clients() []sim.NodeID   { return c.clients }
func (c *cutList) Cut(from, to sim.NodeID) { c.cuts = append(c.cuts, DirectedLink{from, to}) }

// patternsOf returns the texts of f in which each number of servers has its noun: "split {2 servers} | {3 servers}".
func patternsOf(f Fault, servers int) (patterns []string) {
	sides := func(groups [][]sim.NodeID) string {
		var texts []string
		for _, g := range groups {
			texts = append(texts, group(g))
		}
		return "split " + strings.Join(texts, " | ")
	}

	switch f := f.(type) {
	case splitAny:
		for size := 1; 2*size <= servers; size++ {
			patterns = append(patterns, fmt.Sprintf("split {%d servers} | {%d servers}", size, servers-size))
		}
		return patterns
	case Split:
		return []string{sides(f.Groups)}
	case SplitRest:
		return []string{sides(f.Groups) + " | rest"}
	}
	return []string{f.String()}
}

// withServers returns the texts in which each count of a pattern is replaced by servers that it names nowhere else.
//
// Sides of a split that have the same count can be exchanged, so each gets a higher first server than the one before.
// earlier holds those sides so far. Without that rule, "split 1|1|...|1" of 11 servers would have 40 million texts.
func withServers(pattern string, servers []sim.NodeID, earlier [][]sim.NodeID) iter.Seq[string] {
	return func(yield func(string) bool) {
		words := wordsIn(pattern)
		noun := slices.IndexFunc(words, func(w string) bool { return w == "server" || w == "servers" })
		if noun < 1 || !isNumber(words[noun-1]) {
			yield(pattern)
			return
		}

		size, _ := strconv.Atoi(words[noun-1])
		before, after, _ := strings.Cut(pattern, words[noun-1]+" "+words[noun])
		isSide := isWholeSide(before, after)
		free := without(servers, nodesIn(words))
		for _, side := range earlier {
			if isSide && len(side) == size && size > 0 {
				free = slices.DeleteFunc(free, func(n sim.NodeID) bool { return n < side[0] })
			}
		}
		for chosen := range subsets(free, size) {
			sides := earlier
			if isSide {
				sides = append(slices.Clip(earlier), chosen)
			}
			names := group(chosen)
			if strings.Count(before, "{") > strings.Count(before, "}") {
				names = strings.Trim(names, "{}")
			}
			for text := range withServers(before+names+after, servers, sides) {
				if !yield(text) {
					return
				}
			}
		}
	}
}

// isWholeSide reports whether the text between before and after is a whole side of a split.
func isWholeSide(before, after string) bool {
	before = strings.TrimRight(before, " {")
	after = strings.TrimLeft(after, " }")
	begins := before == "split" || strings.HasPrefix(before, "split ") && strings.HasSuffix(before, "|")
	return begins && (after == "" || after[0] == '|')
}

// HasMoreVariants reports whether f certainly has more variants than limit, without making them. It is exported for
// schism's own packages only.
func HasMoreVariants(f Fault, servers []sim.NodeID, limit int) bool {
	f = untimed(f)
	if slices.ContainsFunc(wordsIn(f.String()), isRoleWord) {
		return limit < 1
	}

	least := 0
	for _, pattern := range patternsOf(f, len(servers)) {
		words := wordsIn(pattern)
		var sizes []int
		for i, w := range words[1:] {
			if size, err := strconv.Atoi(words[i]); err == nil && (w == "server" || w == "servers") {
				sizes = append(sizes, size)
			}
		}
		least += countDivisions(len(without(servers, nodesIn(words))), sizes, limit+1)
	}
	return least > limit
}

// countDivisions returns the number of ways to divide n servers into groups of the given sizes and the rest, up to
// most. Groups of the same size can be exchanged.
func countDivisions(n int, sizes []int, most int) int {
	rest := n
	for _, size := range sizes {
		rest -= size
	}
	if rest < 0 {
		return 0
	}

	// choose multiplies the ways by a binomial coefficient. The partial ones grow, so it can stop at any of them.
	ways := 1
	choose := func(from, k int) {
		coefficient := 1
		for i := 0; i < min(k, from-k) && coefficient < most; i++ {
			coefficient = coefficient * (from - i) / (i + 1)
		}
		ways = min(most, ways*min(most, coefficient))
	}
	sizes = slices.Sorted(slices.Values(append(sizes, rest)))
	for len(sizes) > 0 {
		size := sizes[0]
		equal := len(sizes) - len(slices.DeleteFunc(slices.Clone(sizes), func(other int) bool { return other == size }))
		choose(n, equal*size)
		n -= equal * size
		for ; equal > 0; equal-- { // the lowest server that is left chooses its companions
			choose(equal*size-1, size-1)
			sizes = sizes[1:]
		}
	}
	return ways
}

// subsets returns the subsets of nodes that have a given size, in order.
func subsets(nodes []sim.NodeID, size int) iter.Seq[[]sim.NodeID] {
	return func(yield func([]sim.NodeID) bool) {
		if size == 0 {
			yield(nil)
			return
		}
		for i := 0; i+size <= len(nodes); i++ {
			for rest := range subsets(nodes[i+1:], size-1) {
				if !yield(append([]sim.NodeID{nodes[i]}, rest...)) {
					return
				}
			}
		}
	}
}

// wordsIn returns the words of a printed fault, without its braces.
func wordsIn(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" {}|+,", r) })
}

func nodesIn(words []string) (nodes []sim.NodeID) {
	for _, w := range words {
		if n, isNode := sim.ParseNodeID(w); isNode {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// isRoleWord reports whether a word names nodes by their state, and isGroupWord whether it names a fixed group.
func isRoleWord(w string) bool {
	return slices.Contains([]string{"leader", "leaders", "follower", "followers", "minority", "majority"}, w)
}

func isGroupWord(w string) bool { return slices.Contains([]string{"all", "clients", "rest", "*"}, w) }
