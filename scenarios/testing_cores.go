package scenarios

import (
	"context"
	"slices"

	"schism/scenarios/internal/testconfig"
)

// WithAllCores makes a hunt use all processors, as limited by GOMAXPROCS. Its results stay the same: the lowest failing
// seed is reported, and only the runs up to it are counted. Runs must not share variables. Hunts that draw their cases
// from a generator ignore this option.
func WithAllCores() Option { return func(c *testconfig.Config) { c.AllCores = true } }

// runOnAllCores is runSeeds for [WithAllCores].
func (h *testHunt) runOnAllCores() {
	h.t.Helper()
	r := HuntAll(context.Background(), Table{h.s}, HuntOptions{Seeds: h.Seeds, Time: h.Time,
		CodeCoverage: h.code != nil, stopAtUnknown: true})
	h.sum, h.code = r.Summaries[0], r.Code
	h.known = slices.DeleteFunc(slices.Clone(r.Findings), func(f Finding) bool { return !f.Known })
	switch i := slices.IndexFunc(r.Findings, func(f Finding) bool { return !f.Known }); {
	case i >= 0:
		h.report = func() string { return h.failureAgain(r.Findings[i]) }
	case r.Interrupted:
		logf(h.t, "the time limit has ended the hunt after %d of %d seeds", r.Runs, h.Seeds.Count())
	default:
		h.complete = true
	}
}

// failureAgain repeats the run of a finding, since workers keep no reports, and returns the message about it.
func (h *testHunt) failureAgain(f Finding) string {
	trial := testconfig.Trial{Seed: f.Seed}
	if r := h.runner.Run(f.Seed, Options{}); r.ID() == f.ID {
		return h.failure(trial, r)
	}
	c := h.caseOf(trial)
	return (&Unrepeatable{Run: c.Name(), Text: c.Divergence()}).Error()
}
