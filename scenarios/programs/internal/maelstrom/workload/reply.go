package workload

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"schism/checker/model"
	"schism/scenarios/programs/internal/maelstrom/protocol"
	"schism/sim"
	"schism/sim/printable"
)

// Decode returns the meaning of m as the reply to op. The reply is valid if the outcome is sim.OK.
//
// If m does not have the form that the workload defines, the outcome is unknown, as it is in Maelstrom. The error
// then describes the mistake, without any value of the run. Its text continues the words "a reply that".
func (w *Workload) Decode(op model.Request, m *protocol.Message) (model.Reply, sim.Outcome, error) {
	if code, isError := m.Code(); isError {
		reply, outcome := w.decodeError(op, code)
		return reply, outcome, nil
	}
	reply, err := w.decodeSuccess(op, m)
	if err != nil {
		return model.Reply{}, sim.Unknown, err
	}
	return reply, sim.OK, nil
}

func (w *Workload) decodeError(op model.Request, code protocol.Code) (model.Reply, sim.Outcome) {
	if w.refusal != nil {
		if reply, isAnswer := w.refusal(op, code); isAnswer {
			return reply, sim.OK
		}
	}
	if code.IsDefinite() && !w.ignoresCodes {
		return model.Reply{}, sim.Failed
	}
	return model.Reply{}, sim.Unknown
}

func (w *Workload) decodeSuccess(op model.Request, m *protocol.Message) (model.Reply, error) {
	name := w.result(op)
	if err := CheckForm(m, w.Type(op), name); err != nil || name == "" {
		return model.Reply{}, err
	}
	return w.decode(op, m.Fields[name])
}

// CheckForm returns an error unless m is a successful reply to a request of the given type, whose only member beside
// the reserved ones is result. If result is "", m must have no such member. The text of the error continues the words
// "a reply that".
func CheckForm(m *protocol.Message, request, result string) error {
	if m.Type != request+"_ok" {
		return fmt.Errorf(`has the type %s instead of "%s_ok"`, printable.Excerpt(m.Type), request)
	}
	if result != "" && m.Fields[result] == nil {
		return fmt.Errorf("lacks the field %q", result)
	}
	for _, name := range slices.Sorted(maps.Keys(m.Fields)) {
		if !protocol.IsReserved(name) && (result == "" || name != result) {
			return fmt.Errorf("has the field %s, which Maelstrom does not allow there", printable.Excerpt(name))
		}
	}
	return nil
}

// CheckID is CheckForm for the member msg_id, which a successful reply need not have.
func CheckID(m *protocol.Message) error {
	if id := m.Fields["msg_id"]; id != nil && !protocol.IsInteger(id) {
		return errors.New(`has no integer in the field "msg_id"`)
	}
	return nil
}

// resultOfReads returns a Workload.result for which only reads have a result, in the member with the given name.
func resultOfReads(name string) func(model.Request) string {
	return func(op model.Request) string {
		if op.Do == "read" {
			return name
		}
		return ""
	}
}

// valueOf returns a JSON value as package model has it: null is the absence of a value.
func valueOf(value []byte) string {
	if text := protocol.Canonical(value); text != "null" {
		return text
	}
	return ""
}

// elementsOf returns the elements of a JSON array. null, which Go prints for a nil slice, has none.
func elementsOf(array []byte) ([]string, error) {
	var values []json.RawMessage
	if json.Unmarshal(array, &values) != nil {
		return nil, errors.New("has another value in place of an array")
	}
	elements := make([]string, len(values))
	for i, value := range values {
		elements[i] = protocol.Canonical(value)
	}
	return elements, nil
}
