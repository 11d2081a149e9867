package explain

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/extreme"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/internal/observe/record"
	"schism/sim"
	"schism/sim/printable"
)

// No ranking finds the deciding event in every run. But that event often belongs to a step that is chosen anyway: the
// crash to its restart, or a redirect to the wrong answer. This file adds such facts after the choice, so that they
// displace no step.

// detail is a remark that complete adds to a step.
type detail struct {
	text string
	// after is the step of a disk error that has preceded the remark's subject, or nil.
	after *event
}

// complete adds to each step the facts that belong to it.
func (q *inquiry) complete(steps []harness.CauseStep) []harness.CauseStep {
	wrong := q.wrongReturn()
	told := toldErrors{}
	for _, step := range steps {
		told[q.Happening(step.Seq)] = true
	}

	for i := range steps {
		step := &steps[i]
		add := func(text string) {
			if !strings.Contains(step.Text, text) {
				step.Text += "; " + text
			}
		}

		e := q.Happening(step.Seq)
		if e.isRestart() && !q.isEndShown(e, steps, told) {
			add(q.describeEnd(e, told))
		}
		if len(e.undone) > 0 {
			if !strings.Contains(step.Text, programio.PowerLoss) {
				add(describeUndone(e.undone))
			}
			for _, w := range q.undoneWriters(e) {
				hasStep := slices.Contains(q.damage.writers, q.Happening(w.head))
				if !hasStep && !slices.Contains(q.damage.storers, w.function()) { // each function is named once
					add(w.noun() + " was made" + w.in())
				}
			}
		}
		if e.diskError != "" {
			text := describeDiskError(e.diskError)
			if !strings.Contains(step.Text, text) { // a broken rule shows only messages, and an answer only its result
				add("in this step it " + text)
			}
			step.Text = strings.Replace(step.Text, text, text+inCaller(e.failedCaller()), 1)
		}
		switch stalled := q.stalledBy(e); {
		case stalled == nil:
		case extreme.Of(q.scheduled(e)) == extreme.SlowStart:
			add(q.describeSlowStart(e, stalled))
		case stalled[0].At > e.At:
			add(fmt.Sprintf("this strikes at %s", stalled[0].At))
		}
		for _, d := range e.details {
			add(d.text + told.after(d.after))
		}
		if wrong != nil && (e == wrong || e == q.answerOf(wrong)) {
			add(q.describeExchanges(wrong))
		}
	}
	return steps
}

// isEndShown reports whether the steps already say all about the end of the process before the restart start. That
// needs its crash among them, and no untold error of its disk. A machine crashes between two events, so there is
// nothing to add. Nor is there for a program that was idle, if the restart names the power loss.
func (q *inquiry) isEndShown(start *event, steps []harness.CauseStep, told toldErrors) bool {
	crash := q.CrashBefore(start.Node, start.Seq)
	end := q.Happening(start.Before)
	isCrash := func(s harness.CauseStep) bool { return s.Seq == crash }
	if told.lacks(q.lastDiskError(end)) || !slices.ContainsFunc(steps, isCrash) {
		return false
	}
	if start.program == nil {
		return crash > start.Before
	}

	last := q.Happening(end.Before)
	if len(start.undone) == 0 || last == nil || last.program == nil {
		return false
	}
	condition := last.program.condition
	return last.Exit == "" && condition.EndedIn == "" && len(condition.Stalls) == 0
}

// describeEnd describes how and where the process before a restart has ended, or returns "".
func (t *causalTrace) describeEnd(start *event, told toldErrors) string {
	end := t.Happening(start.Before)
	last := t.Happening(end.Before)
	if end.Kind != sim.Crashed || last == nil {
		return ""
	}
	var condition programio.Condition
	if last.program != nil {
		condition = last.program.condition
	}

	outage := t.outageBefore(start)
	text := "the last process of " + start.Node.String()
	switch {
	case last.Exit != "":
		reason, _, _ := strings.Cut(last.Exit, "\n")
		text += fmt.Sprintf(" ended at %s (%s)", end.At, Shortened(reason, maxSliceText))
	case outage != nil && outage.At == end.At:
		text += fmt.Sprintf(" lost power at %s", end.At)
		outage = nil
	default:
		text += fmt.Sprintf(" was killed at %s", end.At)
	}

	if condition.EndedIn != "" {
		text += ", in " + condition.EndedIn
	} else if len(condition.Stalls) > 0 {
		text += ", while a goroutine was stalled at " + condition.Stalls[0].At
	}
	text += told.after(t.lastDiskError(last))
	if outage != nil {
		text += fmt.Sprintf(", and the power failed at %s", outage.At)
	}
	return text
}

// outageBefore returns the first fault that has cut the power of a node between its last process and start, or nil.
func (t *causalTrace) outageBefore(start *event) *event {
	const powerLoss = nemesis.TakesProcesses | nemesis.TakesUnsynced
	for _, seq := range start.Faults {
		fault := &t.Events[seq]
		broken := record.BrokenBy(fault.Action)
		isDeclared := broken != ^nemesis.Takes(0)
		if isDeclared && broken&powerLoss == powerLoss && slices.Contains(fault.Hit, start.Node) {
			return fault
		}
	}
	return nil
}

// lastDiskError returns the last step up to e at which the same process has got a disk error, or nil.
func (t *causalTrace) lastDiskError(e *event) *event {
	for ; e != nil && e.diskError == ""; e = t.Happening(e.Before) {
		if e.Kind == sim.Start {
			return nil
		}
	}
	return e
}

// describeDiskError returns the outcome for an error of a disk. It is short enough to pass outcomeText unchanged.
func describeDiskError(err string) string {
	const format = "gets a disk error (%s)"
	return fmt.Sprintf(format, Shortened(printable.Line(err), maxSliceText-len(format)))
}

// toldErrors holds the steps whose disk errors the report has, so that it mentions each of them once.
type toldErrors map[*event]bool

// lacks reports whether e is not nil, and its disk error has not been mentioned.
func (told toldErrors) lacks(e *event) bool { return e != nil && !told[e] }

// after returns a clause about the disk error of the step e, and records that. It returns "" unless told lacks e.
func (told toldErrors) after(e *event) string {
	if !told.lacks(e) {
		return ""
	}
	told[e] = true
	return fmt.Sprintf(", after a disk error at %s (%s)", e.At, e.diskError)
}

// stalledBy returns the steps after which a goroutine is stalled by the given event, if that is a fault.
func (q *inquiry) stalledBy(fault *event) (steps []*event) {
	if fault.Action == nil {
		return nil
	}
	isOfFault := func(s programio.Stall) bool { return q.isStallOf(fault, s) }
	for i := range q.Events {
		if e := &q.Events[i]; e.program != nil && slices.ContainsFunc(e.program.condition.Stalls, isOfFault) {
			steps = append(steps, e)
		}
	}
	return steps
}

// isStallOf reports whether the given event is the fault that has caused a stall.
func (q *inquiry) isStallOf(fault *event, s programio.Stall) bool {
	return s.Fault < len(q.report.Applied) && q.report.Applied[s.Fault].Seq == fault.Seq
}

// wrongReturn returns the event at which a client has got the answer that the check rejects, or nil.
func (q *inquiry) wrongReturn() *event {
	judged := q.report.Judged()
	candidates := []uint64{judged.Seen}
	if judged.Blocked >= 0 && judged.Blocked < len(judged.Core) {
		candidates = append(candidates, judged.Core[judged.Blocked].ReturnSeq)
	}
	candidates = append(candidates, q.violation.Seq)
	for _, op := range slices.Backward(judged.Core) {
		candidates = append(candidates, op.ReturnSeq)
	}
	for _, seq := range candidates {
		if q.returns[seq].call != 0 {
			return q.Happening(seq)
		}
	}
	return nil
}

// maxExchanges is the number of replies that are shown for one operation: the last ones.
const maxExchanges = 3

// describeExchanges lists the requests and replies of the operation that ends at the event returned, including its
// redirects. The result of the operation is only the client's interpretation of them. It returns "" for machines, and
// for binary data that no decoder has recognized.
func (t *causalTrace) describeExchanges(returned *event) string {
	var texts []string
	unanswered := ""
	for seq := t.returns[returned.Seq].call + 1; seq <= returned.Seq; seq++ {
		e := &t.Events[seq]
		if e.program == nil || e.program.segment == nil {
			continue
		}
		s := e.program.segment
		isReadable := len(s.Messages()) > 0 || len(s.Bytes()) > 0 && !programio.IsBinary(s.Bytes())
		switch {
		case !isReadable:
		case e.From == returned.Node:
			unanswered = s.String()
		case e.Node != returned.Node:
		case len(s.Messages()) > 0:
			for _, m := range s.Messages() {
				texts = appendReply(texts, e.From, unanswered, m)
				unanswered = ""
			}
		case len(t.programs.received) == 0: // otherwise the bytes are a part of a message that is decoded later
			texts = appendReply(texts, e.From, unanswered, &programio.Message{Fields: s.String()})
			unanswered = ""
		}
	}
	if texts == nil {
		return ""
	}
	if len(texts) > maxExchanges {
		texts = slices.Replace(texts, 0, len(texts)-maxExchanges, "…")
	}
	return "on the wire: " + strings.Join(texts, ", then ")
}

// appendReply adds a message of a server to a list of exchanges. request is the last one without a reply, or "". A
// message without any request, such as a chunk of a body, continues the previous reply.
func appendReply(texts []string, server sim.NodeID, request string, m *programio.Message) []string {
	reply := m.String()
	if m.Request != nil {
		request = m.Request.String()
		reply = cmp.Or(m.Fields, "an empty reply")
	}
	if request != "" {
		return append(texts, fmt.Sprintf("%s to %s -> %s", request, server, reply))
	}
	if last := len(texts) - 1; last >= 0 {
		texts[last] = Shortened(texts[last]+" + "+reply, 2*maxSliceText)
	}
	return texts
}

// addRepliesWithoutCopy completes the step e, which counts the copies of a value. It adds the programs that have
// received the value from a peer and have made none of the writes, with their replies. These may have counted as
// copies.
func (t *causalTrace) addRepliesWithoutCopy(e *event, v *value, writes []*fileWrite) {
	for _, n := range slices.Sorted(maps.Keys(t.states)) {
		isCopy := func(w *fileWrite) bool { return w.node == n && w.seq <= e.Seq }
		if n == e.Node || slices.ContainsFunc(writes, isCopy) {
			continue
		}
		last := t.lastStepOf(n, func(step *event) bool { return step.Seq <= e.Seq })

		var d detail
		for _, arrival := range t.arrivals(v, last) {
			switch p := arrival.program; {
			case p == nil || arrival.From.IsClient() || arrival.isReply():
			case len(p.replies) > 0 && p.replied <= e.Seq:
				replied := t.Happening(p.replied)
				d.text = fmt.Sprintf("%s got %s and replied %s at %s before it was seen to write it", n, v,
					p.replies[0], replied.At)
				d.after = t.lastDiskError(replied)
			case d.text == "" && t.lastDiskError(last) != nil:
				d.text = fmt.Sprintf("%s got %s and has not been seen to write it", n, v)
				d.after = t.lastDiskError(last)
			}
		}
		if d.text != "" {
			e.details = append(e.details, d)
		}
	}
}
