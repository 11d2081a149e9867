package zkcheck

import (
	"slices"

	"schism/zab"
	"schism/zab/zkapi"
)

// commit is a committed transaction as the reference tree has executed it.
type commit struct {
	zxid    zkapi.Zxid
	changes []change
	// nodes and sessions are the numbers of both after it.
	nodes, sessions int
}

// readCommits executes the transactions that this server is the first to commit.
func (m *monitor) readCommits() {
	for i := zab.Index(len(m.commits)); i <= m.peer.CommittedIndex(); i++ {
		t, _ := m.peer.History().At(i)
		if int(i) <= len(m.Past) {
			t = m.Past[i-1]
		}
		txn, err := zkapi.DecodeTxn(t.Data)
		if err != nil {
			m.fail(txnRule, "commits transaction %d, which cannot be read: %v", i, err)
		}
		c := m.commits[i-1]
		c.zxid = zkapi.Zxid(t.Zxid)
		u := update{tree: &m.tree, zxid: c.zxid, time: txn.Time, session: txn.Session,
			extendedTypes: m.config.ExtendedTypes}
		m.execute(&u, &txn)
		if e := t.Ensemble; e != nil && txn.Data != m.membership(e) {
			m.fail(txnRule, "commits %v, which differs from its ensemble %s", new(txn), m.membership(e))
		}
		c.changes, c.sessions = u.changes, m.openSessions
		for _, x := range c.changes {
			switch x.kind {
			case zkapi.NodeCreated:
				c.nodes++
			case zkapi.NodeDeleted:
				c.nodes--
			}
		}
		m.commits = append(m.commits, c)
	}
}

// execute does the request behind txn, and checks that txn has the same outcome.
func (m *monitor) execute(u *update, txn *zkapi.Txn) {
	s := m.session(txn.Session)
	u.expired = s.opened == 0 || s.closed != 0
	switch {
	case txn.Kind == zkapi.CreateSessionTxn:
		if s.opened != 0 {
			m.fail(sessionRule, "opens session %v a second time", txn.Session)
		}
		s.opened = u.zxid
		m.openSessions++
	case txn.Kind == zkapi.CloseSessionTxn:
		if owned := u.closeSession(); !slices.Equal(owned, txn.Paths) {
			m.fail(orphanRule, "closes session %v and deletes %q; the session owns %q", txn.Session, txn.Paths, owned)
		}
		if !u.expired {
			s.closed = u.zxid
			m.openSessions--
		}
	case txn.Session == 0 && txn.Kind == zkapi.DeleteTxn: // zkspec.JudgeLifetimes checks its time
		u.remove(txn.Path)
	}
	if txn.Xid == 0 {
		return
	}
	i := slices.IndexFunc(s.writes, func(r *request) bool { return r.Xid == txn.Xid })
	if i < 0 {
		m.fail(txnRule, "commits %v, which was not requested or is committed already", new(*txn))
		return
	}
	r := s.writes[i]
	s.writes = slices.Delete(s.writes, i, i+1)
	r.zxid, r.result = u.zxid, m.executeRequest(u, r, txn)
	if !agrees(&r.Op, &r.result, &txn.Delta) {
		m.fail(txnRule, "commits %v for %v, whose result is %v", new(*txn), r.Request, r.result.Code)
	}
}

// executeRequest does r, and returns its result.
func (m *monitor) executeRequest(u *update, r *request, txn *zkapi.Txn) zkapi.Result {
	s := m.session(txn.Session)
	if r.moved && !u.expired || txn.Code == zkapi.SessionMoved && s.resumed && (!r.forwarded || u.expired) {
		return zkapi.Result{Code: zkapi.SessionMoved}
	}
	if r.Xid < s.lastXid && !u.expired {
		m.fail(sessionRule, "commits request %v of session %v after request %v", r.Xid, txn.Session, s.lastXid)
	}
	s.lastXid = r.Xid
	switch {
	case r.Op.Kind == zkapi.CloseSession:
		return zkapi.Result{}
	case r.Op.Kind == zkapi.Check:
		return zkapi.Result{Code: zkapi.Unimplemented}
	case r.Op.Kind == zkapi.Sync && txn.Code == zkapi.SessionExpired: // the close may wait behind it at the leader
		return zkapi.Result{Code: txn.Code}
	case r.Op.Kind == zkapi.Reconfig && !u.expired:
		return m.reconfigured(u, txn)
	}
	// AddAuth overtakes requests that still wait at their server.
	for known := len(r.conn.identities); ; known-- {
		u.ids = r.conn.identities[:known]
		result := u.do(&r.Op)
		if known == r.identities || agrees(&r.Op, &result, &txn.Delta) && u.hasACLs(&txn.Delta) {
			return result
		}
		u.undo()
	}
}

// hasACLs reports whether the nodes have the access lists that x sets.
func (u *update) hasACLs(x *zkapi.Delta) bool {
	return (x.ACL == nil || slices.Equal(x.ACL, u.at(x.Path, u.zxid).acl)) &&
		!slices.ContainsFunc(x.Subs, func(sub zkapi.Delta) bool { return !u.hasACLs(&sub) })
}

// agrees reports whether x, the transaction for op, has the result r. It also compares the lifetime of a new node,
// which no reply shows.
func agrees(op *zkapi.Op, r *zkapi.Result, x *zkapi.Delta) bool {
	if len(x.Subs) != len(r.Results) {
		return false
	}
	for i := range x.Subs {
		if !agrees(&op.Ops[i], &r.Results[i], &x.Subs[i]) {
			return false
		}
	}
	if x.Kind == zkapi.CreateTxn {
		return x.Path == r.Path && x.Owner.TTL() == op.TTL &&
			(x.Owner == zkapi.ContainerOwner) == (op.Mode == zkapi.Container)
	}
	return len(x.Subs) > 0 || x.Code == r.Code
}

// reconfigured returns the result of a Reconfig. It checks the settings; package zkspec judges the members.
func (m *monitor) reconfigured(u *update, txn *zkapi.Txn) zkapi.Result {
	next, err := zkapi.ParseMembership(txn.Data)
	voters := slices.DeleteFunc(next.Members, func(x zkapi.Member) bool { return x.Observer })
	switch {
	case !m.config.ReconfigEnabled:
		return zkapi.Result{Code: zkapi.ReconfigDisabled}
	case txn.Kind == zkapi.ErrorTxn && txn.Code != zkapi.ReconfigDisabled:
		return zkapi.Result{Code: txn.Code}
	case err != nil || len(voters) == 1 && !m.config.SingleVoter:
		return zkapi.Result{Code: zkapi.BadArguments}
	}
	return zkapi.Result{Data: txn.Data, Stat: u.setData(zkapi.ConfigPath, txn.Data, -1)}
}

// membership returns the data of the configuration node for e.
func (c *Checker) membership(e *zab.Ensemble) string {
	all := zkapi.Membership{Version: zkapi.Zxid(e.Version)}
	for i, id := range c.config.Zab.Servers {
		slot := zab.Slot(i)
		member := zkapi.Member{Server: id, Observer: e.Observers.Has(slot)}
		if g := slices.IndexFunc(e.Groups, func(g zab.Group) bool { return g.Members.Has(slot) }); g >= 0 {
			member.Group, member.Weight = uint8(g+1), e.Groups[g].Weights[slot]
		}
		if member.Observer || e.Voters.Has(slot) {
			all.Members = append(all.Members, member)
		}
	}
	return all.String()
}
