// Package leftover finds the faults that a schedule never undoes. The checks at the end of a run need a healthy
// cluster, so such a run has no verdict, and its user must learn which line to add.
package leftover

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// Candidates returns the faults of a schedule that no recovery at a fixed time follows. Other lines may undo them.
func Candidates(schedule nemesis.Schedule) (left nemesis.Schedule) {
	recovery := time.Duration(-1)
	for _, e := range schedule {
		switch e.Do.(type) {
		case nemesis.Recover, nemesis.Core:
			if !e.When.Waits() {
				recovery = max(recovery, e.When.After)
			}
		}
	}

	for _, e := range schedule {
		if e.When.Since+e.When.After >= recovery && e.Do.Takes() != 0 && classify.DurationOf(e.Do) == 0 {
			left = append(left, e)
		}
	}
	return left
}

// HasDrift reports whether one of the [Candidates] of a schedule makes a clock drift.
func HasDrift(schedule nemesis.Schedule) bool {
	return slices.ContainsFunc(Candidates(schedule), func(e nemesis.Entry) bool {
		fault, _ := classify.Fault(e.Do)
		_, isDrift := fault.(nemesis.Drift)
		return isDrift
	})
}

// Tracker is an observer that records which fault has put each node and each link into its present condition.
type Tracker struct {
	// DriftPPM is the drift with which a cluster still counts as healthy.
	DriftPPM int32
	// parts has an element for each result of conditions.
	parts []part
}

// part is a node or a link.
type part struct {
	condition sim.Condition
	// causes holds, for each condition, the event number of the fault that has led to it, or 0. A link that
	// is made lossy, cut and mended is impaired because of the first of these faults.
	causes [sim.Broken + 1]uint64
}

// Observe implements [sim.Observer].
func (t *Tracker) Observe(v sim.View, s *sim.StepInfo) error {
	v.Subscribe(t, sim.TopicRole) // with any topic, an observer also sees the faults
	if s.Event.Kind != sim.Faulted {
		return nil
	}

	now := conditions(v)
	if t.parts == nil {
		t.parts = make([]part, len(now))
	}
	for i, condition := range now {
		p := &t.parts[i]
		if condition > p.condition {
			p.causes[condition] = s.Seq
		}
		clear(p.causes[condition+1:])
		p.condition = condition
	}
	return nil
}

// conditions returns the condition of each node and link, always in the same order. A node that is down counts as
// sound: it may have stopped by itself, and another check reports it.
func conditions(v sim.View) (all []sim.Condition) {
	nodes := slices.Concat(v.Servers(), v.Clients(), v.Dependencies())
	for _, from := range nodes {
		for _, to := range nodes {
			switch {
			case from != to:
				all = append(all, v.LinkCondition(from, to))
			case v.Up(from):
				all = append(all, v.Condition(from))
			default:
				all = append(all, sim.Sound)
			}
		}
	}
	return all
}

// maxNamed is the number of faults that Advice names.
const maxNamed = 3

// Advice names the faults that still act at the end of a run, and the line that would end them. It returns "" if it
// knows of none.
func (t *Tracker) Advice(v sim.View, r *sim.Result) string {
	var causes []uint64
	for i, condition := range conditions(v)[:len(t.parts)] {
		causes = append(causes, t.parts[i].causes[:condition+1]...)
	}

	var lines []string
	for _, applied := range r.Applied {
		if !slices.Contains(causes, applied.Seq) {
			continue
		}
		fault, _ := classify.Fault(applied.What)
		drift, isDrift := fault.(nemesis.Drift)
		isTolerated := isDrift && max(drift.PPM, -drift.PPM) <= t.DriftPPM
		if fault != nil && !isTolerated && len(lines) < maxNamed {
			lines = append(lines, fmt.Sprintf("%q", nemesis.Entry{When: applied.When, Do: fault}))
		}
	}
	if len(lines) == 0 {
		return ""
	}
	return "nothing undoes " + strings.Join(lines, " or ") + "; " + Ending(r)
}

// Ending returns the advice to add a recovery to the schedule of the run r.
func Ending(r *sim.Result) string {
	var last time.Duration
	if len(r.Applied) > 0 {
		last = time.Duration(r.Applied[len(r.Applied)-1].At)
	}
	return fmt.Sprintf("end the schedule with a line such as \"%v recover\"", last.Truncate(time.Second)+5*time.Second)
}
