package explain

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// oldMessage is the age from which the text of a message includes its age.
const oldMessage = 100 * time.Millisecond

// arrival identifies a datagram by the step that sent it, its receiver and its content.
type arrival struct {
	sentBy  uint64
	to      sim.NodeID
	content sim.Digest
}

// describeArrival returns a remark on a message that has arrived before, or was long in flight, or else "".
func (t *causalTrace) describeArrival(e *event, ev *sim.Event) string {
	sent := t.Happening(e.SentBy)
	if sent == nil || e.Kind != sim.Receive || e.input == "" {
		return ""
	}
	var remarks []string
	if ev.Chan == 0 { // a channel has no duplicates
		key := arrival{e.SentBy, e.Node, ev.Msg.Fold(0).MixString(e.input)}
		e.duplicate = t.arrived[key]
		t.arrived[key] = true
		if e.duplicate {
			remarks = append(remarks, "a duplicate")
		}
	}
	if age := e.At.Sub(sent.At); age >= oldMessage {
		remarks = append(remarks, fmt.Sprintf("sent %v earlier", age.Round(time.Millisecond)))
	}
	if remarks == nil {
		return ""
	}
	return " (" + strings.Join(remarks, ", ") + ")"
}

// repliesEarly reports whether a step starts a sync, and answers its sender without waiting for it.
func repliesEarly(r *sim.Record) bool {
	syncs := slices.ContainsFunc(r.Effects, func(f sim.Effect) bool { return f.Kind == sim.EffectSync })
	return syncs && slices.ContainsFunc(r.Effects, func(f sim.Effect) bool {
		return f.Kind == sim.EffectSend && f.To == r.Event.From
	})
}

// receiverOf returns the node to which an effect of the step r sends its message.
func (t *causalTrace) receiverOf(r *sim.Record, f sim.Effect) sim.NodeID {
	if f.Kind == sim.EffectSendOn && t.View != nil {
		return t.View.OtherEnd(r.Node, f.Chan)
	}
	return f.To
}

// maxSends is the number of different messages that are shown for the violating step.
const maxSends = 3

// describeViolation adds the outcomes that matter only for the violating step: the entries that it applies, and the
// messages that it sends.
func (t *causalTrace) describeViolation(e *event, r *sim.Record) {
	if c := t.lastChange(entryApplied, e.Seq, e.Node); c.seq == e.Seq && c.to > 0 && !slices.Contains(e.Said, c.text) {
		e.finally = append(e.finally, c.text)
	}
	if t.View != nil && aboutDisk(r.Violation) && t.View.Written(r.Node) > t.View.Durable(r.Node) {
		e.finally = append(e.finally, "has earlier writes that are not durable")
	}
	var texts []string
	receivers := map[string][]sim.NodeID{}
	for _, f := range r.Effects {
		if f.Msg == nil || t.repliesTo(e, f.Msg) {
			continue
		}
		text := Shortened(MessageText(f.Msg), maxSliceText)
		if f.Kind == sim.EffectSendSafe {
			text += " once its writes are durable"
		}
		if receivers[text] == nil {
			texts = append(texts, text)
		}
		receivers[text] = union(receivers[text], []sim.NodeID{t.receiverOf(r, f)})
	}
	for _, text := range texts[:min(len(texts), maxSends)] {
		e.finally = append(e.finally, fmt.Sprintf("sends %s %s", harness.Names(receivers[text]), text))
	}
}

// isMostlyUndecoded reports whether most writes that programs have received from other servers are binary data that no
// decoder has recognized. Text is readable without a decoder, and no decoder can read TLS.
func (t *causalTrace) isMostlyUndecoded() bool {
	undecoded, all := 0, 0
	for i := range t.Events {
		e := &t.Events[i]
		if e.program == nil || e.program.segment == nil || e.Node.IsClient() || e.From.IsClient() {
			continue
		}
		if s := e.program.segment; len(s.Bytes()) > 0 {
			all++
			if len(s.Messages()) == 0 && programio.IsBinary(s.Bytes()) && !programio.IsTLS(s.Bytes()) {
				undecoded++
			}
		}
	}
	// A known format has undecoded segments too: the first parts of split writes, and the preambles of connections.
	return 4*undecoded > 3*all
}

// mayReceive reports whether the input of e may have a message of the given kind. The segment of a program can have
// it behind another message, or in bytes that no decoder has recognized.
func (e *event) mayReceive(kind string) bool {
	if e.kindOfMessage() == kind {
		return true
	}
	if e.program == nil || e.program.segment == nil {
		return false
	}

	hasKind := func(m *programio.Message) bool { return strings.HasPrefix(m.String()+" ", kind+" ") }
	return isUndecoded(e.program.segment) || slices.ContainsFunc(e.program.segment.Messages(), hasKind)
}

// kindOfMessage returns the first word of the message that e receives, or "".
func (e *event) kindOfMessage() string {
	kind, _, _ := strings.Cut(e.message, " ")
	return kind
}

// isBetweenServers reports whether e is the arrival of a message with a known kind from one server at another.
func (t *causalTrace) isBetweenServers(e *event) bool {
	if e.Kind != sim.Receive || e.message == "" || e.From == e.Node || e.Node.IsClient() || e.From.IsClient() {
		return false
	}
	if e.program == nil {
		return true
	}
	if e.program.segment == nil {
		return false
	}
	messages := e.program.segment.Messages()
	return len(messages) == 1 && messages[0].Method != ""
}
