package etcdraft

import (
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"schism/sim"
)

// write is a write to the disk whose end the library waits for, by the token of its sync.
type write struct {
	token    sim.Token
	snapshot snapshot
	// last is the index up to which the log is durable after that sync.
	last uint64
	// With AsyncStorageWrites, replies are the messages to this server that follow the write. Without it, committed are
	// the committed entries of the Ready that ends with the write.
	replies   []message
	committed []entry
}

// batch has committed entries, and the messages to this server that follow once they are applied.
type batch struct {
	entries []entry
	replies []message
}

// ready asks the library for its next Ready, now or in an event of its own.
func (s *Server) ready(out *sim.Effects) {
	switch {
	case !s.cfg.ReadyLater:
		s.get(out)
	case !s.getting && s.free() && s.node.HasReady():
		s.getting = true
		out.Run(taskReady)
	}
}

// free reports whether the library may return another Ready: without AsyncStorageWrites there is one at a time.
func (s *Server) free() bool { return s.cfg.Options.AsyncStorageWrites || len(s.writes) == 0 }

// idle reports whether everything that the library had ready after the last event has been handled.
func (s *Server) idle() bool { return s.free() && !s.getting }

// get handles everything that the library has ready.
func (s *Server) get(out *sim.Effects) {
	for s.free() && s.node.HasReady() {
		ready := s.node.Ready()
		s.governed = s.applied
		if len(s.reads) == 0 && s.onlyMessages(&ready) {
			s.deliver(ready.Messages, false, out)
			s.node.Advance(ready)
			return // nothing can have become ready
		}
		if ready.SoftState != nil {
			s.turn(*ready.SoftState, out)
		}
		for _, r := range ready.ReadStates {
			if s.soft.RaftState == raft.StateLeader {
				s.noteQuorum(r.RequestCtx, out)
			}
			s.confirm(r.RequestCtx, r.Index, out)
		}
		if s.cfg.Options.AsyncStorageWrites {
			s.deliver(ready.Messages, false, out)
		} else {
			s.save(ready, out)
		}
		s.serve(out)
	}
}

// onlyMessages reports whether ready has messages to other servers and nothing else, as most do.
func (s *Server) onlyMessages(ready *raft.Ready) bool {
	return !s.cfg.Options.AsyncStorageWrites && ready.SoftState == nil && len(ready.ReadStates) == 0 &&
		len(ready.Entries) == 0 && len(ready.CommittedEntries) == 0 && raft.IsEmptyHardState(ready.HardState) &&
		raft.IsEmptySnap(ready.Snapshot)
}

// save writes what ready says must be durable, and sends the messages, which leave after that.
func (s *Server) save(ready raft.Ready, out *sim.Effects) {
	s.record(ready.Entries, ready.HardState, ready.Snapshot, out)
	waits := ready.MustSync || !raft.IsEmptySnap(ready.Snapshot)
	s.deliver(ready.Messages, waits, out)
	if waits {
		s.sync(write{committed: ready.CommittedEntries, snapshot: ready.Snapshot}, out)
	} else {
		s.finish(ready.CommittedEntries, out)
	}
}

// finish ends a durable Ready with the given committed entries: the store gets these, and the library may return the
// next Ready. Changes of the membership must be applied before that.
func (s *Server) finish(committed []entry, out *sim.Effects) {
	if len(committed) > 0 {
		s.commit(batch{entries: committed}, out)
		for _, e := range committed {
			if recordOf(e).kind != pb.EntryNormal {
				s.apply(out)
				break
			}
		}
	}
	s.node.Advance(raft.Ready{}) // the library remembers what it has returned
}

// deliver sends messages, once everything written is durable if wait is set. With AsyncStorageWrites some of them are
// for the disk and the store.
func (s *Server) deliver(messages []message, wait bool, out *sim.Effects) {
	for _, m := range messages {
		l := NewLetter(m)
		switch l.to() {
		case raft.LocalAppendThread:
			s.saveAsync(l, out)
		case raft.LocalApplyThread:
			entries, replies := l.apply()
			s.commit(batch{entries, replies}, out)
		default:
			s.send(l, wait, out)
			switch l.kind() {
			case pb.MsgHeartbeat:
				s.checkReachable(l.to())
			case pb.MsgSnap:
				s.snapshots = append(s.snapshots, sent{l.to(), s.clock.ticks})
			case pb.MsgReadIndexResp:
				s.noteQuorum(l.context(), out)
			}
		}
	}
}

// send sends a message to another server, once everything written is durable if wait is set.
func (s *Server) send(l *Letter, wait bool, out *sim.Effects) {
	var m sim.Message = l
	if s.cfg.Envelope != nil {
		m = s.cfg.Envelope(l)
	}
	if to := sim.Server(int(l.to())); wait {
		out.SendSafe(to, m)
	} else {
		out.Send(to, m)
	}
}

// saveAsync writes what l says must be durable. The replies follow after that.
func (s *Server) saveAsync(l *Letter, out *sim.Effects) {
	entries, state, snapshot, replies := l.save()
	s.record(entries, state, snapshot, out)
	if len(replies) == 0 {
		return // the write need not be durable
	}
	w := write{snapshot: snapshot}
	for _, m := range replies {
		if r := NewLetter(m); r.to() == uint64(s.cfg.ID.Number()) {
			w.replies = append(w.replies, m)
		} else {
			s.send(r, true, out)
		}
	}
	s.sync(w, out)
}

// record writes to the disk.
func (s *Server) record(entries []entry, h hardState, p snapshot, out *sim.Effects) {
	if !raft.IsEmptySnap(p) {
		s.noteReplaced(s.storage.state.commit)
		s.storage.install(checkpointOf(p), s.asked+1, out)
	}
	if len(entries) > 0 {
		s.noteReplaced(recordOf(entries[0]).index - 1)
	}
	s.storage.append(entries, out)
	if !raft.IsEmptyHardState(h) {
		s.storage.set(stateOf(h), out)
	}
}

// sync makes everything written durable, for w.
func (s *Server) sync(w write, out *sim.Effects) {
	s.asked++
	w.token = s.asked
	w.last = s.storage.last()
	s.writes = append(s.writes, w)
	out.Sync(s.asked)
}

// synced goes on after the sync with the token t.
func (s *Server) synced(t sim.Token, out *sim.Effects) {
	s.storage.synced(t, out)
	for len(s.writes) > 0 && s.writes[0].token <= t {
		w := s.writes[0]
		s.writes = slices.Delete(s.writes, 0, 1)
		s.durable = max(s.durable, w.last)
		if !raft.IsEmptySnap(w.snapshot) {
			s.restore(checkpointOf(w.snapshot), out)
		}
		if s.cfg.Options.AsyncStorageWrites {
			s.reply(w.replies)
		} else {
			s.finish(w.committed, out)
		}
	}
}

// reply hands messages of the library to this server back to it.
func (s *Server) reply(messages []message) {
	for _, m := range messages {
		_ = s.node.Step(m) // an error means that the message had no effect
	}
}
