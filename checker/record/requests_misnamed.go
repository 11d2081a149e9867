package record

import (
	"slices"
	"strings"

	"schism/checker/internal/literal"
	"schism/checker/model"
)

// inputFields returns the unknown fields that may be arguments of the whole operation e: those of its input, and those
// beside it.
func (b *builder) inputFields(e *entry) (fields []unknownField) {
	for i := 0; e.input.is(kindMap) && i < len(e.input.items); i += 2 {
		name := b.fields.plain(e.input.items[i].text)
		if !slices.Contains(arguments, name) && !slices.Contains([]string{"f", "do", "type"}, name) {
			path := b.fields.join(b.inputPrefixOf(e), e.input.items[i].text)
			fields = append(fields, unknownField{path: path, value: &e.input.items[i+1], inner: true})
		}
	}
	for _, f := range e.others {
		if !isArgument(f.path) {
			fields = append(fields, f)
		}
	}
	return fields
}

// inputPrefixOf returns the beginning of the paths of the fields in the input of e, as the file has them.
func (b *builder) inputPrefixOf(e *entry) string {
	if e.all.field("input") == nil {
		return "op."
	}
	return b.inputPrefix
}

// observeInput looks for unknown fields that change the meaning of in, the request of the whole operation e.
func (b *requestBuilder) observeInput(e *entry, in *model.Request) {
	fields := b.inputFields(e)
	for i := range fields {
		if fields[i].inner {
			b.noteIgnored(fields[i : i+1])
		}
	}
	b.observeSpare(e, in.Do)
	isWrite := func(a model.Access) bool { return a.Write }
	b.observeCall(e, callTraits{in.Do, in.Key != "", in.Value != "", slices.ContainsFunc(in.Txn, isWrite)}, fields)
}

// callTraits describes a call in any format. do is "" if the mapping has yet to name its operation.
type callTraits struct {
	do                          string
	hasKey, hasValue, txnWrites bool
}

// observeCall looks for the key, the amount and the conditions of the call c among the unknown fields of e.
func (b *requestBuilder) observeCall(e *entry, c callTraits, fields []unknownField) {
	b.observeUnread(e, c.do, !returnsValue(c.do) && c.do != "txn" || c.txnWrites, fields)
	if c.do == "txn" {
		b.fields.observeKey(e.line, e.others, c.do, c.hasKey, false)
		return
	}
	b.observeAmount(e, c.do, fields)
	if b.is("bank") { // the fields of the input describe a transfer
		b.fields.observeKey(e.line, e.others, c.do, c.hasKey, false)
	} else {
		b.fields.observeKey(e.line, fields, c.do, c.hasKey, b.is("kv"))
	}
	b.observeCondition(e.line, c.do, c.hasValue, fields)
}

// observeCondition looks for unknown fields whose names suggest a limit on the operation do.
func (b *requestBuilder) observeCondition(line int, do string, hasValue bool, fields []unknownField) {
	for i, f := range fields {
		if !b.fields.is(f, likeCondition) {
			continue
		}
		b.fields.observe(line, fields[i:i+1], condition, false, func(f unknownField) bool {
			if (do == "" || do == "cas" && !hasValue) && rank("old", b.fields.plain(f.path)) >= 0 {
				return false // it may become the old value, once the mapping is complete
			}
			return !returnsValue(do) && isError(f.value) // neither empty nor 0
		})
	}
}

// observeAmount looks for the amount of an addition that has none, which counts as 1. After the name "inc", only a
// field of the input or one with a telling name is suspect.
func (b *requestBuilder) observeAmount(e *entry, do string, fields []unknownField) {
	if do != "add" || !b.is("counter") {
		return
	}
	name, from := e.opName()
	amount := from.field("value")
	if e.input != nil && e.input.kind != kindMap {
		name = e.input
	}
	words := strings.Fields(name.word())
	given := !amount.empty() || len(words) > 1 && !isIncrement(words)
	b.fields.observe(e.line, fields, "value", given, func(f unknownField) bool {
		number, ok := literal.Number(f.value.text)
		return ok && number != "1" &&
			(b.fields.is(f, likeAmount) || !b.fields.is(f, incidental) && (f.inner || !isIncrement(words)))
	})
}

// observeOutput looks for the reply to a successful request among the unknown fields of e, and of its envelope. The
// parameter output is the field that was read, or nil.
func (b *requestBuilder) observeOutput(e *entry, in *model.Request, output *value, env *envelope) {
	refusal := func(f unknownField) bool { return isRefusal(f) && b.mayRefuse(in) }
	b.fields.observePart(e.line, e.others, anyReply, !outputOf(e).empty(), isReplyStruct)
	if env.meaning != meansOK || env.notFound {
		return // the reply has no value that could stand elsewhere
	}
	b.fields.observe(e.line, e.others, "output", output != nil, func(f unknownField) bool {
		return returnsValue(in.Do) && !f.value.empty() || refusal(f) && !env.decided
	})
	if outputOf(e) == nil && returnsValue(in.Do) {
		b.observeResult(e, output)
	}
	b.observeReply(e.line, e.others, in.Do, env.content, env.decided)
	if in.Do == "txn" {
		b.observeReply(e.line, env.others, in.Do, env.content, env.decided)
	}
	counts := in.Do == "acquire" || in.Do == "add" && b.is("counter") || in.Do == "append" && b.is("log")
	b.fields.observe(e.line, env.others, "output", !env.absent, func(f unknownField) bool {
		telling := !b.fields.is(f, incidental)
		return returnsValue(in.Do) && telling && !f.value.empty() ||
			counts && f.value.is(kindNumber) && (telling || b.fields.is(f, likePosition))
	})
	if i := slices.IndexFunc(env.others, refusal); i >= 0 && !env.decided {
		b.fields.observe(e.line, env.others[i:i+1], answer, false, refusal)
	}
}

// observeResult looks for the result of a read whose field value is empty, as it is in the call.
func (b *requestBuilder) observeResult(e *entry, got *value) {
	b.fields.observe(e.line, e.others, result, !got.empty(), func(f unknownField) bool {
		return b.fields.is(f, likeResult) && !f.value.empty()
	})
}

// observeEvent looks for unknown fields of e that change the meaning of its event.
func (b *requestBuilder) observeEvent(e *entry, ev *event) {
	if isNemesis(ev.process) {
		return
	}
	do := operationOf(ev.do)
	b.observeArgument(e, ev, do)
	isAnswered := ev.kind == "ok" && !isError(e.failure)
	if isAnswered {
		b.observeReply(e.line, e.others, do, ev.value, false)
	}
	if len(e.others) == 0 {
		return
	}
	read := isAnswered && returnsValue(do)
	b.fields.observe(e.line, e.others, "value", e.value != nil || e.output != nil, func(f unknownField) bool {
		return !f.value.empty() && (read || ev.kind == "invoke" && do == "write")
	})
	switch {
	case read:
		b.observeResult(e, ev.value)
	case ev.kind != "invoke":
	case ev.isTransaction:
		b.observeCall(e, callTraits{"txn", ev.key != nil || isGrouped(ev.value), true, hasWrites(ev.value)}, e.others)
	case isOperation(do):
		hasKey := ev.key != nil || ev.value.isPair() && do != "cas" || b.shape == keyed
		b.observeCall(e, callTraits{do, hasKey, !ev.value.empty(), false}, e.others)
	}
}

// askValue returns the question about a whole operation without its argument.
func (b *requestBuilder) askValue(e *entry, do string) error {
	item := "value=NAME"
	for _, f := range b.inputFields(e) {
		if !b.fields.is(f, incidental|likeKey|likeScope) && !f.value.empty() &&
			flagKinds[b.fields.plain(f.path)] == noFlag {
			item = itemFor("value", f.path)
			break
		}
	}
	return b.askField(e, item, "the argument of "+do+" as value")
}
