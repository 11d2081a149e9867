// Package crashlines lists the crashes with which a scenario covers all lines of a program that change files.
//
// A program has hundreds of places at which a goroutine can stall, but only a few dozen of them change files. Random
// draws take long to hit each of these, so a [List] enumerates them from the calls that some runs have made. The
// package makes no runs and draws no faults.
//
// Each seed takes the next entry of the list, and the first entries cover each line once. If the list is long, each of
// the first runs has several crashes, which saves time. Later seeds try the same crashes again, one in each run. The
// list has each crash under each value of the user's settings with which a run has reached its line.
//
// Until its first crash, a run repeats the run that listed its lines, with the same settings and operations. It
// therefore also gets to a line that only some runs reach. A long hunt goes through the list several times, and on
// every second trip the runs draw their own settings and operations instead.
//
// In a timed hunt, the other scenarios with a large share get a run before the lines are listed. A long list of a
// single server then gets up to about half of the time, until each line has had a run of its own. That of a cluster
// gets twice its normal weight, until one crash has been aimed at each line.
package crashlines

import (
	"cmp"
	"maps"
	"slices"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// Origin is a run that has listed lines.
type Origin struct {
	Seed uint64
	// Values holds the run's values of the test's own settings, such as "snapshot 10".
	Values []string
	Calls  []programio.ChangingCall
}

// List holds the crashes of the scenario every-line.
type List struct {
	// Err is set if a run that lists the lines was aborted. The list is then empty, and no seed has a verdict.
	Err error
	// Entries has the entries, round by round. In a list without batches, each round has every line among its first
	// len(Lines) elements, so that a short hunt crashes at all of them. In one with batches, each round begins with the
	// rarest sites, which the batches are most likely to have missed.
	Entries []Entry
	// batches has the entries of a long list once more, in groups that share a run. A run of a large program takes
	// seconds, and a crash only a small part of that. The batches come first. The single entries follow, since one
	// crash can keep a run from reaching another line, or hide the damage of an earlier crash.
	batches [][]Entry
	// Lines lists the lines of the entries in sorted order. Forming lists the other lines that change files, which the
	// runs have passed only before the first phase.
	Lines, Forming []string
	// Sites is the number of the different uses of the lines, which is that of the entries in the first round.
	Sites int
	// firstBatches is the number of the batches of the first round. The last startBatches of them crash in the first
	// start.
	firstBatches, startBatches int
	// starting holds the sites that a run has passed in its first phase, and not in the calm one after it.
	starting map[siteInRun]bool
	// repeats is the number of the seeds after the first round that repeat it under other values of the settings.
	repeats int
	// uses lists the sites.
	uses []use
	// linesUnder maps each of Origin.Values to the lines that runs with this value have passed.
	linesUnder map[string][]string
}

// Entry is one crash of a [List].
type Entry struct {
	// At is the line. From is one of its callers, or "" if all its calls have had the same callers.
	At, From string
	// Origin is the seed of a run that has passed the line. Passes holds the first pass in that run, or else the later
	// passes among which the plan draws.
	Origin uint64
	Passes []Pass
	// LosesPower is set for a power loss, and unset for a kill.
	LosesPower bool
	// Again is the pass of a second kill in the same run. Its Number is 0 if there is none.
	Again Pass
}

// Pass is the pass of a line with the given Number. A process counts from the start of the Phase, or from its own start
// if that is later.
type Pass struct{ Phase, Number int }

// maxNumber bounds Pass.Number. A run that departs from its origin is less likely to get to a high number.
const maxNumber = 16

// New returns the list for the calls of the runs. phases holds the times at which the phases of each run begin, in
// ascending order. The list has power losses only if losesPower is set.
func New(runs []Origin, phases []sim.Time, losesPower bool) *List {
	byLine := map[string][]call{}
	forming := map[string]bool{}
	for run, origin := range runs {
		for _, c := range origin.Calls {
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
		sites = append(sites, sitesOf(byLine[line], len(runs))...)
	}
	l.Forming = slices.Sorted(maps.Keys(forming))
	slices.SortStableFunc(sites, func(a, b site) int { return cmp.Compare(a.rank, b.rank) })
	l.Sites = len(sites)
	if l.isBatched() {
		slices.SortStableFunc(sites, func(a, b site) int { return cmp.Compare(a.calls, b.calls) })
	}

	l.findStarting(sites, runs)
	l.addRounds(sites, runs, losesPower)
	l.addGoals(sites, runs)
	return l
}

func (l *List) isBatched() bool { return l.Sites > maxUnbatched }

// A list with more than maxUnbatched sites has batches. Each of its rounds then takes about batchesPerRound runs, or
// more if a run would have more than maxBatch entries: the servers must have time to serve between their crashes.
const (
	maxUnbatched    = 16
	batchesPerRound = 8
	maxBatch        = 16
)

// batchesOf deals some of the entries of a round of the given length to batches, each of which has one origin.
// Neighbours get into different batches, since they are often steps of one procedure, which ends with the first
// crash.
func batchesOf(entries []Entry, length int, origins []Origin) (all [][]Entry) {
	for _, origin := range origins {
		own := slices.DeleteFunc(slices.Clone(entries), func(e Entry) bool { return e.Origin != origin.Seed })
		if len(own) == 0 {
			continue
		}
		share := (batchesPerRound*len(own) + length/2) / length
		n := max(min(len(own), share), (len(own)+maxBatch-1)/maxBatch)
		batches := make([][]Entry, n)
		for i, e := range own {
			e.Again = Pass{} // another entry of the batch may need the second pass of the procedure
			batches[i%n] = append(batches[i%n], e)
		}
		all = append(all, batches...)
	}
	return all
}

// Of returns the entries of a seed, which are a batch or a single one. Seed 1 has the first, and any n consecutive
// seeds have n different results, up to the length of the list. The list must not be empty.
func (l *List) Of(seed uint64) []Entry {
	n := l.length()
	i := int((seed%n + n - 1) % n)
	if i < len(l.batches) {
		return l.batches[i]
	}
	return []Entry{l.Entries[i-len(l.batches)]}
}

// length returns the number of seeds after which the entries repeat.
func (l *List) length() uint64 { return uint64(len(l.batches) + len(l.Entries)) }

// Origin returns the seed that decides everything but the faults in the run of the given seed.
//
// The first time through the list, that is the origin of the seed's entries. The run then repeats the one that has
// listed them until its first crash, and so gets to a line that needs certain settings or operations. Every second time
// it is the seed itself, since a long hunt should not keep to the settings of a few runs.
func (l *List) Origin(seed uint64) uint64 {
	if len(l.Entries) == 0 || (seed-1)/l.length()%2 == 1 {
		return seed
	}
	return l.Of(seed)[0].Origin
}

// FirstRuns returns the number of seeds from 1 on that crash at each site in a run of its own, with the batches before.
// They include the repetition of the first round under other settings.
func (l *List) FirstRuns() int { return max(len(l.batches), l.repeats) + l.Sites }

// FirstRound returns the number of seeds from 1 on that crash once at each site.
func (l *List) FirstRound() int { return cmp.Or(l.firstBatches, l.Sites) }

// Seed returns the nth seed, counted from 0, of a hunt that would otherwise take the seeds from first on. That is an
// arbitrary place in the list if first comes from a commit, and a short hunt would crash at only a few lines.
//
// So the hunt begins with the first round of a trip that repeats the listing runs, in an order that first chooses. It
// continues at first, so that the commits together still cover the whole list. For example, take a list of 50 seeds
// whose first round has 4. With first = 1230, the seeds are 1202, 1203, 1204, 1201, 1230, 1231 and so on. If the round
// is repeated under other settings, those seeds come before 1230.
func (l *List) Seed(first, nth uint64) uint64 {
	if len(l.Entries) == 0 {
		return first + nth
	}
	offset := max(first, 1) - 1
	trip := 1 + offset - offset%(2*l.length())
	round := uint64(l.FirstRound() + l.repeats)
	// Without batches, the round begins with one site of each line, and these must stay in front.
	rotated := uint64(cmp.Or(l.firstBatches, len(l.Lines)) - l.startBatches)
	starts := uint64(l.startBatches)

	switch {
	case nth < rotated:
		return trip + (offset+nth)%rotated
	case nth < rotated+starts:
		return trip + rotated + (offset+nth-rotated)%starts
	case nth < round:
		return trip + nth
	}
	return max(first, trip+round) + nth - round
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

// use identifies a site by its line, its caller or "", and the kind of its call.
type use struct{ at, from, kind string }

// site is one use of a line. A line has several sites if it has several callers, or if it makes several kinds of calls,
// as os.WriteFile does with a creation and a write.
type site struct {
	use
	// isInner is set if the line makes a call of another kind before this one.
	isInner bool
	// passes holds the sorted passes of each run, and calls counts the calls of all runs.
	passes [][]Pass
	calls  int
	// rank is the number of the sites of the same line before this one.
	rank int
}

// sitesOf returns the sites of the calls of one line.
func sitesOf(calls []call, runs int) (sites []site) {
	var uses []use
	callers := callersOf(calls)
	for i, c := range calls {
		if u := (use{c.Lines[0], callers[i], c.Call}); !slices.Contains(uses, u) {
			uses = append(uses, u)
		}
	}
	for _, u := range uses {
		s := site{use: u, passes: make([][]Pass, runs), rank: len(sites)}
		s.isInner = slices.ContainsFunc(sites, func(earlier site) bool { return earlier.from == u.from })
		counts := map[counter]int{}
		for _, c := range calls {
			if u.from != "" && !slices.Contains(c.Lines[1:], u.from) {
				continue
			}
			counts[c.counter]++ // a stall cannot name the kind of a call, so it counts all kinds
			if c.Call != u.kind {
				continue
			}
			s.calls++
			pass := Pass{c.counter.phase, counts[c.counter]}
			passes := s.passes[c.counter.run]
			if isEarly := pass.Number <= maxNumber || len(passes) == 0; isEarly && !slices.Contains(passes, pass) {
				s.passes[c.counter.run] = append(passes, pass)
			}
		}
		for _, passes := range s.passes {
			slices.SortFunc(passes, func(a, b Pass) int {
				return cmp.Or(cmp.Compare(a.Phase, b.Phase), cmp.Compare(a.Number, b.Number))
			})
		}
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
