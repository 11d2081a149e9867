package unclaimed

import (
	"slices"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/sim/printable"
)

// Resize gives c another number of servers, and removes the faults that name a missing one. It returns the name of the
// input that c has lost.
func Resize(c *harness.Case, servers int) (excluded string) {
	excluded = "its size of " + printable.Count(c.Servers, "server")
	c.Servers = servers
	c.Interruptions = nil

	names := c.Names()
	c.Schedule = slices.DeleteFunc(slices.Clone(c.Schedule), func(e nemesis.Entry) bool {
		return names.Check(nemesis.Schedule{e}) != nil
	})
	return excluded
}

// IsTooLarge reports whether a run of c has more servers than its test now lists.
func IsTooLarge(c *harness.Case) bool {
	isTooLarge := func(run *harness.Case) bool { return harness.ListedServers(run) < run.Servers }
	return slices.ContainsFunc(harness.RunsOf(c), isTooLarge)
}

// FitSize returns a copy of the regression case c that has no more servers than its test now lists.
func FitSize(c *harness.Case) *harness.Case {
	fitted, _ := fit(c, 0)
	return fitted
}

// resizeRuns is FitSize in place. It returns a name for the size that c has lost, or nil.
func resizeRuns(c *harness.Case) (removed []string) {
	for _, run := range slices.Backward(harness.RunsOf(c)) {
		if harness.ListedServers(run) < run.Servers {
			removed = []string{Resize(run, harness.ListedServers(run))}
		}
	}
	return removed
}
