package huntreport

import (
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/observe/writegap"
	"schism/sim/printable"
)

// mostCompared is the number of scenarios up to which the outages of an experiment are its answer. A hunt of more, such
// as one with the race detector, looks for findings, which these figures would bury.
const mostCompared = 3

// bars is the number of the bars of a histogram.
const bars = 16

// comparesRows reports whether the hunt has several rows for one scenario.
func (r *HuntReport) comparesRows() bool {
	return slices.ContainsFunc(r.Tallies, func(t Tally) bool { return harness.ChangesOf(t.Scenario).Row != "" })
}

// chartKinds lists the charts of an experiment. Besides a distribution, a row has the count of what has no length.
var chartKinds = []struct {
	title, counted, meaning string
	of                      func(*writegap.Tally) (_ writegap.Distribution, count *int)
}{
	{"outage of a run", "never ended", "The outage of a run is its longest time between two answered writes of any " +
		"clients, from the first fault until the recovery, and at least its time without a leader that has a quorum.",
		func(t *writegap.Tally) (writegap.Distribution, *int) {
			return t.Outage, new(t.Outage.Counts[writegap.Never])
		}},
	{"time without a leader with quorum", "never ended", "This is the longest time in a run, from its first fault " +
		"on, in which no leader could reach a quorum.", func(t *writegap.Tally) (writegap.Distribution, *int) {
		return t.NoLeader, new(t.NoLeader.Counts[writegap.Never])
	}},
	{"latency of an answered write", "unanswered", "This covers the writes of all runs that were called during " +
		"a fault, or all writes of a row without faults.", func(t *writegap.Tally) (writegap.Distribution, *int) {
		if t.Tried == 0 {
			return t.Latency, nil
		}
		return t.Latency, new(t.Tried - t.Latency.Counts.Count())
	}},
}

// distributions returns the charts of an experiment, if it has several runs or rows.
func (r *HuntReport) distributions() (charts []result.Chart) {
	hasRows := r.comparesRows()
	for _, kind := range chartKinds {
		chart := result.Chart{Title: kind.title, Counted: kind.counted, Meaning: kind.meaning,
			IsDetail: len(r.Summaries) > mostCompared && !hasRows}
		var counts []writegap.Histogram
		hasFigure := false
		for i := range r.Summaries {
			s := &r.Summaries[i]
			if s.WriteGaps.Runs == 0 && harness.ChangesOf(r.Tallies[i].Scenario).IsZero() {
				continue
			}
			d, count := kind.of(&s.WriteGaps)
			if s.WriteGaps.Runs == 0 {
				count = nil
			}
			isMeasured := d.Counts != nil || count != nil && *count > 0
			hasFigure = hasFigure || isMeasured && (s.WriteGaps.Runs > 1 || hasRows)

			chart.Rows = append(chart.Rows, result.ChartRow{Scenario: s.Scenario, Median: d.Median, P90: d.P90,
				Worst: d.Worst, Seed: d.Seed, Count: count, IsEmpty: d.Counts == nil,
				IsOfScript: s.WriteGaps.Worst.IsOfScript})
			chart.Cover(d.Counts.Longest())
			counts = append(counts, d.Counts)
		}

		for i, h := range counts { // all rows share one axis
			chart.Rows[i].Bars = h.Bars(bars, chart.End)
		}
		if hasFigure {
			charts = append(charts, chart)
		}
	}
	return charts
}

// experiments returns the sizes, the settings and the faults that a user has chosen for each scenario or row.
func (r *HuntReport) experiments() (all []result.Row) {
	for _, t := range r.Tallies {
		changes := harness.ChangesOf(t.Scenario)
		if changes.IsZero() {
			continue
		}

		row := result.Row{Scenario: harness.KeyOf(t.Scenario), Faults: changes.Script.String()}
		if changes.Sizes != nil {
			row.Settings = append(row.Settings, changes.Sizes.InWords())
		} else if changes.Script != nil {
			row.Settings = append(row.Settings, printable.Count(t.Scenario.Servers, "server"))
		}
		for _, s := range changes.Settings {
			row.Settings = append(row.Settings, s.String())
		}
		all = append(all, row)
	}
	return all
}
