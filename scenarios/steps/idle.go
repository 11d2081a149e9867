package steps

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"runtime"
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/experiment"
	"schism/sim/printable"
)

// site is the place of a call of Fault in the code of a test.
type site struct {
	file string
	line int
}

// callingSite returns the place from which its caller was called.
func callingSite() site {
	_, file, line, _ := runtime.Caller(2)
	return site{file, line}
}

func (s site) String() string { return fmt.Sprintf("%s:%d", path.Base(s.file), s.line) }

// source is one kind of fault at one call.
type source struct {
	site site
	kind string
}

func compareSources(a, b source) int {
	return cmp.Or(cmp.Compare(a.site.file, b.site.file), cmp.Compare(a.site.line, b.site.line),
		cmp.Compare(a.kind, b.kind))
}

// idleFaults counts the faults without an effect in the runs of a test, and those whose roles were a guess.
//
// It counts by calls of Fault and by kinds, and not by texts. In a loop that crashes each server after a crash of the
// leader, the text "crash n1" may never have an effect, although the call does its job. But in a loop over "isolate
// leader" and "wipe all", the hits of the first say nothing about the second.
type idleFaults struct {
	// areDrawn is set if rapid draws the steps. Many of them then miss, such as the crash of a server that is down, so
	// only a call that never has an effect is worth a notice.
	areDrawn bool
	// hidesLeaders is set if the servers never show a leader.
	hidesLeaders bool
	calls        map[source]*faultCount
}

// faultCount counts the steps of one source.
type faultCount struct {
	experiment.Tries
	// steps, missed and leaderless count only the valid runs.
	steps, missed, leaderless int
	// firstMissed and firstLeaderless are the first steps of their kinds.
	firstMissed, firstLeaderless experiment.Effect
}

// countOf returns the counts of a source.
func (f *idleFaults) countOf(s source) *faultCount {
	if f.calls == nil {
		f.calls = map[source]*faultCount{}
	}
	if f.calls[s] == nil {
		f.calls[s] = new(faultCount)
	}
	return f.calls[s]
}

// add adds the faults of a run. Unless it is valid, only its hits count. If its seed is repeated, its misses
// count only for the notices.
func (f *idleFaults) add(r *run, report *harness.Report, isValid, isRepeated bool) {
	f.hidesLeaders = !r.showsLeaders
	for _, effect := range r.live.Effects(report) {
		count := f.countOf(source{r.sites[effect.Step], effect.Kind})
		count.Add(experiment.TriesOf(effect, isValid && !isRepeated))
		if !isValid {
			continue
		}

		count.steps++
		switch {
		case effect.Missed != "":
			count.missed++
			count.firstMissed = cmp.Or(count.firstMissed, effect)
		case effect.IsLeaderless:
			count.leaderless++
			count.firstLeaderless = cmp.Or(count.firstLeaderless, effect)
		}
	}
}

// sources returns all sources, in the order of the code.
func (f *idleFaults) sources() []source { return slices.SortedFunc(maps.Keys(f.calls), compareSources) }

// isUndecided reports whether a source has never had an effect, but has had too few steps to fail the test.
func (f *idleFaults) isUndecided() bool {
	return slices.ContainsFunc(f.sources(), func(s source) bool { return f.calls[s].IsUndecided() })
}

// failures returns a sentence for each source that fails the test.
func (f *idleFaults) failures() (all []string) {
	for _, s := range f.sources() {
		if count := f.calls[s]; count.IsMistake() {
			all = append(all, count.misses(s.site)+"; correct that fault, or delete it")
		}
	}
	return all
}

// misses describes the steps without an effect of the call at s.
func (c *faultCount) misses(s site) string {
	first := c.firstMissed
	if c.steps == 1 {
		return fmt.Sprintf("%q had no effect: %s", first.Line, first.Missed)
	}
	return fmt.Sprintf("the fault at %v had no effect in %d of its %d steps; in the first, %q, %s", s, c.missed,
		c.steps, first.Line, first.Missed)
}

// sentences returns a sentence for each source that is worth a notice, up to maxNotices, and one for the rest.
func (f *idleFaults) sentences() []string {
	var all []string
	for _, s := range f.sources() {
		count := f.calls[s]
		if count.missed > 0 && !(f.areDrawn && count.HasHit) {
			all = append(all, count.misses(s.site))
		}
	}

	if more := len(all) - maxNotices; more > 0 {
		all = append(all[:maxNotices], printable.Count(more, "more fault")+" had no effect")
	}
	return append(all, f.guesses()...)
}

// guesses returns a sentence for each source with a role that no server has confirmed, up to maxNotices.
func (f *idleFaults) guesses() []string {
	reason := "no server led at that time; to wait for a leader, call Leader first"
	if f.hidesLeaders {
		reason = noLeaders
	}

	var all []string
	for _, s := range f.sources() {
		switch count := f.calls[s]; {
		case count.leaderless == 0, f.areDrawn && !f.hidesLeaders && count.leaderless < count.steps:
		case count.steps == 1:
			all = append(all, fmt.Sprintf("%q had to guess its role, since %s", count.firstLeaderless.Line, reason))
		default:
			all = append(all, fmt.Sprintf("the fault at %v, such as %q, had to guess its role in %d of its %d steps, "+
				"since %s", s.site, count.firstLeaderless.Line, count.leaderless, count.steps, reason))
		}
	}
	return all[:min(len(all), maxNotices)]
}
