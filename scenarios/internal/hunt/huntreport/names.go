package huntreport

import (
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
)

// nameOf returns the name of the run of f, or "" if its scenario and its seed repeat it.
func (r *HuntReport) nameOf(f *Finding) string {
	for _, run := range r.InTests {
		if run.Scenario == f.Scenario {
			run.Seed = f.Seed
			return run.String()
		}
	}
	for i := range r.Tallies {
		if s := r.Tallies[i].Scenario; harness.KeyOf(s) == f.Scenario {
			return NameIn(s, f)
		}
	}
	return ""
}

// NameIn returns the name of the run of f, which belongs to s, or "" if its scenario and its seed repeat it.
func NameIn(s *harness.Scenario, f *Finding) string {
	s = harness.WithLine(s, f.Line)
	if f.Without != "" {
		kinds, _ := classify.ParseKinds(f.Without) // a hunt has written them
		s = harness.Without(s, kinds)
	}
	if harness.ChangesOf(s).Flags() == nil {
		return ""
	}
	return harness.NameOfSeed(s, f.Seed)
}
