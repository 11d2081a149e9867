package record

import (
	"slices"

	"schism/checker/model"
	"schism/sim"
)

// event adds one of Jepsen's events.
func (b *requestBuilder) event(e *event) error {
	if e.mayBeFault() && b.isFault(e, isOperation(e.do)) {
		b.fault(e)
		return nil
	}
	if e.kind == "invoke" {
		return b.invoke(e)
	}
	at, err := b.end(e, "an operation")
	if err != nil {
		return err
	}
	op := &b.h.Ops[at]
	in := requestOf(op)
	switch {
	case model.Operation(e.do) != in.Do:
		return wrong(e.line, "process %s ends %s, but has called %s in line %d", e.process, quote(e.do), in.Do,
			b.h.Lines[at])
	case op.Outcome == sim.Failed && e.legacy && in.Do == "cas" && e.value.is(kindList):
		op.Outcome = sim.OK
		op.Output = &model.Reply{No: true}
	case e.missing:
		op.Output = done
	case op.Outcome == sim.OK:
		op.Output, err = b.completion(in, e, b.h.Lines[at])
	}
	return err
}

// invoke adds the call of an operation.
func (b *requestBuilder) invoke(e *event) error {
	if e.do == "" {
		return ask(e.line, "op=NAME", "want the name of the operation as :f")
	}
	if do := model.Operation(e.do); isOperation(do) {
		b.habits.of(do)
	}
	key, v := b.keyAndValue(e)
	in, err := b.request(e.do, key, v)
	if err == nil {
		in, err = b.admit(in, e.process, e.line)
	}
	if err == nil {
		err = b.call(e, in, "an operation")
	}
	return err
}

// completion returns the reply in the event e, which completes the request in from the line called. The completion of a
// write repeats its argument, or supplies it if the call had none.
func (b *requestBuilder) completion(in *model.Request, e *event, called int) (*model.Reply, error) {
	key, v := b.keyAndValue(e)
	if key != nil && key.String() != in.Key {
		return nil, differs(e.line, "key", called)
	}
	switch in.Do {
	case "read", "dequeue", "drain":
		return b.result(in, v)
	case "txn":
		return b.transactionResult(in, v, called)
	case "acquire":
		return b.token(in, v)
	case "cas":
		if v.isPair() && (b.name(&v.items[0]) != in.Old || b.name(&v.items[1]) != in.Value) {
			return nil, differs(e.line, "value", called)
		}
		if v.is(kindBool) && v.text == "false" {
			return &model.Reply{No: true}, nil
		}
	case "write", "enqueue", "add":
		_, isAnswer := answers[v.word()]
		switch {
		case v.empty() || isAnswer || v.String() == in.Value || in.Do == "add" && !b.is("set"):
		case in.Value == "":
			in.Value = b.name(v)
		case b.values[in.Value].kind == v.kind && b.name(v) != in.Value:
			return nil, differs(e.line, "value", called)
		case slices.ContainsFunc(v.items, func(item value) bool { return item.String() == in.Value }):
			b.extended = append(b.extended, extendedWrite{v.String(), called, e.line})
		}
	}
	return done, nil
}

// extendedWrite is a write whose completion holds more than its value, such as [7 "a"] for "a" with the version 7.
type extendedWrite struct {
	completion string
	// called and completed are the lines of its events.
	called, completed int
}

// checkExtended returns an error if a read returns the completion of an extendedWrite, which no call has written. Such
// a history is meant for Knossos, which takes the value of a write from its completion. Here its reads would be false
// violations.
func (b *requestBuilder) checkExtended() error {
	if len(b.extended) == 0 {
		return nil
	}

	isRead := map[string]bool{}
	isWritten := map[string]bool{}
	for i := range b.h.Ops {
		isWritten[requestOf(&b.h.Ops[i]).Value] = true
		if out, ok := b.h.Ops[i].Output.(*model.Reply); ok && out != nil {
			isRead[out.Value] = true
		}
	}

	for _, w := range b.extended {
		if isRead[w.completion] && !isWritten[w.completion] {
			return wrong(w.completed, "the completion extends the value of its call in line %d, and a read returns "+
				"that form; the value of the call counts, so give calls and reads the same form", w.called)
		}
	}
	return nil
}

// differs returns the error of a completion that contradicts its call in some part.
func differs(line int, part string, called int) error {
	return wrong(line, "the completion has another %s than its call in line %d; it must repeat the call, "+
		"with the values that were read", part, called)
}
