package scenarios

import (
	"slices"

	"schism/scenarios/internal/testconfig"
)

// CleanupTB has the methods of a test that [TellLast] needs. *testing.T has them.
type CleanupTB interface {
	TB
	Failed() bool
	Cleanup(func())
	Logf(format string, args ...any)
}

// WithScenarios names the scenarios whose cases [TellLast] replays for SCHISM_CASE, besides those in [All].
func WithScenarios(table ...*Scenario) Option { return func(c *testconfig.Config) { c.Table = table } }

// TellLast is for property tests that draw and run cases themselves; with rapid, package schism/scenarios/rapidtest
// does all of this. TellLast returns a function that the test must call with each failing case and its report. Once the
// test has failed, the last of these cases is shrunk, saved and printed as [Hunt] does it.
//
// TellLast obeys SCHISM_ARTIFACTS. With SCHISM_CASE it replays that case, and skips the rest of the test; a case of
// your own scenario needs [WithScenarios].
func TellLast(t CleanupTB, options ...Option) func(*Case, *Report) {
	t.Helper()
	h := &testHunt{t: t}
	h.Package = testconfig.CallingPackage()
	h.configure(options)
	if h.CaseFile != "" {
		h.replay(slices.Concat(h.Table, All))
		if t, ok := t.(skipper); ok {
			t.Skipf("%s has passed; with SCHISM_CASE no other cases are drawn", h.CaseFile)
		}
	}
	var last *Failure
	t.Cleanup(func() {
		if t.Failed() && last != nil {
			h.keep(last, testconfig.Trial{Case: last.first, Drawn: true})
			t.Logf("\n%s", last)
		}
	})
	return func(c *Case, r *Report) {
		last = &Failure{Report: r, Package: h.Package, Test: t.Name(), first: c,
			noReplay: !slices.Contains(h.Table, c.Scenario)}
	}
}
