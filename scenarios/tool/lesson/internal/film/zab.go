package film

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
	"schism/zab/ztree"
)

// zabState updates s and the store from the machine of server i.
func (r *recorder) zabState(i int, m *zkserver.Server, s *Server) {
	p := m.Zab()
	s.Reign, s.Follows, s.Commit = sim.Reign(p.CurrentEpoch()), index(p.Leader()), int(p.CommittedIndex())
	switch reign, leads := p.Reign(); {
	case leads:
		s.Role, s.Reign = Leader, reign
	case p.State() == zab.Looking:
		s.Role, s.Follows = Looking, None
	case p.Serving():
		s.Role = Follower
	default:
		s.Role = Syncing
	}
	h := p.History()
	r.lists[i] = zabList{p.Ensemble(), p.Pending(), p.Rules}
	s.Seat = seatIn(r.lists[i], i)
	s.Log = r.snapshotted(i, int(h.Base().Index), h.Base().Zxid.String())
	for at := h.Base().Index; at < h.LastIndex(); at++ {
		txn, _ := h.At(at + 1)
		s.Log = r.extend(i, s.Log, zab.Extend(0, &txn), func() *Entry { return r.zabEntry(&txn) })
	}
	store := Store{Copy: record(r.Key, ""), Applied: int(p.AppliedIndex()), Rows: []Row{}}
	if store.Applied != r.Stores[i].At(r.now).Applied || s.Role != r.Servers[i].At(r.now).Role {
		r.walk(m.Tree(), "/", &store)
		r.setStore(i, s.Log, store)
	}
}

// zabEntry describes a new entry.
func (r *recorder) zabEntry(raw *zab.Txn) *Entry {
	e := &Entry{Reign: sim.Reign(raw.Zxid.Epoch()), Stamp: raw.Zxid.String(), Text: "a failed request", Short: "error"}
	txn, _ := zkapi.DecodeTxn(raw.Data)
	key, client := strings.TrimPrefix(txn.Path, "/"), r.sessions[txn.Session]
	switch txn.Kind {
	case zkapi.CreateTxn, zkapi.SetDataTxn:
		if e.Text, e.Short = record(key, txn.Data), txn.Data; key == "lock" || txn.Data == "" {
			e.Text, e.Short = "create "+txn.Path, key
		}
		e.isProbe = isProbeValue(txn.Data)
	case zkapi.DeleteTxn:
		e.Text, e.Short = "delete "+key, "delete"
	case zkapi.ReconfigTxn:
		e.Text, e.Short = "new membership", "members"
		e.changesMembers = true
	case zkapi.MultiTxn, zkapi.SetACLTxn:
		e.Text, e.Short = txn.Request(), "other"
	case zkapi.CreateSessionTxn:
		e.Text, e.Short = "open a session", "session"
	case zkapi.CloseSessionTxn:
		e.Text, e.Short = "close a session", "close"
		if client != "" && txn.Xid == 0 { // no request has asked for it
			e.ends = client
			e.news = fmt.Sprintf("The session of %s has expired. The leader commits its end, which deletes any "+
				"ephemeral znodes of that session.", client)
		}
	default:
		return e
	}

	r.attribute(e, requestID{client, uint64(txn.Session), uint64(txn.Xid)})
	return e
}

// walk adds the znodes below parent to s, except ZooKeeper's own.
func (r *recorder) walk(tree *ztree.Tree, parent string, s *Store) {
	children := slices.Clone(tree.Read(&zkapi.Op{Kind: zkapi.GetChildren, Path: parent}, nil).Children)
	slices.Sort(children)
	for _, name := range children {
		at := path.Join(parent, name)
		if at == zkapi.SystemPath {
			continue
		}
		node := tree.Read(&zkapi.Op{Kind: zkapi.GetData, Path: at}, nil)
		row := Row{Version: node.Stat.Mzxid.String(), Key: at, Value: node.Data}
		if owner := node.Stat.EphemeralOwner; owner != 0 {
			row.Note = "ephemeral, session of " + cmp.Or(r.sessions[owner], "a client")
		}
		if s.Rows = append(s.Rows, row); at == "/"+r.Key {
			s.Copy = record(r.Key, shown(node.Data))
		}
		r.walk(tree, at, s)
	}
}

// zabElection records and describes the vote of a looking server.
func (r *recorder) zabElection(i int, t *sim.Record, before Server, s *Server) {
	if s.Role != Looking {
		s.Vote = None
		return
	}
	if before.Role != Looking {
		s.Vote = i
	}
	if before.Role == Follower {
		r.say(KindCampaign, i, "%s has lost its leader. It stops serving clients and looks for a new leader.", t.Node)
	}
	for _, f := range t.Effects {
		if m, ok := f.Msg.(*zab.Notification); ok && m.State == zab.Looking && index(m.Leader) != s.Vote {
			s.Vote = index(m.Leader)
			r.say(KindDetail, i, "%s changes its vote to %s.", t.Node, ballot(m.Vote))
		}
	}
}

// ballot describes a vote: "n4 (epoch 1, last zxid 1:3)".
func ballot(v zab.Vote) string {
	return fmt.Sprintf("%s (epoch %d, last zxid %s)", v.Leader, v.PeerEpoch, v.Zxid)
}
