package record

import (
	"cmp"
	"slices"
	"strings"

	"schism/checker/internal/literal"
	"schism/checker/model"
)

// inputFields returns the unknown fields that may be arguments of the whole operation e: those of its input, and those
// beside it.
func inputFields(e *entry) (fields []unknownField) {
	for i := 0; e.input.is(kindMap) && i < len(e.input.items); i += 2 {
		name := e.input.items[i].word()
		if !slices.Contains(arguments, name) && !slices.Contains([]string{"f", "do", "type"}, name) {
			fields = append(fields, unknownField{"input." + e.input.items[i].text, &e.input.items[i+1], true})
		}
	}
	for _, f := range e.others {
		if !slices.Contains(arguments, strings.ToLower(f.path)) {
			fields = append(fields, f)
		}
	}
	return fields
}

// observeInput looks for unknown fields that change the meaning of in, the request of the whole operation e.
func (b *requestBuilder) observeInput(e *entry, in *model.Request) {
	fields := inputFields(e)
	if len(fields) == 0 || in.Do == "txn" {
		return
	}
	b.observeAmount(e, in.Do, fields)
	if !b.is("bank") {
		b.fields.observeKey(e.line, fields, in.Key != "", b.is("kv"))
	}
	b.fields.observe(e.line, fields, condition, false, func(f unknownField) bool {
		return !returnsValue(in.Do) && b.fields.is(f, likeCondition) && isError(f.value) // neither empty nor 0
	})
}

// observeAmount looks for the amount of an addition that has none, which counts as 1. After the name "inc", only a
// field of the input or one with a telling name is suspect.
func (b *requestBuilder) observeAmount(e *entry, do string, fields []unknownField) {
	if do != "add" || !b.is("counter") {
		return
	}
	name, amount := cmp.Or(e.input, e.op, e.do, e.kind), e.value
	if name.is(kindMap) {
		name, amount = name.field("op", "f", "do", "type"), name.field("value")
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
	refusal := func(f unknownField) bool {
		yes, isAnswer := answers[f.value.word()]
		return isAnswer && !yes && b.mayRefuse(in)
	}
	b.fields.observe(e.line, e.others, "output", output != nil, func(f unknownField) bool {
		return returnsValue(in.Do) && !f.value.empty() || refusal(f)
	})
	if outputOf(e) == nil && returnsValue(in.Do) {
		b.observeResult(e, output)
	}
	counts := in.Do == "acquire" || in.Do == "add" && b.is("counter") || in.Do == "append" && b.is("log")
	b.fields.observe(e.line, env.others, "output", !env.absent, func(f unknownField) bool {
		telling := !b.fields.is(f, incidental)
		return returnsValue(in.Do) && !env.refused && telling && !f.value.empty() ||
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
	if len(e.others) == 0 {
		return
	}
	do := model.Operation(ev.do)
	read := ev.kind == "ok" && returnsValue(do)
	b.fields.observe(e.line, e.others, "value", e.value != nil || e.output != nil, func(f unknownField) bool {
		return !f.value.empty() && (read || ev.kind == "invoke" && do == "write")
	})
	switch {
	case read:
		b.observeResult(e, ev.value)
	case ev.kind != "invoke" || isNemesis(ev.process) || !isOperation(do):
	case !b.is("bank"):
		b.observeAmount(e, do, e.others)
		b.fields.observeKey(e.line, e.others, ev.key != nil || ev.value.isPair() && do != "cas" ||
			b.shape == keyed, false)
	}
}

// valueRemedy returns the end of the error about a whole operation without its argument.
func (b *requestBuilder) valueRemedy(e *entry) string {
	for _, f := range inputFields(e) {
		if !b.fields.is(f, incidental|likeKey|likeScope) && !f.value.empty() {
			return "; try " + flagFor("value="+f.path)
		}
	}
	return "; if it has another name, add " + flagFor("value=NAME")
}
