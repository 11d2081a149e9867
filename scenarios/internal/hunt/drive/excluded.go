package drive

import (
	"path"
	"slices"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/failure/unclaimed"
	"schism/scenarios/internal/plans/usual"
	"schism/sim"
)

// The files excluded*.go fit an earlier failure to today's test. A first test often asks for more than the system
// offers, such as an operation that it lacks. Once the user has corrected that, the failure must not fail ci any more.
// But an open bug must, so an input is excluded only if all of these hold:
//
//  1. The run that the test has drawn had it. The shrinker makes inputs that no test draws, such as a cluster of one.
//  2. Today's test states a bound that the input exceeds. That new runs lack it is not enough, since it may be rare.
//  3. No sample of today's runs has it. A test can exceed its own bounds, for example with a ServiceOf.Op of its own.
//
// The case then runs without that input, so a bug that never needed it still shows.

// samples is the number of today's runs that are set up before an input counts as excluded.
const samples = 64

// todaysTest compares a failure with the scenario that has its name today.
type todaysTest struct {
	*harness.Scenario
	// sizes is the System.Sizes of the whole test.
	sizes []int
	// drawn is the failing run before it was shrunk.
	drawn *harness.Case
	// former describes the settings of the test at that time. It is zero in the records of older releases.
	former offers
	// sampled holds the samples that were needed so far.
	sampled []sample
}

// sample holds the results of [harness.SampleOf].
type sample struct {
	workload harness.Workload
	offered  map[string][]string
}

// fitter removes the excluded inputs of one kind from a case. It returns their names, such as `the fault "crash n1"`.
type fitter func(c *harness.Case) (excluded []string)

// fitToTest removes the inputs that today's test excludes from the case of r and from its original. It returns the
// names of those that the case itself has had.
func (d *driver) fitToTest(c *harness.Case, r *reported) (excluded []string) {
	s, err := d.table.Find(c.Scenario.Name)
	if err != nil {
		return nil
	}
	drawn, isKnown := d.drawnRun(c, r)
	t := &todaysTest{Scenario: s, sizes: d.sizesOf(s), drawn: drawn, former: r.offers}

	// Only an upgrade changes a built-in scenario, apart from the user's script.
	fitters := []fitter{t.faultFitter(r.Assumes)}
	switch {
	case !isKnown:
		added := harness.AssumptionsOf(s) &^ r.Assumes
		fitters = []fitter{func(c *harness.Case) []string { return unclaimed.Remove(c, added) }}
	case !usual.IsBuiltIn(s):
		fitters = append(fitters, t.fitServers, t.fitBaseline, t.fitSettings, t.workloadFitter())
	}
	for _, fit := range fitters {
		excluded = append(excluded, fit(c)...)
		for _, original := range harness.RunsOf(c)[1:] {
			fit(original)
		}
	}
	t.extendKnown(c)
	return excluded
}

// originalOf returns the run from which a case was shrunk, or else the case.
func originalOf(c *harness.Case) *harness.Case {
	runs := harness.RunsOf(c)
	return runs[len(runs)-1]
}

// drawnRun returns a copy of the run that the test has drawn for c, the case of r. isKnown is false if it is lost.
func (d *driver) drawnRun(c *harness.Case, r *reported) (drawn *harness.Case, isKnown bool) {
	if r.DrawnIn == "" {
		return caseedit.Inputs(originalOf(c)), true
	}
	first, err := d.table.ReadCase(path.Join(path.Dir(r.file), r.DrawnIn))
	if err != nil {
		return caseedit.Inputs(c), false
	}
	return caseedit.Inputs(originalOf(first)), true
}

// sizesOf returns the System.Sizes of the test of s. The default scenario small has only the smallest of them, which
// falls if the user adds a size.
func (d *driver) sizesOf(s *harness.Scenario) []int {
	if harness.ToolsOf(s).IsDefault && path.Base(s.Name) == "small" {
		calm, err := d.table.Find(path.Dir(s.Name) + "/calm")
		if err != nil {
			return nil
		}
		return calm.System.Sizes
	}
	return s.System.Sizes
}

// seed returns the seed of the i-th sample. The first is that of the failure, so a test that has not changed excludes
// nothing.
func (t *todaysTest) seed(i int) uint64 { return t.drawn.Seed + uint64(i) }

// anySample reports whether a sample of today's runs satisfies has.
func (t *todaysTest) anySample(has func(sample) bool) bool {
	for i := range samples {
		if i == len(t.sampled) {
			workload, offered := harness.SampleOf(t.Scenario, t.drawn, t.seed(i))
			t.sampled = append(t.sampled, sample{workload, offered})
		}
		if has(t.sampled[i]) {
			return true
		}
	}
	return false
}

// isUsersOwn reports whether the user has described the scenario. An upgrade may change any other.
func (t *todaysTest) isUsersOwn() bool {
	return !harness.ToolsOf(t.Scenario).IsDefault && !usual.IsBuiltIn(t.Scenario)
}

// listedSizes returns the numbers of servers that the test names for the scenario, in ascending order.
func (t *todaysTest) listedSizes() []int {
	return slices.Sorted(slices.Values(slices.Concat(t.sizes, harness.ChangesOf(t.Scenario).Sizes, []int{t.Servers})))
}

// fitServers gives a case the next larger number of servers that the test lists, or else the largest. Without
// System.Sizes, a system may run on any number up to that of its scenario.
func (t *todaysTest) fitServers(c *harness.Case) []string {
	listed := t.listedSizes()
	at, isListed := slices.BinarySearch(listed, c.Servers)
	isTooLarge := at == len(listed) && (t.isUsersOwn() || harness.ChangesOf(t.Scenario).Sizes != nil)
	if isListed || len(t.sizes) == 0 && !isTooLarge {
		return nil
	}

	return []string{unclaimed.Resize(c, listed[min(at, len(listed)-1)])}
}

// extendKnown lets a known finding for the number of servers of the drawn run match the case c, which the shrinker may
// have given fewer. If the test itself draws that smaller number, the finding does not cover the test, and stays.
func (t *todaysTest) extendKnown(c *harness.Case) {
	isOfDrawnSize := func(k harness.KnownFinding) bool { return k.Servers == t.drawn.Servers }
	if slices.Contains(t.listedSizes(), c.Servers) || !slices.ContainsFunc(c.Scenario.Known, isOfDrawnSize) {
		return
	}

	s := *c.Scenario
	s.Known = slices.Clone(s.Known)
	for i := range s.Known {
		if isOfDrawnSize(s.Known[i]) {
			s.Known[i].Servers = 0
		}
	}
	c.Scenario = &s
}

// fitBaseline gives a case the links or the disks that its scenario has while there are no faults, if those of the
// case misbehave in a way that today's do not. For example, they lose messages.
func (t *todaysTest) fitBaseline(c *harness.Case) (excluded []string) {
	if !t.isUsersOwn() {
		return nil
	}
	links := func(l sim.Link) nemesis.Takes { return nemesis.SetLinks{Link: l}.Takes() }
	disks := func(d sim.DiskProfile) nemesis.Takes { return nemesis.SetDisk{Disk: d}.Takes() }

	if links(c.Network)&links(t.drawn.Network)&^links(t.Network) != 0 {
		c.Network = t.Network
		excluded = append(excluded, "its former Scenario.Network")
	}
	if disks(c.Disk)&disks(t.drawn.Disk)&^disks(t.Disk) != 0 {
		c.Disk = t.Disk
		excluded = append(excluded, "its former Scenario.Disk")
	}
	return excluded
}
