package harness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/sim/printable"
)

// This file has the behaviour of the final reader when reads fail or servers differ.

// A round counts a server only if it answers all reads, so without retries a server that fails one request in four
// would never complete a round of 50 keys. With finalTries, it completes almost every round. A server that has
// answered no read of the round is more likely a follower that reports its role as an error, and gets firstTries.
const (
	firstTries = 3
	finalTries = 8
)

// mayRetry counts a failure of the current read at the server s, and reports whether the read gets another try. Retries
// end half a window after the deadline, so that reads that time out cannot keep the run from ending in time.
func (f *finalReader) mayRetry(s *serverAnswers) bool {
	f.failures++
	tries := finalTries
	if len(s.answered) == 0 || len(s.unanswered) > 0 && !s.isConfirmed {
		tries = firstTries
	}
	return f.isPersistent && f.failures < tries && f.view.Now() < f.deadline.Add(f.usualWindow/2)
}

// ExplainFailure records why the current attempt has no answer, such as the reply of the server. The clients of whole
// programs call it before they pass the result on.
func (c *readyClient) ExplainFailure(reason string) {
	if c.final != nil {
		c.final.reason = reason
	}
}

// noteFailure records a read without an answer, for the report of the round.
func (f *finalReader) noteFailure(read string, isRefused bool) {
	reason := printable.Text(strings.Join(strings.Fields(fmt.Sprintf("%.200s", f.reason)), " "))
	switch {
	case isRefused && reason == "":
		f.lastRefusal = read + " was refused"
	case isRefused:
		f.lastRefusal = read + " was refused: " + reason
	case reason == "":
		f.lastError = read + " got no reply"
	default:
		f.lastError = read + " failed: " + reason
	}
}

// lastFailure returns a clause with the failed read that best explains a round without enough answers. An error is a
// better clue than a refusal, which is the normal reply of a follower.
func (f *finalReader) lastFailure() string {
	if failure := cmp.Or(f.lastError, f.lastRefusal); failure != "" {
		return "; " + failure
	}
	return ""
}

// extend lengthens the window to maxFinalWindow if the servers still differ at its end. For example, a system that
// exchanges its state once a minute is slow, but has not diverged. Servers that agree on a wrong state get no more
// time.
func (f *finalReader) extend() {
	if !f.mayExtend || f.window >= maxFinalWindow || !f.answersDiffer() || f.isLasting(f.answers()) {
		return
	}
	f.deadline = f.deadline.Add(maxFinalWindow - f.window)
	f.pause = f.window / 2
	f.window = maxFinalWindow
}

// answersDiffer reports whether two servers have answered a read of the round with different words. It ignores their
// order, which means nothing in a set.
func (f *finalReader) answersDiffer() bool {
	first := map[string][]string{}
	for _, s := range f.counted() {
		for _, a := range s.answered {
			words := a.words()
			if other, isKnown := first[a.name]; isKnown && !slices.Equal(other, words) {
				return true
			}
			first[a.name] = words
		}
	}
	return false
}

// words returns the sorted words of the answer.
func (a finalAnswer) words() []string {
	return slices.Sorted(strings.FieldsSeq(strings.Trim(a.output, "[]")))
}

// answers returns a text with the answers of the round, or "" if the servers agree.
func (f *finalReader) answers() string {
	if !f.answersDiffer() {
		return ""
	}
	var b strings.Builder
	for _, s := range f.counted() {
		for _, a := range s.answered {
			fmt.Fprintln(&b, s.server, a.name, a.words())
		}
	}
	return b.String()
}

// noticeSlowness records that the servers have needed more than the usual window, if they have.
func (f *finalReader) noticeSlowness() {
	if f.window > f.usualWindow {
		f.notice(fmt.Sprintf("the servers converge slowly: in some runs they still differed after %v of final reads, "+
			"and agreed within %v; System.Bounds.Converge sets this time", f.usualWindow, f.window))
	}
}
