package zoo

import (
	"encoding/binary"

	"schism/scenarios/internal/builtin/zabzk"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
	"schism/zab/ztree"
)

// wrapped is the common part of all decorators.
type wrapped struct{ *zkserver.Server }

func (w wrapped) Decorated() *zkserver.Server { return w.Server }

// tailSaver is a server that saves a snapshot of its whole history when it is elected, long before a quorum has
// accepted that history. Leader.lead does this by ZooKeeperServer.loadData (ZK-1549, ZK-4837). Transactions that are
// never committed then stay: cutting the log does not change the snapshot.
type tailSaver struct{ wrapped }

func newTailSaver(s *zkserver.Server) zabzk.Decorator { return tailSaver{wrapped{s}} }

func (t tailSaver) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	before := t.Zab().State()
	t.Server.Step(now, ev, out)
	if before == zab.Looking && t.Zab().State() == zab.Leading {
		t.saveTail(out)
	}
}

// saveTail saves the tree as it will be after the last transaction of the log. The snapshot counts as one of the
// present state, like every snapshot during which transactions are applied.
func (t tailSaver) saveTail(out *sim.Effects) {
	tree, err := ztree.Decode(t.Tree().Encode(), nil)
	if err != nil {
		panic(err)
	}
	peer := t.Zab()
	applied, last := peer.AppliedIndex(), peer.History().LastIndex()
	for _, logged := range peer.History().Txns(applied, last) {
		txn, err := zkapi.DecodeTxn(logged.Data)
		if err != nil {
			panic(err)
		}
		tree.Apply(zkapi.Zxid(logged.Zxid), &txn, nil)
	}
	peer.Snapshot(applied, append(binary.AppendUvarint(nil, uint64(last)), tree.Encode()...), out)
}

// lateEpoch is a follower that writes the current epoch only when it may serve, long after it has accepted its leader
// (ZK-1282).
type lateEpoch struct {
	wrapped
	epoch []byte // the contents of the file that is not written yet
}

func newLateEpoch(s *zkserver.Server) zabzk.Decorator { return &lateEpoch{wrapped: wrapped{s}} }

func (l *lateEpoch) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	l.Server.Step(now, ev, out)
	if l.Zab().State() == zab.Following {
		out.Rewrite(0, func(f sim.Effect) (sim.Effect, bool) {
			if f.Kind == sim.EffectReplace && f.Name == zab.CurrentEpochFile {
				l.epoch = f.Data
				return f, false
			}
			return f, true
		})
	}
	if _, serves := ev.Msg.(*zab.UpToDate); serves && l.epoch != nil {
		out.Replace(zab.CurrentEpochFile, l.epoch)
		l.epoch = nil
	}
}

// noTrunc is a learner that does not cut its log when its leader asks for it, and goes on as if it had (ZK-3701).
type noTrunc struct{ wrapped }

func newNoTrunc(s *zkserver.Server) zabzk.Decorator { return noTrunc{wrapped{s}} }

func (n noTrunc) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if m, ok := ev.Msg.(*zab.Sync); ok && m.Mode == zab.Trunc {
		ev.Msg = &zab.Sync{Mode: zab.Diff, At: n.Zab().History().Last()}
	}
	n.Server.Step(now, ev, out)
}

// lateForwarding is a leader that sends new proposals to a learner only after it has accepted the history (ZK-962).
type lateForwarding struct {
	wrapped
	// syncing has the channels of the learners that have not acknowledged NewLeader yet.
	syncing map[sim.ChanID]bool
}

func newLateForwarding(s *zkserver.Server) zabzk.Decorator {
	return &lateForwarding{wrapped{s}, map[sim.ChanID]bool{}}
}

func (l *lateForwarding) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if m, ok := ev.Msg.(*zab.Ack); ok && m.Zxid.Counter() == 0 {
		delete(l.syncing, ev.Chan)
	}
	l.Server.Step(now, ev, out)
	out.Rewrite(0, func(f sim.Effect) (sim.Effect, bool) {
		if f.Kind != sim.EffectSendOn {
			return f, true
		}
		switch f.Msg.(type) {
		case *zab.NewLeader:
			l.syncing[f.Chan] = true
		case *zab.Propose:
			return f, !l.syncing[f.Chan]
		}
		return f, true
	})
}

// hasty is a follower that treats proposed transactions as committed.
type hasty struct{ wrapped }

func newHasty(s *zkserver.Server) zabzk.Decorator { return hasty{wrapped{s}} }

func (h hasty) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	h.Server.Step(now, ev, out)
	m, ok := ev.Msg.(*zab.Propose)
	if ok && h.Zab().Serving() && h.Zab().History().Last().Zxid == m.Txn.Zxid {
		ev.Msg = &zab.Commit{Zxid: m.Txn.Zxid}
		h.Server.Step(now, ev, out)
	}
}

// foreteller is a server that reports the last committed transaction with the result of a read, although its tree has
// only the transactions that it has applied.
type foreteller struct{ wrapped }

func newForeteller(s *zkserver.Server) zabzk.Decorator { return foreteller{wrapped{s}} }

func (h foreteller) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	before := len(out.List())
	h.Server.Step(now, ev, out)
	committed, _ := h.Zab().History().At(h.Zab().CommittedIndex())
	out.Rewrite(before, func(f sim.Effect) (sim.Effect, bool) {
		if m, ok := f.Msg.(*zkapi.Reply); ok && !m.Op.Writes() {
			changed := *m
			changed.Out.Zxid = max(m.Out.Zxid, zkapi.Zxid(committed.Zxid))
			f.Msg = &changed
		}
		return f, true
	})
}

// forgetfulZK is a server that starts with an empty disk if it cannot read its own.
type forgetfulZK struct{ wrapped }

func newForgetfulZK(s *zkserver.Server) zabzk.Decorator { return forgetfulZK{wrapped{s}} }

func (f forgetfulZK) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start {
		ev.Disk = readable(ev.Disk)
	}
	f.Server.Step(now, ev, out)
}

// wallTimedZK is a server that measures time by its wall clock (ZK-1366).
type wallTimedZK struct{ wrapped }

func newWallTimedZK(s *zkserver.Server) zabzk.Decorator { return wallTimedZK{wrapped{s}} }

func (w wallTimedZK) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	w.Server.Step(ev.Wall, ev, out)
}
