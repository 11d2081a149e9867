package writegap

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Tally holds the distributions of several runs. Its size does not grow with their number.
type Tally struct {
	// Runs counts the runs that have a gap.
	Runs int `json:"runs"`
	// Least is the length of the longest gap in the best run.
	Least time.Duration `json:"least_ns"`
	// Worst is the longest gap of all, and Seed the lowest seed with its length.
	Worst Gap    `json:"worst"`
	Seed  uint64 `json:"seed,string"`
	// Timing is that of the run with this seed.
	Timing Timing `json:"timing,omitzero"`
	// Outage has the longest gap of each run, and Latency each write that Timing covers. Both are zero unless they
	// cover all runs, since older shards lack them.
	Outage  Distribution `json:"outage,omitzero"`
	Latency Distribution `json:"latency,omitzero"`
	// NoLeader has the Gap.NoLeader of each run that shows its leaders.
	NoLeader Distribution `json:"no_leader,omitzero"`
	// Tried counts the writes among which Latency has the successful ones. It is 0 in older shards.
	Tried int `json:"tried,omitempty"`
	// Bounded counts the runs with Gap.IsBound. CanBeSharpened is set if their clients could write steadily.
	Bounded        int  `json:"upper_bounds,omitempty"`
	CanBeSharpened bool `json:"can_be_sharpened,omitempty"`
}

// Distribution describes durations from several runs.
type Distribution struct {
	// Median and P90 follow from Counts, and so are within 1 % of the exact percentiles.
	Median time.Duration `json:"median_ns"`
	P90    time.Duration `json:"p90_ns"`
	// Worst is the longest duration, and Seed the lowest seed that has it.
	Worst  time.Duration `json:"worst_ns"`
	Seed   uint64        `json:"seed,string"`
	Counts Histogram     `json:"counts"`
}

// distributionOf returns the distribution of the durations of one run.
func distributionOf(seed uint64, durations ...time.Duration) (d Distribution) {
	if len(durations) > 0 {
		d.add(Distribution{Worst: slices.Max(durations), Seed: seed, Counts: HistogramOf(durations...)})
	}
	return d
}

func (d *Distribution) add(other Distribution) {
	if other.Counts == nil {
		return
	}
	if d.Counts == nil || cmp.Or(cmp.Compare(other.Worst, d.Worst), cmp.Compare(d.Seed, other.Seed)) > 0 {
		d.Worst = other.Worst
		d.Seed = other.Seed
	}
	d.Counts.Add(other.Counts)
	d.Median = min(d.Counts.Percentile(50), d.Worst)
	d.P90 = min(d.Counts.Percentile(90), d.Worst)
}

// TallyOf returns the tally of one run. Of the tried writes, the successful ones have the given latencies.
func TallyOf(seed uint64, g Gap, timing Timing, tried int, latencies []time.Duration) Tally {
	if g == (Gap{}) {
		return Tally{}
	}

	t := Tally{Runs: 1, Least: g.Length, Worst: g, Seed: seed, Timing: timing, Tried: tried,
		Outage: distributionOf(seed, g.Length), Latency: distributionOf(seed, latencies...)}
	if g.IsBound {
		t.Bounded = 1
	}
	if g.ShowsLeaders {
		t.NoLeader = distributionOf(seed, g.NoLeader)
	}
	return t
}

// Add adds other runs to t. Their order has no effect on the result.
func (t *Tally) Add(other Tally) {
	if other.Runs == 0 {
		return
	}
	if t.Runs == 0 || cmp.Or(cmp.Compare(other.Worst.Length, t.Worst.Length), cmp.Compare(t.Seed, other.Seed)) > 0 {
		t.Worst = other.Worst
		t.Seed = other.Seed
		t.Timing = other.Timing
	}
	if t.Runs == 0 || other.Least < t.Least {
		t.Least = other.Least
	}

	t.Runs += other.Runs
	t.Outage.add(other.Outage)
	t.Latency.add(other.Latency)
	t.NoLeader.add(other.NoLeader)
	t.Tried += other.Tried
	t.Bounded += other.Bounded
	t.CanBeSharpened = t.CanBeSharpened || other.CanBeSharpened
	if t.Outage.Counts.Count() != t.Runs {
		t.Outage = Distribution{}
		t.Latency = Distribution{}
	}
}

// String describes the worst run and the best one.
func (t Tally) String() string {
	text := fmt.Sprintf("%v (seed %d)", t.Worst, t.Seed)
	switch {
	case t.Runs > 1 && t.Least == Never:
		text += fmt.Sprintf("; it ended in none of %d runs", t.Runs)
	case t.Runs > 1:
		text += fmt.Sprintf("; %v in the best of %d runs", rounded(t.Least), t.Runs)
	}
	return text
}
