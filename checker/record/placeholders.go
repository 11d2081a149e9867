package record

import (
	"slices"

	"schism/checker/model"
	"schism/sim"
)

// nullWords lists the texts that programs print for no value, apart from the statuses in missingWords.
var nullWords = []string{"nil", "<nil>", "(nil)", "null", "none"}

// mayBePlaceholder reports whether a word, as the result of a read, may stand for no value or for no answer.
func mayBePlaceholder(word string) bool {
	return outcomes[word] != meansOK || slices.Contains(nullWords, word) ||
		word != "404" && slices.Contains(missingWords, plainName(word))
}

// resolvePlaceholders handles the reads that have a word such as "NotFound" or "timeout" in place of a value. The
// mapping may translate the word. Otherwise it stays a value, since a server may have invented it; but if no operation
// writes it, a violation that rests on it becomes a question.
func (b *requestBuilder) resolvePlaceholders() {
	if !b.is("register", "cas-register", "kv", "queue") {
		return
	}
	var written cache[string, bool]
	isWritten := func(text string) bool { return slices.Contains(slices.Collect(b.written), text) }
	for i := range b.h.Ops {
		op := &b.h.Ops[i]
		do := requestOf(op).Do
		out, _ := op.Output.(*model.Reply)
		if out == nil || out.Value == "" || len(out.Value) > maxItemPart || !returnsValue(do) {
			continue
		}
		word := wordOf(out.Value)
		m, translated := meaningNamed(b.mapping.meaning("output", "", word))
		switch {
		case m == meansMissing:
			op.Output = done
		case m == meansFailed:
			op.Outcome = sim.Failed
			op.Output = nil
		case !translated && mayBePlaceholder(word) && !written.get(out.Value, isWritten):
			b.doubt(&entry{line: b.h.Lines[i]}, do, replyFlag{name: word, path: out.Value}, placeholder)
		}
	}
}
