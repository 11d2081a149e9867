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
	if in.Etcd != nil {
		return b.etcdOperation(e, in)
	}
	b.observeInput(e, in)
	output := outputOf(e)
	if output.empty() && e.value != nil && (returnsValue(in.Do) || in.Do == "txn") {
		output = e.value
	}
	env, err := b.openOutput(e, in, cmp.Or(output, &value{line: e.line}))
	if err != nil {
		return err
	}
	op, err := b.appendTimed(e, in, env.outcome)
	if err != nil || op.Outcome != sim.OK {
		return err
	}
	b.observeOutput(e, in, output, &env)
	return b.setOutput(op, env.content, env.refused)
}

// outputOf returns the output of a whole operation, or nil.
func outputOf(e *entry) *value { return cmp.Or(e.output, e.reply) }

// etcdOperation adds a whole operation whose input is a request to etcd.
func (b *requestBuilder) etcdOperation(e *entry, in *model.Request) error {
	replied := sim.OK
	if etcdReplyLost(e.output) {
		replied = sim.Unknown
	}
	op, err := b.appendTimed(e, in, replied)
	if err == nil && op.Outcome == sim.OK {
		op.Output = etcdReply(e.output)
	}
	return err
}

// input returns the input of a whole operation: a text such as "write x 5", a map, or fields of the entry itself.
func (b *requestBuilder) input(e *entry) (*model.Request, error) {
	b.untyped = e.untyped
	from, name := e.all, cmp.Or(e.input, e.op, e.do, e.kind)
	switch {
	case name == nil:
		return nil, wrong(e.line, "want client and input in %s%s", e.all.excerpt(), remedy(e, "op", e.others))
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
		return nil, wrong(from.line, "want the name of the operation as op in %s%s", from.excerpt(),
			remedy(e, "op", inputFields(e)))
	}
	name = b.mapping.translate("op", name)
	argument, old := from.field("value"), from.field("old")
	switch do := model.Operation(name.word()); {
	case do == "cas" && old != nil && argument != nil:
		argument = &value{kind: kindList, items: []value{*old, *argument}, line: from.line}
	case do == "transfer" && !argument.is(kindMap):
		argument = from
	case argument != nil:
	case do == "write" || do == "append" || do == "enqueue" || do != "read" && b.is("set"):
		return nil, wrong(from.line, "want the argument of %s as value in %s%s", do, from.excerpt(),
			b.valueRemedy(e))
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
