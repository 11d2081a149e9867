package etcd

import (
	"fmt"
	"time"

	"hosted/etcd/internal/operation"

	"schism/checker"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/sim"
)

// workload describes the default clients. All of them read and write, and c1 also watches.
type workload struct {
	// ops is the number of operations of each client, and pause the longest pause before one.
	ops   int
	pause time.Duration
	// maintains makes c2 an operator, who also compacts, defragments, downloads snapshots and moves the leadership.
	// With replaces, the operator replaces one member, too.
	maintains, replaces bool
	// movesUntil is the time of the last leader transfer. A leader drops proposals during a transfer, so transfers must
	// end with the faults.
	movesUntil time.Duration
	// currentReads keeps the reads in transactions from naming a revision, so that they cannot fail.
	currentReads bool
}

var (
	slow      = workload{ops: 30, pause: 600 * time.Millisecond}
	replacing = workload{ops: 30, pause: time.Second, replaces: true}
	// long lasts for about 30 s of faults, and fast for about 8 s.
	long = workload{ops: 30, pause: time.Second, maintains: true, movesUntil: 25 * time.Second}
	fast = workload{ops: 30, pause: 250 * time.Millisecond, maintains: true, movesUntil: startUp + shortHeal}
	calm = workload{ops: 30, pause: fast.pause, maintains: true, movesUntil: recovery - time.Second}
	// These last for the 12 s of the scenarios that steer into a situation, and leave the leadership to their plans.
	busy       = workload{ops: 60, pause: 300 * time.Millisecond}
	maintained = workload{ops: busy.ops, pause: busy.pause, maintains: true}
)

const (
	watcher, operator = 1, 2 // the numbers of these clients
	// patience is the time after which a read moves to the next member.
	patience = time.Second
)

type (
	call    = scenarios.Call[operation.Op]
	service = scenarios.ServiceOf[operation.Op, operation.Output]
)

func (w workload) clients() programs.Clients {
	client := programs.Program{
		Package: "hosted/etcd/client", Args: []string{"-moves-until", w.movesUntil.String()},
		Log: programs.Log{Show: `member n\d+ is`, Marks: map[string]string{
			markTxnRead: `bad revision: txn .* rev `, markNoPrevious: `response without previous values`,
			markEarlyProgress: `right after the creation`, markNeedlessCancel: `notification has covered`}},
	}
	return programs.ClientFor(client, func(r *scenarios.Run) service {
		return service{
			Draw:  func(c sim.Chooser, id sim.NodeID) []call { return w.draw(c, id, r.Servers) },
			Parse: operation.Parse, Plainer: simpler, Probes: probes(r.Servers),
			ReadOnly: func(op operation.Op) bool { return !op.KV.Writes() },
			Patience: patience, GiveUp: 3 * patience,
			Judge: func(history []sim.Op, budget checker.Budget) []checker.Report {
				return judge(history, budget, r.Drift)
			},
		}
	})
}

// draw draws the operations of one client, from the generator of schism's own store.
func (w workload) draw(c sim.Chooser, id sim.NodeID, servers []sim.NodeID) (calls []call) {
	mix := kvserver.Mix{Get: 3, Range: 2, Local: 1, Put: 6, Delete: 3, CAS: 1, Move: 1, Grant: 1, Attach: 1, Keep: 1,
		Revoke: 1, Hash: 1, Query: 1, Write: 1, Erase: 1, Txn: 2}
	if id.Number() == watcher {
		mix.Watch, mix.Progress = 10, 4
	}
	key := sim.Key{Decision: sim.DecideWorkload, From: id}
	member := func() sim.NodeID { return servers[c.Index(key, len(servers))] }
	drawn := kvserver.Workload{Ops: w.ops, Keys: 3, TTL: 3, Mix: mix.Varied(c), ThinkMax: w.pause}.Draw(c, id)
	for i, o := range drawn {
		op := operation.Op{KV: o.In}
		if w.currentReads {
			readCurrent(op.KV.Then)
			readCurrent(op.KV.Else)
		}
		if op.KV.Kind == kvapi.Watch && i > 0 && c.Index(key, 2) == 1 {
			op.Oldest, op.KV.Revision = true, 0
		}
		if id.Number() == operator && w.maintains && c.Index(key, 2) == 1 {
			tasks := maintenance(kvapi.Revision(i+1), member())
			op = tasks[c.Index(key, len(tasks))]
		}
		calls = append(calls, call{Pause: o.Think.Truncate(time.Millisecond), First: member(), Op: op})
	}
	switch calls[0].Pause += startUp; {
	case id.Number() == watcher: // this watch shows the judge which of the unanswered writes have happened
		calls[0].Op.KV = kvapi.Op{Kind: kvapi.Watch, Span: kvapi.Prefix(""), WatchID: 1}
	case id.Number() == operator && w.replaces:
		calls[c.Index(key, w.ops/3)].Op = operation.Op{Task: operation.Replace}
	}
	return calls
}

// readCurrent removes the revisions from the reads in a branch of a transaction.
func readCurrent(branch []kvapi.Op) {
	for i := range branch {
		branch[i].Revision = 0
		readCurrent(branch[i].Then)
		readCurrent(branch[i].Else)
	}
}

// maintenance returns the operator's choices. No other client compacts: the revision in the answer to a compaction is
// read afterwards, and so cannot order two concurrent ones.
func maintenance(old kvapi.Revision, member sim.NodeID) []operation.Op {
	return []operation.Op{
		{KV: kvapi.Op{Kind: kvapi.Compact}},
		{KV: kvapi.Op{Kind: kvapi.Compact}}, // twice, since an old revision is often compacted already
		{KV: kvapi.Op{Kind: kvapi.Compact, Revision: old}},
		{Task: operation.Defragment},
		{Task: operation.Snapshot},
		{KV: kvapi.Op{Kind: kvapi.MoveLeader, Node: member}},
	}
}

// probes returns the operations of c1 after the last fault: writes, then all keys and the hash of each member, and then
// the responses of its watches.
func probes(servers []sim.NodeID) (ops []operation.Op) {
	for i := range 3 {
		put := kvapi.Op{Kind: kvapi.Put, Span: kvapi.Span{Key: "x"}, Value: fmt.Sprint("probe.", i+1)}
		ops = append(ops, operation.Op{KV: put})
	}
	for _, read := range []kvapi.Op{{Kind: kvapi.Range, Span: kvapi.Prefix("")}, {Kind: kvapi.HashKV}} {
		for _, id := range servers {
			ops = append(ops, operation.Op{On: id, KV: read})
		}
	}
	return append(ops, operation.Op{Task: operation.Watched})
}

// simpler returns the operations that the shrinker tries in the place of op.
func simpler(op operation.Op) (ops []operation.Op) {
	for _, o := range (kvserver.Operation{In: op.KV}).Plainer() {
		ops = append(ops, operation.Op{On: op.On, KV: o.In, Oldest: op.Oldest && o.In.Kind == kvapi.Watch})
	}
	return ops
}
