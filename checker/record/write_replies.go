package record

import (
	"slices"
	"strings"

	"schism/checker/internal/literal"
	"schism/checker/model"
	"schism/sim"
)

// replyField is the field of the items that give a meaning to the values in the replies to writes, such as
// reply.append=old.
const replyField = "reply"

// repliedWrites lists the operations on registers whose replies may have a value beside their answer.
var repliedWrites = []string{"write", "append", "delete"}

// writeReply is the value in the reply to a write that has succeeded.
type writeReply struct {
	in *model.Request
	// value is nil if it repeats the argument.
	value *value
	line  int
}

func (r writeReply) text() string {
	if r.value == nil {
		return r.in.Value
	}
	return r.value.String()
}

// noteWriteReply records the value v, which may be nil, in the reply to a request that has succeeded.
func (b *requestBuilder) noteWriteReply(in *model.Request, v *value) {
	if v.empty() || !isRegisterModel(b.model.Name) || !slices.Contains(repliedWrites, in.Do) {
		return
	}
	r := writeReply{in: in, line: v.line}
	if v.String() != in.Value {
		r.value = v.clone()
	}
	b.writeReplies = append(b.writeReplies, r)
}

// isAcknowledgement reports whether the value may only say that the write has succeeded.
func (r writeReply) isAcknowledgement() bool {
	return r.value.isZero() || r.value.text == "1" || isSuccessWord(r.value.word()) || r.text() == r.in.Key
}

// resolveWriteReplies gives the values in the replies to each kind of write one meaning. If neither the mapping nor
// the values show it, they are unread.
func (b *requestBuilder) resolveWriteReplies() {
	for _, do := range repliedWrites {
		meaning := b.mapping.meaning(replyField, "", do)
		first := slices.IndexFunc(b.writeReplies, func(r writeReply) bool {
			return r.in.Do == do && !r.isAcknowledgement()
		})
		if meaning == "" && first >= 0 {
			meaning = b.guessWriteReplies(do)
			if meaning == "" {
				r := b.writeReplies[first]
				b.h.Unread = append(b.h.Unread, unreadPart{line: r.line, do: do, reply: r.text()})
				continue
			}
			b.h.Guessed.rules = append(b.h.Guessed.rules, rule{field: replyField, word: do, meaning: meaning})
		}
		if meaning == "old" || meaning == "new" {
			b.applyWriteReplies(do, meaning == "old")
		}
	}
}

// guessWriteReplies returns "old" or "new" if the replies to the operation do hold values of their keys, or else "".
// Numbers are no evidence, since a length or a revision may equal a written value.
func (b *requestBuilder) guessWriteReplies(do string) string {
	writes := make(map[[2]string]int)
	answered := 0
	for i := range b.h.Ops {
		in := requestOf(&b.h.Ops[i])
		writes[[2]string{in.Key, in.Value}]++
		if in.Do == do && hasSucceeded(&b.h.Ops[i]) {
			answered++
		}
	}
	isWritten := func(key, text string) bool {
		_, isNumber := literal.Number(text)
		return text != "" && !isNumber && writes[[2]string{key, text}] > 0
	}
	var showsOld, showsNew, repeats bool
	endings := 0
	for _, r := range b.writeReplies {
		if r.in.Do != do {
			continue
		}
		rest, ends := strings.CutSuffix(r.text(), r.in.Value)
		if ends && do == "append" {
			endings++
			showsNew = showsNew || isWritten(r.in.Key, rest)
			repeats = repeats || writes[[2]string{r.in.Key, r.in.Value}] > 1
		}
		showsOld = showsOld || r.value != nil && isWritten(r.in.Key, r.text())
	}
	switch {
	case endings == answered && repeats: // the old text may end with the argument, too
	case showsNew && (endings == answered || !showsOld):
		return "new"
	case showsOld:
		return "old"
	}
	return ""
}

// hasSucceeded reports whether op has a reply that is no refusal.
func hasSucceeded(op *sim.Op) bool {
	out, _ := op.Output.(*model.Reply)
	return out != nil && !out.No
}

// applyWriteReplies records the replies to the operation do as the values before it, or else as those after it. A reply
// without a value shows that the key had none.
func (b *requestBuilder) applyWriteReplies(do string, before bool) {
	values := make(map[*model.Request]string)
	for _, r := range b.writeReplies {
		switch {
		case r.in.Do != do:
		case r.value == nil || do == "append":
			values[r.in] = r.text()
		default:
			values[r.in] = b.name(r.value)
		}
	}
	for i := range b.h.Ops {
		in := requestOf(&b.h.Ops[i])
		if in.Do != do || !hasSucceeded(&b.h.Ops[i]) || b.h.Details.Of[in].Maybe {
			continue
		}
		b.detail(in, func(d *model.Detail) {
			if before {
				d.Before = new(values[in])
			} else {
				d.After = new(values[in])
			}
		})
	}
}
