package record

import (
	"slices"

	"schism/sim"
)

// doubtKind is a way in which a line can have more than one reading.
type doubtKind uint8

const (
	// falseFlag is a flag such as "ok" that is false, which may be an answer or a timeout.
	falseFlag doubtKind = iota
	// sharedFlag is such a flag in the output of a write, which may share its struct with reads that use the flag.
	sharedFlag
	// emptyOutput is an empty struct as the output of a compare-and-set, which may have omitted a false flag.
	emptyOutput
	// zeroAnswer is a conditional write without a result, or with 0, beside others with one such as 1 or "OK".
	zeroAnswer
	// omittedZero is a read without a result, which may have omitted the number 0.
	omittedZero
	// placeholder is a result such as "NotFound" that no operation writes.
	placeholder
	// answeredSwap is a compare-and-set whose only known flag is about the whole line. That flag may only say that a
	// reply came, while one with an unknown name holds the answer.
	answeredSwap
	// strayError is an unknown field with a text such as "deadline exceeded", in an operation that counts as a success.
	strayError
	// unreadCondition is a refusal in a file whose writes have a field that may be a condition.
	unreadCondition
)

// doubt is a set of lines with one operation that have the same readings.
type doubt struct {
	kind doubtKind
	do   string
	// flag is the plain name of the flag that the doubt is about, the word of a placeholder, or "".
	flag string
	// implied is set if the lines omit the flag.
	implied  bool
	lines    []int
	question *question
}

// doubt records that the reading of the operation e is in doubt. f is the flag that causes it, or zero.
func (b *builder) doubt(e *entry, do string, f replyFlag, kind doubtKind) {
	i := slices.IndexFunc(b.h.doubts, func(d *doubt) bool { return d.kind == kind && d.do == do && d.flag == f.name })
	if i < 0 {
		i = len(b.h.doubts)
		d := &doubt{kind: kind, do: do, flag: f.name, implied: f.implied}
		switch kind {
		case emptyOutput:
			d.question = ask(e.line, "omitted.cas.output=false", "the output of this cas is empty and counts as a "+
				"success, but it may be a refusal (if not, use omitted.cas.output=true)")
		case zeroAnswer:
			d.question = ask(e.line, "omitted.create.output=false", "the output of this conditional write is empty "+
				"or 0 and counts as a success, but it may be a refusal (if not, use omitted.create.output=true)")
		case omittedZero:
			d.question = ask(e.line, "omitted."+do+".output=0", "this %s has no result, but no result in the file is "+
				"0, which may be omitted (if not, use omitted.%s.output=null)", do, do)
		case placeholder:
			d.question = ask(e.line, "output."+f.name+"=MEANING", "this %s returns %s, which no operation writes, and "+
				"which may stand for no value or for no answer", do, quote(f.path))
		case strayError:
			d.question = ask(e.line, itemFor("error", f.path), "the unknown field %s may hold an error, so the "+
				"operation may not have succeeded (if it did, use %s)", quote(f.path), itemFor(ignore, f.path))
		case unreadCondition:
			d.question = b.h.Unread.question()
		case answeredSwap: // its question needs the whole file
		default:
			d.question = b.falseQuestion(e.line, do, f)
		}
		b.h.doubts = append(b.h.doubts, d)
	}
	b.h.doubts[i].lines = append(b.h.doubts[i].lines, e.line)
}

// suspectFailure looks for a failure in the unknown fields of e, an operation that counts as a success. It asks about a
// hidden outcome, and records a doubt for each field whose text reads like an error.
// Such words also occur in harmless fields, as in "role": "leader". So a field is cleared if it has a text in any line
// with a result, and the user is asked only if a violation depends on it.
func (b *builder) suspectFailure(e *entry, env *envelope, fields []unknownField) {
	b.report(b.fields.hiddenOutcome(e.line, fields))
	hasResult := returnsValue(env.do) && !env.content.empty() || env.do == "txn" && isTransaction(e.output)
	for _, f := range fields {
		p := pairing{"error", f.path}
		isWords := f.value.is(kindText) || f.value.is(kindKeyword) || f.value.is(kindSymbol)
		switch {
		case !isWords || f.value.empty() || b.fields.innocent[p]:
		case hasResult || b.fields.is(f, incidental):
			b.fields.innocent[p] = true
		case b.errors.class(f.value.text) == transient:
			b.doubt(e, env.do, replyFlag{name: f.path, path: f.path}, strayError)
		}
	}
}

// doubtZeroAnswer records a doubt if a conditional write counts as a success although its output is empty or 0, and
// notes the plain answers of other such writes. Redis answers SETNX with 1 or 0, and SET NX with OK or nil.
func (b *builder) doubtZeroAnswer(e *entry, output *value, env *envelope) {
	switch {
	case !env.conditional || env.do != "write" || env.meaning != meansOK || env.decided:
	case output.isZero():
		b.doubt(e, env.do, replyFlag{}, zeroAnswer)
	case output.text == "1" || answers[output.word()]:
		b.habits.conditionsAreAnswered = true
	}
}

// weighDoubts drops the doubts that the whole file dispels, and turns those that it cannot bound into questions. If the
// file raises questions, the remaining doubts are asked with them, so that one answer is enough.
func (b *builder) weighDoubts() {
	b.h.doubts = slices.DeleteFunc(b.h.doubts, func(d *doubt) bool {
		op := b.habits.of(d.do)
		everTrue := op.flag(d.flag).trues > 0
		switch d.kind {
		case sharedFlag:
			return !d.implied && (everTrue || len(d.lines) < 2)
		case emptyOutput:
			return slices.ContainsFunc(op.flags, flagUse.decides) || op.refusedByStatus
		case zeroAnswer:
			return !b.habits.conditionsAreAnswered
		case placeholder:
			return false
		case strayError:
			return b.fields.innocent[pairing{"error", d.flag}]
		case answeredSwap:
			d.question = b.unknownFlagQuestion(op, func(use flagUse) bool { return use.trues < op.answered })
			return d.question == nil
		case omittedZero:
			return !b.habits.writesZero || contentColumn(b.survey, b.mapping).omits() != "0"
		}
		if !everTrue && !d.implied {
			b.questions.add(d.question) // the operation may not use the flag, and then no reading is the strictest
		}
		return returnsValue(d.do) && everTrue && b.isFoundFlag(d.flag)
	})
	if len(b.questions) > 0 {
		for _, d := range b.h.doubts {
			b.questions.add(d.question)
		}
	}
}

// isFoundFlag reports whether a flag such as "ok" says if a read has found a value: the file has answered writes, and
// none of them has the flag.
func (b *builder) isFoundFlag(name string) bool {
	write := b.habits.of("write")
	return write.answered > 0 && write.flag(name).name == ""
}

// Lenient returns the history in which the lines with more than one reading show as little as possible, and the error
// that asks which reading is right. It returns nil and nil if the file has no such lines.
//
// For example, a read with "ok": false may have found nothing, or have timed out. h has the former reading, and the
// lenient history the latter. If h is valid, or if the lenient history is invalid, the verdict holds for all readings.
// Otherwise the verdict depends on the answer, and the caller should report the error instead.
func (h *History) Lenient() (*History, error) {
	if len(h.doubts) == 0 {
		return nil, nil
	}
	var asked questions
	doubted := make(map[int]string)
	for _, d := range h.doubts {
		asked.add(d.question)
		for _, line := range d.lines {
			doubted[line] = d.do
		}
	}
	lenient := *h
	lenient.doubts = nil
	lenient.Ops = slices.Clone(h.Ops)
	lenient.Clients = slices.Clone(h.Clients)
	lenient.Sessions = slices.Clone(h.Sessions)
	for i := range lenient.Ops {
		op := &lenient.Ops[i]
		if doubted[h.Lines[i]] != requestOf(op).Do {
			continue
		}
		op.Outcome = sim.Unknown
		op.Output = nil
		op.ReturnSeq = sim.StillOpen
		op.Return = sim.Never
		// No operation of a process may follow one with an unknown outcome.
		op.Process = len(lenient.Clients)
		lenient.Clients = append(lenient.Clients, h.Clients[h.Ops[i].Process])
		if lenient.Sessions != nil {
			lenient.Sessions[i] = op.Process
		}
	}
	return &lenient, asked.err(h.Guessed)
}
