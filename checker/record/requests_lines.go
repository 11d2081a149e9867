package record

import (
	"cmp"
	"strings"

	"schism/checker/internal/literal"
	"schism/checker/model"
	"schism/sim"
)

// operation adds an entry that is a whole operation, with the times of its call and its return.
func (b *requestBuilder) operation(e *entry) error {
	in, err := b.input(e)
	if err == nil {
		in, err = b.admit(in, e.clientName().String(), e.line)
	}
	if err != nil {
		return err
	}
	lost := isError(e.output.field("error", "err")) && e.outcome.empty() && b.isEnvelope(e.output)
	if in.Etcd != nil {
		lost = etcdReplyLost(e.output)
	}
	op, err := b.appendTimed(e, in, lost)
	if err != nil || op.Outcome != sim.OK {
		return err
	}
	if in.Etcd != nil {
		op.Output = etcdReply(e.output)
		return nil
	}
	output := cmp.Or(e.output, e.reply)
	if output.empty() && e.value != nil && (returnsValue(in.Do) || in.Do == "txn") {
		output = e.value
	}
	b.fields.observe(e, "output", output != nil, func(v *value) bool {
		yes, isAnswer := answers[v.word()]
		return returnsValue(in.Do) && !v.empty() || isAnswer && !yes && b.mayRefuse(in)
	})
	if output == nil {
		output = &value{line: e.line}
	}
	return b.setOutput(op, output)
}

// input returns the input of a whole operation: a text such as "write x 5", a map, or fields of the entry itself.
func (b *requestBuilder) input(e *entry) (*model.Request, error) {
	b.untyped = e.untyped
	from, name := e.all, cmp.Or(e.input, e.op, e.do, e.kind)
	switch {
	case name == nil:
		return nil, wrong(e.line, "want client and input in %s", e.all.excerpt())
	case name.is(kindMap) && (b.is("etcd") || name.field(text(name, "type")).is(kindMap)):
		return etcdRequest(name)
	case name.is(kindMap):
		from, name = name, name.field("op", "f", "do", "type")
	case name.is(kindList):
		return b.request("txn", nil, name)
	case e.input != nil && (e.value.empty() && e.key.empty() || strings.Contains(name.word(), " ")):
		return b.textInput(e)
	}
	if name == nil {
		return nil, wrong(from.line, "want the name of the operation as op in %s", from.excerpt())
	}
	argument, old := from.field("value"), from.field("old")
	switch do := model.Operation(name.word()); {
	case do == "cas" && old != nil && argument != nil:
		argument = &value{kind: kindList, items: []value{*old, *argument}, line: from.line}
	case do == "transfer" && !argument.is(kindMap):
		argument = from
	case argument != nil:
	case do == "write" || do == "append" || do == "enqueue" || do != "read" && b.is("set"):
		return nil, wrong(from.line, "want the argument of %s as value in %s", do, from.excerpt())
	default:
		argument = &value{line: from.line}
	}
	return b.request(name.word(), cmp.Or(from.field("key"), e.key), argument)
}

// textInput returns the input of an operation from a text, whose values have no types.
func (b *requestBuilder) textInput(e *entry) (*model.Request, error) {
	b.untyped = true
	input := e.input.String()
	if b.is("counter") && isIncrement(strings.Fields(strings.ToLower(input))) {
		input += " 1"
	}
	in, err := model.ParseRequest(input)
	if err != nil {
		return nil, wrong(e.input.line, "%v", err)
	}
	if key := e.key.String(); key != "" {
		if in.Key = cmp.Or(in.Key, key); in.Key != key {
			return nil, wrong(e.line,
				"the input has the key %s, but the field key is %s; put a value with spaces in quotes",
				quote(in.Key), quote(key))
		}
	}
	return &in, nil
}

// isIncrement reports whether words are "inc" or "inc KEY", which have no amount.
func isIncrement(words []string) bool {
	if len(words) == 0 || len(words) > 2 || !strings.HasPrefix(words[0], "inc") {
		return false
	}
	_, amount := literal.Number(words[len(words)-1])
	return !amount
}
