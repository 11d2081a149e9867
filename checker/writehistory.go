package checker

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"reflect"

	"schism/sim"
)

// writtenOp is an operation as [WriteAnnotated] writes it.
type writtenOp struct {
	Client  string  `json:"client"`
	Call    uint64  `json:"call"`
	Return  *uint64 `json:"return,omitempty"`
	Input   string  `json:"input"`
	Output  any     `json:"output,omitempty"`
	Reply   any     `json:"reply,omitempty"`
	Outcome string  `json:"outcome"`
	// Seconds has the virtual times of the call and the return.
	Seconds []json.Number `json:"seconds,omitempty"`
}

// Note is a fault or another event beside the operations of a history.
type Note struct {
	// Seq is the number of the event in the run.
	Seq uint64 `json:"at"`
	// Kind is a word for the kind of the event, such as "fault" or "lead".
	Kind string `json:"kind"`
	Text string `json:"note"`
}

// WriteAnnotated writes a history as lines of JSON, one for each operation:
//
//	{"client":"c1","call":31,"return":44,"input":"put x 1.1","output":"ok","outcome":"ok","seconds":[0.2,0.3]}
//
// Of two operations, one had ended before the other began if its return is lower than the other's call. An operation
// whose outcome is unknown has no return. The field seconds has the virtual times. Inputs and outputs are as fmt.Sprint
// prints them, but for lists of texts, which are lists. An output that is a pointer to a struct stands in the field
// reply, too, with all exported fields that are not zero. The command schism check reads this form.
//
// The notes are in the order of their events. They stand before the operations that were called after them:
//
//	{"at":30,"kind":"fault","note":"split leader+2 | rest"}
func WriteAnnotated(w io.Writer, history []sim.Op, notes []Note) error {
	b := bufio.NewWriter(w)
	encoder := json.NewEncoder(b)
	encoder.SetEscapeHTML(false)
	writeNotes := func(until uint64) error {
		for ; len(notes) > 0 && notes[0].Seq <= until; notes = notes[1:] {
			note := notes[0]
			note.Seq *= 2
			if err := encoder.Encode(&note); err != nil {
				return err
			}
		}
		return nil
	}
	for i := range history {
		op := &history[i]
		if err := writeNotes(op.CallSeq); err != nil {
			return err
		}
		// Events are doubled, since an operation may return and the next one begin within one event of a client.
		line := writtenOp{Client: op.Client.String(), Call: 2*op.CallSeq + 1, Input: fmt.Sprint(op.Input),
			Outcome: op.Outcome.String()}
		if op.Outcome != sim.Unknown {
			end := 2 * op.ReturnSeq
			line.Return, line.Seconds = &end, []json.Number{seconds(op.Call), seconds(op.Return)}
		}
		if op.Outcome == sim.OK {
			line.Output, line.Reply = writtenOutput(op.Output), writtenReply(op.Output)
		}
		if err := encoder.Encode(&line); err != nil {
			return err
		}
	}
	if err := writeNotes(sim.StillOpen); err != nil {
		return err
	}
	return b.Flush()
}

// seconds returns a time in seconds.
func seconds(t sim.Time) json.Number {
	return json.Number(fmt.Sprintf("%d.%09d", t/1e9, t%1e9))
}

// writtenOutput returns an output as it is written.
func writtenOutput(output any) any {
	switch output := output.(type) {
	case nil, []string, json.Marshaler:
		return output
	}
	return fmt.Sprint(output)
}

// writtenReply returns the fields of an output that are not zero, or nil if it is no pointer to a struct.
func writtenReply(output any) any {
	if t := reflect.TypeOf(output); t == nil || t.Kind() != reflect.Pointer || t.Elem().Kind() != reflect.Struct {
		return nil
	}
	text, err := json.Marshal(output)
	if err != nil {
		return nil // it has functions or channels, and is written as a text only
	}
	var fields any
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber() // without rounding
	if err := decoder.Decode(&fields); err != nil {
		return nil
	}
	return withoutZeros(fields)
}

// withoutZeros returns a value of JSON without the fields that are zero; nil is zero.
func withoutZeros(v any) any {
	switch v := v.(type) {
	case map[string]any:
		for key, field := range v { // order: each field is treated alone
			if field = withoutZeros(field); field == nil {
				delete(v, key)
			}
		}
		if len(v) == 0 {
			return nil
		}
	case []any:
		for i := range v {
			if element, nested := v[i].(map[string]any); nested {
				withoutZeros(element)
			}
		}
		if len(v) == 0 {
			return nil
		}
	case bool, string, json.Number:
		if v == false || v == "" || v == json.Number("0") {
			return nil
		}
	}
	return v
}
