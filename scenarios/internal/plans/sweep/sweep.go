// Package sweep lists the crashes with which a scenario covers all lines of a program that change files.
//
// A program has hundreds of places at which a goroutine can stall, but only a few dozen of them change files. Random
// draws take long to hit each of these, so a [List] enumerates them from the calls that some runs have made. The
// package makes no runs and draws no faults.
package sweep

import (
	"cmp"
	"maps"
	"slices"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// List holds the entries of a sweep.
type List struct {
	// Entries has every line among its first len(Lines) elements, so that a short hunt crashes at all of them.
	Entries []Entry
	// batches has the entries of a long list once more, in groups that share a run. A run of a large program takes
	// seconds, and a crash only a small part of that. The batches come first. The single entries follow, since one
	// crash can keep a run from reaching another line, or hide the damage of an earlier crash.
	batches [][]Entry
	// Lines lists the lines of the entries in sorted order. Forming lists the other lines that change files, which the
	// runs have passed only before the first phase.
	Lines, Forming []string
}

// Entry is one crash of a sweep.
type Entry struct {
	// At is the line. From is one of its callers, or "" if all its calls have had the same callers.
	At, From string
	// Passes holds the first pass of the line, or else the later passes among which a run draws.
	Passes []Pass
	// LosesPower is set for a power loss, and unset for a kill.
	LosesPower bool
}

// Pass is the pass of a line with the given Number. A process counts from the start of the Phase, or from its own start
// if that is later.
type Pass struct{ Phase, Number int }

// maxNumber bounds Pass.Number. Other seeds give other runs, which are less likely to get to a high number.
const maxNumber = 16

// New returns the list for the calls of some runs. phases holds the times at which the phases of each run begin, in
// ascending order. The list has power losses only if losesPower is set.
func New(runs [][]programio.ChangingCall, phases []sim.Time, losesPower bool) *List {
	byLine := map[string][]call{}
	forming := map[string]bool{}
	for run, calls := range runs {
		for _, c := range calls {
			line := c.Lines[0]
			begun, _ := slices.BinarySearch(phases, c.At+1)
			if begun == 0 {
				forming[line] = true
				continue
			}
			byLine[line] = append(byLine[line], call{c, counter{run, c.Node, c.Incarnation, begun - 1}})
		}
	}
	l := &List{Lines: slices.Sorted(maps.Keys(byLine))}
	var sites []site
	for _, line := range l.Lines {
		delete(forming, line)
		sites = append(sites, sitesOf(byLine[line])...)
	}
	l.Forming = slices.Sorted(maps.Keys(forming))
	slices.SortStableFunc(sites, func(a, b site) int { return cmp.Compare(a.rank, b.rank) })
	for _, r := range rounds {
		first := len(l.Entries)
		for _, s := range sites {
			passes := s.passes[:1]
			if r.isLater {
				passes = s.passes[1:]
			}
			if len(passes) > 0 && (losesPower || !r.losesPower) {
				l.Entries = append(l.Entries, Entry{At: s.at, From: s.from, Passes: passes, LosesPower: r.losesPower})
			}
		}
		if len(sites) > maxUnbatched {
			l.batches = append(l.batches, batchesOf(l.Entries[first:])...)
		}
	}
	return l
}

// A list with more than maxUnbatched sites has batches. Each of its rounds then takes batchesPerRound runs, or more if
// a run would have more than maxBatch entries: the servers must have time to serve between their crashes.
const (
	maxUnbatched    = 16
	batchesPerRound = 8
	maxBatch        = 16
)

// batchesOf deals the entries of a round to batches. Neighbours get into different batches, since they are often steps
// of one procedure, which ends with the first crash.
func batchesOf(round []Entry) [][]Entry {
	n := max(min(len(round), batchesPerRound), (len(round)+maxBatch-1)/maxBatch)
	batches := make([][]Entry, n)
	for i, e := range round {
		batches[i%n] = append(batches[i%n], e)
	}
	return batches
}

// rounds lists the crashes at each site, in the order in which a list has them. A kill at the first pass comes first:
// runs reach that pass most surely, and a kill keeps the half-finished change, which a power loss may undo.
var rounds = []struct{ isLater, losesPower bool }{{false, false}, {true, true}, {true, false}, {false, true}}

// Of returns the entries of a seed, which are a batch or a single one. Seed 1 has the first, and any n consecutive
// seeds have n different results, up to the length of the list. The list must not be empty.
func (l *List) Of(seed uint64) []Entry {
	n := uint64(len(l.batches) + len(l.Entries))
	i := int((seed%n + n - 1) % n)
	if i < len(l.batches) {
		return l.batches[i]
	}
	return []Entry{l.Entries[i-len(l.batches)]}
}

// call is a call in one of the phases.
type call struct {
	programio.ChangingCall
	counter counter
}

// counter identifies the calls that one stall would count: those of one process in one phase.
type counter struct {
	run                int
	node               sim.NodeID
	incarnation, phase int
}

// site is one use of a line. A line has several sites if it has several callers, or if it makes several kinds of calls,
// as os.WriteFile does with a creation and a write.
type site struct {
	at, from string
	// passes is sorted, and not empty. rank is the number of the sites of the same line before this one.
	passes []Pass
	rank   int
}

// sitesOf returns the sites of the calls of one line.
func sitesOf(calls []call) (sites []site) {
	type use struct{ from, kind string }
	var uses []use
	callers := callersOf(calls)
	for i, c := range calls {
		if u := (use{callers[i], c.Call}); !slices.Contains(uses, u) {
			uses = append(uses, u)
		}
	}
	for _, u := range uses {
		s := site{at: calls[0].Lines[0], from: u.from, rank: len(sites)}
		counts := map[counter]int{}
		for _, c := range calls {
			if u.from != "" && !slices.Contains(c.Lines[1:], u.from) {
				continue
			}
			counts[c.counter]++ // a stall cannot name the kind of a call, so it counts all kinds
			pass := Pass{c.counter.phase, counts[c.counter]}
			isEarly := pass.Number <= maxNumber || len(s.passes) == 0
			if c.Call == u.kind && isEarly && !slices.Contains(s.passes, pass) {
				s.passes = append(s.passes, pass)
			}
		}
		slices.SortFunc(s.passes, func(a, b Pass) int {
			return cmp.Or(cmp.Compare(a.Phase, b.Phase), cmp.Compare(a.Number, b.Number))
		})
		sites = append(sites, s)
	}
	return sites
}

// callersOf returns the caller that stands for each of the calls of one line, or "". That is the caller at the second
// fork of the stacks, or else at the first. The first often only separates two variants of a helper, such as writeFile
// and writeFileAndSync, each of which writes many kinds of files. Further forks mostly separate the occasions on which
// one file is written, and would make the list several times as long.
func callersOf(calls []call) []string {
	first := forkOf(calls)
	branches := map[string][]call{}
	for _, c := range calls {
		branches[c.caller(first)] = append(branches[c.caller(first)], c)
	}
	second := map[string]int{}
	for caller, branch := range branches { // order: fills a map
		second[caller] = forkOf(branch)
	}
	callers := make([]string, len(calls))
	for i, c := range calls {
		callers[i] = cmp.Or(c.caller(second[c.caller(first)]), c.caller(first))
	}
	return callers
}

// forkOf returns the lowest depth at which two of the calls have different callers, or 0 if there is none. That skips
// the wrappers which all calls of a line go through.
func forkOf(calls []call) (fork int) {
	for _, c := range calls {
		for depth := 1; depth < max(len(c.Lines), len(calls[0].Lines)) && (fork == 0 || depth < fork); depth++ {
			if c.caller(depth) != calls[0].caller(depth) {
				fork = depth
			}
		}
	}
	return fork
}

// caller returns the line of the caller at a depth from 1 on, or "" if there is none.
func (c *call) caller(depth int) string {
	if depth == 0 || depth >= len(c.Lines) {
		return ""
	}
	return c.Lines[depth]
}
