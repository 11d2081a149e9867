// Package shapes learns the meaning of replies from a run without faults, and applies it in other runs.
//
// The shape of a reply is its text without the parts that vary. A calm run proves some shapes: that of an
// acknowledgement by reading the value back, and that of an absent value by reading a key that has none. It cannot
// prove that a reply means "no effect", nor show the replies that only faults bring out. All other replies therefore
// leave the outcome unknown, and one that looks like success is an [attempts.Doubt].
//
// If the value is the whole body, then an empty body, control bytes, and a text that derives from a written value are
// wrong answers. Other readable words, as in "200 not leader", may be an error. So may a constant reply that a follower
// has given to all reads in the run without faults.
//
// A hunt asks the user about a reply if its apparent meaning would give a violation. It also asks in these cases:
//
//   - A reply looks like success, but the updates that get it are lost even without faults. Either the reply is a
//     refusal, or the server drops the updates by mistake.
//   - A follower answers an operation such as a delete or a dequeue with an error, but later answers show that the
//     operation took effect. Either the error is not a refusal, or the server has a bug.
//   - A violation rests on a reply that can mean both "no value" and an error, such as a bare "500".
//   - A follower has answered the removal of a server with an error, and Cluster.LocalRead shows that this server has
//     not caught up. To make that rare, the operator sends membership changes to the likely leader first.
package shapes

import (
	"regexp"
	"slices"
	"strings"
)

// Unwritten is a key that a calm run reads, and never writes.
const Unwritten = "unwritten"

const (
	// number stands for words that are likely to vary, and anyWord for one that has varied in a calm run.
	number, anyWord = "#", "*"
	// maxShape bounds the length of a shape, and maxReply the part of a reply that it is made from. That part has room
	// for several copies of the largest value, since an acknowledgement may repeat the old and the new one.
	maxShape, maxReply = 300, 8 << 20
)

// keys lists the names of keys and accounts that have no digit.
var keys = []string{"x", "y", "z", "a", "b", "c", "d", "probe", Unwritten}

// codeLabels lists the endings of the words after which a number carries the meaning of a reply.
var codeLabels = []string{"code", "status", "err", "errno", "error"}

// numbers matches a list of varying words, whose length varies too.
var numbers = regexp.MustCompile(`#(?:[^\pL\d#*]*#)+`)

// Of returns the shape of a reply: `201 {"key":"x","index":17}` becomes `201 {"key":"#","index":#}`. A word varies if
// it is a key or has a digit, as values, times, addresses and most identifiers do. The status, the number 0 and a code
// stay, since they often tell success from failure. The shape of a shape is that shape, unless it has an orphanedCode.
func Of(reply string) string {
	var b strings.Builder
	previous := ""
	reply = strings.Join(strings.Fields(strings.ToValidUTF8(reply[:min(len(reply), maxReply)], "?")), " ")
	for i, token := range tokens(reply) {
		isStatus := i == 0 && len(token) == 3 && isInteger(token)
		switch {
		case token == separator:
			b.WriteString("/")
			continue
		case !isWord(token):
			b.WriteString(token)
			continue
		case isStatus, token == "0", isInteger(token) && isCodeLabel(previous):
			b.WriteString(token)
		case strings.ContainsAny(token, "0123456789"), slices.Contains(keys, token):
			b.WriteString(number)
		default:
			b.WriteString(token)
		}
		previous = token
	}
	shape := numbers.ReplaceAllString(b.String(), number)
	end := 0
	for _, token := range tokens(shape) { // a part of a word could have another shape
		if end+len(token) > maxShape {
			break
		}
		end += len(token)
	}
	return strings.TrimSpace(shape[:end])
}

// separator divides the replies in a list. No shape has it.
const separator = "|"

// orphanedCode matches a code whose label has been masked since it has a digit: `{"s3code":404}` has the shape
// `{"#":404}`. Without its label, that number would vary in the shape of this shape.
var orphanedCode = regexp.MustCompile(`#\W*\d`)

// OfList returns the shapes of the replies in a list such as "200 ok | 201 created". An element may be a shape that a
// user has pasted, so one with an orphanedCode also stands for itself.
func OfList(list string) (shapes []string) {
	for reply := range strings.SplitSeq(list, separator) {
		reply = strings.TrimSpace(reply)
		shape := Of(reply)
		if shape != "" {
			shapes = append(shapes, shape)
		}
		if shape != reply && orphanedCode.MatchString(reply) {
			shapes = append(shapes, reply)
		}
	}
	return shapes
}

// tokens divides a text into words and single other bytes. A dot, dash or tilde between two words joins them.
func tokens(text string) (all []string) {
	for text != "" {
		end := 1
		for isWordByte(text[0]) && end < len(text) {
			joins := strings.IndexByte(".-~", text[end]) >= 0 && end+1 < len(text) && isWordByte(text[end+1])
			if !joins && !isWordByte(text[end]) {
				break
			}
			end++
		}
		all = append(all, text[:end])
		text = text[end:]
	}
	return all
}

func isWordByte(c byte) bool {
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' || c == '_' || c >= 0x80
}

func isWord(token string) bool { return isWordByte(token[0]) }

func isInteger(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }

func isCodeLabel(word string) bool {
	word = strings.ToLower(word)
	return slices.ContainsFunc(codeLabels, func(label string) bool { return strings.HasSuffix(word, label) })
}

// matches reports whether a shape is the given pattern, in which anyWord stands for one word.
func matches(pattern, shape string) bool {
	if pattern == shape || !strings.Contains(pattern, anyWord) {
		return pattern == shape
	}
	return slices.EqualFunc(tokens(pattern), tokens(shape), func(p, token string) bool {
		return p == token || p == anyWord && isVariable(token)
	})
}

// has reports whether a shape matches one of the patterns.
func has(patterns []string, shape string) bool {
	return slices.ContainsFunc(patterns, func(p string) bool { return matches(p, shape) })
}

// minVariants is the number of words that must occur once in a place for that place to count as varying. A word with a
// meaning, such as "stored" or "deleted", occurs many times.
const minVariants = 5

// generalize replaces a word of the shapes by anyWord if those with the same punctuation have many words in its place,
// as replies do that have a random identifier without a digit. The status never varies.
func generalize(shapes []string) {
	type place struct {
		punctuation string
		index       int
	}
	// visit passes each word of a shape to `change`, and returns the shape with the results in their place.
	visit := func(shape string, change func(at place, word string) string) string {
		all := tokens(shape)
		punctuation := strings.Join(slices.DeleteFunc(slices.Clone(all), isVariable), "")
		for i, token := range all {
			if i > 0 && isVariable(token) {
				all[i] = change(place{punctuation, i}, token)
			}
		}
		return strings.Join(all, "")
	}
	type occurrence struct {
		place
		word string
	}
	counts := map[occurrence]int{}
	variants := map[place]int{}
	for _, shape := range shapes {
		visit(shape, func(at place, word string) string {
			counts[occurrence{at, word}]++
			switch counts[occurrence{at, word}] {
			case 1:
				variants[at]++
			case 2:
				variants[at]--
			}
			return word
		})
	}
	for i, shape := range shapes {
		shapes[i] = visit(shape, func(at place, word string) string {
			if variants[at] >= minVariants {
				return anyWord
			}
			return word
		})
	}
}

// isVariable reports whether anyWord can stand for a token.
func isVariable(token string) bool { return isWord(token) || token == number }
