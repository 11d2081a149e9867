package kvserver

import (
	"slices"

	"schism/raft"
	"schism/raft/kvapi"
	"schism/sim"
)

// The IDs of the violations that [Duties] finds.
const (
	// RequestDropped: a server neither answers a request nor keeps it, or keeps one that it can never answer. Clients
	// ask again after a timeout, so the history shows only a delay.
	RequestDropped = "request-dropped"
	// WatchNeglected: a server has no task for a watch that is behind, sends no progress notification to one that
	// wants them, or keeps a watch or a stream that has ended.
	WatchNeglected = "watch-neglected"
)

// Duties is an observer that checks after each step that a server still works on all that it owes its clients.
type Duties struct {
	// Server returns the server that a machine is or wraps, nil if there is none.
	Server func(sim.Machine) *Server

	servers []duties // by server number - 1
}

// duties is the state of a server as of its last step.
type duties struct {
	*Server
	// waiting counts the reads and the change of leaders that it has to answer.
	waiting int
	// tells is set while the world has a taskTell queued, notifies while timerProgress runs.
	tells, notifies bool
	// informed has the watches that have got a message since timerProgress ran out last.
	informed []watchName
}

// watchName names a watch of a server.
type watchName struct {
	channel sim.ChanID
	id      kvapi.WatchID
}

// Observe implements [sim.Observer]. The start of a server resets its state, so that one value serves many runs.
func (g *Duties) Observe(v sim.View, st *sim.StepInfo) error {
	v.Subscribe(g, sim.TopicMessage|sim.TopicTask|sim.TopicApply)
	if st.Machine == nil || st.Node.IsClient() {
		return nil
	}
	i := st.Node.Number() - 1
	if st.Event.Kind == sim.Start {
		g.servers = append(g.servers, make([]duties, max(0, i+1-len(g.servers)))...)
		g.servers[i] = duties{Server: g.Server(st.Machine)}
	}
	d := &g.servers[i]
	if d.Server == nil {
		return nil
	}
	if len(d.proposals) > 0 && d.proposals[0].index <= d.applied {
		return sim.Violatef(RequestDropped, "%s waits for entry %d, which it has passed", st.Node, d.proposals[0].index)
	}
	switch st.Event.Msg.(type) {
	case *Relayed, *ReadIndexResponse:
		d.waiting++
	}
	if d.waiting > 0 || st.Event.From.IsClient() {
		if err := d.checkRequests(st); err != nil {
			return err
		}
		v.Revisit(st.Node)
	}
	if len(d.streams) > 0 || d.tells || d.notifies {
		v.Revisit(st.Node)
		return d.checkWatches(st)
	}
	return nil
}

// checkRequests checks [RequestDropped].
func (d *duties) checkRequests(st *sim.StepInfo) error {
	owed := d.waiting
	if d.waiting = len(d.reads); d.moving.client != 0 {
		d.waiting++
	}
	if r, ok := st.Event.Msg.(*kvapi.Request); ok && st.Event.Chan == 0 && !d.awaitsEntry(st.Event.From, r) {
		owed++
	}
	for i := range st.Effects {
		switch st.Effects[i].Msg.(type) {
		case *kvapi.Response, *Relayed, *ReadIndexResponse:
			owed--
		}
	}
	switch {
	case owed > d.waiting:
		return sim.Violatef(RequestDropped, "%s forgets a request without an answer", st.Node)
	case d.raft.Role() != raft.Leader && slices.ContainsFunc(d.reads, func(r read) bool { return !r.confirmed }):
		return sim.Violatef(RequestDropped, "%s does not lead, and waits for a quorum to confirm a read", st.Node)
	}
	return nil
}

// awaitsEntry reports whether the request r is answered when its entry is applied. A change of the membership may be a
// copy of one that has its entry already.
func (d *duties) awaitsEntry(client sim.NodeID, r *kvapi.Request) bool {
	from := caller{client, r.Session, r.Seq, r.Attempt, r.Op.Kind}
	return r.Op.Kind >= kvapi.MemberAdd && r.Op.Kind <= kvapi.MemberDemote && d.raft.Role() == raft.Leader ||
		slices.Contains(d.forwarded, from) ||
		slices.ContainsFunc(d.proposals, func(p proposal) bool { return p.from == from })
}

// checkWatches checks [WatchNeglected].
func (d *duties) checkWatches(st *sim.StepInfo) error {
	ev := st.Event
	d.tells = d.tells && (ev.Kind != sim.TaskRun || ev.Task != taskTell)
	due := ev.Kind == sim.Timeout && ev.Timer == timerProgress
	d.notifies = d.notifies && !due
	for i := range st.Effects {
		f := &st.Effects[i]
		d.tells = d.tells || f.Kind == sim.EffectRun && f.Task == taskTell
		d.notifies = d.notifies || f.Kind == sim.EffectSetTimer && f.Timer == timerProgress
		if m, ok := f.Msg.(*kvapi.WatchResponse); ok && !slices.Contains(d.informed, watchName{f.Chan, m.WatchID}) {
			d.informed = append(d.informed, watchName{f.Chan, m.WatchID})
		}
	}
	request, _ := ev.Msg.(*kvapi.Request)
	for _, s := range d.streams {
		if ev.Kind == sim.Closed && ev.Chan == s.channel {
			return sim.Violatef(WatchNeglected, "%s keeps a stream that is closed", st.Node)
		}
		cancels := request != nil && ev.Chan == s.channel && request.Op.Kind == kvapi.CancelWatch
		for _, w := range s.watches {
			switch {
			case cancels && request.Op.WatchID == w.op.WatchID:
				return sim.Violatef(WatchNeglected, "%s keeps a watch that is canceled: %v", st.Node, w.op)
			case w.compacted && w.next < d.store.Compacted():
			case w.next <= d.store.Revision() && !d.tells:
				return sim.Violatef(WatchNeglected, "%s leaves a watch at revision %d: %v", st.Node, w.next-1, w.op)
			case w.op.Flags&kvapi.FlagProgress == 0 || w.op.Revision > d.store.Revision():
			case !d.notifies, due && !d.tells && !slices.Contains(d.informed, watchName{s.channel, w.op.WatchID}):
				return sim.Violatef(WatchNeglected, "%s sends no progress notification: %v", st.Node, w.op)
			}
		}
	}
	if due {
		d.informed = d.informed[:0]
	}
	return nil
}
