package checker

import (
	"context"
	"reflect"

	"github.com/anishathalye/porcupine"

	"schism/checker/internal/contents"
	"schism/sim"
)

// SpecOf returns a porcupine model as a specification. The model gets inputs of type I and outputs of type O, and a nil
// reply as the zero O. Its Partition, or else its PartitionEvent, divides the history unless you set Key.
//
// standIn is the output with which the model takes an operation whose reply is missing, such as Output{Unknown: true}.
// If there are several, the first one that the model accepts is used. Without any, the zero O is tried. A history that
// has no order is Unknown, and not Invalid, if that may be due to a missing reply:
//
//   - there is no stand-in, or the model rejects it or panics on it;
//   - the stand-in seems to be an ordinary reply, such as that of a failed compare-and-set.
//
// Set ReadOnly in the result, so that unanswered reads need no stand-in. [JudgeApplied] needs none at all.
//
// If the model panics, or changes a state in place, the verdict is Unknown, and its reason blames the model.
func SpecOf[I, O any](model porcupine.Model, standIn ...O) *Spec[any, I, O] {
	if model.StepContext != nil { // porcupine prefers it too
		model.Step = func(state, in, out any) (bool, any) {
			return model.StepContext(context.Background(), state, in, out)
		}
	}
	m := &foreignModel{Model: model, isStated: len(standIn) > 0}
	for _, out := range standIn {
		m.standIns = append(m.standIns, out)
	}
	if !m.isStated {
		m.standIns = []any{zeroOutput(reflect.TypeFor[O]())}
	}

	spec := &Spec[any, I, O]{Init: model.Init, Equal: model.Equal, Hash: model.Hash,
		DescribeState: model.DescribeState, foreign: m}
	spec.Step = func(state any, in *I, out *O) (any, bool) {
		if out == nil {
			next, _ := m.stepUnanswered(state, *in)
			return next, true
		}
		allowed, next := model.Step(state, *in, *out)
		return next, allowed
	}
	if model.DescribeOperation != nil {
		spec.Describe = func(in *I, out *O) string {
			if out == nil { // the model would print the stand-in as if it were the reply
				return valueText(*in) + " -> ?"
			}
			return model.DescribeOperation(*in, *out)
		}
	}
	return spec
}

// foreignModel is a user's porcupine model. Unlike a Spec, it cannot take a step without an output.
type foreignModel struct {
	porcupine.Model
	// standIns is never empty. Unless isStated is set, it holds only a guess.
	standIns []any
	isStated bool
}

// zeroOutput returns the zero value of t, or a pointer to a zero value if t is a pointer.
func zeroOutput(t reflect.Type) any {
	if t.Kind() == reflect.Pointer {
		return reflect.New(t.Elem()).Convert(t).Interface()
	}
	return reflect.Zero(t).Interface()
}

// same reports whether two states are equal.
func (m *foreignModel) same(a, b any) bool {
	if m.Equal == nil {
		return contents.Equal(a, b)
	}
	return m.Equal(a, b)
}

// Operations returns a history as porcupine takes it, with the servers' own replies. Failed operations are left out,
// since they did not happen. An operation with an unknown outcome has the output standIn, and returns after all others.
//
// ClientId is the Process of an operation. Call and Return give the order of events, and are no times.
func Operations(history []sim.Op, standIn any) []porcupine.Operation {
	ops := make([]porcupine.Operation, 0, len(history))
	for i := range history {
		h := &history[i]
		if h.Outcome == sim.Failed {
			continue
		}

		op := porcupine.Operation{ClientId: h.Process, Input: inputOf(h), Call: int64(2*h.CallSeq + 1), Output: standIn,
			Return: open}
		if h.Outcome == sim.OK {
			op.Output = ReplyOf(h)
			op.Return = int64(2 * h.ReturnSeq)
		}
		ops = append(ops, op)
	}
	return ops
}
