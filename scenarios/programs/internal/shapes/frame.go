package shapes

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"schism/checker/model"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/clients/padding"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

// This file tells a damaged value from an error that has the status of success.
//
// An unknown outcome is a safe guess for an update. For a read it discards the evidence, since the client asks again
// until another write has replaced the value. So a reply counts as an answer if a real client would take it for one:
// if it has the frame of a value, which is the status and the text around the value.

const (
	// maxFrames bounds the frames that a case stores.
	maxFrames = 8
	// minGarbled is the number of different texts from which a reply varies with the value. It exceeds the number of
	// leaders that a follower can name in a calm run of three servers.
	minGarbled = 4
	// minFragment is the length from which a text is not a part of a long value by chance.
	minFragment = 6
	// sampleValue stands for any written value.
	sampleValue = "1.1"
)

// learnFrames sets Frames.
func (l *learner) learnFrames() {
	var frames []string
	for _, x := range l.exchanges {
		if l.hasData(x) {
			frames = append(frames, Of(x.Reply))
		}
	}
	generalize(frames)

	slices.SortFunc(frames, func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })
	frames = slices.Compact(frames)
	l.set.Frames = frames[:min(len(frames), maxFrames)]
}

// learnGarbled sets Garbled. A refusal can vary too, as "not the leader at index 17" does. So a reply with words counts
// only if each instance has a value that was written to its key.
func (l *learner) learnGarbled() {
	written := map[string][]string{}
	for _, a := range l.Attempts {
		in := requestOf(a.Op)
		written[in.Key] = append(written[in.Key], in.Value)
	}

	texts := map[string][]string{}
	mayBeError := map[string]bool{}
	for _, x := range l.exchanges {
		out := replyOf(x.Attempt)
		if x.Outcome != sim.OK || !asksForValue(x.request) || contentOf(l.Model, out) != text {
			continue
		}
		distinct := texts[x.shape]
		add(&distinct, textOf(out))
		texts[x.shape] = distinct
		if hasWords(x.shape) && !namesValue(textOf(out), written[x.request.Key]) {
			mayBeError[x.shape] = true
		}
	}

	for shape, distinct := range texts { // order: Learn sorts the list
		if len(distinct) >= minGarbled && !mayBeError[shape] && !has(l.set.Dropped, shape) {
			add(&l.set.Garbled, shape)
		}
	}
}

// mayBeValue reports whether a shape has the status of a frame, and no other known meaning.
func (s *Set) mayBeValue(shape string) bool {
	hasStatus := slices.ContainsFunc(s.Frames, func(frame string) bool { return statusOf(frame) == statusOf(shape) })
	return hasStatus && !has(s.Absent, shape) && !has(s.Ambiguous, shape) && !has(s.Dropped, shape)
}

// isDamaged reports whether the output of a read, given as a text, has come from a value. written holds the values that
// clients have sent for its key.
func (s *Set) isDamaged(shape, value string, written []string) bool {
	switch {
	case value == "":
		return false
	case has(s.Garbled, shape), isUnreadable(value), enclosesValue(value, written):
		return true
	}
	// The reply "1" begins a value, but may be the number of the leader.
	return !has(s.Errors, shape) && (isPartOfValue(value, written) || s.isCutOff(shape))
}

// isFramed reports whether a reply has a frame around a text that is no written value. The text must be empty, unless
// the frame has words, as {"value":"#"} does. Then the server itself has called the text a value.
func (s *Set) isFramed(reply, value string) bool {
	shape := Of(reply)
	if has(s.Errors, shape) {
		return false
	}
	if value == "" {
		const emptyInRedis = `""`
		return s.lacksOnlyValue(shape) || shape == emptyInRedis
	}

	quoted, _ := json.Marshal(value) // it is a string
	return slices.ContainsFunc([]string{value, string(quoted[1 : len(quoted)-1])}, func(text string) bool {
		at := strings.LastIndex(reply, text)
		if at < 0 {
			return false
		}
		frame := Of(reply[:at] + sampleValue + reply[at+len(text):])
		isResetCounter := value == "0"
		return has(s.Frames, frame) && (hasWords(frame) || isResetCounter)
	})
}

// isCutOff reports whether a shape is the beginning of a frame that is an object or a list.
func (s *Set) isCutOff(shape string) bool {
	shape = strings.TrimRight(shape, `.~,"`)
	return strings.ContainsAny(shape, "{[") && slices.ContainsFunc(s.Frames, func(frame string) bool {
		return frame != shape && strings.HasPrefix(frame, shape)
	})
}

// lacksOnlyValue reports whether a shape becomes a frame if a value is inserted somewhere.
func (s *Set) lacksOnlyValue(shape string) bool {
	all := tokens(shape + " ")
	for i := range len(all) + 1 {
		before := strings.Join(all[:i], "")
		after := strings.Join(all[i:], "")
		isInWord := i > 0 && isVariable(all[i-1]) || i < len(all) && isVariable(all[i])
		if isInWord {
			continue
		}
		if has(s.Frames, Of(before+sampleValue+after)) || has(s.Frames, Of(before+`"`+sampleValue+`"`+after)) {
			return true
		}
	}
	return false
}

// textOf returns the value of a reply, or its elements.
func textOf(out model.Reply) string { return out.Value + strings.Join(out.Values, " ") }

// statusOf returns the status with which a shape begins, or "" if its protocol has none.
func statusOf(shape string) string {
	status, _, _ := strings.Cut(shape, " ")
	if len(status) != 3 || !isInteger(status) {
		return ""
	}
	return status
}

// hasWords reports whether a shape has more than a status, varying parts and punctuation.
func hasWords(shape string) bool { return strings.ContainsFunc(shape, unicode.IsLetter) }

// isNull reports whether a text is empty, or is a usual spelling of a missing value, such as null, <nil> or {}.
func isNull(text string) bool {
	word := strings.ToLower(strings.Trim(text, ` "'()[]{}<>`))
	return slices.Contains([]string{"", "0", "null", "nil", "none", "undefined", "map"}, word)
}

// isUnreadable reports whether a text has bytes that no message for people has. A message may have colors.
func isUnreadable(text string) bool {
	const escape = 0x1b
	return strings.ContainsFunc(text, func(r rune) bool {
		return r == utf8.RuneError || unicode.IsControl(r) && !unicode.IsSpace(r) && r != escape
	})
}

// namesValue reports whether a text has the unique part of one of the written values.
func namesValue(text string, written []string) bool {
	found := uniqueValue.FindAllString(text, -1)
	return slices.ContainsFunc(written, func(value string) bool {
		return slices.Contains(found, uniqueValue.FindString(value))
	})
}

// enclosesValue reports whether a text has one of the written values, or encodes it. In a sentence, only a value with
// its size counts, since "retry in 1.5 s" has the value 1.5 by chance.
func enclosesValue(text string, written []string) bool {
	if strings.ContainsFunc(text, unicode.IsSpace) {
		return slices.ContainsFunc(written, func(value string) bool {
			return padding.Remove(value) != value && strings.Contains(text, value)
		})
	}

	// On an error, both decoders return the bytes before it, which are enough.
	fromBase64, _ := base64.RawStdEncoding.DecodeString(strings.Trim(text, `"=`))
	fromHex, _ := hex.DecodeString(text)
	return namesValue(text+" "+string(fromBase64)+" "+string(fromHex), written)
}

// isPartOfValue reports whether a text begins one of the written values, or is a longer part of it.
func isPartOfValue(text string, written []string) bool {
	return !strings.Contains(text, " ") && slices.ContainsFunc(written, func(value string) bool {
		if len(text) < minFragment {
			return strings.HasPrefix(value, text)
		}
		return strings.Contains(padding.Expand(model.Request{Value: value}).Value, text)
	})
}

// isAnswer reports whether the output that the default rules have found in the reply to a read stands, although it is
// no written value.
func (r *Reader) isAnswer(a *node.Attempt, key, shape string) bool {
	value := textOf(replyOf(a))
	if r.Set.isDamaged(shape, value, r.written(key)) {
		return true
	}
	if !r.Set.isFramed(a.Reply, value) && !r.isTruncated(shape) {
		return false
	}
	r.noteAnswer(shape)
	return true
}

// isTruncated reports whether a reply with the status of a frame has only the beginning of that frame, or no body. A
// server that returns a stored document as it is answers so after a crash in the middle of a write. If an update or a
// healthy server has given the same reply, it more likely comes from a handler that has given up.
func (r *Reader) isTruncated(shape string) bool {
	hasNoBody := shape != "" && shape == statusOf(shape)
	isError := has(r.Set.Errors, shape) || slices.Contains(r.errorsOfUpdates, shape)
	return !isError && (hasNoBody || r.Set.isCutOff(shape))
}

// noteAnswer records the guess that a reply is no error.
func (r *Reader) noteAnswer(shape string) {
	r.Notice(fmt.Sprintf("the reply %q counts as the answer to a read, since it looks like those with a value; if it "+
		"is an error, list it in Replies.Errors", shape))
}

// interpretUnparsed handles a read with the status of a frame, in whose body the default rules have found no output. It
// returns its doubt, or nil. Unreadable bytes are a wrong answer. So is a truncated body, as it is without a path.
func (r *Reader) interpretUnparsed(a *node.Attempt, in model.Request, shape string) *attempts.Doubt {
	_, body, _ := strings.Cut(a.Reply, " ")
	isBinaryProtocol := slices.ContainsFunc(r.Set.Frames, isUnreadable)
	isWrong := isUnreadable(body) && !isBinaryProtocol
	if !isWrong && !r.Set.isCutOff(shape) {
		return nil
	}

	const maxOutput = 40
	a.Outcome = sim.OK
	a.Output = withValue(a.Op, r.Model, body[:min(len(body), maxOutput)])
	if isWrong {
		return nil
	}
	if r.isTruncated(shape) {
		r.noteAnswer(shape)
		return nil
	}
	return r.doubt(a, in, shape)
}
