package zabzk

import (
	"errors"

	"schism/checker"
	"schism/checker/zkspec"
	"schism/scenarios/internal/cases/declared"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// startFrom completes and checks a declared state, and gives it to the servers and to the checks.
func (k *ZabZK) startFrom(state declared.State) (*declared.Start, error) {
	servers := k.run.Servers
	c := k.config(servers[0], servers)
	if c.Zab.Ensemble.Voters.Len() != len(servers) {
		return nil, errors.New("a run with a state needs all servers as voters, since a state has no member list")
	}
	start, err := state.ZAB(func(s checker.ServerSet) bool { return zab.IsQuorum(&c.Zab.Ensemble, zab.Servers(s)) })
	if err != nil {
		return nil, err
	}

	var disks []zab.Declared
	for _, v := range start.State {
		d := zab.Declared{Accepted: zab.Epoch(v.Accepted), Current: zab.Epoch(v.Term), History: txnsOf(v.Log),
			Snapshot: zab.Index(v.Snapshot)}
		disks = append(disks, d)
		start.Files = append(start.Files, d.Files(zkserver.StateAfter(c, d.History[:v.Snapshot])))
	}

	k.past = txnsOf(start.State.Committed())
	for _, t := range k.past {
		start.Past.Committed = append(start.Past.Committed,
			checker.PastEntry{Reign: sim.Reign(t.Zxid.Epoch()), Content: zab.Extend(0, &t)})
	}
	k.ghost.Remember(disks, k.past, start.Past.Leaders)
	return start, nil
}

// txnsOf returns transactions that change nothing, with the counters that their places imply.
func txnsOf(log declared.Log) (txns []zab.Txn) {
	data := zkapi.AppendTxn(nil, &zkapi.Txn{Delta: zkapi.Delta{Kind: zkapi.ErrorTxn, Code: zkapi.NoNode}})
	for i, e := range log {
		z := zab.NewZxid(zab.Epoch(e.Term), 1)
		if i > 0 && log[i-1].Term == e.Term {
			z = txns[i-1].Zxid + 1
		}
		txns = append(txns, zab.Txn{Zxid: z, Data: data})
	}
	return txns
}

// withPast is a server whose log also shows the declared transactions that a snapshot has replaced.
type withPast struct {
	zabReplica
	k *ZabZK
}

// TxnAt implements [zkspec.Log].
func (r withPast) TxnAt(p checker.Position) (zkapi.Zxid, []byte, bool) {
	if 0 < p && int(p) <= len(r.k.past) && p < r.FirstPosition() {
		return zkapi.Zxid(r.k.past[p-1].Zxid), r.k.past[p-1].Data, true
	}
	return r.zabReplica.TxnAt(p)
}

func (k *ZabZK) logOf(m sim.Machine) zkspec.Log { return k.proposerOf(m) }

func (k *ZabZK) proposerOf(m sim.Machine) zkspec.Proposer {
	s := zabServerOf(m)
	switch {
	case s == nil:
		return nil
	case k.past != nil:
		return withPast{zabReplica{s}, k}
	}
	return zabReplica{s}
}
