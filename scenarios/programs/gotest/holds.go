package gotest

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"

	"schism/scenarios/internal/cases/sites"
	"schism/scenarios/programs/internal/build"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
)

// controlKey identifies a run that all seeds of a test share. No seed is a part of it, so that a seed has the same runs
// alone, in a shard and among others. The binary changes when new log statements are hushed.
type controlKey struct {
	binary *build.Binary
	skip   string
}

// One in plainRounds rounds of seeds has no holds. A hold lets all other goroutines catch up, and so it can hide a bug
// that needs one of those to stay behind.
const plainRounds = 4

// holdOf returns the hold of a seed of t, which skips the subtests that match skip. From seed 1 on, each round of seeds
// goes through the holds of the test in turn.
func (s *suite) holdOf(ctx context.Context, t *test, seed uint64, skip string) (wire.Hold, error) {
	survey, _ := t.surveys.LoadOrStore(controlKey{s.binary, skip}, sync.OnceValues(func() ([]wire.Hold, error) {
		return s.survey(ctx, t, skip)
	}))
	holds, err := survey.(func() ([]wire.Hold, error))()
	count := uint64(len(holds))
	if count == 0 || (seed-1)/count%plainRounds == plainRounds-1 {
		return wire.Hold{}, err
	}
	return holds[(seed-1)%count], nil
}

// survey makes the run that lists the holds of t, and returns them in the order of their seeds.
func (s *suite) survey(ctx context.Context, t *test, skip string) ([]wire.Hold, error) {
	p := plan{test: t, seed: controlSeed, firstSkip: skip, config: s.configure(t, controlSeed, skip)}

	// The list costs more than a plain run, so it gets the default time even under a small -cputime. But a test that
	// computes for ever would then take a minute instead of that limit. So a plain run must keep the limit first.
	if s.cpuTime < defaultCPUTime {
		p.config.Settings = solo.Settings{Policy: wire.Uniform}
		r, err := s.start(ctx, p)
		if err != nil || r.End == solo.Exhausted {
			return nil, err
		}
	}

	p.config.Settings = solo.Settings{Policy: wire.Uniform, FinePoints: true}
	p.config.Tests.Surveys = true
	p.config.CPUTime = max(s.cpuTime, defaultCPUTime)
	r, err := s.start(ctx, p)
	if err != nil || r.End == solo.Exhausted { // the list of an exhausted run would depend on the machine
		return nil, err
	}
	sortHolds(r.Holds)
	return r.Holds, nil
}

// sortHolds puts the holds first that are most likely to matter: those at which another goroutine could run, and among
// them the early passes of the early goroutines. Equal ones are shuffled, so that a few seeds reach all parts of a
// test. The order does not depend on the names of the lines, which a new log statement changes.
func sortHolds(holds []wire.Hold) {
	r := rand.New(rand.NewPCG(controlSeed, 0))
	r.Shuffle(len(holds), func(i, j int) { holds[i], holds[j] = holds[j], holds[i] })
	slices.SortStableFunc(holds, func(a, b wire.Hold) int {
		switch {
		case a.IsAlone == b.IsAlone:
			return cmp.Compare(a.Goroutine+a.Pass, b.Goroutine+b.Pass)
		case a.IsAlone:
			return 1
		}
		return -1
	})
}

// savedHold is a [wire.Hold] in a case. The zero value is no hold.
type savedHold struct {
	goroutine, pass int64
	// If the source of the line is not available, site has no function, and a statement such as "parser.y:31".
	site site
}

// String returns a text such as "goroutine 2 pass 1 in Cache.Get at c.mu.Lock()", or "".
func (h savedHold) String() string {
	if h == (savedHold{}) {
		return ""
	}
	return fmt.Sprint("goroutine ", h.goroutine, " pass ", h.pass, " ", h.site)
}

// parseHold reads the result of [savedHold.String].
func parseHold(text string) (h savedHold, ok bool) {
	const wordsBeforeSite = 4
	words := strings.SplitN(text, " ", wordsBeforeSite+1)
	if _, err := fmt.Sscanf(text, "goroutine %d pass %d", &h.goroutine, &h.pass); err != nil {
		return h, false
	}
	h.site, ok = sites.Parse(words[len(words)-1])
	return h, ok && h.goroutine > 0 && h.pass > 0 && h.site.Statement != "" && h.String() == text
}

// saveHold returns the hold of a run as a case records it.
func (s *sources) saveHold(h wire.Hold) savedHold {
	saved := savedHold{goroutine: h.Goroutine, pass: h.Pass, site: s.siteOf(location{h.At, h.File})}
	if saved.site.Function == "" {
		saved.site.Statement = h.At
	}
	return saved
}

// findHold returns the hold of a case in the current source. It is no hold if its line is gone.
func (s *sources) findHold(h savedHold) wire.Hold {
	if h.site.Function == "" {
		return wire.Hold{At: h.site.Statement, Goroutine: h.goroutine, Pass: h.pass}
	}
	at := s.follow(h.site)
	for _, line := range s.Function(at.Function) {
		if line.Site == at {
			return wire.Hold{At: line.Place, Goroutine: h.goroutine, Pass: h.pass}
		}
	}
	return wire.Hold{}
}
