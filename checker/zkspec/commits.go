package zkspec

import (
	"slices"

	"schism/checker"
	"schism/sim"
	"schism/zab/zkapi"
)

// Commits is an observer that keeps the transactions that servers commit, in order, before compactions remove them.
// They suggest to JudgeKnowing which updates without a reply were done, and when. No verdict relies on them.
type Commits struct {
	logOf LogOf
	place checker.Position
	list  []commit
	// gap says that a server had dropped some before they were seen.
	gap bool
	// sent lists the updates that clients have sent, and last holds the latest values for each client, by its number.
	sent, last []sentUpdate
}

// sentUpdate links the name of a request, which its transaction repeats, to the event that invoked its operation.
type sentUpdate struct {
	session zkapi.SessionID
	xid     zkapi.Xid
	called  uint64
}

// commit is a committed transaction as a server shows it.
type commit struct {
	zxid zkapi.Zxid
	data []byte
	// at is when the first server knew that it is committed.
	at sim.Time
}

// NewCommits returns an observer of the servers whose logs logOf returns.
func NewCommits(logOf LogOf) *Commits { return &Commits{logOf: logOf} }

// Reset makes c ready for another run.
func (c *Commits) Reset() {
	clear(c.list)
	c.place, c.list, c.gap = 0, c.list[:0], false
	c.sent, c.last = c.sent[:0], c.last[:0]
}

// Observe implements [sim.Observer].
func (c *Commits) Observe(v sim.View, s *sim.StepInfo) error {
	v.Subscribe(c, sim.TopicClient|sim.TopicCommit)
	if s.Node.IsClient() {
		c.observeClient(s)
		return nil
	}
	if len(s.Effects) == 0 { // a server that commits sends or applies
		v.Revisit(s.Node)
		return nil
	}
	log := c.logOf(s.Machine)
	if log == nil {
		return nil
	}
	for last := log.CommittedPosition(); c.place < last; {
		c.place++
		z, data, ok := log.TxnAt(c.place)
		if !ok {
			c.gap = true
			continue
		}
		c.list = append(c.list, commit{z, data, s.At})
	}
	return nil
}

// observeClient records the updates that a step of a client sends.
func (c *Commits) observeClient(s *sim.StepInfo) {
	for len(c.last) <= s.Node.Number() {
		c.last = append(c.last, sentUpdate{})
	}
	u := &c.last[s.Node.Number()]
	if m, ok := s.Event.Msg.(*zkapi.ConnectResponse); ok {
		u.session = m.Session
	}
	for i := range s.Effects {
		if f := &s.Effects[i]; f.Kind == sim.EffectInvoke {
			u.called = s.Seq
		} else if m, ok := f.Msg.(*zkapi.Request); ok && m.Op.Kind.Writes() {
			u.xid = m.Xid
			c.sent = append(c.sent, *u)
		}
	}
}

// origin returns the index of the candidate that was sent under the name of txn, or -1. If no requests were observed,
// it guesses: the first candidate of the given client, else 0.
func (c *Commits) origin(txn *zkapi.Txn, client sim.NodeID, candidates []*reply) int {
	if len(c.sent) > 0 {
		return slices.IndexFunc(candidates, func(u *reply) bool {
			return slices.Contains(c.sent, sentUpdate{txn.Session, txn.Xid, u.called})
		})
	}
	return max(0, slices.IndexFunc(candidates, func(u *reply) bool { return u.client == client }))
}

// placeLost returns updates, which are in the order of zxids, and among them those updates of the history without a
// reply that some transaction seems to come from, with its zxid.
func (c *Commits) placeLost(history []sim.Op, updates []*reply) []*reply {
	lost := map[string][]*reply{} // by their effects, in the order of calls
	for i := range history {
		op := &history[i]
		if in := op.Input.(*zkapi.Op); op.Outcome == sim.Unknown && in.Kind.Writes() {
			u := &reply{op: op, in: in, called: op.CallSeq, returned: sim.StillOpen, client: op.Client, kind: update}
			lost[effectOf(in)] = append(lost[effectOf(in)], u)
		}
	}
	placed, clients := slices.Clone(updates), map[zkapi.SessionID]sim.NodeID{}
	for _, t := range c.list {
		txn, err := zkapi.DecodeTxn(t.data)
		if err != nil {
			continue
		}
		for len(updates) > 0 && updates[0].zxid < t.zxid {
			updates = updates[1:]
		}
		if len(updates) > 0 && updates[0].zxid == t.zxid {
			clients[txn.Session] = updates[0].client
			continue
		}
		effect := effectOfTxn(&txn.Delta)
		if effect == "" {
			continue
		}
		same := lost[effect]
		if i := c.origin(&txn, clients[txn.Session], same); i >= 0 && i < len(same) {
			same[i].zxid = t.zxid
			placed, lost[effect] = append(placed, same[i]), slices.Delete(same, i, i+1)
		}
	}
	return byZxid(placed)
}

// effectOf returns a text that an update and the transaction that it becomes have in common: what is done, where, and
// the data. Of what is created it has the parent, since the transaction may have added a number to the name.
func effectOf(in *zkapi.Op) string {
	switch in.Kind {
	case zkapi.Create:
		return "create " + zkapi.Parent(in.Path) + " " + in.Data
	case zkapi.Delete:
		return "delete " + in.Path
	case zkapi.SetData:
		return "set " + in.Path + " " + in.Data
	case zkapi.SetACL:
		return "acl " + in.Path
	case zkapi.Reconfig:
		return "reconfig"
	case zkapi.Multi:
		all := "multi"
		for i := range in.Ops {
			all += "; " + effectOf(&in.Ops[i])
		}
		return all
	}
	return "" // nothing that a read shows
}

// effectOfTxn is effectOf for a transaction.
func effectOfTxn(x *zkapi.Delta) string {
	switch x.Kind {
	case zkapi.CreateTxn:
		return "create " + zkapi.Parent(x.Path) + " " + x.Data
	case zkapi.DeleteTxn:
		return "delete " + x.Path
	case zkapi.SetDataTxn:
		return "set " + x.Path + " " + x.Data
	case zkapi.SetACLTxn:
		return "acl " + x.Path
	case zkapi.ReconfigTxn:
		return "reconfig"
	case zkapi.MultiTxn:
		all := "multi"
		for i := range x.Subs {
			all += "; " + effectOfTxn(&x.Subs[i])
		}
		return all
	}
	return ""
}
