package etcdraft

import (
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"schism/raft/kvapi"
	"schism/sim"
)

// firstMembers returns the membership in which the servers 1 to n vote.
func firstMembers(n int) *pb.ConfState {
	first := &pb.ConfState{}
	for i := range n {
		first.Voters = append(first.Voters, uint64(i+1))
	}
	return first
}

// Administrator is a [Store] that changes the membership by Server.ProposeChange.
type Administrator interface {
	// Change decides about the committed change with the given context. It calls apply once, with false to cancel the
	// change. All servers must decide alike.
	Change(s *Server, context []byte, apply func(accept bool), out *sim.Effects)
}

// ProposeChange asks the library to change the membership. A change of several servers goes through a joint membership,
// which ends by itself. It returns false if the change surely will not be applied.
func (s *Server) ProposeChange(context []byte, changes ...Change) bool {
	s.waiting = true
	return s.node.ProposeConfChange(newChange(context, changes)) == nil
}

// Change is the change of one member.
type Change struct {
	Kind pb.ConfChangeType
	Node sim.NodeID
}

// TransferLeader asks the library to make another server the leader.
func (s *Server) TransferLeader(to sim.NodeID) {
	s.clock.single, s.waiting = true, true
	s.node.TransferLeader(uint64(to.Number()))
}

// Members returns the members as of the last applied entry. Those who leave with the second step of a change are gone.
func (s *Server) Members() []kvapi.Member {
	var all []kvapi.Member
	add := func(ids []uint64, learner bool) {
		for _, id := range ids {
			all = append(all, kvapi.Member{Node: sim.Server(int(id)), Learner: learner})
		}
	}
	add(s.members.Voters, false)
	add(s.members.Learners, true)
	add(s.members.LearnersNext, true)
	slices.SortFunc(all, func(a, b kvapi.Member) int { return int(a.Node) - int(b.Node) })
	return all
}

// applyChange applies a committed change of the membership, unless the store cancels it.
func (s *Server) applyChange(r record, out *sim.Effects) {
	change, context := changeOf(r)
	apply := func(accept bool) {
		if !accept {
			change = newChange(nil, []Change{{}}) // without a server it has no effect
		}
		s.members, s.changed = s.node.ApplyConfChange(change), true
		s.waiting = true
		if len(s.members.VotersOutgoing) > 0 {
			out.Mark("joint-entered")
		}
	}
	if a, ok := s.store.(Administrator); ok && len(context) > 0 {
		a.Change(s, context, apply, out)
		return
	}
	apply(true)
}

// votes reports whether the server id is a voter as of the last applied entry, and does not leave.
func (s *Server) votes(id sim.NodeID) bool {
	return slices.Contains(s.members.Voters, uint64(id.Number()))
}

// leave hands the leadership over if this server leads without being a voter any more. It goes on leading until then,
// so that the others learn that its removal is committed. The server of etcd does the same.
func (s *Server) leave() {
	if s.soft.RaftState != raft.StateLeader || s.votes(s.ID()) {
		return
	}
	next := s.members.Voters[0]
	s.node.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) {
		if slices.Contains(s.members.Voters, id) && p.RecentActive {
			next = id
		}
	})
	s.TransferLeader(sim.Server(int(next)))
}

// isChange reports whether an operation of this kind changes the membership.
func isChange(k kvapi.OpKind) bool { return k >= kvapi.MemberAdd && k <= kvapi.MemberDemote }

// proposeChange proposes the change that an operation asks for.
func (w *waiting) proposeChange(s *Server) bool {
	op := &w.request.Op
	change := []Change{{pb.ConfChangeAddNode, op.Node}}
	switch {
	case op.Kind == kvapi.MemberRemove:
		change[0].Kind = pb.ConfChangeRemoveNode
	case op.Kind == kvapi.MemberReplace:
		change = []Change{{pb.ConfChangeRemoveNode, op.Node}, {pb.ConfChangeAddNode, op.Other}}
	case op.Kind == kvapi.MemberDemote, op.Flags&kvapi.FlagLearner != 0:
		change[0].Kind = pb.ConfChangeAddLearnerNode
	}
	return s.ProposeChange(w.command(), change...)
}

// Change implements [Administrator].
func (k *kv) Change(s *Server, context []byte, apply func(accept bool), out *sim.Effects) {
	client, seq, op, err := decodeCommand(context)
	must(err)
	if k.last[client].seq >= seq {
		apply(false)
	} else {
		code := refusal(s.Members(), &op, s.cfg.minVoters())
		apply(code == kvapi.OK)
		k.do(s, client, seq, kvapi.Result{Code: code, Members: s.Members()})
	}
	k.settle(s, client, out)
}

// minVoters returns the least number of voters that a change of the membership may leave.
func (c *Config) minVoters() int {
	if c.singleVoter {
		return 1
	}
	return 2
}

// refusal returns the reason why the members cannot be changed by op, or OK.
func refusal(members []kvapi.Member, op *kvapi.Op, minVoters int) kvapi.Code {
	find := func(id sim.NodeID) int {
		return slices.IndexFunc(members, func(m kvapi.Member) bool { return m.Node == id })
	}
	at, voters := find(op.Node), 0
	for _, m := range members {
		if !m.Learner {
			voters++
		}
	}
	switch {
	case op.Kind == kvapi.MemberAdd && at >= 0:
		return kvapi.ErrMemberExist
	case op.Kind == kvapi.MemberAdd:
		return kvapi.OK
	case at < 0:
		return kvapi.ErrMemberNotFound
	case op.Kind == kvapi.MemberReplace && find(op.Other) >= 0:
		return kvapi.ErrMemberExist
	case op.Kind == kvapi.MemberPromote && !members[at].Learner:
		return kvapi.ErrMemberNotLearner
	case (op.Kind == kvapi.MemberRemove || op.Kind == kvapi.MemberDemote) && !members[at].Learner &&
		voters <= minVoters:
		return kvapi.ErrUnhealthy
	}
	return kvapi.OK
}
