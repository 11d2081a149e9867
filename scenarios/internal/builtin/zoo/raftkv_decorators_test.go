package zoo

import (
	"cmp"
	"slices"

	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/sim"
)

// around plants a bug by decorating the servers.
func around(decorate func(*kvserver.Server) raftkv.RaftDecorator) func(*raftkv.RaftSetup) {
	return func(s *raftkv.RaftSetup) { s.Decorate = decorate }
}

// deafToFailure is a server that takes a failed sync for a successful one, and ignores failed writes (fsyncgate).
type deafToFailure struct{ *kvserver.Server }

func newDeafToFailure(s *kvserver.Server) raftkv.RaftDecorator { return deafToFailure{s} }

func (d deafToFailure) Decorated() *kvserver.Server { return d.Server }

func (d deafToFailure) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	switch ev.Kind {
	case sim.SyncFailed:
		ev.Kind, ev.Err = sim.Synced, nil
	case sim.WriteFailed:
		return
	}
	d.Server.Step(now, ev, out)
}

// obedient is a server that obeys a leader of an older term as if it were the leader of the current term: it checks
// the term too late (RATIS-1161).
type obedient struct{ *kvserver.Server }

func newObedient(s *kvserver.Server) raftkv.RaftDecorator { return obedient{s} }

func (o obedient) Decorated() *kvserver.Server { return o.Server }

func (o obedient) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if m, ok := ev.Msg.(*raft.AppendEntries); ok && m.Term < o.Raft().Term() {
		late := *m
		late.Term = o.Raft().Term()
		ev.Msg = &late
	}
	o.Server.Step(now, ev, out)
}

// heartbeating is a server whose heartbeats are messages of their own: they also come when its entries are lost.
type heartbeating struct{ *kvserver.Server }

func newHeartbeating(s *kvserver.Server) raftkv.RaftDecorator { return heartbeating{s} }

func (h heartbeating) Decorated() *kvserver.Server { return h.Server }

func (h heartbeating) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	from := len(out.List())
	h.Server.Step(now, ev, out)
	if ev.Kind != sim.Timeout {
		return
	}
	for _, e := range slices.Clone(out.List()[from:]) {
		if m, ok := e.Msg.(*raft.AppendEntries); ok && len(m.Entries) > 0 {
			heartbeat := *m
			heartbeat.Entries = nil
			out.Send(e.To, &heartbeat)
		}
	}
}

// founding is a server that always takes itself for a founding member, also if it has the name of an earlier server.
type founding struct{ *kvserver.Server }

func newFounding(s *kvserver.Server) raftkv.RaftDecorator { return founding{s} }

func (f founding) Decorated() *kvserver.Server { return f.Server }

func (f founding) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	ev.Joins = false
	f.Server.Step(now, ev, out)
}

// heedless is a server that ignores all requests for watches.
type heedless struct{ *kvserver.Server }

func newHeedless(s *kvserver.Server) raftkv.RaftDecorator { return heedless{s} }

func (h heedless) Decorated() *kvserver.Server { return h.Server }

func (h heedless) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if m, ok := ev.Msg.(*kvapi.Request); ok && m.Op.Kind == kvapi.Watch {
		return
	}
	h.Server.Step(now, ev, out)
}

// fickle is a server that cancels a watch after it has sent events to it.
type fickle struct{ *kvserver.Server }

func newFickle(s *kvserver.Server) raftkv.RaftDecorator { return fickle{s} }

func (f fickle) Decorated() *kvserver.Server { return f.Server }

func (f fickle) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	from := len(out.List())
	f.Server.Step(now, ev, out)
	out.Rewrite(from, func(e sim.Effect) (sim.Effect, bool) {
		if m, ok := e.Msg.(*kvapi.WatchResponse); ok && len(m.Events) > 0 && !m.Fragment {
			last := *m
			last.Canceled = true
			e.Msg = &last
		}
		return e, true
	})
}

// retelling is a server that changes the responses to watches before they are sent.
type retelling struct {
	*kvserver.Server
	alter func(m *kvapi.WatchResponse)
}

// newRetelling returns a constructor of such servers. alter may change the response, which is a copy.
func newRetelling(alter func(m *kvapi.WatchResponse)) func(*kvserver.Server) raftkv.RaftDecorator {
	return func(s *kvserver.Server) raftkv.RaftDecorator { return retelling{s, alter} }
}

func (r retelling) Decorated() *kvserver.Server { return r.Server }

func (r retelling) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	from := len(out.List())
	r.Server.Step(now, ev, out)
	out.Rewrite(from, func(e sim.Effect) (sim.Effect, bool) {
		if m, ok := e.Msg.(*kvapi.WatchResponse); ok {
			other := *m
			other.Events = slices.Clone(m.Events)
			r.alter(&other)
			e.Msg = &other
		}
		return e, true
	})
}

// byKey sorts the events of a response by key.
func byKey(m *kvapi.WatchResponse) {
	slices.SortStableFunc(m.Events, func(a, b kvapi.Event) int { return cmp.Compare(a.KV.Key, b.KV.Key) })
}

// unfiltered is a server that ignores the filters of watches.
type unfiltered struct{ *kvserver.Server }

func newUnfiltered(s *kvserver.Server) raftkv.RaftDecorator { return unfiltered{s} }

func (u unfiltered) Decorated() *kvserver.Server { return u.Server }

func (u unfiltered) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if m, ok := ev.Msg.(*kvapi.Request); ok && m.Op.Kind == kvapi.Watch {
		other := *m
		other.Op.Flags &^= kvapi.FlagNoPut | kvapi.FlagNoDelete
		ev.Msg = &other
	}
	u.Server.Step(now, ev, out)
}

// answering is a server that changes the answers to clients.
type answering struct {
	*kvserver.Server
	// answer may change the answer m, which is a copy.
	answer func(s *kvserver.Server, m *kvapi.Response)
}

func (a answering) Decorated() *kvserver.Server { return a.Server }

func (a answering) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	from := len(out.List())
	a.Server.Step(now, ev, out)
	out.Rewrite(from, func(e sim.Effect) (sim.Effect, bool) {
		if m, ok := e.Msg.(*kvapi.Response); ok && m.Out.Code == kvapi.OK {
			other := *m
			a.answer(a.Server, &other)
			e.Msg = &other
		}
		return e, true
	})
}

// newTearing returns a server that reads a range in two pieces. The first piece is as the previous read has seen it.
func newTearing(s *kvserver.Server) raftkv.RaftDecorator {
	var before []kvapi.KeyValue
	return answering{s, func(_ *kvserver.Server, m *kvapi.Response) {
		now := m.Out.KVs
		if m.Op != kvapi.Range || len(now) < 2 {
			return
		}
		middle := now[len(now)/2].Key
		inFirst := func(kv kvapi.KeyValue) bool { return kv.Key < middle }
		second := slices.DeleteFunc(slices.Clone(now), inFirst)
		first := slices.DeleteFunc(before, func(kv kvapi.KeyValue) bool { return !inFirst(kv) })
		if before != nil {
			m.Out.KVs, m.Out.Count = slices.Concat(first, second), int64(len(first)+len(second))
		}
		before = slices.Clone(now)
	}}
}

// newHashingLog returns a server whose hash of the store also covers the beginning of its log. Each server decides by
// itself where its log begins, so equal stores have different hashes.
func newHashingLog(s *kvserver.Server) raftkv.RaftDecorator {
	return answering{s, func(s *kvserver.Server, m *kvapi.Response) {
		if m.Op == kvapi.HashKV {
			m.Out.Hash += uint64(s.Raft().Log().Base().Index)
		}
	}}
}

// forgetful is a server that starts with an empty disk if it cannot read its own.
type forgetful struct{ *kvserver.Server }

func newForgetful(s *kvserver.Server) raftkv.RaftDecorator { return forgetful{s} }

func (f forgetful) Decorated() *kvserver.Server { return f.Server }

func (f forgetful) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start {
		ev.Disk = readable(ev.Disk)
	}
	f.Server.Step(now, ev, out)
}

// readable returns d, or an empty disk if a file of d cannot be read.
func readable(d *sim.Disk) *sim.Disk {
	for _, file := range d.Files() {
		if _, err := d.ReadFile(file); err != nil {
			return &sim.Disk{}
		}
	}
	return d
}

// wallTimed is a server that measures time by its wall clock.
type wallTimed struct{ *kvserver.Server }

func newWallTimed(s *kvserver.Server) raftkv.RaftDecorator { return wallTimed{s} }

func (w wallTimed) Decorated() *kvserver.Server { return w.Server }

func (w wallTimed) Step(_ sim.Time, ev sim.Event, out *sim.Effects) { w.Server.Step(ev.Wall, ev, out) }
