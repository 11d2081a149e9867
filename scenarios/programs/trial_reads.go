package programs

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"schism/checker"
	"schism/checker/model"
	"schism/nemesis"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/shapes"
	"schism/sim"
)

// readProblem describes reads that do not return the values of the acknowledged updates as they are.
func (t *trial) readProblem(acked []node.Attempt) string {
	templates := t.templates()
	// The amounts of these models have no marker.
	hasAmounts := templates.workload.Model == "counter" || templates.workload.Model == "bank"
	firstUpdate := map[string]sim.Time{}
	for _, w := range acked {
		key := requestOf(w.Op, "").Key
		if at, isKnown := firstUpdate[key]; (!isKnown || w.At < at) &&
			(hasAmounts || markedValue.MatchString(fmt.Sprint(w.Op))) {
			firstUpdate[key] = w.At
		}
	}
	reads := t.attempts(func(a node.Attempt) bool {
		at, isUpdated := firstUpdate[requestOf(a.Op, "").Key]
		return !isUpdate(a) && isUpdated && at < a.At
	})
	if len(reads) == 0 || hasAmounts && slices.ContainsFunc(reads, returnsAmount) {
		return ""
	}
	if a, value := t.missedValue(); value != "" {
		return "The reply to a read holds the value " + withoutMarkers(value) + ", but the clients do not find it " +
			"there:\n    " + describeAttempt(a) + t.readAdvice(a)
	}
	if slices.ContainsFunc(reads, returnsMarkedValue) {
		return t.absenceProblem()
	}
	for _, a := range slices.Backward(reads) {
		if t.isHTTPSuccess(a) && len(t.valuesIn(a)) > 0 {
			return "The clients do not find the value in the reply to a read:\n    " + describeAttempt(a) +
				t.readAdvice(a)
		}
	}
	return "No read has returned a value that was written. The last answers were:" + t.lastReplies(reads) +
		"\nUnless the servers lose all updates, correct this request or that of the update:\n    " +
		t.field("read", templates.templates["read"])
}

// failedReadsProblem describes a run in which all reads or dequeues have failed. Unlike readProblem, it needs no
// request templates, and so also covers clients that are programs.
func (t *trial) failedReadsProblem() string {
	reads := t.attempts(returnsValue)
	if len(reads) == 0 || slices.ContainsFunc(reads, func(a node.Attempt) bool { return a.Outcome == sim.OK }) {
		return ""
	}
	name := requestOf(reads[0].Op, "").Do
	return "No " + name + " has succeeded. The last answers were:" + t.lastReplies(reads) +
		"\nCorrect this operation of the clients. The final reads of each run need it, even if " +
		"Workload.Operations leaves it out."
}

// missedValue returns a read whose reply holds a written value that its output lacks, and that value. The value is ""
// if there is no such read, or if no read has returned any value.
//
// Only the last read of each key at each server counts, since a reply may list values that are still pending. The reply
// for a register may also list its earlier values, so there only an output without any value counts.
func (t *trial) missedValue() (node.Attempt, string) {
	type place struct {
		server sim.NodeID
		key    string
	}
	seen := map[place]bool{}
	for _, a := range slices.Backward(t.Attempts) {
		at := place{a.Server, requestOf(a.Op, "").Key}
		if isUpdate(a) || !t.isHTTPSuccess(a) || seen[at] || !t.serves(a.Server) {
			continue
		}
		seen[at] = true
		if value := t.lacks(a, valuesOf(a.Output)); value != "" {
			return a, value
		}
	}
	return node.Attempt{}, ""
}

// numberProblem describes a read that has returned a written value as another text of about the same number, such as
// 1.1 for 1.10. A hunt would report a value that no operation has written.
func (t *trial) numberProblem() string {
	const tolerance = 1e-4 // it allows for a server that rounds the whole marker away
	type writtenNumber struct {
		text   string
		number float64
	}
	var numbers []writtenNumber
	isWritten := map[string]bool{}
	for _, op := range t.report.History {
		value := requestOf(op.Input, "").Value
		isWritten[value] = true
		if number, err := strconv.ParseFloat(value, 64); err == nil && isMarkedValue(value) {
			numbers = append(numbers, writtenNumber{value, number})
		}
	}
	for _, a := range t.attempts(returnsValue) {
		for _, text := range valuesOf(a.Output) {
			read, err := strconv.ParseFloat(text, 64)
			if err != nil || isWritten[text] {
				continue
			}
			for _, written := range numbers {
				if math.Abs(written.number-read) < tolerance {
					return fmt.Sprintf("A value was written as %s, and read as %s. The server or the client seems to "+
						"take it for a number.\n%s", written.text, text, t.textValuesAdvice())
				}
			}
		}
	}
	return ""
}

// textValuesAdvice returns the advice that makes the written values differ from all numbers.
func (t *trial) textValuesAdvice() string {
	if h, isHTTP := t.clients.(*httpClients); isHTTP && h.Service != nil {
		return "Let HTTP.Service write values that are not numbers."
	}
	return "For values that are not numbers, add this field to the workload of the clients:" +
		"\n    Workload: services.Workload{ValueSize: []int{16}},"
}

// valuesOf returns the values in the output of a read.
func valuesOf(output any) []string {
	out, _ := output.(model.Reply)
	if text, ok := output.(string); ok {
		out.Value = text
	}
	if out.Value != "" {
		return []string{out.Value}
	}
	return out.Values
}

// wholeValue matches a value of a trial run, or several that were appended to each other.
var wholeValue = regexp.MustCompile(`^(` + markedValue.String() + `(_|~\d+B[a-zA-Z]*)?)+$`)

func isMarkedValue(text string) bool { return wholeValue.MatchString(text) }

// returnsMarkedValue reports whether the output of a read is a written value, or a list of such.
func returnsMarkedValue(a node.Attempt) bool {
	if out, ok := a.Output.(model.Reply); ok {
		return isMarkedValue(out.Value) || slices.ContainsFunc(out.Values, isMarkedValue)
	}
	return isMarkedValue(fmt.Sprint(a.Output))
}

// returnsAmount reports whether the output of a read is a counter other than 0, or a list of balances.
func returnsAmount(a node.Attempt) bool {
	out, _ := a.Output.(model.Reply)
	n, _ := strconv.Atoi(out.Value)
	return n != 0 || len(out.Values) > 0
}

// readsInOwnFormat reports whether the clients have a service of the user's, and a read has returned a text that has a
// written value in it. Only the judge of that service can tell whether the text is right.
func (t *trial) readsInOwnFormat() bool {
	h, isHTTP := t.clients.(*httpClients)
	return isHTTP && h.Service != nil && !slices.ContainsFunc(t.servers, t.serves) &&
		slices.ContainsFunc(t.Attempts, func(a node.Attempt) bool {
			return markedValue.MatchString(fmt.Sprint(a.Output))
		})
}

// findsNothing reports whether a read or a dequeue has succeeded without a value.
func findsNothing(a node.Attempt) bool {
	out, _ := a.Output.(model.Reply)
	text, _ := a.Output.(string)
	return a.Outcome == sim.OK && out.Value+text == "" && len(out.Values) == 0
}

// emptinessProblem describes a reply that may be the server's way to say that a log, a set or a queue is empty, if the
// clients have recognized no other. For a key without a value there is absenceProblem.
func (t *trial) emptinessProblem() string {
	reads := t.attempts(returnsValue)
	if t.templates().workload.Model == "kv" || slices.ContainsFunc(reads, findsNothing) {
		return ""
	}
	for _, a := range reads {
		if t.missesPath(a) && t.serves(a.Server) {
			return "The clients do not recognize this reply, so its outcome counts as unknown:\n    " +
				describeAttempt(a) + t.absentAdvice("If it means that there is no element, set:", a)
		}
	}
	return ""
}

// serves reports whether a server has returned a written value.
func (t *trial) serves(id sim.NodeID) bool {
	if t.serving == nil {
		t.serving = serversOf(t.attempts(returnsMarkedValue))
	}
	return t.serving[id]
}

// absenceProblem describes the reply to the read of a key without a value, if that does not count as such.
func (t *trial) absenceProblem() string {
	reads := t.attempts(func(a node.Attempt) bool { return requestOf(a.Op, "").Key == unwritten })
	for _, a := range reads {
		if a.Outcome == sim.Failed && slices.ContainsFunc(reads, findsNothing) {
			continue // the key belongs to the shard of another server
		}
		if t.serves(a.Server) && a.Reply != "" && !findsNothing(a) {
			text := "The read of a key without a value does not count as such:\n    " + describeAttempt(a)
			if other := t.attempts(func(b node.Attempt) bool {
				return !isUpdate(b) && !t.serves(b.Server) && replyPattern(b.Reply) == replyPattern(a.Reply)
			}); len(other) > 0 {
				return text + "\nBut a server that serves no reads answers alike:\n    " + describeAttempt(other[0]) +
					"\nTell the two apart in Replies.Absent if you can. Or else keep " +
					"Workload.Keys at 3, and give each key an empty value first:\n    " + t.blanksField()
			}
			return text + t.absentAdvice("Set:", a)
		}
	}
	return ""
}

// absentAdvice returns the field with which the reply to a counts as one without a value, after the text intro. Its
// pattern matches no reply that had a value, since all those would then count as empty too.
func (t *trial) absentAdvice(intro string, a node.Attempt) string {
	if t.learns() {
		return "\nThe clients could not learn what it means. If it says that there is no value, match it with " +
			"Replies.Absent."
	}
	pattern, alike := distinctPattern(a.Reply, shapes.NamesAbsence, t.attempts(func(b node.Attempt) bool {
		return returnsValue(b) && (returnsMarkedValue(b) || returnsAmount(b))
	}))
	if alike != nil {
		return noPatternAdvice(*alike)
	}
	text := "\n" + intro + "\n    Replies: programs.Replies{Absent: " + pattern + "},"
	if !shapes.NamesAbsence.MatchString(a.Reply) {
		text += "\nIf the server answers alike when it cannot read its disk, a hunt takes that for a lost update. " +
			"Then also set:\n    " + promise.AssumeLine(nemesis.TakesDiskSuccess)
	}
	return text
}

// blanksField returns the field that sends the requests of blanks, ready to paste.
func (t *trial) blanksField() string {
	requests := t.blanks()
	for i := range requests {
		requests[i] = goString(requests[i])
	}
	return "Formation: &programs.Formation{Setup: []string{\n        " + strings.Join(requests, ", ") + "}},"
}

// staleReads returns a hint if the history is not linearizable, and empty or stale reads alone may explain that.
func (t *trial) staleReads() []string {
	templates := t.templates()
	if templates == nil || t.report.ID() != checker.Linearizability {
		return nil
	}
	for _, a := range slices.Backward(t.Attempts) {
		if a.Outcome == sim.OK && !isUpdate(a) && !t.serves(a.Server) && slices.ContainsFunc(t.servers, t.serves) {
			return []string{a.Server.String() + " answers each read without a value:\n    " + describeAttempt(a) +
				"\nIf that is a refusal, name it in Replies.Refused, and not in Replies.Absent."}
		}
	}
	if hint := t.twoMeanings(t.report.Judged().Core); hint != "" {
		return []string{hint}
	}
	history := slices.Clone(t.report.History)
	for i := range history {
		op := &history[i]
		r := requestOf(op.Input, op.Client.String())
		r.Server = ""
		if op.Outcome == sim.OK {
			output := checker.ReplyOf(op)
			if text, ok := output.(string); ok {
				output = model.Reply{Value: text}
			}
			op.Output = output
		}
		op.Input = r
		if r.Do == "read" {
			op.CallSeq = 0
			op.Process = len(history) + i
		}
	}
	slices.SortStableFunc(history, func(a, b sim.Op) int { return cmp.Compare(a.CallSeq, b.CallSeq) })
	m, _ := model.Find(templates.workload.Model)
	if r, err := m.Judge(history, "", checker.DefaultBudget); err != nil || r.Verdict != checker.Valid {
		return nil
	}
	return []string{"Reads are stale even without faults. That is a bug, unless the documentation of the system " +
		"allows it.\nIf it does, " + t.levelAdvice("local-reads")}
}

// twoMeanings describes a read of a counterexample whose reply has counted as "no value", although the same reply is an
// error elsewhere. The read may then have failed, and a weaker level would hide that.
func (t *trial) twoMeanings(counterexample []sim.Op) string {
	var failures []string
	if t.learns() && t.shapes != nil {
		text, _ := t.shapes() // an aborted run has no shapes
		if learned, err := shapes.Parse(text); err == nil {
			failures = learned.Errors
		}
	}
	for _, a := range t.Attempts {
		if a.Outcome != sim.OK && a.Reply != "" {
			failures = append(failures, shapes.Of(a.Reply))
		}
	}

	for _, a := range t.attempts(findsNothing) {
		isWrong := slices.ContainsFunc(counterexample, func(op sim.Op) bool { return op.ReturnSeq == a.Seq })
		if isWrong && !isUpdate(a) && slices.Contains(failures, shapes.Of(a.Reply)) {
			return "A read has missed a value even without faults. Its reply counts as \"no value\" here, and as an " +
				"error elsewhere:\n    " + describeAttempt(a) + "\nIf it is an error, such as that of a redirect to " +
				"a wrong path, fix the server, or match it with Replies.Unknown.\nOtherwise the read is stale."
		}
	}
	return ""
}

// levelAdvice returns the end of a sentence, and the line that gives the workload of the clients another level.
func (t *trial) levelAdvice(level string) string {
	w := cmp.Or(t.clients.ready(), &promise.Workload{Model: "kv"})
	return "state that level in the services.Workload of the clients:\n    " + w.LevelLine(level)
}

// returnsValue reports whether the operation of a is a read, or an update with a value in its reply, such as dequeue.
func returnsValue(a node.Attempt) bool {
	return !isUpdate(a) || model.SignatureOf(requestOf(a.Op, "").Do).ReturnsValue
}
