package kvserver

import (
	"cmp"
	"slices"

	"schism/raft/kvapi"
	"schism/raft/mvcc"
	"schism/sim"
)

// stream is a channel with a client, over which the server tells it what it watches (mvcc.WatchStream).
type stream struct {
	channel sim.ChanID
	// watches are in the order in which they began.
	watches []watch
	// needsLeader is set once a watch with FlagRequireLeader has come over it.
	needsLeader bool
	// nextID is the next name that the server tries for a watch without one.
	nextID kvapi.WatchID
}

// watch is what one watch has to be told.
//
//  1. The client has been told everything that it wants of revisions below next, and nothing of next or later ones.
type watch struct {
	// op never changes.
	op   *kvapi.Op
	next kvapi.Revision
	// quiet says that nothing was told since timerProgress ran out last.
	quiet bool
	// compacted is set once a compaction has ended it. As in etcd, it keeps its name, and holds back the progress of
	// its stream, until the client cancels it.
	compacted bool
}

// accept handles a new channel with a client.
func (s *Server) accept(ev *sim.Event) { s.streams = append(s.streams, stream{channel: ev.Chan}) }

// stream returns where the stream over a channel is, -1 if there is none.
func (s *Server) stream(c sim.ChanID) int {
	return slices.IndexFunc(s.streams, func(x stream) bool { return x.channel == c })
}

// hangUp closes a stream for a reason.
func (s *Server) hangUp(i int, reason string, out *sim.Effects) {
	out.Decide(reason, "close the stream")
	out.Close(s.streams[i].channel)
	s.forgetStream(i)
}

// dropLeaderless closes the streams that require a leader.
func (s *Server) dropLeaderless(out *sim.Effects) {
	for i := len(s.streams) - 1; i >= 0; i-- {
		if s.streams[i].needsLeader {
			s.hangUp(i, "there is no leader", out)
		}
	}
}

// forgetStream forgets a stream and its watches.
func (s *Server) forgetStream(i int) { s.streams = slices.Delete(s.streams, i, i+1) }

// handleStream handles a request that comes over a stream.
func (s *Server) handleStream(ev *sim.Event, r *kvapi.Request, out *sim.Effects) {
	i := s.stream(ev.Chan)
	switch op := &r.Op; {
	case i < 0: // closed meanwhile
	case op.Check() != nil:
		s.hangUp(i, "the client makes no sense", out)
	case s.learns():
		s.hangUp(i, "learners tell no watches", out)
	case s.raft.Leader() == 0 && (s.streams[i].needsLeader || op.Flags&kvapi.FlagRequireLeader != 0):
		s.hangUp(i, "there is no leader", out) // ErrNoLeader
	case op.Kind == kvapi.Watch:
		s.begin(i, *op, out)
	case op.Kind == kvapi.CancelWatch:
		s.cancel(i, op.WatchID, out)
	case op.Kind == kvapi.ProgressRequest:
		s.answerProgress(&s.streams[i], out)
	default:
		s.hangUp(i, "the client makes no sense", out)
	}
}

// begin begins a watch, or refuses one that would never be told anything. From a revision that is still to come it
// waits for that.
func (s *Server) begin(i int, op kvapi.Op, out *sim.Effects) {
	st := &s.streams[i]
	st.needsLeader = st.needsLeader || op.Flags&kvapi.FlagRequireLeader != 0
	op.Span.Key = cmp.Or(op.Span.Key, "\x00")
	refused := op.Span.Empty() || op.Revision < 0
	switch {
	case refused:
	case op.WatchID == 0:
		for st.find(st.nextID) >= 0 {
			st.nextID++
		}
		op.WatchID = st.nextID
		st.nextID++
	case st.find(op.WatchID) >= 0:
		op.WatchID, refused = kvapi.NoWatch, true // ErrWatcherDuplicateID
	}
	m := s.told(op.WatchID)
	m.Created, m.Canceled = true, refused
	out.SendOn(st.channel, m)
	if refused {
		return
	}
	next := s.policy.rules.Begins(op.Revision, s.store.Revision())
	st.watches = append(st.watches, watch{op: &op, next: next, quiet: true})
	s.tell(out)
	s.armProgress(out)
}

// find returns where a watch is, -1 if there is none.
func (st *stream) find(id kvapi.WatchID) int {
	return slices.IndexFunc(st.watches, func(w watch) bool { return w.op.WatchID == id })
}

// cancel ends a watch at the client's request.
func (s *Server) cancel(i int, id kvapi.WatchID, out *sim.Effects) {
	st := &s.streams[i]
	k := st.find(id)
	if k < 0 {
		return // canceled already
	}
	st.watches = slices.Delete(st.watches, k, k+1)
	m := s.told(id)
	m.Canceled = true
	out.SendOn(st.channel, m)
}

// tell tells every watch what it has to be told, each a batch of revisions at most. Who is still behind then is told
// more by a task.
func (s *Server) tell(out *sim.Effects) {
	behind := false
	for i := range s.streams {
		st := &s.streams[i]
		for k := range st.watches {
			w := &st.watches[k]
			w.compacted = w.compacted || !s.tellWatch(st, w, out)
			behind = behind || !w.compacted && w.next <= s.store.Revision()
		}
	}
	if behind && !s.telling {
		s.telling = true
		out.Run(taskTell)
	}
}

// tellWatch tells a watch the next batch, and reports whether it goes on: if what it needs is compacted it is over
// (watchableStore.syncWatchers).
func (s *Server) tellWatch(st *stream, w *watch, out *sim.Effects) bool {
	revision := s.store.Revision()
	if w.next > revision {
		return true
	}
	to := min(revision, w.next+s.policy.watchBatch-1)
	events, seen := s.store.Events(mvcc.Window{From: w.next, To: to, Span: w.op.Span, Flags: w.op.Flags}, nil)
	if !seen {
		out.Mark("watch-compacted")
		m := s.told(w.op.WatchID)
		m.Canceled, m.Compacted = true, s.store.Compacted()
		out.SendOn(st.channel, m)
		return false
	}
	if to < revision {
		out.Mark("watch-behind")
	}
	s.sendEvents(st, w, events, out)
	w.next = s.policy.rules.Continues(to, revision)
	return true
}

// sendEvents sends events, in fragments if they are many and the client takes fragments.
func (s *Server) sendEvents(st *stream, w *watch, events []kvapi.Event, out *sim.Effects) {
	for len(events) > 0 {
		n := len(events)
		if w.op.Flags&kvapi.FlagFragment != 0 {
			n = min(n, s.policy.fragment)
		}
		m := s.told(w.op.WatchID)
		m.Events, m.Fragment = events[:n:n], n < len(events)
		out.SendOn(st.channel, m)
		events, w.quiet = events[n:], false
	}
}

// answerProgress answers a ProgressRequest, unless there is no watch, or one that is behind or has not begun yet
// (watchableStore.progressIfSync).
func (s *Server) answerProgress(st *stream, out *sim.Effects) {
	if len(st.watches) > 0 && !slices.ContainsFunc(st.watches, func(w watch) bool { return !s.synced(&w) }) {
		out.SendOn(st.channel, s.told(kvapi.NoWatch))
	}
}

// synced reports whether w has begun, and has got all its events.
func (s *Server) synced(w *watch) bool {
	return w.op.Revision <= s.store.Revision() && s.policy.rules.Progresses(w.next, s.store.Revision())
}

// armProgress sets the timer of progress notifications, if it does not run and a watch wants them.
func (s *Server) armProgress(out *sim.Effects) {
	wanted := slices.ContainsFunc(s.streams, func(st stream) bool {
		return slices.ContainsFunc(st.watches, func(w watch) bool { return w.op.Flags&kvapi.FlagProgress != 0 })
	})
	if wanted && !s.notifying {
		s.notifying = true
		out.SetTimer(timerProgress, s.policy.progressEvery, s.policy.progressEvery)
	}
}

// notify sends progress notifications for the watches that want them, are synced, and were told nothing for a while.
func (s *Server) notify(out *sim.Effects) {
	s.notifying = false
	for i := range s.streams {
		st := &s.streams[i]
		for k := range st.watches {
			w := &st.watches[k]
			if w.quiet && w.op.Flags&kvapi.FlagProgress != 0 && s.synced(w) {
				out.SendOn(st.channel, s.told(w.op.WatchID))
			}
			w.quiet = true
		}
	}
	s.armProgress(out)
}

// told returns a new message about a watch.
func (s *Server) told(id kvapi.WatchID) *kvapi.WatchResponse {
	m := &kvapi.WatchResponse{WatchID: id}
	m.Header = s.header()
	return m
}
