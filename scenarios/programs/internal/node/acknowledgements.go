package node

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker/model"
	"schism/sim/lazyregexp"
)

// acknowledgements finds errors among the replies that count as the success of an update. Some servers answer
// "200 error: leadership lost", which a trial run without faults never sees, and which then looks like a lost update.
//
// A word of failure alone proves nothing, since "Error = <nil>" is a success. Nor does a difference alone, as between
// "created" and "updated". A reply is suspect if it has such a word, and another reply to the same operation lacks it.
//
// The map holds the distinct lists of such words in the replies to each operation.
type acknowledgements map[string][][]string

var failureWord = lazyregexp.New(`\b(err|error|exception|fail|failed|failure|timeout|timed out|deadline|lost|` +
	`unavailable|unable|cannot|could not|refused|rejected|denied|aborted|(no|not|not the) leader)\b`)

// add records the reply with which an operation has succeeded, and returns the notices that follow from it.
func (a acknowledgements) add(op, output any, reply string) (notices []string) {
	name, _, _ := strings.Cut(fmt.Sprint(op), " ")
	name = model.Operation(name)
	if out, _ := output.(model.Reply); out.No || name == "read" || name == "dequeue" || reply == "" {
		return nil
	}
	words := failureWord.FindAllString(strings.ToLower(fmt.Sprintf("%.200s", reply)), -1)
	if slices.ContainsFunc(a[name], func(known []string) bool { return slices.Equal(known, words) }) {
		return nil
	}
	a[name] = append(a[name], words)
	plainest := slices.MinFunc(a[name], func(x, y []string) int { return len(x) - len(y) })
	for _, known := range a[name] {
		if i := slices.IndexFunc(known, func(word string) bool { return !slices.Contains(plainest, word) }); i >= 0 {
			notices = append(notices, fmt.Sprintf("a reply to %q counts as success, but unlike others it says %q; "+
				"an error that counts as success looks like a lost update, so match it with Replies.Unknown if it "+
				"is one", name, known[i]))
		}
	}
	return notices
}

// noteSuccess gives notice if the result with which an operation has succeeded looks like an error. Learned
// replies need no such guess.
func (r *Run) noteSuccess(op any, success *result) {
	if r.Replies != nil {
		return
	}
	if r.acknowledgements == nil {
		r.acknowledgements = acknowledgements{}
	}
	for _, text := range r.acknowledgements.add(op, success.output, success.reply) {
		r.Notice(text)
	}
}
