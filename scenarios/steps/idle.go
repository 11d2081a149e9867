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

func compareSites(a, b site) int {
	return cmp.Or(cmp.Compare(a.file, b.file), cmp.Compare(a.line, b.line))
}

// idleFaults counts the faults without an effect in the runs of a test, whose author would otherwise believe that the
// system has survived them. For the same reason, it counts those whose roles were a guess.
//
// It counts by calls of Fault, and not by texts. In a loop that crashes each server after a crash of the leader, the
// text "crash n1" may never have an effect, although the call does its job.
type idleFaults struct {
	// areDrawn is set if rapid draws the steps. Many of them then miss, such as the crash of a server that is down, so
	// only a call that never has an effect is worth a notice.
	areDrawn bool
	// hidesLeaders is set if the servers never show a leader.
	hidesLeaders bool
	calls        map[site]*faultCount
}

// faultCount counts the steps of one call of Fault in the valid runs.
type faultCount struct {
	// idle counts those of the missed steps that should have had an effect.
	steps, missed, idle, leaderless int
	// hasHit is set if a step has had an effect, even in a run that was skipped or has had a known finding.
	hasHit bool
	// firstMissed and firstLeaderless are the first steps of their kinds.
	firstMissed, firstLeaderless experiment.Effect
}

// enoughIdle is the number of idle steps from which a call without any effect fails its test. A fault that hits in half
// of its steps misses so many in a row once in a million times.
const enoughIdle = 20

// countOf returns the counts of the call at a site.
func (f *idleFaults) countOf(s site) *faultCount {
	if f.calls == nil {
		f.calls = map[site]*faultCount{}
	}
	if f.calls[s] == nil {
		f.calls[s] = new(faultCount)
	}
	return f.calls[s]
}

// add adds the faults of a run that has reached its end.
func (f *idleFaults) add(r *run, report *harness.Report) {
	f.hidesLeaders = !r.showsLeaders
	for _, effect := range r.live.Effects(report) {
		count := f.countOf(r.sites[effect.Step])
		count.steps++
		if effect.Missed != "" {
			count.missed++
			count.firstMissed = cmp.Or(count.firstMissed, effect)
			if !effect.MayMiss {
				count.idle++
			}
			continue
		}

		count.hasHit = true
		if effect.IsLeaderless {
			count.leaderless++
			count.firstLeaderless = cmp.Or(count.firstLeaderless, effect)
		}
	}
}

// addHits adds only the effects of a run that may have ended before its other faults had their chance.
func (f *idleFaults) addHits(r *run, report *harness.Report) {
	for _, effect := range r.live.Effects(report) {
		if effect.Missed == "" {
			f.countOf(r.sites[effect.Step]).hasHit = true
		}
	}
}

// sites returns the sites of all calls, in the order of the code.
func (f *idleFaults) sites() []site { return slices.SortedFunc(maps.Keys(f.calls), compareSites) }

// isUndecided reports whether a call has never had an effect, but has had too few steps to fail the test.
func (f *idleFaults) isUndecided() bool {
	return slices.ContainsFunc(f.sites(), func(s site) bool {
		count := f.calls[s]
		return !count.hasHit && 0 < count.idle && count.idle < enoughIdle
	})
}

// failures returns a sentence for each call that fails the test.
func (f *idleFaults) failures() (all []string) {
	for _, s := range f.sites() {
		count := f.calls[s]
		if !count.hasHit && count.idle >= enoughIdle {
			all = append(all, count.misses(s)+"; correct that call, or delete it")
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

// sentences returns a sentence for each call that is worth a notice, up to maxNotices, and one for the rest.
func (f *idleFaults) sentences() []string {
	var all []string
	for _, s := range f.sites() {
		count := f.calls[s]
		if count.missed > 0 && !(f.areDrawn && count.hasHit) {
			all = append(all, count.misses(s))
		}
	}

	if more := len(all) - maxNotices; more > 0 {
		all = append(all[:maxNotices], printable.Count(more, "more fault")+" had no effect")
	}
	return append(all, f.guesses()...)
}

// guesses returns a sentence for each call with a role that no server has confirmed, up to maxNotices.
func (f *idleFaults) guesses() []string {
	reason := "no server led at that time; to wait for a leader, call Leader first"
	if f.hidesLeaders {
		reason = noLeaders
	}

	var all []string
	for _, s := range f.sites() {
		switch count := f.calls[s]; {
		case count.leaderless == 0, f.areDrawn && !f.hidesLeaders && count.leaderless < count.steps:
		case count.steps == 1:
			all = append(all, fmt.Sprintf("%q had to guess its role, since %s", count.firstLeaderless.Line, reason))
		default:
			all = append(all, fmt.Sprintf("the fault at %v, such as %q, had to guess its role in %d of its %d steps, "+
				"since %s", s, count.firstLeaderless.Line, count.leaderless, count.steps, reason))
		}
	}
	return all[:min(len(all), maxNotices)]
}
