package shapes

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"schism/checker/model"
	"schism/scenarios/internal/padding"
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

// isAnswer reports whether a reply to a read is in the frame of a value, although its output out is no written value.
// written returns the values that clients have sent for its key.
func (s *Set) isAnswer(reply string, out model.Reply, written func() []string) bool {
	shape := Of(reply)
	value := textOf(out)
	hasStatus := slices.ContainsFunc(s.Frames, func(frame string) bool { return statusOf(frame) == statusOf(shape) })
	switch {
	case !hasStatus, has(s.Absent, shape), has(s.Ambiguous, shape), has(s.Dropped, shape):
		return false
	case value == "":
		return s.lacksOnlyValue(shape)
	case has(s.Garbled, shape), isUnreadable(value):
		return true
	}

	// In a frame with words, such as {"value":"#"}, the server itself has called the text a value.
	at := strings.LastIndex(reply, value)
	if at >= 0 {
		frame := Of(reply[:at] + sampleValue + reply[at+len(value):])
		isResetCounter := value == "0"
		if has(s.Frames, frame) && (hasWords(frame) || isResetCounter) {
			return true
		}
	}
	return !strings.ContainsFunc(value, unicode.IsSpace) && derivesFrom(value, written())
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

// derivesFrom reports whether a text encloses one of the written values, encodes it, or is a part of it.
func derivesFrom(text string, written []string) bool {
	// On an error, both decoders return the bytes before it, which are enough.
	fromBase64, _ := base64.RawStdEncoding.DecodeString(strings.Trim(text, `"=`))
	fromHex, _ := hex.DecodeString(text)
	if namesValue(text+" "+string(fromBase64)+" "+string(fromHex), written) {
		return true
	}

	return slices.ContainsFunc(written, func(value string) bool {
		if len(text) < minFragment {
			return strings.HasPrefix(value, text)
		}
		return strings.Contains(padding.Expand(model.Request{Value: value}).Value, text)
	})
}
