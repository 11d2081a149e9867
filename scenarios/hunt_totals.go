package scenarios

import (
	"slices"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/inflight"
	"schism/scenarios/internal/hunt"
	"schism/scenarios/internal/observe/cover"
	"schism/scenarios/internal/result"
)

// scenarioRun is the result of a run in a call of [HuntAll].
type scenarioRun struct {
	// report is kept only until the hunt has decided on the run. Its hits are packed then.
	report  *Report
	hits    []harness.PackedHit
	finding *Finding
	sum     *HuntSummary
	code    *cover.Profile
	// faults is set only for a run with a finding.
	faults result.Faults
}

// newScenarioRun returns the result of the run r, whose finding is f or nil.
func newScenarioRun(r *Report, f *Finding) *scenarioRun {
	run := &scenarioRun{report: r, finding: f, sum: summaryOf(r, r.Seed, f), code: harness.ProfileOf(r)}
	if f != nil {
		run.faults = faultsOf(r)
	}
	return run
}

// huntTotals adds up the runs of a call of [HuntAll]. It keeps 8 bytes of each valid run, in eventsPerRun.
type huntTotals struct {
	all []*Scenario
	o   *HuntOptions
	// soFar holds the results of all runs that were made, for HuntOptions.Progress.
	soFar HuntReport

	// sums and spent have an element for each scenario.
	sums  []HuntSummary
	spent []time.Duration

	// sampled holds the faults of the samples, for each finding without its seed.
	samples []sample
	sampled map[Finding][]result.Faults

	findings     []Finding
	eventsPerRun []float64
	kinds        harness.FaultKinds
	covered      harness.Coverage
	code         CodeCoverage
}

// decide reduces a run to the parts that are counted, and returns its effect on the hunt.
func (t *huntTotals) decide(result *hunt.Result[*scenarioRun]) hunt.Decision {
	r := result.Value.report
	if result.Differs {
		differs := &Finding{Scenario: r.Scenario.Name, Seed: r.Seed, ID: harness.NotDeterministic}
		result.Value = newScenarioRun(r, differs)
	}
	run := result.Value
	run.hits = t.kinds.Pack(r.Hits)
	run.report = nil
	if t.o.Progress != nil {
		t.soFar.count(run.sum)
	}
	f := run.finding
	switch {
	case f == nil || f.Known:
		return hunt.Continue
	case f.Expected:
		return hunt.EndEntry
	}
	inflight.Found(inflight.Run{Scenario: f.Scenario, Seed: f.Seed, Violation: f.ID})
	if f.Unknown() || t.o.KeepGoing {
		return hunt.Continue
	}
	return hunt.EndHunt
}

func (t *huntTotals) count(result *hunt.Result[*scenarioRun]) {
	run := result.Value
	t.sums[result.Entry].Add(run.sum)
	t.spent[result.Entry] += result.Spent
	t.eventsPerRun = append(t.eventsPerRun, float64(run.sum.Events))
	t.covered.Count(&t.kinds, t.all[result.Entry], run.hits)
	t.code.profile.Add(run.code)
	if run.finding != nil {
		t.findings = append(t.findings, *run.finding)
		t.addSample(sample{*run.finding, run.faults})
	}
}

// firstSamples is the number of the first failing runs of each scenario and violation that are samples in any case.
const firstSamples = 32

// addSample adds a failing run to the samples, if it is among the first of its kind or has a new set of faults.
func (t *huntTotals) addSample(s sample) {
	if s.Known || s.Expected {
		return
	}
	group := s.Finding
	group.Seed = 0
	if faults := t.sampled[group]; len(faults) < firstSamples || !slices.Contains(faults, s.Faults) {
		t.sampled[group] = append(faults, s.Faults)
		t.samples = append(t.samples, s)
	}
}

// report returns the report of the hunt. That of a shard leaves out the scenarios without a seed in it.
func (t *huntTotals) report(outcome hunt.Outcome) *HuntReport {
	var own []*Scenario
	var sums []HuntSummary
	var indexes []int
	for i, s := range t.all {
		if t.o.Shard.Of <= 1 || outcome.Seeds[i].Count > 0 {
			own = append(own, s)
			sums = append(sums, t.sums[i])
			indexes = append(indexes, i)
		}
	}
	r := reportOf(own, sums, MergeOptions{ExpectMutants: t.o.ExpectMutants, Interrupted: outcome.Interrupted,
		Stopped: outcome.Stopped || outcome.Err != nil, Findings: t.findings})
	r.Wall = outcome.Wall
	r.EventsPerRun = t.eventsPerRun
	r.Samples = t.samples
	r.TrialError = outcome.Err
	for place, i := range indexes {
		tally := &r.Tallies[place]
		if outcome.Err != nil && i == outcome.Failed {
			tally.NoVerdict = outcome.Err.Error()
		}
		if tally.Runs > 0 {
			tally.Seeds = t.rangeOf(outcome.Seeds[i]).Begin(tally.Runs)
			tally.Spent = t.spent[i]
		}
	}
	if t.o.Coverage {
		r.Coverage = t.covered.Table(own)
	}
	if t.o.CodeCoverage {
		r.Code = &t.code
	}
	return r
}

// rangeOf returns the seeds of a scenario as a range. Those that no shard has divided are as the caller wrote them.
func (t *huntTotals) rangeOf(s hunt.Seeds) Seeds {
	if s.Step == seriesOf(t.o.Seeds).Step {
		return t.o.Seeds
	}
	return Seeds{First: s.First, Last: s.At(s.Count - 1), Step: s.Step}
}
