package drive

import (
	"math"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/edition"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/plans/usual"
	"schism/sim"
	"schism/sim/printable"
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
	t := &todaysTest{Scenario: s, sizes: d.sizesOf(s), drawn: caseedit.Inputs(c)}
	cases := []*harness.Case{c}
	if c.Guard != nil && c.Guard.Original != nil {
		t.drawn = caseedit.Inputs(c.Guard.Original)
		cases = append(cases, c.Guard.Original)
	}

	fitters := []fitter{t.faultFitter(r.Assumes)}
	if !usual.IsBuiltIn(s) { // only an upgrade changes the rest of a built-in scenario
		fitters = append(fitters, t.fitServers, t.fitBaseline, t.fitSettings, t.workloadFitter())
	}
	for _, fit := range fitters {
		excluded = append(excluded, fit(c)...)
		for _, original := range cases[1:] {
			fit(original)
		}
	}
	t.extendKnown(c)
	return excluded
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

	excluded := "its size of " + printable.Count(c.Servers, "server")
	c.Servers = listed[min(at, len(listed)-1)]
	c.Interruptions = nil
	names := c.Names()
	c.Schedule = slices.DeleteFunc(c.Schedule, func(e nemesis.Entry) bool {
		return names.Check(nemesis.Schedule{e}) != nil
	})
	return []string{excluded}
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

// fitSettings gives each setting of a case whose value is no longer drawn the nearest value that is.
func (t *todaysTest) fitSettings(c *harness.Case) (excluded []string) {
	for _, drawn := range t.drawn.Settings {
		offered := t.replacementsOf(drawn)
		nearest, isOutside := nearestValue(drawn.Value, offered)
		if !isOutside {
			continue
		}

		// A case lists the interruptions that such a setting has caused, and then has them whatever its value is.
		amount, _, isAmount := parseAmount(nearest)
		endsInterruptions := isAmount && amount == 0 && len(c.Interruptions) > 0 &&
			slices.Contains(t.System.Protocol.Deployment.Timing.Goroutines, drawn.Name)
		if endsInterruptions {
			c.Interruptions = nil
		}
		at := slices.IndexFunc(c.Settings, func(s harness.Setting) bool { return s.String() == drawn.String() })
		if at >= 0 {
			c.Settings[at].Value = nearest
		}
		if at >= 0 || endsInterruptions {
			excluded = append(excluded, "its setting "+printable.Excerpt(drawn.String()))
		}
	}
	return excluded
}

// replacementsOf returns the values that today's runs draw for a setting. It returns nil if they include its own, or if
// schism and not the user has chosen them.
func (t *todaysTest) replacementsOf(s harness.Setting) (offered []string) {
	deployment := &t.System.Protocol.Deployment
	_, isRecorded := recorded.Find(s.Name)
	isOfEdition := slices.ContainsFunc(edition.Table, func(r edition.Row) bool { return r.Change.Setting() == s.Name })
	isUsers := !isRecorded && !isOfEdition
	if deployment.Settings != nil { // the other settings of whole programs are those of the host
		isUsers = deployment.Settings[s.Name] != nil || slices.Contains(deployment.Narrowed, s.Name)
	}

	isOffered := func(one sample) bool {
		offered = append(offered, one.offered[s.Name]...)
		return slices.Contains(one.offered[s.Name], s.Value)
	}
	if !isUsers || t.anySample(isOffered) {
		return nil
	}
	return offered
}

// nearestValue returns the one of the offered values that is nearest to a value which they lack. An amount between two
// of them is not outside, since a test that has replaced 50ms by 20ms and 300ms asks for no less than before.
func nearestValue(value string, offered []string) (nearest string, isOutside bool) {
	if len(offered) == 0 {
		return "", false
	}
	amount, unit, isAmount := parseAmount(value)
	if !isAmount {
		return offered[0], true
	}

	var hasLess, hasMore bool
	distance := math.Inf(1)
	for _, text := range offered {
		other, otherUnit, _ := parseAmount(text)
		if otherUnit != unit && other != 0 && amount != 0 { // 4KiB and 1MiB cannot be compared here
			return "", false
		}
		hasLess = hasLess || other <= amount
		hasMore = hasMore || other >= amount
		if math.Abs(other-amount) < distance {
			distance = math.Abs(other - amount)
			nearest = text
		}
	}
	return nearest, !hasLess || !hasMore
}

// parseAmount reads a duration, or a number with any unit.
func parseAmount(text string) (amount float64, unit string, isAmount bool) {
	if d, err := time.ParseDuration(text); err == nil {
		return float64(d), "ns", true
	}
	unit = strings.TrimLeft(text, "+-.0123456789")
	amount, err := strconv.ParseFloat(strings.TrimSuffix(text, unit), 64)
	return amount, unit, err == nil
}
