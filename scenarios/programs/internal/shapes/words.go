package shapes

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"schism/checker/model"
	"schism/scenarios/programs/internal/node"
)

// This file reads the replies to handwritten operations, whose keys and values may be words that [Of] does not mask.
//
// Such a word can also belong to the server's own text, as in "key key not found". So only those occurrences are masked
// that give the reply a known shape.

// maxOccurrences bounds the occurrences of which every subset is tried.
const maxOccurrences = 8

// span is the position of a word in a reply.
type span struct{ from, to int }

// shapeOf returns the shape of the reply to an attempt.
func (r *Reader) shapeOf(a *node.Attempt, in model.Request) string {
	return r.shapeWith(cmp.Or(a.Reply, a.Problem), func() []string {
		if r.hasAmounts() {
			return []string{in.Key, in.From, in.To}
		}
		return append(r.written(in.Key), in.Key, in.Value, in.Old) // a reply may have the previous value
	})
}

// hasAmounts reports whether the values of the model are numbers, of which 0 often has a meaning.
func (r *Reader) hasAmounts() bool { return r.Model == "counter" || r.Model == "bank" }

// shapeWith returns a known shape that a reply has if some of the words vary, or else its plain shape.
func (r *Reader) shapeWith(reply string, words func() []string) string {
	plain := Of(reply)
	if r.isKnown(plain) {
		return plain
	}

	spans := occurrences(reply, words())
	for subset := 1; subset < 1<<min(len(spans), maxOccurrences); subset++ {
		if shape := Of(masked(reply, spans, subset)); r.isKnown(shape) {
			return shape
		}
	}
	return plain
}

// isKnown reports whether the calm run or the test has given a shape a meaning.
func (r *Reader) isKnown(shape string) bool {
	if r.Set != nil {
		for _, done := range r.Set.Done { // order: any match will do
			if has(done, shape) {
				return true
			}
		}
	}
	return has(r.Successes, shape) || r.isWithoutValue(shape)
}

// isWithoutValue reports whether a shape is known as an error, or as the reply for a missing value.
func (r *Reader) isWithoutValue(shape string) bool {
	s := r.Set
	return has(r.Errors, shape) || (s != nil && (r.isUsual(shape) || has(s.Absent, shape) || has(s.Ambiguous, shape)))
}

// occurrences returns the places at which a reply has one of the words, plain or as in JSON, in order. It leaves out
// the words that vary anyway.
func occurrences(reply string, words []string) (spans []span) {
	var texts []string
	mayHaveEscapes := strings.ContainsAny(reply, "\\\ufffd") // JSON replaces invalid UTF-8 with U+FFFD
	for _, word := range words {
		// The words include every value of the key so far, and a short error has none of them.
		if !mayHaveEscapes && !strings.Contains(reply, word) {
			continue
		}
		if word == "" || writtenValue.MatchString(word) || Of(word) == number {
			continue
		}
		quoted, _ := json.Marshal(word) // it is a string
		add(&texts, word)
		add(&texts, string(quoted[1:len(quoted)-1]))
	}
	slices.SortStableFunc(texts, func(a, b string) int { return len(b) - len(a) })

	isInWord := func(at int) bool {
		return at > 0 && at < len(reply) && isWordByte(reply[at-1]) && isWordByte(reply[at])
	}
	for at := 0; at < len(reply) && texts != nil; at++ {
		for _, text := range texts {
			if strings.HasPrefix(reply[at:], text) && !isInWord(at) && !isInWord(at+len(text)) {
				spans = append(spans, span{at, at + len(text)})
				at += len(text) - 1
				break
			}
		}
	}
	return spans
}

// masked returns a reply with a drawn value in place of the spans whose bits are set. The last bit stands for the rest.
func masked(reply string, spans []span, subset int) string {
	var b strings.Builder
	end := 0
	for i, s := range spans {
		if subset>>min(i, maxOccurrences-1)&1 != 0 {
			b.WriteString(reply[end:s.from] + sampleValue)
			end = s.to
		}
	}
	return b.String() + reply[end:]
}

// hasWrittenWord reports whether a read has returned a value that a client has sent for its key. A reply with another
// known meaning keeps it, since nobody could tell the two apart.
func (r *Reader) hasWrittenWord(a *node.Attempt) bool {
	out := replyOf(a)
	isReturned := func(value string) bool { return value == out.Value || slices.Contains(out.Values, value) }
	return slices.ContainsFunc(r.written(requestOf(a.Op).Key), isReturned) &&
		!r.isWithoutValue(Of(a.Reply))
}

// usedKeys returns the key of each operation so far.
func (r *Reader) usedKeys() (keys []string) {
	for i := range r.history {
		add(&keys, requestOf(r.history[i].Input).Key)
	}
	return keys
}
