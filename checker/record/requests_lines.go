package record

import (
	"cmp"
	"errors"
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
	if _, ok := errors.AsType[*question](err); ok {
		b.report(err)
		b.askAboutRest(e)
		return nil
	}
	if err != nil {
		return err
	}
	if in.Etcd != nil {
		return b.etcdOperation(e, in)
	}
	b.observeInput(e, in)
	b.setCondition(in, e)
	output := outputOf(e)
	if output.empty() && e.value != nil && (returnsValue(in.Do) || in.Do == "txn") {
		output = e.value
	}
	b.habits.readsInValue = b.habits.readsInValue || returnsValue(in.Do) && !e.value.isZero()
	env := b.openOutput(e, in, output)
	b.applyLabError(in, env)
	op, err := b.appendTimed(e, in, env)
	if err != nil || env.meaning >= meansFailed {
		return err
	}

	b.observeOutput(e, in, output, env)
	b.doubtZeroAnswer(e, output, env)
	env.content = b.contentOf(e, env)
	return b.conclude(op, env, b.versionOf(e, in), func() (*model.Reply, error) { return b.success(op, env) })
}

// askAboutRest raises the further questions about a whole operation whose input has raised one, so that the user can
// answer all at once.
func (b *requestBuilder) askAboutRest(e *entry) {
	name, from := e.opName()
	in := &model.Request{Key: cmp.Or(from.field("key"), e.key).String()}
	if do := operationOf(b.mapping.translate("op", name).word()); isOperation(do) {
		in.Do = do
	}
	b.habits.of(in.Do)
	if in.Do == "" {
		b.habits.unnamedHasValue = b.habits.unnamedHasValue || cmp.Or(from.field("value"), e.value) != nil
		b.noteUnexplained(e)
	}
	b.observeInput(e, in)
	_, err := b.appendTimed(e, in, b.openOutput(e, in, outputOf(e)))
	b.report(err)
}

// outputOf returns the output of a whole operation, or nil.
func outputOf(e *entry) *value { return cmp.Or(e.output, e.reply) }

// etcdOperation adds a whole operation whose input is a request to etcd.
func (b *requestBuilder) etcdOperation(e *entry, in *model.Request) error {
	env := &envelope{do: in.Do}
	if etcdReplyLost(e.output) {
		env.status = &value{kind: kindText, text: "unknown"}
	}
	if failure := e.output.field("error"); isError(failure) {
		env.failure = failure
	}
	op, err := b.appendTimed(e, in, env)
	if err == nil && op.Outcome == sim.OK {
		op.Output = etcdReply(e.output)
	}
	return err
}

// input returns the input of a whole operation: a text such as "write x 5", a map, or fields of the entry itself.
func (b *requestBuilder) input(e *entry) (*model.Request, error) {
	b.untyped = e.untyped
	name, from := e.opName()
	name = b.mapping.translate("op", b.fill("", "op", name, e.line))
	named := isOperation(operationOf(name.word()))
	argument := from.field("value")
	switch input := cmp.Or(e.input, e.op); {
	case input.is(kindMap) && (b.is("etcd") || input.field(text(input, "type")).is(kindMap)):
		return etcdRequest(input)
	case input.is(kindList) && (!named || isTransaction(input) || name.word() == "txn"):
		return b.request("txn", e.key, input)
	case e.input == nil || e.input.kind == kindMap:
	case named && !repeatsOperation(e.input, name):
		if argument.empty() || !e.input.empty() {
			argument = e.input
		}
	case e.value.empty() && e.key.empty() || strings.Contains(e.input.word(), " "):
		return b.textInput(e)
	default:
		name = b.mapping.translate("op", e.input)
	}
	if name == nil {
		return nil, b.askField(e, "op=NAME", "the name of the operation as op")
	}
	if err := b.checkOperation(name.word(), name.line); err != nil {
		return nil, err
	}
	argument, err := b.argument(e, operationOf(name.word()), argument, from)
	if err != nil {
		return nil, err
	}
	return b.request(name.word(), b.fill("", "key", cmp.Or(from.field("key"), e.key), e.line), argument)
}

// repeatsOperation reports whether the input beside the name of an operation is a text such as "write x 1", and not the
// argument.
func repeatsOperation(input, name *value) bool {
	first, _, several := strings.Cut(input.word(), " ")
	do := operationOf(first)
	return isOperation(do) && (several || do == operationOf(name.word()))
}

// argument returns the argument of the operation do in e. v is its field value, or nil, and from the map that holds its
// arguments. An argument may also stand beside that map.
func (b *requestBuilder) argument(e *entry, do string, v, from *value) (*value, error) {
	b.habits.of(do)
	switch {
	case do == "cas" && !v.isPair() || do == "cas" && from.field("old") != nil:
		old := b.fill(do, "old", cmp.Or(from.field("old"), e.all.field("old")), e.line)
		v = b.newValue(e, cmp.Or(v, e.value), from)
		if old != nil && v != nil {
			return &value{kind: kindList, items: []value{*old, *v}, line: from.line}, nil
		}
		if v.isPair() {
			return v, nil
		}
		return nil, b.askField(e, "old=NAME,new=NAME",
			"the old and the new value of cas (if it compares a version, use op.cas=write)")
	case do == "transfer" && !v.is(kindMap):
		return from, nil
	case do == "write" || do == "append" || do == "enqueue" || do != "read" && b.is("set"):
		v = b.fill(do, "value", cmp.Or(v, e.value), e.line)
		if v == nil {
			return nil, b.askValue(e, do)
		}
	case v == nil:
		v = &value{line: from.line}
	}
	return v, nil
}

// newValue returns the value that the compare-and-set e writes, or nil. v is its field value, or nil.
func (b *requestBuilder) newValue(e *entry, v, from *value) *value {
	next := cmp.Or(from.field("new"), e.all.field("new"))
	if next.is(kindBool) {
		next = nil
	}
	next = b.fill("cas", "new", next, e.line)
	if !next.empty() {
		return next
	}
	return cmp.Or(b.fill("cas", "value", v, e.line), next)
}

// textInput returns the input of an operation from a text, whose values have no types.
func (b *requestBuilder) textInput(e *entry) (*model.Request, error) {
	b.untyped = true
	input := e.input.String()
	if b.is("counter") && isIncrement(strings.Fields(strings.ToLower(input))) {
		input += " 1"
	}
	name, rest, _ := strings.Cut(input, " ")
	isCreate := strings.EqualFold(name, create)
	if isCreate {
		input = "write " + rest
	}
	in, err := model.ParseRequest(input)
	if err != nil {
		return nil, wrong(e.input.line, "%v", err)
	}
	if isCreate {
		b.report(b.checkOperation(create, e.line))
		b.habits.of(create)
		b.setIfMissing(&in)
	}
	if key := e.key.String(); key != "" {
		in.Key = cmp.Or(in.Key, key)
		if in.Key != key {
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
