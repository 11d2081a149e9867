package record

import (
	"slices"

	"schism/checker/model"
)

// This file finds the unknown fields that may hold a part which the whole file lacks.
//
// The checks of misnamed.go compare the fields of one line, so they miss a renamed field if its place is not empty. For
// example, each row of a table has a cell for the value, and a transaction without its output still has the reads of
// its call. The evidence here is that of the whole file: if no read has a result, an unknown field of a read is likely
// to be that result, whatever its name is.

// Parts of operations, as the expected fields of pairings.
const (
	anyArgument = "any argument"
	anyResult   = "any result"
	anyAnswer   = "any answer"
	anyReply    = "any reply"
)

// fieldOfPart maps each part to the field of a mapping that holds it.
var fieldOfPart = map[string]string{anyArgument: "value", anyResult: "output", anyAnswer: "output", anyReply: "output"}

// observePart records whether a line has a part. If it has not, its unknown fields that fit are suspects, until any
// line has that part.
func (c *fieldCheck) observePart(line int, fields []unknownField, part string, has bool, fits func(unknownField) bool) {
	if has {
		c.filled[part] = true
	}
	if !c.filled[part] {
		c.observe(line, fields, part, false, func(f unknownField) bool {
			return !f.value.empty() && !c.is(f, incidental) && fits(f)
		})
	}
}

// clearPart records that the unknown fields of a line are not the given part, which its operation cannot have. A plain
// answer such as "ok" proves nothing, since a write may have one in the field that holds the results of reads.
func (c *fieldCheck) clearPart(fields []unknownField, part string) {
	for _, f := range fields {
		if _, isAnswer := answers[f.value.word()]; !c.filled[part] && !f.value.empty() && !isAnswer {
			c.innocent[pairing{part, f.path}] = true
		}
	}
}

// isNoFlag reports whether f holds more than true or false.
func isNoFlag(f unknownField) bool { return !f.value.is(kindBool) }

// isRefusal reports whether f holds an answer such as false or "rejected".
func isRefusal(f unknownField) bool {
	yes, isAnswer := answers[f.value.word()]
	return isAnswer && !yes
}

// holdsAccesses reports whether f holds a transaction.
func holdsAccesses(f unknownField) bool { return isTransaction(f.value) }

// isReplyStruct reports whether f holds a struct with a field of replies, such as {"status": "ok", "value": 1}.
func isReplyStruct(f unknownField) bool {
	for i := 0; f.value.is(kindMap) && i < len(f.value.items); i += 2 {
		name := plainName(f.value.items[i].word())
		if flagKinds[name] != noFlag || slices.Contains(slices.Concat(contentFields, statusFields, errorFields), name) {
			return true
		}
	}
	return false
}

// hasReads reports whether v is a transaction in which a read has a value.
func hasReads(v *value) bool {
	return isTransaction(v) && slices.ContainsFunc(v.items, func(access value) bool {
		return len(access.items) > 2 && operationOf(access.items[0].word()) == "read" && !access.items[2].empty()
	})
}

// observeReply looks for the reply among the unknown fields of an operation that has succeeded. got is the value that
// was taken for its reply, or nil, and isDecided is set if a flag or a status of that reply says whether it was
// refused.
func (b *requestBuilder) observeReply(line int, fields []unknownField, do string, got *value, isDecided bool) {
	switch {
	case do == "txn":
		b.fields.observePart(line, fields, anyResult, hasReads(got), holdsAccesses)
	case returnsValue(do):
		b.fields.observePart(line, fields, anyResult, !got.empty(), isNoFlag)
	case b.mayRefuse(&model.Request{Do: do}):
		_, isAnswer := answers[got.word()]
		b.fields.observePart(line, fields, anyAnswer, isAnswer || isDecided, isRefusal)
	}
	if do == "write" || do == "enqueue" || do == "add" && b.is("set") {
		b.fields.clearPart(fields, anyResult)
	}
}

// observeArgument looks for the argument among the unknown fields of an event. The end of an operation may supply an
// argument that its call lacks.
func (b *requestBuilder) observeArgument(e *entry, ev *event, do string) {
	switch {
	case do == "write" || do == "append" || do == "enqueue" || do == "add":
		b.fields.observePart(e.line, e.others, anyArgument, !ev.value.empty(), func(f unknownField) bool {
			return ev.kind == "invoke" && isNoFlag(f) && !b.fields.is(f, likeKey|likeScope)
		})
	case returnsValue(do) && ev.kind == "invoke":
		b.fields.clearPart(e.others, anyArgument)
	}
}
