package huntreport

import (
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/observe/writegap"
)

// mostCompared is the number of scenarios up to which the outages of an experiment are its answer. A hunt of more, such
// as one with the race detector, looks for findings, which these figures would bury.
const mostCompared = 3

// bars is the number of the bars of a histogram.
const bars = 16

// distributions returns the charts of the outages and of the latencies, if several runs have measured them.
func (r *HuntReport) distributions() (charts []result.Chart) {
	for _, kind := range []struct {
		title string
		of    func(*writegap.Tally) writegap.Distribution
	}{
		{"outage of a run", func(t *writegap.Tally) writegap.Distribution { return t.Outage }},
		{"latency of a write", func(t *writegap.Tally) writegap.Distribution { return t.Latency }},
	} {
		chart := result.Chart{Title: kind.title, IsDetail: len(r.Summaries) > mostCompared}
		var counts []writegap.Histogram
		for i := range r.Summaries {
			s := &r.Summaries[i]
			if d := kind.of(&s.WriteGaps); s.WriteGaps.Runs > 1 && d.Counts != nil {
				chart.Rows = append(chart.Rows, result.ChartRow{Scenario: s.Scenario, Median: d.Median, P90: d.P90,
					Worst: d.Worst, Seed: d.Seed})
				chart.End = max(chart.End, d.Worst)
				counts = append(counts, d.Counts)
			}
		}

		for i, h := range counts { // all rows share one axis
			chart.Rows[i].Bars = h.Bars(bars, chart.End)
		}
		if chart.Rows != nil {
			charts = append(charts, chart)
		}
	}
	return charts
}
