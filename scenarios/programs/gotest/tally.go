package gotest

import (
	"cmp"
	"path"
	"slices"
	"sync"
	"sync/atomic"

	"schism/scenarios/programs/internal/solo"
)

const (
	// maxHangs is the number of hangs or exhausted runs after which a test gets no more seeds, since each takes long.
	// After maxExhausted exhausted runs of any of its subtests, none of them gets more.
	maxHangs, maxExhausted = 3, 3 * maxHangs
	// namedSeeds is the number of failing seeds that a report lists.
	namedSeeds = 10
)

// test is the code that one process runs: a test, example or fuzz target with its subtests, or all of them under
// -together. It holds the sum of its seeds so far.
type test struct {
	// run and skip are its values of -test.run and -test.skip.
	name, run, skip string
	// If saved is not nil, its seeds are the numbers of the variants of that case. Their failures are those of host,
	// unless that is nil.
	saved *savedCase
	host  *test
	// options, if not nil, takes the place of the call's options, since the case has brought its own flags.
	options *options
	// stopped is set once further seeds are not worth their time. retired holds the subtests of which that is true.
	stopped atomic.Bool
	retired atomic.Pointer[[]string]
	// controls maps values of -test.skip to the functions that return their control runs.
	controls sync.Map
	// surveys and reserves map each [controlKey] to the function for [suite.survey] and [suite.outlastsReserve].
	surveys, reserves sync.Map

	// tops lists the tallies of the top-level tests, and tallies holds all by their names.
	tops    []*tally
	tallies map[string]*tally
	// seeds counts the seeds that it has had, and exhausted the runs that have met a limit of real resources.
	seeds, exhausted int
	hasFailed        bool
	// shrunk counts its subtests whose failures were shrunk.
	shrunk int
	// reachedOutside is set if a run has looked for anything that the real machine may have.
	reachedOutside bool
	// prebuilt is the name of a program that it has started, and that go test would not build; or "".
	prebuilt string
	// disarmed is nil unless the simulation may have kept it from failing.
	disarmed *disarming
	// plainOutput is the result of go test, once it has run.
	plainOutput *plainOutput
}

// tally holds the results of a test or subtest over its seeds, apart from those of its own subtests.
type tally struct {
	name     string
	subtests []*tally

	seeds, passedSeeds, failedSeeds int
	// hangs counts the seeds in which it has hung or was exhausted, and unsupported those with an unsupported call.
	hangs, unsupported int
	// undelayed counts the seeds without delays, and undelayedFailures those of them that have failed.
	undelayed, undelayedFailures int
	named                        []uint64
	// first holds the first finding with each status below late, and failures those with the others, by their symptoms.
	first    [late]*finding
	failures []*failure
	// failedWithoutGap is set if it has failed in a run in which it has missed nothing on the host.
	failedWithoutGap bool
	retired          bool
}

// failure holds the findings of a test that have the same symptom and status.
type failure struct {
	// example is the first of the simplest among them.
	example *finding
	seeds   int
	// rate is that of the test, once all its seeds have run.
	rate passRate
	// wordings holds their messages.
	wordings wordings
	// status is that of the example, until shrinking corrects it. shrunk is nil before.
	status status
	shrunk *shrinker
	// mayShrink is not set if the test has had too many failing subtests before.
	mayShrink bool
	// hasOrdinaryStart is set if that is true of the run of one of them.
	hasOrdinaryStart bool
	// differs is set if the example has not failed in the same way in a fresh process.
	differs bool
}

// compareFailures puts the most serious first, and among them the best example.
func compareFailures(a, b *failure) int {
	return cmp.Or(cmp.Compare(b.status, a.status), a.example.compare(b.example))
}

func (t *test) isActive() bool { return !t.stopped.Load() }

// nextSkip returns the value of -test.skip for the next seed.
func (t *test) nextSkip() string {
	if retired := t.retired.Load(); retired != nil {
		return skipping(*retired, t.skip)
	}
	return t.skip
}

// tallyOf returns the tally for a test of a run, and adds it if it is new.
func (t *test) tallyOf(s *subtest) *tally {
	if known := t.tallies[s.name]; known != nil {
		return known
	}
	if t.tallies == nil {
		t.tallies = map[string]*tally{}
	}
	added := &tally{name: s.name}
	t.tallies[s.name] = added
	if s.parent == nil || s.parent.parent == nil {
		t.tops = append(t.tops, added)
	} else {
		parent := t.tallyOf(s.parent)
		parent.subtests = append(parent.subtests, added)
	}
	return added
}

// add adds the results of a seed.
func (t *test) add(a *attempt) {
	t.seeds++
	t.addDisarming(a)
	for _, o := range a.runs {
		for _, s := range o.tests.all[1:] {
			t.tallyOf(s)
		}
		t.reachedOutside = t.reachedOutside || o.tests.reachedOutside || o.End == solo.Unsupported
		if i := slices.IndexFunc(o.Children, func(c solo.Child) bool { return c.IsPrebuilt }); i >= 0 {
			t.prebuilt = path.Base(o.Children[i].Path)
		}
		if o.End == solo.Exhausted {
			t.exhausted++
		}
	}
	var order []*tally
	findings := map[*tally][]*finding{}
	for _, f := range a.findings {
		sum := t.tallyOf(f.test)
		if findings[sum] == nil {
			order = append(order, sum)
		}
		findings[sum] = append(findings[sum], f)
	}
	for _, sum := range order {
		sum.add(findings[sum])
		t.hasFailed = t.hasFailed || sum.failedSeeds > 0
		if sum.hangs == maxHangs || sum.unsupported == maxHangs && sum.seeds == maxHangs {
			t.retire(sum)
		}
	}
	if t.exhausted >= maxExhausted {
		t.stopped.Store(true)
	}
}

// addOfVariant adds a finding of a case's variant. It does not count as a seed.
func (t *test) addOfVariant(f *finding) {
	sum := t.tallyOf(f.test)
	if !f.status.isFailure() {
		sum.first[f.status] = cmp.Or(sum.first[f.status], f)
		return
	}
	t.hasFailed = true
	sum.addFailure(f, 0)
}

// retire gives a test or subtest no more seeds.
func (t *test) retire(sum *tally) {
	sum.retired = true
	if sum.name == t.name {
		t.stopped.Store(true)
		return
	}
	names := []string{sum.name}
	if before := t.retired.Load(); before != nil {
		names = slices.Concat(*before, names)
	}
	t.retired.Store(&names)
}

// add adds the findings of one seed.
func (t *tally) add(findings []*finding) {
	endsBy := func(ends ...solo.End) bool {
		return slices.ContainsFunc(findings, func(f *finding) bool {
			return f.blamed && slices.Contains(ends, f.run.End)
		})
	}
	if endsBy(solo.TimedOut, solo.Exhausted) {
		t.hangs++
	}
	if endsBy(solo.Unsupported) {
		t.unsupported++
	}
	worst := slices.MaxFunc(findings, func(a, b *finding) int { return cmp.Compare(a.status, b.status) })
	undelayed := worst.run.config.LongestDelay() == 0
	t.seeds++
	if undelayed {
		t.undelayed++
	}
	if worst.status == passed {
		t.passedSeeds++
	}
	if !worst.status.isFailure() {
		t.first[worst.status] = cmp.Or(t.first[worst.status], worst)
		return
	}
	t.failedSeeds++
	if undelayed {
		t.undelayedFailures++
	}
	if len(t.named) < namedSeeds {
		t.named = append(t.named, worst.run.seed)
	}
	for i, f := range findings {
		if !f.status.isFailure() {
			continue
		}
		first := slices.IndexFunc(findings[:i], f.isLike)
		if first < 0 {
			t.addFailure(f, 1)
		} else if findings[first].message != f.message {
			t.addFailure(f, 0)
		}
	}
}

func (t *tally) addFailure(f *finding, seeds int) {
	t.failedWithoutGap = t.failedWithoutGap || !f.mayNeedGap()
	t.failures = addFailure(t.failures, f, seeds)
}

// addFailure adds f to a list, for the given number of seeds. A seed is a better example than a variant, which has
// none.
func addFailure(all []*failure, f *finding, seeds int) []*failure {
	i := slices.IndexFunc(all, func(other *failure) bool { return other.example.isLike(f) && other.status == f.status })
	if i < 0 {
		i = len(all)
		all = append(all, &failure{example: f, status: f.status})
	}
	all[i].hasOrdinaryStart = all[i].hasOrdinaryStart || f.run.hasOrdinaryStart()
	sum := all[i]
	if sum.seeds == 0 && seeds > 0 || f.compare(sum.example) < 0 {
		sum.example = f
	}
	sum.seeds += seeds
	sum.wordings.add(f, f.message)
	return all
}

// mayNeedGap reports whether the failure f may be the result of something that the host does not have.
func (f *finding) mayNeedGap() bool { return f.test.gap != nil && f.kind != dataRace && f.kind != leak }

// enoughSeeds is the number of seeds that must fail before a test counts as failing in every seed.
const enoughSeeds = 5

// alwaysFails reports whether t has failed in every seed, of which it had enough, or as many as its hangs allow.
func (t *tally) alwaysFails() bool {
	return t.failedSeeds == t.seeds && (t.seeds >= enoughSeeds || t.hangs == maxHangs)
}
