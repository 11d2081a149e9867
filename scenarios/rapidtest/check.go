package rapidtest

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/internal/hunt/rapidcheck"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/sim/printable"
)

// Check runs s with seeds that rapid draws, and fails the test at the first run that is not valid.
//
// It obeys rapid's flags, such as -rapid.checks and -rapid.seed, and the options and variables of [scenarios.Hunt]. If
// these name the seeds or their number, they replace rapid's draws. As with rapid.Check, the draws end shortly before
// the timeout of go test.
func Check(t *testing.T, s *scenarios.Scenario, options ...scenarios.Option) {
	t.Helper()
	check(t, s, nil, inPackage(testconfig.CallingPackage(), options))
}

// CheckCases is [Check] for runs that a generator draws. The cases must belong to s. For a seed that an option or a
// variable names, the case is the generator's example with that seed.
func CheckCases(t *testing.T, s *scenarios.Scenario, cases *rapid.Generator[*scenarios.Case],
	options ...scenarios.Option) {
	t.Helper()
	check(t, s, cases, inPackage(testconfig.CallingPackage(), options))
}

// inPackage returns the options with one more, which sets the import path of the test.
func inPackage(pkg string, options []scenarios.Option) []scenarios.Option {
	return append(slices.Clip(options), func(c *testconfig.Config) { c.Package = pkg })
}

// check is CheckCases, or Check if cases is nil.
func check(t *testing.T, s *scenarios.Scenario, cases *rapid.Generator[*scenarios.Case], options []scenarios.Option) {
	t.Helper()
	scenarios.Hunt(t, s, append(options, func(c *testconfig.Config) {
		draws := make(map[uint64]int)
		draw := func(t *rapid.T) testconfig.Trial {
			seed := seeds.Draw(t, "seed")
			draws[seed]++
			return testconfig.Trial{Seed: seed, Duplicate: draws[seed] > 1}
		}
		if cases != nil {
			c.CaseOf = func(seed uint64) *scenarios.Case { return cases.Example(int(seed)) }
			draw = func(t *rapid.T) testconfig.Trial {
				seed := rapidcheck.Seed(t)
				return testconfig.Trial{Case: cases.Draw(t, "case"), Drawn: true, RapidSeed: seed}
			}
		}
		c.Search = func(try func(testconfig.Trial) error) bool {
			t.Helper()
			if c.SeedsGiven {
				return false
			}
			p := property{t: t, draw: draw, try: try, start: time.Now(), limit: c.Time,
				countdown: rapidcheck.NewCountdown(t)}
			p.search.Report = p.report
			p.search.Run(t, p.run)
			if p.search.Failure != nil && p.failure == nil { // the hunt has no failing run with which to end the test
				t.FailNow()
			}
			if p.isOutOfTime {
				t.Logf("the time limit has ended the search after %s", printable.Count(p.runs, "run"))
			}
			if p.runs == 0 && !t.Failed() {
				t.Skip("rapid has made no run: -short divides -rapid.checks by 5")
			}
			return true
		}
	})...)
}

// property is the function that rapid checks, with its state.
type property struct {
	t      *testing.T
	search rapidcheck.Search
	draw   func(*rapid.T) testconfig.Trial
	try    func(testconfig.Trial) error
	// limit bounds the real time since start, 0 is no bound. countdown is the limit that go test -timeout sets.
	start       time.Time
	limit       time.Duration
	countdown   *rapidcheck.Countdown
	isOutOfTime bool
	runs        int
	// failure is the error of the first failing run. confirmed is set once rapid has repeated its draws.
	failure   error
	confirmed bool
}

// report holds back rapid's message about a failing run. That would come before the hunt's report, and would first
// offer rapid's file of random numbers, which passes silently once the code has changed. The hunt offers the case.
func (p *property) report(f *rapidcheck.Failure) {
	p.t.Helper()
	switch {
	case p.failure == nil:
		p.t.Error(f.Text)
	case f.File != "":
		p.t.Logf("rapid has written %s; you can delete that file, and should not commit it", f.File)
	}
}

// run is one call of the property. After a failure, rapid repeats the same draws once, and then tries to shrink them,
// which would take thousands of runs. So the repetition fails again, and all later calls pass at once.
func (p *property) run(t *rapid.T) {
	switch {
	case p.confirmed:
		return
	case p.failure != nil:
		p.draw(t)
		p.confirmed = true
	case p.limit > 0 && p.runs > 0 && time.Since(p.start) > p.limit, p.countdown.IsOver():
		p.isOutOfTime = true
		p.search.Stop()
	default:
		p.failure = p.try(p.draw(t))
		p.runs++
	}
	if p.failure != nil {
		t.Fatal(p.failure)
	}
}
