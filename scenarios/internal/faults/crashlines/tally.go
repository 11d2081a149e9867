package crashlines

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/sim"
	"schism/sim/printable"
)

// Tally records the sites of a list at which runs have crashed. Summaries of hunts store it as JSON. The zero value has
// no runs.
type Tally struct {
	// Crashed has a key for each call of a line: "log.go:7 a write". Earlier releases have stored only the line.
	Crashed goals `json:"crashed,omitempty"`
	// Callers has a key for each site with a caller: "log.go:7 main.go:20 a write".
	Callers goals `json:"callers,omitempty"`
	// Under has a key for each line and each value of a setting under which it was passed: "log.go:7 snapshot 10".
	Under goals `json:"under,omitempty"`
	// Forming is List.Forming.
	Forming []string `json:"forming,omitempty"`
}

// goals has a key for each crash that every-line owes. Its value is set once a run has had that crash.
type goals map[string]bool

// record adds a key. A crash that was recorded before remains.
func (g *goals) record(key string, hasCrashed bool) {
	if *g == nil {
		*g = goals{}
	}
	(*g)[key] = (*g)[key] || hasCrashed
}

// add adds the keys and the crashes of other.
func (g *goals) add(other goals) {
	for key, hasCrashed := range other { // order: fills a map
		g.record(key, hasCrashed)
	}
}

// left returns the lines and the remainders of the keys without a crash, each sorted and without duplicates. It
// considers only the given lines.
func (g goals) left(among []string) (lines, remainders []string) {
	for _, key := range slices.Sorted(maps.Keys(g)) {
		if line, remainder, _ := strings.Cut(key, " "); !g[key] && slices.Contains(among, line) {
			lines = append(lines, line)
			remainders = append(remainders, remainder)
		}
	}
	slices.Sort(remainders)
	return slices.Compact(lines), slices.Compact(remainders)
}

// addGoals records the facts about the sites that tallies need.
func (l *List) addGoals(sites []site, runs []Origin) {
	l.linesUnder = map[string][]string{}
	for _, s := range sites {
		l.uses = append(l.uses, s.use)
		for run, passes := range s.passes {
			for _, value := range runs[run].Values {
				if len(passes) > 0 && !slices.Contains(l.linesUnder[value], s.at) {
					l.linesUnder[value] = append(l.linesUnder[value], s.at)
				}
			}
		}
	}
}

// Tally returns the tally of a run with the given stalls and Origin.Values. A site counts only if a process has really
// ended there, since a run that departs from its origin may stall before another call of the line.
func (l *List) Tally(stalls []sim.Stalled, values []string) Tally {
	t := Tally{Forming: l.Forming}
	isHit := map[string]bool{}
	for _, u := range l.uses {
		hasCrashed := slices.ContainsFunc(stalls, u.hasCrashedIn)
		t.Crashed.record(u.at+" "+u.kind, hasCrashed)
		if u.from != "" {
			t.Callers.record(u.at+" "+u.from+" "+u.kind, hasCrashed)
		}
		isHit[u.at] = isHit[u.at] || hasCrashed
	}

	for value, lines := range l.linesUnder { // order: fills a map
		for _, line := range lines {
			t.Under.record(line+" "+value, isHit[line] && slices.Contains(values, value))
		}
	}
	return t
}

// hasCrashedIn reports whether the stall was at u, and has ended with a crash.
func (u use) hasCrashedIn(s sim.Stalled) bool {
	isFromCaller := u.from == "" || u.from == s.From
	return s.Crashed && s.At == u.at && s.Call == u.kind && isFromCaller
}

// Add adds the runs of other. It keeps no reference to other.
func (t *Tally) Add(other Tally) {
	t.Crashed.add(other.Crashed)
	t.Callers.add(other.Callers)
	t.Under.add(other.Under)
	t.Forming = slices.Compact(slices.Sorted(slices.Values(slices.Concat(t.Forming, other.Forming))))
}

// Figure returns "crashed at 9 of 11 lines that change files", or "" if there are no such lines. A line counts once
// each of its calls has had a crash.
func (t *Tally) Figure() string {
	done, partial, untouched := t.lines()
	all := len(done) + len(partial) + len(untouched)
	if all == 0 {
		return ""
	}
	return fmt.Sprintf("crashed at %d of %d %s files", len(done), all,
		printable.Plural(all, "line that changes", "lines that change"))
}

// Gaps returns the texts that name the missing crashes.
func (t *Tally) Gaps() (gaps []string) {
	add := func(text string, names []string) {
		if len(names) > 0 {
			gaps = append(gaps, text+": "+strings.Join(names, ", "))
		}
	}

	done, partial, untouched := t.lines()
	calledElsewhere, _ := t.Callers.left(done)
	_, values := t.Under.left(done)
	add("no crash at these lines, which change files", untouched)
	add("no crash at some calls of these lines, which change files", partial)
	add("these lines had their crashes from only some of their callers", calledElsewhere)
	add("some lines that change files had no crash with these settings", values)
	add("not crashed at, since they change files only while the cluster forms", t.Forming)
	return gaps
}

// lines returns the lines with a crash at all, at some and at none of their calls, each in sorted order.
func (t *Tally) lines() (done, partial, untouched []string) {
	isHit := map[string]bool{}
	isMissed := map[string]bool{}
	for call, hasCrashed := range t.Crashed { // order: fills maps
		line, _, _ := strings.Cut(call, " ")
		isHit[line] = isHit[line] || hasCrashed
		isMissed[line] = isMissed[line] || !hasCrashed
	}

	for _, line := range slices.Sorted(maps.Keys(isHit)) {
		switch {
		case !isMissed[line]:
			done = append(done, line)
		case isHit[line]:
			partial = append(partial, line)
		default:
			untouched = append(untouched, line)
		}
	}
	return done, partial, untouched
}
