package checker

import (
	"fmt"
	"slices"
	"strings"

	"schism/sim"
)

// A rerun that waits in vain shows a stuck system only if it was not cut short, and no server was about to do the work.
// This file observes such a wait, so that a violation can describe its end.

// waitEnd describes the end of the wait in a rerun.
type waitEnd struct {
	// at is the time up to which the rerun has waited.
	at sim.Time
	// violation is the one that has ended the rerun, or nil.
	violation *sim.Violation
	// isOutOfEvents is set if the limit for events has ended it.
	isOutOfEvents bool
	// slow is a server that was still catching up, or nil.
	slow *catchUp
}

// catchUp is the progress of a server during a wait. goal is the highest position of the system at its end.
type catchUp struct {
	server         sim.NodeID
	from, to, goal Position
}

// progressSample holds the highest positions up to some time: that of the system, and the applied one of each server.
// They never fall, so a server that keeps restarting and applying the same entries makes no progress.
type progressSample struct {
	at      sim.Time
	highest Position
	applied []Position
}

// samplesPerHorizon is the number of samples in a full wait. One after each event would make all reruns slower.
const samplesPerHorizon = 20

// await runs the rerun w, whose ledger is l, for the horizon of the obligation o, or until isOver returns true.
func (l *Ledger) await(w *sim.World, o *obligation, isOver func() bool) waitEnd {
	v := w.View()
	horizon := v.Now().Add(o.horizon)
	last := l.sampleProgress(v, progressSample{applied: make([]Position, len(v.Servers()))})
	samples := []progressSample{last}
	for !isOver() && v.Now() < horizon && w.Step() {
		if v.Now().Sub(last.at) >= o.horizon/samplesPerHorizon {
			last = l.sampleProgress(v, last)
			samples = append(samples, last)
		}
	}

	result := w.Result()
	end := waitEnd{at: v.Now(), violation: result.Violation, isOutOfEvents: result.Stop == sim.StopEvents}
	if result.Stop == sim.StopQuiet && !isOver() {
		end.at = horizon
	}
	if end.violation == nil { // the views of a machine that has panicked may panic too
		last = l.sampleProgress(v, last)
		last.at = end.at
		end.slow = catchingUp(o, samples, last)
	}
	return end
}

// sampleProgress returns the sample that follows the given one.
func (l *Ledger) sampleProgress(v liveView, before progressSample) progressSample {
	s := progressSample{v.Now(), before.highest, slices.Clone(before.applied)}
	for i, n := range v.Servers() {
		if r := replicaOf(v, l.adapt, n); r != nil {
			s.applied[i] = max(s.applied[i], r.AppliedPosition())
			s.highest = max(s.highest, r.CommittedPosition())
		}
	}
	if l.Agreement == nil {
		return s
	}

	for i, server := range l.Agreement.learners {
		if server.next > 0 {
			s.applied[i] = max(s.applied[i], server.next-1)
		}
	}
	// These positions survive crashes, so they give a goal even if all servers replay their logs.
	for _, decided := range l.Agreement.ordered {
		s.highest = max(s.highest, decided.position)
	}
	return s
}

// catchingUp returns the first server that o depends on and that is catching up at the last sample, or nil. Such a
// server has applied entries in the last part of the wait, and still lacks one from before that part. Applying alone
// is not enough, since a system that serves no client may still write by itself.
func catchingUp(o *obligation, earlier []progressSample, last progressSample) *catchUp {
	recent := earlier[0]
	for _, s := range earlier {
		if last.at.Sub(s.at) >= o.horizon/catchUpDivisor {
			recent = s
		}
	}

	isAboutFollower := o.node != 0 && !o.node.IsClient()
	for i, applied := range last.applied {
		n := sim.Server(i + 1)
		matters := n == o.node || !isAboutFollower && o.servers.has(i)
		if matters && recent.applied[i] < applied && applied < recent.highest {
			return &catchUp{n, earlier[0].applied[i], applied, last.highest}
		}
	}
	return nil
}

// conclusion returns the clause of a violation on its reruns, and the lines that follow the states of the servers.
// bounds names the field that holds the deadline.
func (t trialResult) conclusion(bounds string) (clause, lines string) {
	const newLine = "\n    "
	rerun := fmt.Sprintf("a rerun without new faults or random losses after %s", t.at)
	at := t.end.at

	if v := t.end.violation; v != nil {
		clause = fmt.Sprintf("%s ends at %s with %s", rerun, at, v.ID)
		if v.Place != "" {
			clause += " at " + v.Place
		}
		message, _, _ := strings.Cut(v.Detail, "\n")
		return clause, newLine + "in that rerun, in which the client keeps trying: " + message
	}

	if s := t.end.slow; s != nil {
		clause = fmt.Sprintf("%s is slow: it is still catching up at %s, the end of %s", s.server, at, rerun)
		progress := fmt.Sprintf("in that rerun, %s gets from entry %d to %d of %d", s.server, s.from, s.to, s.goal)
		return clause, newLine + progress + newLine + "if that speed is acceptable, raise " + bounds
	}

	if t.hasPersisted && t.end.isOutOfEvents {
		return fmt.Sprintf("in %s, %s", rerun, t.evidence),
			newLine + fmt.Sprintf("if the client keeps trying, that rerun runs out of events at %s", at)
	}

	switch {
	case t.hasPersisted:
		lines = newLine + fmt.Sprintf("if the client keeps trying, it has no success until the rerun ends at %s", at)
	case t.end.isOutOfEvents:
		lines = newLine + fmt.Sprintf("that rerun runs out of events at %s", at)
	}
	return fmt.Sprintf("it is stuck, since even in %s, %s", rerun, t.evidence), lines
}
