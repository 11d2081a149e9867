package checker

import (
	"cmp"
	"fmt"
	"slices"

	"schism/sim"
)

// EachTyped calls each with every operation of a history, in order. Inputs must have the type I or *I, and replies the
// type O or *O; out is nil if there is no reply. EachTyped returns an error if the history is malformed.
//
// The default client records inputs of type I, and lets servers acknowledge them with nil. Such a reply is the zero O.
func EachTyped[I, O any](history []sim.Op, each func(op *sim.Op, in *I, out *O)) error {
	if err := WellFormed(history); err != nil {
		return fmt.Errorf("the history is malformed: %w", err)
	}
	for i := range history {
		op := &history[i]
		in, ok := pointerTo[I](inputOf(op))
		if !ok {
			return fmt.Errorf("the history is malformed: operation %d has an input of type %T", i, inputOf(op))
		}
		var out *O
		if op.Outcome == sim.OK {
			reply := ReplyOf(op)
			if _, pointer := inputOf(op).(*I); !pointer && reply == nil {
				out = new(O)
			} else if out, ok = pointerTo[O](reply); !ok {
				return fmt.Errorf("the history is malformed: operation %d has no proper reply", i)
			}
		}
		each(op, in, out)
	}
	return nil
}

// ReplyOf returns the server's reply to op. In the history of a report or a view, the default client wraps that reply
// in a private type, which adds the name of the server.
func ReplyOf(op *sim.Op) any {
	if r, ok := op.Output.(interface{ ServiceOutput() any }); ok {
		return r.ServiceOutput()
	}
	return op.Output
}

// inputOf returns the input of op. A service may wrap an input that has pointers, so that it prints without addresses.
func inputOf(op *sim.Op) any {
	if in, ok := op.Input.(interface{ ServiceInput() any }); ok {
		return in.ServiceInput()
	}
	return op.Input
}

// pointerTo returns v if it is a *T, and a pointer to a copy if it is a T.
func pointerTo[T any](v any) (*T, bool) {
	switch v := v.(type) {
	case *T:
		return v, true
	case T:
		return &v, true
	}
	return nil, false
}

// Chosen returns pointers to the elements of list that is wants, sorted by key. What has equal keys stays in order.
func Chosen[E any](list []E, is func(*E) bool, key func(*E) uint64) []*E {
	all, last, sorted := make([]*E, 0, len(list)), uint64(0), true
	for i := range list {
		if e := &list[i]; is(e) {
			k := key(e)
			all = append(all, e)
			last, sorted = k, sorted && last <= k
		}
	}
	if !sorted {
		slices.SortStableFunc(all, func(a, b *E) int { return cmp.Compare(key(a), key(b)) })
	}
	return all
}
