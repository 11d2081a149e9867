package film

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
	"schism/zab/ztree"
)

// zabLog is the fates.Log of a server.
type zabLog struct{ *zkserver.Server }

func (l zabLog) FirstPosition() checker.Position {
	return checker.Position(l.Zab().History().Base().Index) + 1
}
func (l zabLog) LastPosition() checker.Position {
	return checker.Position(l.Zab().History().LastIndex())
}
func (l zabLog) CommittedPosition() checker.Position {
	return checker.Position(l.Zab().CommittedIndex())
}
func (l zabLog) Follows() sim.NodeID { return l.Zab().Leader() }

func (l zabLog) EntryAt(p checker.Position) (sim.Reign, sim.Digest, bool) {
	txn, ok := l.Zab().History().At(zab.Index(p))
	return sim.Reign(txn.Zxid.Epoch()), zab.Extend(0, &txn), ok
}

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
	r.lists[i] = zabList{p.Ensemble(), p.Pending(), p.Rules}
	s.Seat = seatIn(r.lists[i], i)
	applied := int(p.AppliedIndex())
	if applied != r.Stores[i].At(r.now).Applied || s.Role != r.Servers[i].At(r.now).Role {
		r.setStore(i, s.Log, r.znodes(m.Tree(), applied))
	}
}

// zabEntry describes a new entry.
func (r *recorder) zabEntry(log zabLog, p checker.Position) *Entry {
	raw, _ := log.Zab().History().At(zab.Index(p))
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
	}
	return e
}

// znodes returns the znodes of a tree, except ZooKeeper's own. A camera reads only those that it keeps.
func (r *recorder) znodes(tree *ztree.Tree, applied int) Store {
	read := func(path string) zkapi.Result { return tree.Read(&zkapi.Op{Kind: zkapi.GetData, Path: path}, nil) }
	s := Store{Copy: record(r.Key, ""), Applied: applied, Rows: []Row{}}
	if node := read("/" + r.Key); node.Code == zkapi.OK {
		s.Copy = record(r.Key, shown(node.Data))
	}

	for path := range tree.Backward("/") {
		if path == zkapi.SystemPath || strings.HasPrefix(path, zkapi.SystemPath+"/") {
			continue
		}
		if r.watched != nil && len(s.Rows) == maxRows {
			break
		}
		node := read(path)
		row := Row{Version: node.Stat.Mzxid.String(), Key: path, Value: node.Data}
		if owner := node.Stat.EphemeralOwner; owner != 0 {
			row.Note = "ephemeral, session of " + cmp.Or(r.sessions[owner], "a client")
		}
		s.Rows = append(s.Rows, row)
	}
	slices.Reverse(s.Rows)

	own := 2 + len(slices.Collect(tree.Backward(zkapi.SystemPath))) // with the root and SystemPath itself
	s.Omitted = tree.Len() - own - len(s.Rows)
	return s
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
