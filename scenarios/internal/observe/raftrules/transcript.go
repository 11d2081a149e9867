package raftrules

import (
	"slices"

	"schism/sim"
)

// Transcript records the events of one run, in their order. The servers are n1, n2 and so on.
type Transcript struct {
	events   []event
	messages int
	// restarts lists the restarts of each server, by its number.
	restarts [][]Moment
	gaps     []Gap
	// refuted lists the gaps that apply to the whole run.
	refuted []Gap
	// isClosed is set once no rule is left, so that later events cannot affect the result.
	isClosed bool
}

type eventKind uint8

const (
	sent eventKind = iota
	arrived
	restarted
	diskFailed
	premiseLost
)

// event is one call of a method of [Transcript]. Its kind determines which other field is set.
type event struct {
	kind    eventKind
	premise Premise
	server  sim.NodeID
	message *Message
}

// Gap is a reason for which some rules were off in a run, or in a part of it.
type Gap struct {
	Premise Premise
	// Reason is a clause without details of the run, so that a hunt can count the runs that have it.
	Reason string
}

// NewTranscript returns an empty transcript for a run with the given number of servers, which is at most 64.
func NewTranscript(servers int) *Transcript {
	return &Transcript{restarts: make([][]Moment, servers+1)}
}

func (t *Transcript) add(e event) {
	if !t.isClosed {
		t.events = append(t.events, e)
	}
}

// Send records that m is sent. It ignores a message that a server sends to itself. The request of a reply must have
// been sent. If it has not been recorded as arrived, it arrives now.
func (t *Transcript) Send(m *Message, at Moment) {
	if t.isClosed || m.From == m.To {
		return
	}
	if m.Kind == Reply {
		q := m.Request
		t.Arrive(q)
		q.isAccepted = q.isAccepted || m.OK
		q.isRefused = !q.isAccepted
	}

	t.messages++
	m.number = t.messages
	m.incarnation = len(t.restarts[m.From.Number()])
	m.Sent = at
	t.add(event{kind: sent, message: m})
}

// Arrive records that the receiver can read m from now on. An early call is safe, and a late one is not. Only the first
// call for a message counts.
func (t *Transcript) Arrive(m *Message) {
	if t.isClosed || m.number == 0 || m.arrives {
		return
	}
	m.arrives = true
	t.add(event{kind: arrived, message: m})
}

// Crash records that a server has crashed, possibly in the middle of a step that was recorded for the same instant.
func (t *Transcript) Crash(server sim.NodeID, at Moment) {
	for _, e := range slices.Backward(t.events) {
		if e.kind != sent {
			continue
		}
		if e.message.Sent.At < at.At {
			return
		}
		if e.message.From == server {
			e.message.isCut = true
		}
	}
}

// Restart records that a server starts again, with nothing but its disk.
func (t *Transcript) Restart(server sim.NodeID, at Moment) {
	t.restarts[server.Number()] = append(t.restarts[server.Number()], at)
	t.add(event{kind: restarted, server: server})
}

// FailDisk records that the disk of a server may return errors from now on; see assumption 5.
func (t *Transcript) FailDisk(server sim.NodeID) { t.add(event{kind: diskFailed, server: server}) }

// Lose records that a premise no longer holds. The rules that need it are off for the rest of the run.
func (t *Transcript) Lose(p Premise, reason string) {
	gap := Gap{p, reason}
	if t.isClosed || slices.Contains(t.gaps, gap) {
		return
	}
	t.gaps = append(t.gaps, gap)
	t.add(event{kind: premiseLost, premise: p})
	t.isClosed = p&FaultModel != 0
}
