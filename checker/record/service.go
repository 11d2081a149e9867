package record

import (
	"encoding/json"
	"io"

	"schism/sim"
)

// Service has the types of the operations of a service whose histories schism writes.
type Service struct {
	// ParseInput reads the input of an operation from its text. An operation with the input nil is left out: it used
	// something else.
	ParseInput func(text string) (any, error)
	// NewOutput returns a pointer to an empty output, into which the JSON object of a reply is read.
	NewOutput func() any
}

// ReadService reads the history of a service in r, as checker.WriteAnnotated writes it. Its inputs and outputs have the
// types of the service. Errors are like those of [Read].
func ReadService(r io.Reader, s Service) (*History, error) {
	b := &serviceBuilder{builder: newBuilder(Fields{}, new(survey)), service: s}
	skipped, err := readEntries(r, b.add)
	if err == nil {
		b.askAboutFields()
		err = b.questions.err(Fields{})
	}
	if err != nil {
		return nil, err
	}
	return b.finish(skipped)
}

// serviceBuilder makes a history of the entries of a file.
type serviceBuilder struct {
	*builder
	service Service
}

// add adds an entry.
func (b *serviceBuilder) add(e *entry) error {
	input, reply := e.input, e.reply
	switch {
	case e.isNote():
		return b.note(e)
	case e.call == nil || input == nil || e.clientName() == nil:
		return wrong(e.line, "want a line of JSON with client, call and input, not %s", e.all.excerpt())
	}
	in, err := b.service.ParseInput(input.String())
	if err != nil {
		return wrong(input.line, "%v", err)
	}
	if in == nil {
		b.h.Skipped++
		return nil
	}
	op, err := b.appendTimed(e, in, &envelope{})
	if err != nil {
		return err
	}
	if op.Outcome != sim.OK {
		return nil
	}
	if reply == nil {
		return wrong(e.line, "want the reply to %s as a JSON object", input.excerpt())
	}
	op.Output = b.service.NewOutput()
	if err := json.Unmarshal(reply.json(nil), op.Output); err != nil {
		return wrong(reply.line, "a reply of a wrong form: %v", err)
	}
	return nil
}

// json appends v as JSON to text.
func (v *value) json(text []byte) []byte {
	switch v.kind {
	case kindNil:
		return append(text, "null"...)
	case kindNumber, kindBool, kindSymbol:
		return append(text, v.String()...)
	case kindText, kindKeyword:
		quoted, _ := json.Marshal(v.text) // a text has no error
		return append(text, quoted...)
	}
	brackets := "[]"
	if v.kind == kindMap {
		brackets = "{}"
	}
	text = append(text, brackets[0])
	for i := range v.items {
		switch {
		case i == 0:
		case v.kind == kindMap && i%2 == 1:
			text = append(text, ':')
		default:
			text = append(text, ',')
		}
		text = v.items[i].json(text)
	}
	return append(text, brackets[1])
}
