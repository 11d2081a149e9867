package drive

import (
	"context"
	"slices"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/hunt"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/hunt/triage"
)

// huntTotals adds up the runs of a call of [HuntAll]. It keeps 8 bytes of each valid run, in eventsPerRun.
type huntTotals struct {
	all []*harness.Scenario
	o   *HuntOptions
	// soFar holds the results of all runs that were made, for HuntOptions.Progress.
	soFar huntreport.HuntReport
	// hasAborted is set once a run was aborted.
	hasAborted bool
	// offered is the number of the samples that pause has seen, and pausedFor lists the kinds that it has taken.
	offered   int
	pausedFor []result.Kind

	// sums and spent have an element for each scenario.
	sums  []huntreport.HuntSummary
	spent []time.Duration

	// sampled holds the faults of the samples, for each finding without its seed.
	samples []huntreport.Sample
	sampled map[huntreport.Finding][]result.Faults

	findings     []huntreport.Finding
	eventsPerRun []float64
	kinds        harness.FaultKinds
	covered      harness.Coverage
	code         huntreport.CodeCoverage
}

// run makes the runs of the sweeps, and then those of the other scenarios.
func (t *huntTotals) run(ctx context.Context) hunt.Outcome {
	outcome := hunt.Outcome{Seeds: make([]hunt.Seeds, len(t.all))}
	var others []*harness.Scenario
	var swept, places []int
	for i, s := range t.all {
		outcome.Seeds[i] = SeriesOf(t.o.Seeds)
		if harness.IsSwept(s) {
			swept = append(swept, i)
		} else {
			others = append(others, s)
			places = append(places, i)
		}
	}
	t.sweepAll(ctx, swept, &outcome)
	if others == nil || outcome.Stopped || outcome.Err != nil || outcome.Interrupted && ctx.Err() != nil {
		return outcome
	}

	last := t.newHunt(t.o.entries(ctx, others), places, &outcome).Run(ctx)
	addOutcome(&outcome, last)
	outcome.Err, outcome.Failed = last.Err, places[last.Failed]
	for i, place := range places {
		outcome.Seeds[place] = last.Seeds[i]
	}
	return outcome
}

// newHunt returns the hunt for the entries, whose scenarios have the given places in t.all. soFar is the outcome of the
// earlier ones.
func (t *huntTotals) newHunt(entries []hunt.Entry[*scenarioRun], places []int,
	soFar *hunt.Outcome) *hunt.Hunt[*scenarioRun] {
	o := t.o
	h := &hunt.Hunt[*scenarioRun]{Entries: entries, Seeds: SeriesOf(o.Seeds), Shard: hunt.Shard(o.Shard),
		Workers: o.Workers, SharesTime: o.ShareTime, HasOvertime: o.isOfCI(), Finish: finishRun, Decide: t.decide}
	h.Count = func(r *hunt.Result[*scenarioRun]) { t.count(places[r.Entry], r) }
	if o.Time > 0 {
		h.Time = max(1, o.Time-soFar.Wall)
	}
	if o.Progress != nil {
		h.Progress = func(done, all int) { o.Progress(done, all, &t.soFar) }
	}
	if o.onFailure != nil {
		h.Pause = t.pause
	}
	return h
}

// decide reduces a run to the parts that are counted, and returns its effect on the hunt.
func (t *huntTotals) decide(result *hunt.Result[*scenarioRun]) hunt.Decision {
	r := result.Value.report
	t.hasAborted = t.hasAborted || isAborted(r)
	run := result.Value
	run.hits = t.kinds.Pack(r.Hits)
	if t.o.test != nil && run.finding != nil && !run.finding.Known && !run.finding.Expected {
		return hunt.EndHunt
	}
	run.report = nil
	if t.o.Progress != nil {
		huntreport.CountSummary(&t.soFar, run.sum)
	}
	f := run.finding
	switch {
	case f == nil || f.Known:
		return hunt.Continue
	case f.Expected:
		return hunt.EndEntry
	case t.o.steering.givesUp():
		return hunt.EndHunt
	}
	// If the very first run of a hunt is aborted, all others would likely be aborted too, each after a long time.
	isHopeless := isAborted(r) && len(t.all) == 1 && r.Seed == t.o.Seeds.First
	if f.Unknown() && !isHopeless || t.o.KeepGoing {
		return hunt.Continue
	}
	return hunt.EndHunt
}

func (t *huntTotals) count(index int, result *hunt.Result[*scenarioRun]) {
	run := result.Value
	if test := t.o.test; test != nil && result.Differs {
		test.Differing = run.finding
		return
	} else if test != nil && run.report != nil {
		test.Failed = run.report
	}
	t.sums[index].Add(run.sum)
	t.spent[index] += result.Spent
	if t.o.netTimes != nil {
		t.o.netTimes[harness.KeyOf(t.all[index])] += run.spent
	}
	t.eventsPerRun = append(t.eventsPerRun, float64(run.sum.Events))
	t.covered.Count(&t.kinds, t.all[index], run.hits)
	huntreport.AddProfile(&t.code, run.code)
	t.o.steering.count(run)
	if run.finding != nil && !run.isPresumed {
		t.findings = append(t.findings, *run.finding)
		t.addSample(huntreport.Sample{Finding: *run.finding, Faults: run.faults, Violations: run.violations})
		if t.o.runTimes != nil {
			t.o.runTimes[triage.RunKey{Scenario: run.finding.Scenario, Seed: run.finding.Seed}] = run.spent
		}
	}
}

// pause implements hunt.Hunt.Pause. It looks only at counted runs, so that the first failure does not depend on the
// workers. A run that is not deterministic can be neither shrunk nor saved, so it is not worth a pause.
func (t *huntTotals) pause() (work func()) {
	for ; t.offered < len(t.samples) && len(t.pausedFor) < triage.MaxFindings; t.offered++ {
		s := t.samples[t.offered]
		kind := huntreport.KindOfFinding(&s.Finding)
		if !s.Unknown() && s.ID != harness.NotDeterministic && !slices.Contains(t.pausedFor, kind) {
			t.pausedFor = append(t.pausedFor, kind)
			return func() { t.o.onFailure(t.all[huntreport.Places(t.all)[s.Scenario]], s) }
		}
	}
	return nil
}

// firstSamples is the number of the first failing runs of each scenario and violation that are samples in any case.
const firstSamples = 32

// addSample adds a failing run to the samples, if it is among the first of its kind or has a new set of faults.
func (t *huntTotals) addSample(s huntreport.Sample) {
	if s.Known || s.Expected {
		return
	}
	group := s.Finding
	group.Seed = 0
	group.Line = ""
	group.Flags = ""
	if faults := t.sampled[group]; len(faults) < firstSamples || !slices.Contains(faults, s.Faults) {
		t.sampled[group] = append(faults, s.Faults)
		t.samples = append(t.samples, s)
	}
}

// report returns the report of the hunt. That of a shard leaves out the scenarios without a seed in it.
func (t *huntTotals) report(outcome hunt.Outcome) *huntreport.HuntReport {
	var own []*harness.Scenario
	var sums []huntreport.HuntSummary
	var indexes []int
	if outcome.Err != nil {
		t.sums[outcome.Failed].Trial = outcome.Err.Error()
	}
	for i, s := range t.all {
		t.sums[i].Unrun = t.countUnrun(i, outcome.Seeds[i])
		if t.o.Shard.Of <= 1 || outcome.Seeds[i].Count > 0 || t.sums[i].Trial != "" {
			own = append(own, s)
			sums = append(sums, t.sums[i])
			indexes = append(indexes, i)
		}
	}
	r := huntreport.ReportOf(own, sums,
		huntreport.MergeOptions{ExpectMutants: t.o.ExpectMutants, Interrupted: outcome.Interrupted,
			Stopped: outcome.Stopped || outcome.Err != nil, Findings: t.findings})
	r.Wall = outcome.Wall
	r.EventsPerRun = t.eventsPerRun
	r.Samples = t.samples
	r.IsShard = t.o.Shard.Of > 1
	r.TrialError = outcome.Err // the summary has only its text
	for place, i := range indexes {
		tally := &r.Tallies[place]
		tally.Spent = t.spent[i]
		// Otherwise it keeps the smallest range with all its seeds.
		if tally.Runs > 0 && t.o.reseed(t.all[i]) == nil && !harness.IsSwept(t.all[i]) {
			tally.Seeds = t.rangeOf(outcome.Seeds[i]).Begin(tally.Runs)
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

// countUnrun returns the number of the planned seeds that the scenario with an index has not run. A planted bug that
// was found needs no further seeds.
func (t *huntTotals) countUnrun(index int, planned hunt.Seeds) int {
	sum := &t.sums[index]
	switch {
	case harness.IsSwept(t.all[index]):
		return planned.Count - len(sum.Sweeps)
	case slices.ContainsFunc(sum.Groups, func(g huntreport.FindingGroup) bool { return g.Best.Expected }):
		return 0
	}
	return planned.Count - sum.Runs
}

// rangeOf returns the seeds of a scenario as a range. Those that no shard has divided are as the caller wrote them.
func (t *huntTotals) rangeOf(s hunt.Seeds) harness.Seeds {
	if s.Step == SeriesOf(t.o.Seeds).Step {
		return t.o.Seeds
	}
	return harness.Seeds{First: s.First, Last: s.At(s.Count - 1), Step: s.Step}
}
