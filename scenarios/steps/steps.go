package steps

import (
	"fmt"
	"regexp"
	"testing"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/internal/failure/cost"
	"schism/scenarios/internal/testconfig"
)

// Start starts the servers of s, and gives them up to 5 s to elect a leader. The final checks follow the end of the
// test.
//
// The options and variables are those of [scenarios.Hunt]. Start runs only the first of their seeds, by default 1.
func Start(t testing.TB, s *scenarios.Scenario, options ...scenarios.Option) *Cluster {
	t.Helper()
	e := newSession(t, s, testconfig.CallingPackage(), options)
	r := e.newRun(t, e.Seeds.First)

	isAbandoned := false
	r.abandon = func() {
		t.Helper()
		isAbandoned = true
		t.Log("a violation has ended the run at this step")
		t.SkipNow() // the cleanup fails the test, unless the violation is a known finding
	}
	t.Cleanup(func() {
		t.Helper()
		defer func() {
			t.Helper()
			r.close()
			e.judge(r)
			e.conclude(e.commandFor(r))
		}()
		if !t.Failed() && !t.Skipped() && !isAbandoned {
			r.awaitTasks()
		}
	})

	r.startUp(s)
	return &Cluster{run: r}
}

// Run calls test with a new cluster for each seed, in a subtest with the name of s. It ends at the first failure.
//
// The options and variables are those of [scenarios.Hunt]. So the default seeds are 1 to 100, or fewer for whole
// programs.
func Run(t *testing.T, s *scenarios.Scenario, test func(*testing.T, *Cluster), options ...scenarios.Option) {
	t.Helper()
	pkg := testconfig.CallingPackage()
	seeds := scenarios.Seeds{First: 1, Last: uint64(cost.Runs(s, defaultSeeds, leastSeeds))}
	options = append([]scenarios.Option{scenarios.WithSeeds(seeds)}, options...)

	t.Run(s.Name, func(t *testing.T) {
		t.Helper()
		e := newSession(t, s, pkg, options)
		t.Cleanup(func() {
			t.Helper()
			e.conclude(e.commandFor(e.failed))
		})
		for i := 0; i < e.Seeds.Count() && !t.Failed() && !e.isOver(); i++ {
			e.try(t, e.Seeds.At(i), func(c *Cluster) { test(t, c) })
		}
	})
}

// These are the default numbers of seeds of Run.
const defaultSeeds, leastSeeds = 100, 5

// Check is rapid.Check for a test that gets a new cluster with a drawn seed each time. With t.Repeat, the test is a
// state machine. Rapid shrinks the steps of a failed assertion, and schism those of a violation.
//
// Rapid's flags, such as -rapid.checks, decide the number of runs. The options and variables are those of
// [scenarios.Hunt]; if they name seeds, each run draws one of these.
func Check(t *testing.T, s *scenarios.Scenario, test func(*rapid.T, *Cluster), options ...scenarios.Option) {
	t.Helper()
	options = append([]scenarios.Option{scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 1 << 30})}, options...)
	e := newSession(t, s, testconfig.CallingPackage(), options)

	outer := &rapidTest{TB: t, session: e}
	rapid.Check(outer, func(t *rapid.T) {
		// Rapid does not learn of a violation, since it would need thousands of runs to shrink it.
		if !e.isOver() {
			seed := e.Seeds.At(rapid.IntRange(0, e.Seeds.Count()-1).Draw(t, "index of the seed"))
			e.try(t, seed, func(c *Cluster) { test(t, c) })
		}
	})
	e.conclude(e.flight.Command + outer.flag)
	if t.Failed() {
		t.FailNow()
	}
}

// rapidTest is the test as rapid sees it.
type rapidTest struct {
	rapid.TB
	session *session
	// flag makes rapid repeat its failure. It begins with a space, or is "".
	flag string
}

// FailNow leaves the end of the test to Check.
func (r *rapidTest) FailNow() { r.Fail() }

// Logf holds back rapid's count of passed tests, if some of them were not run.
func (r *rapidTest) Logf(format string, args ...any) {
	r.Helper()
	if !r.session.isOver() {
		r.TB.Logf(format, args...)
	}
}

// Errorf prints rapid's report, unless the run also has a violation, which says more.
func (r *rapidTest) Errorf(format string, args ...any) {
	r.Helper()
	if r.session.isOver() {
		return
	}
	message := fmt.Sprintf(format, args...)
	if flag := rapidFlag.FindString(message); flag != "" {
		r.flag = " " + flag
	}
	r.TB.Errorf("%s", message)
}

var rapidFlag = regexp.MustCompile(`-rapid\.(failfile="[^"]+"|seed=\d+)`)
