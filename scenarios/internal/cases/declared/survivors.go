package declared

import (
	"slices"

	"schism/checker"
	"schism/sim"
)

// Survivors is an observer that follows which declared entries are committed. It judges nothing.
type Survivors struct {
	start     *Start
	replicaOf func(sim.Machine) checker.Replica
	// log holds the declared entries that are committed so far, and commits the event at which each was first seen so.
	log     Log
	commits []event
	// decision is the event that has committed a new entry after them, or the zero value. No other declared entry can
	// be committed from then on.
	decision event
}

type event struct {
	seq uint64
	at  sim.Time
}

// NewSurvivors returns the observer for one run from s.
func (s *Start) NewSurvivors(replicaOf func(sim.Machine) checker.Replica) *Survivors {
	log := s.State.Committed()
	return &Survivors{start: s, replicaOf: replicaOf, log: log, commits: slices.Repeat([]event{{seq: 1}}, len(log))}
}

func (s *Survivors) isDecided() bool { return s.decision != event{} }

// Observe implements [sim.Observer].
func (s *Survivors) Observe(_ sim.View, step *sim.StepInfo) error {
	if s.isDecided() || step.Machine == nil || step.Node.IsClient() || step.RefusesStart() {
		return nil
	}

	r := s.replicaOf(step.Machine)
	for r != nil && int(r.CommittedPosition()) > len(s.log) {
		next := len(s.log)
		reign, _, ok := r.EntryAt(checker.Position(next + 1))
		if !ok {
			break
		}
		holder := slices.IndexFunc(s.start.State, func(v Server) bool {
			return next < len(v.Log) && sim.Reign(v.Log[next].Term) == reign
		})
		if holder < 0 {
			s.decision = event{step.Seq, step.At}
			break
		}
		s.log = s.start.State[holder].Log[:next+1]
		s.commits = append(s.commits, event{step.Seq, step.At})
	}
	return nil
}

// WithWrites returns the history of the run with the declared writes before it, each by a client of its own. s may be
// nil.
//
// A write succeeds when its entry is committed, and fails once that has become impossible. To leave all outcomes
// unknown would be sound too, but a judge would then have to search the orders of these writes: with twenty on one key,
// it found no verdict on a correct run.
func (s *Survivors) WithWrites(history []sim.Op, clients int) []sim.Op {
	if s == nil {
		return history
	}

	processes := 0
	for _, op := range history {
		processes = max(processes, op.Process+1)
		clients = max(clients, op.Client.Number())
	}

	var writes []sim.Op
	isListed := map[[2]int]bool{}
	for _, v := range slices.Concat(State{{Log: s.log}}, s.start.State) {
		for i, e := range v.Log {
			if place := [2]int{i, e.Term}; e.Write != "" && !isListed[place] {
				isListed[place] = true
				op := s.operationOf(v.Log[:i+1])
				op.Client = sim.Client(clients + 1 + len(writes))
				op.Process = processes + len(writes)
				writes = append(writes, op)
			}
		}
	}
	return append(writes, history...)
}

// operationOf returns the write at the end of a declared log. Its call precedes the first event.
func (s *Survivors) operationOf(log Log) sim.Op {
	input, output := s.start.Operation(log)
	switch {
	case s.log.Holds(log):
		end := s.commits[len(log)-1]
		return sim.Op{Input: input, Output: output, Outcome: sim.OK, ReturnSeq: end.seq, Return: end.at}
	case s.isDecided():
		return sim.Op{Input: input, Outcome: sim.Failed, ReturnSeq: s.decision.seq, Return: s.decision.at}
	}
	return sim.Op{Input: input, ReturnSeq: sim.StillOpen, Return: sim.Never}
}

// Sentence describes the result.
func (s *Survivors) Sentence() string {
	switch {
	case !s.isDecided():
		return "not decided, since no new entry has been committed"
	case len(s.log) == 0:
		return "no declared entry survives"
	}
	return "the log " + s.log.String() + " survives"
}

// Terms returns the result for a cell of a table: "[1 2 4]", or "undecided".
func (s *Survivors) Terms() string {
	if !s.isDecided() {
		return "undecided"
	}
	return s.log.Terms()
}
