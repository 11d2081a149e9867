package raftrules

import (
	"hosted/etcdraft"

	pb "go.etcd.io/raft/v3/raftpb"

	"schism/raft"
	"schism/scenarios/harness"
	rules "schism/scenarios/internal/observe/raftrules"
	"schism/sim"
)

// feed records the messages of machines in the transcript of the current run.
//
// Their replies name no request. The built-in Raft answers in the step in which a request arrives. Any other success is
// paired with the earliest request that it may answer, and any other rejection is left out.
type feed struct {
	transcript *rules.Transcript
	inFlight   map[delivery]*rules.Message
	earliest   map[topic]*rules.Message
}

// delivery identifies a message for one receiver, since a leader may send the same value to several.
type delivery struct {
	message sim.Message
	to      sim.NodeID
}

// topic describes the requests that a reply may answer. last is their last index, or anyIndex.
type topic struct {
	kind     rules.Kind
	from, to sim.NodeID
	term     rules.Term
	last     rules.Index
}

const anyIndex = -1

// watch returns a runner for s, whose runs need f as their Options.Watch.
func (f *feed) watch(s *harness.Scenario) *harness.Runner {
	watched := *s
	watched.System.Setup = func(r *harness.Run) harness.System {
		*f = feed{harness.RaftRules(r), map[delivery]*rules.Message{}, map[topic]*rules.Message{}}
		if s.System.Members != nil {
			f.transcript.Lose(rules.AllVote, "a client changes the membership")
		}
		parts := s.System.Setup(r)
		parts.Topics = nil // the feed needs every step
		return parts
	}
	return harness.NewRunner(&watched)
}

func (f *feed) Observe(_ sim.View, step *sim.StepInfo) error {
	now := rules.Moment{Seq: step.Seq, At: step.At}
	var received *rules.Message
	if isOfRaft(step.Event.Msg) {
		received = f.inFlight[delivery{step.Event.Msg, step.Node}]
	}
	if received != nil {
		f.arrive(received)
	}

	for _, effect := range step.Effects {
		m, answers := read(effect.Msg)
		if m == nil {
			continue
		}
		m.From = step.Node
		m.To = effect.To
		if m.Kind == rules.Reply {
			_, answersLater := effect.Msg.(*etcdraft.Letter)
			m.Request = f.requestOf(m, answers)
			if !answersLater && received != nil && received.Kind == answers && received.From == m.To {
				m.Request = received
			}
			if m.Request == nil {
				continue
			}
		}
		f.transcript.Send(m, now)
		f.inFlight[delivery{effect.Msg, m.To}] = m
	}
	return nil
}

func (f *feed) arrive(m *rules.Message) {
	f.transcript.Arrive(m)
	for _, last := range []rules.Index{anyIndex, m.Log.Index + rules.Index(len(m.Entries))} {
		t := topic{min(m.Kind, rules.Append), m.From, m.To, m.Term, last} // the same reply answers a snapshot
		if m.Kind != rules.Reply && f.earliest[t] == nil {
			f.earliest[t] = m
		}
	}
}

func (f *feed) requestOf(reply *rules.Message, kind rules.Kind) *rules.Message {
	if !reply.OK {
		return nil
	}
	request := f.earliest[topic{kind, reply.To, reply.From, reply.Term, reply.Match}]
	if reply.HasMatch && request != nil {
		return request
	}
	return f.earliest[topic{kind, reply.To, reply.From, reply.Term, anyIndex}]
}

func isOfRaft(message sim.Message) bool {
	m, _ := read(message)
	return m != nil
}

// read returns a message of either machine, or nil. For a reply, it also returns the kind of the request.
func read(message sim.Message) (_ *rules.Message, answers rules.Kind) {
	position := func(p raft.Position) rules.Position {
		return rules.Position{Term: rules.Term(p.Term), Index: rules.Index(p.Index)}
	}
	switch m := message.(type) {
	case *raft.RequestVote:
		return &rules.Message{Kind: voteKind(m.PreVote), Term: rules.Term(m.Term), Log: position(m.Last)}, 0
	case *raft.RequestVoteResponse:
		return &rules.Message{Kind: rules.Reply, Term: rules.Term(m.Term), OK: m.Granted}, voteKind(m.PreVote)
	case *raft.AppendEntries:
		var entries []rules.Entry
		for _, e := range m.Entries {
			entries = append(entries, rules.Entry{Term: rules.Term(e.Term), Content: e.Fold(0)})
		}
		return &rules.Message{Kind: rules.Append, Term: rules.Term(m.Term), Log: position(m.Prev), Entries: entries,
			Commit: rules.Index(m.Commit)}, 0
	case *raft.InstallSnapshot:
		return &rules.Message{Kind: rules.Snapshot, Term: rules.Term(m.Term), Log: position(m.ID.Last)}, 0
	case *raft.AppendEntriesResponse:
		return &rules.Message{Kind: rules.Reply, Term: rules.Term(m.Term), OK: m.Success, HasMatch: true,
			Match: rules.Index(m.Match)}, rules.Append
	case *etcdraft.Letter:
		return readLetter((*pb.Message)(m))
	}
	return nil, 0
}

func readLetter(l *pb.Message) (_ *rules.Message, answers rules.Kind) {
	m := &rules.Message{Term: rules.Term(l.GetTerm())}
	log := rules.Position{Term: rules.Term(l.GetLogTerm()), Index: rules.Index(l.GetIndex())}
	switch kind := l.GetType(); kind {
	case pb.MsgVote, pb.MsgPreVote:
		m.Kind = voteKind(kind == pb.MsgPreVote)
		m.Log = log
	case pb.MsgApp, pb.MsgHeartbeat:
		m.Kind = rules.Append
		m.Log = log
		m.Commit = rules.Index(l.GetCommit())
		for _, e := range l.GetEntries() {
			content := sim.Digest(e.GetType()).MixBytes(e.GetData())
			m.Entries = append(m.Entries, rules.Entry{Term: rules.Term(e.GetTerm()), Content: content})
		}
	case pb.MsgSnap:
		last := l.GetSnapshot().GetMetadata()
		m.Kind = rules.Snapshot
		m.Log = rules.Position{Term: rules.Term(last.GetTerm()), Index: rules.Index(last.GetIndex())}
	case pb.MsgVoteResp, pb.MsgPreVoteResp:
		return &rules.Message{Kind: rules.Reply, Term: m.Term, OK: !l.GetReject()}, voteKind(kind == pb.MsgPreVoteResp)
	case pb.MsgAppResp, pb.MsgHeartbeatResp:
		return &rules.Message{Kind: rules.Reply, Term: m.Term, OK: !l.GetReject(), HasMatch: true, Match: log.Index},
			rules.Append
	default:
		return nil, 0
	}
	return m, 0
}

func voteKind(isPreVote bool) rules.Kind {
	if isPreVote {
		return rules.PreVote
	}
	return rules.Vote
}
