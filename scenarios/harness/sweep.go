package harness

import (
	"errors"
	"fmt"
	"slices"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/faults/ranges"
	"schism/scenarios/internal/observe/writegap"
	"schism/sim"
)

// This file makes the runs of a scenario whose faults have a range; see package ranges. Each is the run of an ordinary
// experiment with the same seed, so its command, its case and its shrinking need nothing of the sweep.

// IsSwept reports whether a line of the faults of s has a range. It is exported for schism's own packages only.
func IsSwept(s *Scenario) bool {
	_, hasRange := s.changes.Script.Range()
	return hasRange
}

// errSwept is the obstacle to a single run of such a scenario.
var errSwept = errors.New("a line with a range or with split any stands for many runs, which only run, hunt and " +
	"scenarios.Hunt make; each run of their table has a line with one time")

// WithLine returns s with the given line in place of the one with a range, or s itself if line is "". It is exported
// for schism's own packages only.
func WithLine(s *Scenario, line string) *Scenario {
	if line == "" {
		return s
	}
	c := s.WithFaults(s.changes.Script.WithLine(line))
	c.changes.Line = line
	if s.turnsOffSteady() {
		return c.withSettings(c.changes.Settings.With(writegap.Setting, "0s"))
	}
	return c
}

// turnsOffSteady reports whether the runs of the sweep s need a setting to do without steady writes. These would begin
// with the fault, so that no run would repeat the base run.
func (s *Scenario) turnsOffSteady() bool {
	return s.isSteadyByDefault() && !s.changes.Settings.Has(writegap.Setting)
}

// FlagsOfLine returns the flags that repeat the run of a line of the sweep s, besides the other flags of s. It is
// exported for schism's own packages only.
func FlagsOfLine(s *Scenario, line string) (flags []string) {
	if s.turnsOffSteady() {
		flags = []string{"--set", writegap.Setting + "=0s"}
	}
	return append(flags, "--faults", s.changes.Script.WithLine(line))
}

// WithoutRange returns the swept scenario s without its script. It is exported for schism's own packages only.
func WithoutRange(s *Scenario) *Scenario {
	c := s.clone()
	c.changes.Script = nil
	return c
}

// PlanSweep makes the base run of a seed, and returns the plan of its sweep. It is exported for schism's own packages
// only.
//
// The base run has the first variant at the end of the range. So it is set up like the others, and recovers with them.
func PlanSweep(s *Scenario, seed uint64) (*ranges.Plan, error) {
	if len(s.chosenSizes()) > 1 {
		return nil, errors.New("a sweep needs one number of servers")
	}
	pause, isGiven := valueOf(s.chosenSettings(), writegap.Setting)
	if isGiven && pause != "0s" &&
		s.System.Protocol.Deployment.Settings[writegap.Setting] == nil {
		return nil, errors.New("a sweep has no steady writes; leave out the setting " + writegap.Setting)
	}
	line, _ := s.changes.Script.Range()
	nodes := NewRunner(s)
	variants, err := ranges.Variants(line, nodes.servers, nodes.clients)
	if err != nil {
		return nil, err
	}

	begin := nodes.Scenario.faultsBegin()
	moments := &sim.Moments{From: sim.Time(begin + line.When.After), Until: sim.Time(begin + line.Until),
		IsListed: true}
	last := ranges.LineAt(line, variants[0].Do, line.Until)
	r := WithLine(s, last.String()).Run(seed, Options{NoDigest: true, Repeats: true, Moments: moments})
	if r.Verdict == checker.Unknown && r.End < moments.Until {
		return nil, fmt.Errorf("the base run of the sweep has no verdict: %s", r.Reasons())
	}

	base := &ranges.Base{Line: line, Begin: begin, Seed: seed, Servers: nodes.servers, Clients: nodes.clients,
		Moments: moments}
	describeBase(base, r.Reached, r.board)
	return ranges.NewPlan(base)
}

// describeBase sets the leader, the write and the answers of a base run.
func describeBase(b *ranges.Base, marks []sim.Reached, board *calls.Board) {
	if last := lastElection(marks, b.Moments.Until); last.At <= b.Moments.From {
		b.Leader = last.Node
	}
	if board != nil {
		if write := board.FirstWrite(b.Moments.From, b.Moments.Until); write != nil {
			b.Write = write.Text
		}
		if !nemesis.IsInstant(b.Line) { // the fault may precede these calls
			b.Answers = board.AnswersIn(b.Moments.From, b.Moments.Until)
		}
	}
}

// lastElection returns the mark of the last election before a time, or the zero value.
func lastElection(marks []sim.Reached, before sim.Time) sim.Reached {
	for _, m := range slices.Backward(marks) {
		if m.Mark == sim.MarkLeaderElected && m.At < before {
			return m
		}
	}
	return sim.Reached{}
}

// RunOfSweep makes the run of a plan that has an index. It is exported for schism's own packages only.
func RunOfSweep(s *Scenario, plan *ranges.Plan, index int, o Options) (*Report, ranges.Result) {
	run := &plan.Runs[index]
	o.Moments = &sim.Moments{From: plan.From, Until: run.At}
	r := WithLine(s, run.Line.String()).Run(plan.Table.Seed, o)
	return r, ResultOfSweep(r, plan, index, o.Moments)
}

// ResultOfSweep returns the result of the run of a plan that has an index, and whose moments end at its fault. It is
// exported for schism's own packages only.
func ResultOfSweep(r *Report, plan *ranges.Plan, index int, moments *sim.Moments) ranges.Result {
	run := &plan.Runs[index]
	switch {
	case AnswerOf(r) == NewViolation:
		return ranges.Result{Outcome: ranges.Violation}
	case r.Verdict != checker.Valid:
		return ranges.Result{Outcome: ranges.NoVerdict}
	case moments.Digest != run.Digest || r.End < run.At:
		return ranges.Result{Outcome: ranges.Strayed}
	}

	end := r.endOfFault(run)
	election := lastElection(r.Reached, end)
	if election.At < plan.From { // that leader may have crashed since
		election = sim.Reached{}
	}
	isAcknowledged := func(op sim.Op) bool {
		return op.Outcome == sim.OK && run.At < op.Return && op.Return < end && r.isWrite(op.Input)
	}
	result := ranges.Result{Outcome: r.fateOfWrite(plan), Leader: election.Node, NoLeader: r.noLeader,
		HasElected: election.At > run.At, HasAcknowledged: slices.ContainsFunc(r.History, isAcknowledged)}
	if r.survivors != nil {
		result.Survivors = r.survivors.Terms()
	}
	return result
}

// endOfFault returns the time at which the swept fault has run out, or else that of the next repair.
func (r *Report) endOfFault(run *ranges.Run) sim.Time {
	end := r.End
	if d := classify.DurationOf(run.Line.Do); d > 0 {
		end = min(end, run.At.Add(d))
	}
	for _, applied := range r.Applied {
		fault, _ := classify.Fault(applied.What)
		isRepair := fault != nil && fault.Takes() == 0 && !classify.DescribesCluster(fault) &&
			classify.Ended(fault) == nil && classify.CallOf(fault) == nil
		if isRepair && applied.At > run.At {
			return min(end, applied.At)
		}
	}
	return end
}

// fateOfWrite returns the outcome of a valid run of a plan.
func (r *Report) fateOfWrite(plan *ranges.Plan) ranges.Outcome {
	if plan.Table.Write == "" {
		return ranges.Valid
	}
	write := r.board.FirstWrite(plan.From, plan.To)
	if write == nil || write.Text != plan.Table.Write { // a test in steps may have taken another path
		return ranges.Unread
	}

	switch isKept, isKnown := r.board.Survives(write); {
	case write.IsOK():
		return ranges.Acknowledged
	case isKept:
		return ranges.Kept
	case isKnown:
		return ranges.Gone
	}
	return ranges.Unread
}
