// Package timescale stretches schedules of faults for a system with long timeouts.
//
// The default plans suit a cluster that replaces its leader within two seconds. If a cluster needs six, most of their
// partitions end before it has noticed them. One factor, the time scale, therefore multiplies the times of the faults,
// the pauses and timeouts of the clients, and the default deadlines. The package makes no runs.
package timescale

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// factors lists the possible scales. They are far apart, so that a small change of a system seldom changes its scale.
var factors = []int{1, 2, 4, 8}

// baseFailover is the longest failover for which the plans need no stretching.
const baseFailover = 2 * time.Second

// Scale is the time scale of a system.
type Scale struct {
	Factor int
	// Reason says how the factor was found. It is "" if the system has nothing that could be measured.
	Reason string
	// Irreplaceable is a server after whose loss no write has succeeded, or 0. Reason then has the details.
	Irreplaceable sim.NodeID
	// IsUnmeasured is set if the measurement has seen no failover. Factor is then 1.
	IsUnmeasured bool
	// SparesFaults is set if a user's script fixes the times of the faults.
	SparesFaults bool
	// Err is set if the measurement was aborted. Factor is then 1, and no run of a seed has a verdict.
	Err error
}

// String returns the line for the summary of a hunt, or "" if s has no reason.
func (s Scale) String() string {
	switch {
	case s.Reason == "":
		return ""
	case s.Factor == 1:
		return "time scale 1: " + s.Reason
	case s.SparesFaults:
		return fmt.Sprintf("time scale %d: %s, so default deadlines are %[1]d times as long", s.Factor, s.Reason)
	}
	return fmt.Sprintf("time scale %d: %s, so faults, runs and default deadlines are %[1]d times as long", s.Factor,
		s.Reason)
}

// Clauses returns the clause for the sentence of a verdict, or none for a factor below 2. A bug can slow down a
// failover, and so stretch the very deadlines that would have shown it.
func Clauses(factor int) []string {
	if factor <= 1 {
		return nil
	}
	return []string{fmt.Sprintf("at time scale %d, default deadlines were %[1]d times as long", factor)}
}

// FactorFor returns the factor for a cluster that needs the given time to serve again after it has lost its leader.
func FactorFor(failover time.Duration) int {
	for _, factor := range factors {
		if failover <= baseFailover*time.Duration(factor) {
			return factor
		}
	}
	return slices.Max(factors)
}

// Parse reads a factor.
func Parse(text string) (int, error) {
	factor, err := strconv.Atoi(text)
	if err != nil || !slices.Contains(factors, factor) {
		return 1, fmt.Errorf("want 1, 2, 4 or 8, not %q", text)
	}
	return factor, nil
}

// reaction is the part of a wait for a mark or a state that is never stretched. A fault that follows an event so
// closely aims at a sync or at a few round trips, and these take no longer in a system with long timeouts.
const reaction = 200 * time.Millisecond

// Stretch returns a copy of a schedule whose times are multiplied by factor. Faults that wait for the same trigger keep
// their order, and all faults end by the multiplied time at which they have ended before.
func Stretch(schedule nemesis.Schedule, factor int) nemesis.Schedule {
	if factor <= 1 {
		return schedule
	}
	schedule = slices.Clone(schedule)
	for i := range schedule {
		e := &schedule[i]
		s := stretcher{factor: time.Duration(factor)}
		if e.When.Waits() {
			s.kept = reaction
		}
		e.When.After = s.length(e.When.After)
		e.When.Since *= s.factor
		e.Do = classify.WithInstants(classify.WithLengths(e.Do, s.length), s.instant)
	}
	return schedule
}

// stretcher stretches the times of one entry. It leaves the first part of each length, up to kept, as it is.
type stretcher struct{ factor, kept time.Duration }

func (s stretcher) length(d time.Duration) time.Duration {
	return d + (s.factor-1)*max(0, d-s.kept)
}

func (s stretcher) instant(at time.Duration) time.Duration { return at * s.factor }
