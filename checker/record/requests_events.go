package record

import (
	"cmp"
	"slices"

	"schism/checker/model"
	"schism/sim"
)

// event adds one of Jepsen's events.
func (b *requestBuilder) event(e *event) error {
	if e.mayBeFault() && b.isFault(e, isOperation(operationOf(e.do)) || e.isTransaction) {
		b.fault(e)
		return nil
	}
	if e.kind == "invoke" {
		return b.invoke(e)
	}
	calledAs := operationOf(b.open[e.process].do)
	at, err := b.end(e, "an operation", func(op *sim.Op) *envelope { return b.openEvent(requestOf(op), e) })
	if err != nil {
		return err
	}
	op := &b.h.Ops[at]
	in := requestOf(op)
	if operationOf(e.do) != calledAs {
		return wrong(e.line, "process %s ends %s, but has called %s in line %d", e.process, quote(e.do), calledAs,
			b.h.Lines[at])
	}

	return b.conclude(op, &b.env, e.entry.returnedVersion(b.h.Details.Of[in].If), func() (*model.Reply, error) {
		return b.completion(in, e, b.h.Lines[at])
	})
}

// openEvent returns the envelope for the event e, which ends the request in.
func (b *requestBuilder) openEvent(in *model.Request, e *event) *envelope {
	if e.entry.legacy && e.kind == "fail" && in.Do == "cas" && e.value.is(kindList) {
		e.kind = meaningWords[meansRefused]
	}

	// The author of a Jepsen test has seen the error when choosing the type, and Jepsen's checkers go by that type. So
	// only the mapping changes it, unless the history has versions, which those checkers cannot judge.
	env := b.newEnvelope(in)
	env.showsAbsence = env.showsAbsence && (!e.entry.kind.is(kindKeyword) || b.versioned)
	return env
}

// invoke adds the call of an operation.
func (b *requestBuilder) invoke(e *event) error {
	if e.do == "" {
		return ask(e.line, "op=NAME", "want the name of the operation as :f")
	}
	if do := operationOf(e.do); isOperation(do) {
		b.habits.of(do)
	}
	key, v := b.keyAndValue(e)
	in, err := b.request(e.do, key, v)
	if err == nil && returnsValue(in.Do) {
		err = b.noteReadArgument(e, v)
	}
	if err == nil && key == nil && in.Do != "cas" && v.isPair() {
		b.possibleKeys[v.items[0].String()] = true
	}
	if err == nil {
		in, err = b.admit(in, e.process, e.line)
	}
	if err == nil {
		b.setCondition(in, e.entry)
		err = b.call(e, in, "an operation")
	}
	return err
}

// completion returns the reply in the event e, which completes the request in from the line called. The completion of a
// write repeats its argument, or supplies it if the call had none.
func (b *requestBuilder) completion(in *model.Request, e *event, called int) (*model.Reply, error) {
	e.isTransaction = in.Do == "txn"
	key, v := b.keyAndValue(e)
	if key != nil && key.String() != in.Key {
		return nil, differs(e.line, "key", called)
	}

	if !e.entry.output.empty() && !returnsValue(in.Do) && !e.isTransaction {
		content, refused := openAnswer(in, e.entry.output)
		switch {
		case refused && b.mayRefuse(in):
			return &model.Reply{No: true}, nil
		case refused:
			return nil, contradiction(e.line, in.Do, e.entry.output)
		case b.is("counter", "log", "mutex") && content.is(kindNumber): // a sum, an index or a token
			return b.acknowledgement(in, content)
		}
		b.noteWriteReply(in, cmp.Or(content.field(contentFields...), content))
	}
	if _, refused := openAnswer(in, v); refused && in.Do != "cas" && model.SignatureOf(in.Do).MayDecline {
		return nil, contradiction(e.line, in.Do, v)
	}

	switch in.Do {
	case "read", "dequeue", "drain":
		if err := b.checkReadArgument(e, v, called); err != nil {
			return nil, err
		}
		if b.is("multi-register") && in.Key == "" && (isTransaction(v) || v.is(kindMap)) {
			return nil, wrong(called, "this read names no register, but returns %s; want its accesses in the call, "+
				"as in [[:r KEY nil]]", v.excerpt())
		}
		return b.result(in, v)
	case "txn":
		return b.transactionResult(in, v, called)
	case "acquire":
		return b.token(in, v)
	case "cas":
		isOther := v.isPair() && (b.name(&v.items[0]) != in.Old || b.name(&v.items[1]) != in.Value)
		if isOther || v.is(kindList) && len(v.items) > 2 {
			return nil, differs(e.line, "value", called)
		}
		if _, refused := openAnswer(in, v); refused {
			return &model.Reply{No: true}, nil
		}
	case "transfer":
		repeated, err := b.request(in.Do, key, v)
		if err == nil && (repeated.From != in.From || repeated.To != in.To || canonical(repeated.Value) != in.Value) {
			return nil, differs(e.line, "value", called)
		}
	case "write", "enqueue", "add", "remove", "append":
		return done, b.checkRepeated(in, e, v, called)
	}
	return done, nil
}

// checkRepeated compares v, the value in the completion e, with the argument of the request in from the line called.
func (b *requestBuilder) checkRepeated(in *model.Request, e *event, v *value, called int) error {
	_, isAnswer := answers[v.word()]
	switch {
	case v.empty() || isAnswer || v.String() == in.Value || in.Do == "append" && v == e.entry.output:
	case in.Do == "add" && !b.is("set"):
		// Jepsen's checker takes a number here for the amount, whereas other tools give the new sum.
		if number, err := numberOf(v); err == nil && number != cmp.Or(in.Value, "1") {
			return differs(e.line, "amount", called)
		}
	case in.Do == "append":
		if b.name(v) != in.Value {
			return differs(e.line, "value", called)
		}
	case in.Value == "":
		in.Value = b.name(v)
	case b.values.owner(in.Value).kind == v.kind && b.name(v) != in.Value:
		return differs(e.line, "value", called)
	case slices.ContainsFunc(v.items, func(item value) bool { return item.String() == in.Value }):
		b.extended = append(b.extended, extendedWrite{v.String(), called, e.line})
	case e.entry.output.empty():
		b.noteWriteReply(in, v)
	}
	return nil
}

// contradiction returns the error of a completion whose type is ok, but whose value v is a refusal.
func contradiction(line int, do string, v *value) error {
	return wrong(line, "this %s ends with ok, which means that it took effect, but its result is %s; "+
		"use the type fail if it did not", do, v.excerpt())
}

// noteReadArgument keeps the argument v of the call e of a read, for checkReadArgument. It refuses one with a place for
// the result, such as [[:r x nil]], or [nil nil] for a version and a value.
func (b *requestBuilder) noteReadArgument(e *event, v *value) error {
	delete(b.readArguments, e.process)
	switch {
	case v.isZero() || v.kind >= kindList && len(v.items) == 0:
	case isTransaction(v) && !b.is(""):
		return wrong(e.line, "the model %s has no transactions such as %s; want multi-register or rw-register",
			b.model.Name, v.excerpt())
	case v.is(kindList) && v.items[len(v.items)-1].kind == kindNil:
		return unusedArgument(e.line, v)
	default:
		b.readArguments[e.process] = v.clone()
	}
	return nil
}

// checkReadArgument returns an error if the argument of the read that e completes with the result v may select what is
// read, as a key does. Two kinds of argument select nothing: the result itself, which Knossos copies into the call, and
// a placeholder such as -1, which is the same in all calls and is no part of the result.
func (b *requestBuilder) checkReadArgument(e *event, v *value, called int) error {
	argument := b.readArguments[e.process]
	if argument == nil || argument.String() == v.String() {
		return nil
	}

	b.readArgument = cmp.Or(b.readArgument, argument)
	isRepeated := v.isPair() && v.items[0].String() == argument.String()
	if isRepeated || argument.kind >= kindList || argument.String() != b.readArgument.String() {
		return unusedArgument(called, argument)
	}
	return nil
}

// checkPlaceholder returns an error if the argument that all reads share is a key, as "a" is beside a write of
// ["a" 1].
func (b *requestBuilder) checkPlaceholder() error {
	if b.readArgument == nil || !b.possibleKeys[b.readArgument.String()] {
		return nil
	}
	return unusedArgument(b.readArgument.line, b.readArgument)
}

func unusedArgument(line int, v *value) error {
	return wrong(line, "the call has the argument %s, which the model would ignore; want nil, or [KEY nil] with "+
		"[KEY VALUE] in all other calls", v.excerpt())
}

// checkUnnamed returns an error if an element may have been added that the history does not name. That happens if the
// server chooses the element, and its reply is lost. A read that returns the element would be a false violation.
func (b *requestBuilder) checkUnnamed() error {
	for i := range b.h.Ops {
		in := requestOf(&b.h.Ops[i])
		addsElement := in.Do == "enqueue" || in.Do == "add" && b.is("set")
		if addsElement && in.Value == "" && b.h.Ops[i].Outcome == sim.Unknown {
			return wrong(b.h.Lines[i], "this %s may have taken effect, but has no value; want the element in its call",
				in.Do)
		}
	}
	return nil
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
	isWritten := b.writtenValues()
	for i := range b.h.Ops {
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
