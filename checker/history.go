package checker

import (
	"fmt"

	"schism/sim"
)

// part is the operations of one key, in the order of the history.
type part[I, O any] struct {
	key string
	ops []*operation[I, O]
	// doubt, if not empty, is the reason why a search that has found no order proves nothing.
	doubt string
}

// read turns a history into typed operations, divided by key in order of first appearance. It leaves out
// what says nothing about anything: operations that failed, and reads whose reply nobody knows.
func (s *Spec[S, I, O]) read(history []sim.Op) ([]part[I, O], error) {
	all, err := s.typed(history)
	if err != nil {
		return nil, err
	}
	return s.divide(all, history), nil
}

// typed is read without the division.
func (s *Spec[S, I, O]) typed(history []sim.Op) ([]operation[I, O], error) {
	if err := WellFormed(history); err != nil {
		return nil, err
	}
	all := make([]operation[I, O], 0, len(history))
	inputs, outputs := values[I]{most: len(history)}, values[O]{most: len(history), allowsNil: s.guard != nil}
	for i := range history {
		h := &history[i]
		if h.Outcome == sim.Failed {
			continue
		}
		op := operation[I, O]{index: i, call: 2*h.CallSeq + 1, ret: open}
		if op.in = inputs.pointer(inputOf(h)); op.in == nil {
			return nil, fmt.Errorf("operation %d has an input of type %T", i, inputOf(h))
		}
		if h.Outcome == sim.OK {
			if op.out = outputs.pointer(ReplyOf(h)); op.out == nil {
				return nil, fmt.Errorf("operation %d has an output of type %T", i, ReplyOf(h))
			}
			op.ret = 2 * h.ReturnSeq
			if s.guard != nil {
				op.presumed = op.out
			}
			if s.Position != nil {
				op.position = s.Position(op.out)
			}
		} else if s.readOnly(&op) {
			continue
		} else if s.guard != nil {
			s.guard.lacksReplies = true
		}
		all = append(all, op)
	}
	return all, nil
}

// values has the inputs or outputs of a history that are no pointers: at most most.
type values[T any] struct {
	most int
	list []T
	// allowsNil makes nil the zero T, as in [EachTyped].
	allowsNil bool
}

// pointer returns a pointer to v, which is a T or points to one. It returns nil if v is neither.
func (l *values[T]) pointer(v any) *T {
	switch v := v.(type) {
	case nil:
		if l.allowsNil {
			return new(T)
		}
	case *T:
		return v
	case T:
		if l.list == nil {
			l.list = make([]T, 0, l.most)
		}
		l.list = append(l.list, v)
		return &l.list[len(l.list)-1]
	}
	return nil
}

// divide divides all by key.
func (s *Spec[S, I, O]) divide(all []operation[I, O], history []sim.Op) []part[I, O] {
	if hasExtras && s.Key == nil && s.foreign != nil && s.foreign.hasPartition() {
		return s.partition(all, history)
	}
	if s.Key == nil {
		return []part[I, O]{{ops: pointers(all)}}
	}
	var parts []part[I, O]
	var sizes []int
	places := make(map[string]int)
	belongs := make([]int, len(all))
	for i := range all {
		key := s.Key(all[i].in)
		at, seen := places[key]
		if !seen {
			at = len(parts)
			places[key] = at
			parts, sizes = append(parts, part[I, O]{key: key}), append(sizes, 0)
		}
		belongs[i] = at
		sizes[at]++
	}
	room := make([]*operation[I, O], len(all))
	for at, size := range sizes {
		parts[at].ops, room = room[:0:size], room[size:]
	}
	for i, at := range belongs {
		parts[at].ops = append(parts[at].ops, &all[i])
	}
	return parts
}

// manyProcesses is a number of processes of which nobody doubts that a history can have so many, even if most of its
// operations were left out.
const manyProcesses = 1 << 16

// WellFormed reports the first way in which history is not one: see [sim.Op]. Histories that are not are never judged,
// because searches answer nonsense for them.
func WellFormed(history []sim.Op) error {
	type process struct {
		last    int
		retired bool
	}
	processes := make([]process, 0, 64)
	most := max(len(history), manyProcesses)
	for i := range history {
		op := &history[i]
		for op.Process >= len(processes) && op.Process < most {
			processes = append(processes, process{last: -1})
		}
		if op.Process < 0 || op.Process >= len(processes) {
			return fmt.Errorf("operation %d of %s has the process number %d", i, op.Client, op.Process)
		}
		p := &processes[op.Process]
		switch unknown := op.Outcome == sim.Unknown; {
		case op.CallSeq >= op.ReturnSeq:
			return fmt.Errorf("operation %d of %s returns before it is called", i, op.Client)
		case unknown != (op.ReturnSeq == sim.StillOpen):
			return fmt.Errorf("operation %d of %s is %s and returns at %d", i, op.Client, op.Outcome, op.ReturnSeq)
		case !unknown && op.ReturnSeq > open/2:
			return fmt.Errorf("operation %d of %s returns at %d", i, op.Client, op.ReturnSeq)
		case p.retired:
			return fmt.Errorf("operation %d of %s follows one of its process with an unknown outcome", i, op.Client)
		case p.last >= 0 && op.CallSeq < history[p.last].ReturnSeq:
			return fmt.Errorf("operations %d and %d of one process overlap", p.last, i)
		default:
			p.last, p.retired = i, unknown
		}
	}
	return nil
}
