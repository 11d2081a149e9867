package crashlines

import "slices"

// round is one kind of crash, which a list has at each site.
type round struct{ isLater, losesPower bool }

// rounds lists the rounds in their order. A kill at the first pass comes first: runs reach that pass most surely, and a
// kill keeps the half-finished change, which a power loss may undo.
var rounds = []round{{false, false}, {true, true}, {true, false}, {false, true}}

// addRounds adds the entries and the batches for the sites.
//
// A setting can hide the damage of a crash. For example, frequent snapshots rewrite a log before its torn record does
// any harm. So each round is repeated until each site has had its crash under each value. One repetition of the first
// round follows it at once, which covers a setting with two values. All others come last, since a test with many
// settings would otherwise wait long for its first power loss.
func (l *List) addRounds(sites []site, runs []Origin, losesPower bool) {
	var last []Entry
	for i, r := range rounds {
		if r.losesPower && !losesPower {
			continue
		}

		for repetition, entries := range r.repetitions(sites, runs) {
			switch {
			case repetition == 0:
				l.addRound(entries, runs)
				if i == 0 {
					l.firstBatches = len(l.batches)
				}
			case repetition == 1 && i == 0:
				l.repeats = l.addRound(entries, runs)
			default:
				last = append(last, entries...)
			}
		}
	}
	l.Entries = append(l.Entries, last...)
}

// addRound adds entries and their batches. It returns the number of seeds that crash once at each of them.
func (l *List) addRound(entries []Entry, runs []Origin) (seeds int) {
	l.Entries = append(l.Entries, entries...)
	if !l.isBatched() {
		return len(entries)
	}

	// A server that does not survive a crash in its first start gets to no other line, so those crashes stay apart.
	var early, later []Entry
	for _, e := range entries {
		if e.Passes[0].Phase == 0 && l.starting[siteInRun{e.At, e.From, e.Origin}] {
			early = append(early, e)
		} else {
			later = append(later, e)
		}
	}
	ofStart := batchesOf(early, len(entries), runs)
	if len(l.batches) == 0 {
		l.startBatches = len(ofStart)
	}
	batches := append(batchesOf(later, len(entries), runs), ofStart...)
	l.batches = append(l.batches, batches...)
	return len(batches)
}

// siteInRun identifies a line and its caller in the run with the seed origin.
type siteInRun struct {
	at, from string
	origin   uint64
}

// findStarting sets l.starting. The first phase also has the first operations, but their lines recur in the second.
func (l *List) findStarting(sites []site, runs []Origin) {
	l.starting = map[siteInRun]bool{}
	for _, s := range sites {
		for run, passes := range s.passes {
			recurs := slices.ContainsFunc(passes, func(p Pass) bool { return p.Phase == 1 })
			if len(passes) > 0 && passes[0].Phase == 0 && !recurs {
				l.starting[siteInRun{s.at, s.from, runs[run].Seed}] = true
			}
		}
	}
}

// repetitions returns the entries of the round, and then those of each repetition under other values of the settings.
func (r round) repetitions(sites []site, runs []Origin) (all [][]Entry) {
	used := make([]int, len(runs))
	tried := make([][]string, len(sites))
	for {
		var entries []Entry
		for i, s := range sites {
			run, gain := r.bestOrigin(s, runs, tried[i], used)
			isNeeded := len(all) == 0 || gain > 0
			if run < 0 || !isNeeded {
				continue
			}

			used[run]++
			tried[i] = append(tried[i], runs[run].Values...)
			entries = append(entries, Entry{At: s.at, From: s.from, Origin: runs[run].Seed,
				Passes: r.among(s.passes[run]), LosesPower: r.losesPower, Again: r.again(s, run)})
		}

		if len(entries) == 0 {
			return all
		}
		all = append(all, entries)
	}
}

// bestOrigin returns the index of the run that has passed the site with the most values that were not tried there, and
// the number of these values. Among equals it takes the least used one, so that the round tries the host's settings of
// all runs. The index is -1 if no run has a pass for the round.
func (r round) bestOrigin(s site, runs []Origin, tried []string, used []int) (best, gain int) {
	best = -1
	for run, passes := range s.passes {
		if len(r.among(passes)) == 0 {
			continue
		}

		n := CountNew(runs[run].Values, tried)
		if best < 0 || n > gain || (n == gain && used[run] < used[best]) {
			best = run
			gain = n
		}
	}
	return best, gain
}

// CountNew returns the number of the values that are not among the known ones.
func CountNew(values, known []string) (n int) {
	for _, value := range values {
		if !slices.Contains(known, value) {
			n++
		}
	}
	return n
}

// among returns those of the passes of one run at which the round may crash.
func (r round) among(passes []Pass) []Pass {
	first := min(1, len(passes))
	if r.isLater {
		return passes[first:]
	}
	return passes[:first]
}

// again returns Entry.Again. At its first pass, os.WriteFile mostly creates its file, so a kill between the truncation
// and the write destroys nothing. The first round therefore kills there once more, in the last phase with a pass.
func (r round) again(s site, run int) Pass {
	passes := s.passes[run]
	lastPhase := passes[len(passes)-1].Phase
	if r != rounds[0] || !s.isInner || lastPhase == passes[0].Phase {
		return Pass{}
	}
	return passes[slices.IndexFunc(passes, func(p Pass) bool { return p.Phase == lastPhase })]
}
