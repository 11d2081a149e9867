package cluster

import (
	"bytes"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/programs/internal/decode"
	"schism/scenarios/programs/internal/maelstrom/protocol"
	"schism/scenarios/programs/internal/maelstrom/workload"
	"schism/scenarios/programs/internal/raftwire"
	"schism/sim"
)

// raftFeed is the observer that records the messages between the nodes for Raft's rules.
type raftFeed struct {
	reader *raftwire.Reader
	calls  map[callID]sentCall
	// read holds the messages of Raft. A duplicate that the network makes has the address of its original.
	read map[*protocol.Message]*raftrules.Message
}

// callID identifies a request from one node to another.
type callID struct {
	from, to sim.NodeID
	msgID    string
}

// sentCall is a request with its body. It is zero if different requests have had the same callID.
type sentCall struct {
	call *raftwire.Call
	body []byte
}

func newRaftFeed(names *raftwire.Names, t *raftrules.Transcript) *raftFeed {
	return &raftFeed{reader: raftwire.NewReader(names, t), calls: map[callID]sentCall{},
		read: map[*protocol.Message]*raftrules.Message{}}
}

// watchRaft turns Raft's rules on if the test asks for them, and returns System.Observers.
func (r *run) watchRaft(h *harness.Run) func() []sim.Observer {
	if r.RaftNames == nil {
		return r.Observers
	}
	r.raft = newRaftFeed(r.RaftNames, harness.RaftRules(h))
	return func() []sim.Observer {
		if r.Observers == nil {
			return []sim.Observer{r.raft}
		}
		return append(r.Observers(), r.raft)
	}
}

// Observe implements [sim.Observer].
func (f *raftFeed) Observe(_ sim.View, s *sim.StepInfo) error {
	if !classify.IsServer(s.Node) {
		return nil
	}
	at := raftrules.Moment{Seq: s.Seq, At: s.At}
	if m, ok := s.Event.Msg.(*protocol.Message); ok && f.read[m] != nil {
		f.reader.Transcript().Arrive(f.read[m])
	}
	for i := range s.Effects {
		e := &s.Effects[i]
		if m, ok := e.Msg.(*protocol.Message); ok && classify.IsServer(e.To) && e.To != s.Node {
			f.send(s.Node, e.To, m, at)
		}
	}
	return nil
}

// send records a message. A reply without in_reply_to reaches the reader as a request, and turns rules off there.
func (f *raftFeed) send(from, to sim.NodeID, m *protocol.Message, at raftrules.Moment) {
	if m.Src != from.String() && strings.HasPrefix(m.Src, "n") {
		f.reader.Transcript().Lose(raftrules.FaultModel, "a node has sent a message in the name of another one")
	}

	answers := protocol.Canonical(m.Fields["in_reply_to"])
	request, isKnown := f.calls[callID{to, from, answers}]
	if isKnown || answers != "null" && answers != "0" {
		f.read[m] = f.reader.Reply(request.call, decode.JSON(m.Body), m.Type == "error", at)
		return
	}

	id := callID{from, to, protocol.Canonical(m.Fields["msg_id"])}
	earlier, isReused := f.calls[id]
	if isReused && bytes.Equal(earlier.body, m.Body) { // a retry is like a duplicate of the network
		f.read[m] = earlier.call.Message
		return
	}

	call := f.reader.Request(raftwire.Request{From: from, To: to, Method: m.Kind(), Body: decode.JSON(m.Body)}, at)
	f.read[m] = call.Message
	switch {
	case id.msgID == "null" || id.msgID == answers: // a node that prints unset fields has 0 for "none"
	case isReused:
		f.calls[id] = sentCall{}
	default:
		f.calls[id] = sentCall{call, m.Body}
	}
}

// judgeNames reports the names that do not fit the messages, once the nodes must have replicated a write. Such a run
// has no verdict. The fields of a candidate's log get only a notice: a node may omit zeros, and in some runs every
// candidate has an empty log.
func (r *run) judgeNames(history []sim.Op) []checker.Report {
	isWritten := func(op sim.Op) bool {
		in, _ := op.Input.(model.Request)
		return op.Outcome == sim.OK && !workload.IsRead(in)
	}
	if r.raft == nil || len(r.host.Servers) < 2 || !slices.ContainsFunc(history, isWritten) {
		return nil
	}
	reader := r.raft.reader
	misfits := reader.Misfits()
	if misfits == nil {
		return nil
	}

	text := strings.Join(misfits, "; ") + "; give the node's own names with --raft-names"
	if seen := reader.Seen(); len(seen) > 0 {
		text += "; the nodes have sent " + strings.Join(seen, ", ")
	}
	if !reader.FitsApartFromLastLog() {
		return []checker.Report{checker.NotTold("--raft", text)}
	}
	r.host.Notice("--raft: " + text)
	return nil
}
