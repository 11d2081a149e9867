package harness

import (
	"cmp"
	"reflect"

	"schism/checker/model"
	"schism/sim/printable"
)

// This file words the operations and the answers of the default client for people, with quotes around the keys and
// values that need them. The methods String cannot add those quotes, since machines fold their results into digests.

// operationText returns the input of an operation on one line.
func operationText(input any) string {
	op, isKV := input.(KVOp)
	if !isKV {
		return printable.Line(input)
	}
	op.Key = printable.Word(op.Key)
	op.Value = printable.Word(op.Value)
	return op.String()
}

// answerText returns the output of an operation on one line, in the words of its judge. reads is set if an empty output
// means that there was no value.
func answerText(input, output any, reads bool) string {
	switch in := input.(type) {
	case KVOp:
		if value, ok := output.(string); ok && !in.Put {
			return printable.Word(value)
		}
	case model.Request:
		if reply, ok := output.(model.Reply); ok {
			return model.DescribeReply(&in, &reply)
		}
	}
	return printable.Line(cmp.Or(emptyText(input, output), outputText(output, reads)))
}

// emptyText returns the text for an empty output of a user's own service, and "" for any other output. Only the user
// knows its meaning: "pop" may have found nothing, and a struct may have a field OK that is false. So "ok" is left to
// the outputs that cannot hold a result, nil and struct{}, and to the writes of schism's own services.
func emptyText(input, output any) string {
	switch input.(type) {
	case nil, KVOp, SetOp, model.Request:
		return ""
	}

	_, isOfModel := output.(model.Reply)
	switch v := reflect.Indirect(reflect.ValueOf(output)); {
	case isOfModel || !v.IsValid() || v.Type().Size() == 0 || withoutZeroFields(output) != "":
		return ""
	case v.Kind() == reflect.Struct && v.IsZero():
		return "{}"
	}
	return `""`
}

// ReplyText returns the text of r for a report. Unlike Reply.String, it does not call an empty result "ok". It is
// exported for schism's own packages only.
func ReplyText(r *Reply) string {
	request, isKnown := r.request.(interface{ input() any })
	if r.Refused || !isKnown || emptyText(request.input(), r.Output) == "" {
		return r.String()
	}
	return r.request.String() + " -> " + emptyText(request.input(), r.Output)
}

// describeKV is the Describe of the specification of [KV].
func describeKV(in *KVOp, out *string) string {
	if out == nil {
		return operationText(*in) + " -> ?"
	}
	return operationText(*in) + " -> " + answerText(*in, *out, !in.Put)
}

// AnswerTo words the output for [printable.Answer].
func (a *answered) AnswerTo(input any) string { return answerText(input, a.output, a.reads) }

// describe returns the operation to which r replies, with its answer unless it is refused: "put x 1.2 -> ok".
func (r *Reply) describe() string {
	request, isKnown := r.request.(interface{ input() any })
	switch {
	case isKnown && r.Refused:
		return operationText(request.input())
	case isKnown:
		return operationText(request.input()) + " -> " + answerText(request.input(), r.Output, r.returnsValue())
	case r.Refused:
		return "refused"
	}
	return "-> " + answerText(nil, r.Output, r.reads)
}

// input returns the operation as reports print it.
func (r *Request[I]) input() any {
	if r.text != nil {
		return r.text(r.Op)
	}
	return r.Op
}
