package raftkv

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/nemesis"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
)

// The checks of EtcdTraps.
const (
	// lockBelief: once a client has taken a lock over, the former holder is not told that it still has it.
	lockBelief = "lock-belief"
	// watchPrompt: a watch tells of each acknowledged write within watchLag.
	watchPrompt = "watch-prompt"
)

// EtcdTraps show mistakes of clients that etcd's guarantees allow, each beside its careful form. The servers are right.
var EtcdTraps = []*harness.Scenario{
	trap("etcd/naive-lock-check", "A holder checks its lock by a Txn without reads, which any member answers",
		strandedHolder, holding(txnWithoutReads), lockBelief),
	trap("etcd/careful-lock-check", "The same Txn with a read in it, which needs a quorum",
		strandedHolder, holding(txnWithRead)),
	trap("etcd/naive-lease", "A holder trusts its keep-alives, which a deposed leader still answers",
		frozenLeader, holding(keepAlive), lockBelief),
	trap("etcd/careful-lease", "The same holder trusts only a linearizable read of its key",
		frozenLeader, holding(txnWithRead)),
	trap("etcd/naive-watch", "A watch waits silently at a member that is cut off",
		isolatedWatcher, watching(false), watchPrompt),
	trap("etcd/careful-watch", "The same watch requires a leader, and moves to another member",
		isolatedWatcher, watching(true)),
}

// trap returns a scenario of three servers and two clients: c1 writes, and c2 is the one that may be misled.
func trap(name, doc string, f trapFaults, setup RaftSetup, finds ...string) *harness.Scenario {
	if len(finds) > 0 {
		doc += " (must be found)"
	}
	setup.SnapshotEvery, setup.Tune = 50, func(c *kvserver.Config) { c.ConfirmLeases = false }
	return &harness.Scenario{
		Name: name, Doc: doc, Servers: 3, Clients: 2, Plan: f.plan, Budget: f.budget,
		HealAt: faultplan.EpisodeSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want: []string{harness.MarkMajorityAcked}, Finds: finds, System: NewRaftKV(setup),
	}
}

// trapFaults is a plan with its budget.
type trapFaults struct {
	plan   nemesis.Plan
	budget nemesis.Budget
}

// The faults of the traps cut off n2, which c2 asks first, along with c2 or alone; or a leader whose clock stops.
var (
	strandedHolder = trapFaults{faultplan.Episodes(nemesis.Split{
		Groups: [][]sim.NodeID{{2, sim.Client(2)}, {1, 3, sim.Client(1)}}}), faultplan.Partitions}
	isolatedWatcher = trapFaults{faultplan.Episodes(nemesis.Isolate{Target: nemesis.Nodes(2)}), faultplan.Partitions}
	frozenLeader    = trapFaults{faultplan.Standstills(1, 1), faultplan.FrozenReaders}
)

// The clients of the traps act trapRounds times, with a pause of trapPause before each.
const trapRounds, trapPause = 30, 250 * time.Millisecond

// The requests by which the holder of a lock may find out whether it still has it.
const (
	keepAlive       = "lease-keep-alive lease 1"
	txnWithoutReads = "txn {value lock = c2} then {} else {}"
	txnWithRead     = "txn {value lock = c2} then {get lock} else {}"
)

// after returns the operation with the given text, which must be valid, and a pause before it.
func after(pause time.Duration, text string) kvserver.Operation {
	op, err := kvapi.ParseOp(text)
	if err != nil {
		panic("raftkv: an operation of a trap: " + err.Error())
	}
	return kvserver.Operation{Think: pause, In: op}
}

// holding returns a setup in which c2 holds a lock by a lease, and believes so whenever the request check succeeds.
// c1 tries to take the lock all the time.
func holding(check string) RaftSetup {
	asked := after(trapPause, check)
	holder := slices.Concat([]kvserver.Operation{
		after(0, "lease-grant lease 1 ttl 2"), after(0, "txn {create lock = 0} then {put lock c2 lease 1} else {}"),
	}, slices.Repeat([]kvserver.Operation{after(0, keepAlive), asked, asked}, trapRounds/2))
	var rival []kvserver.Operation
	for i := range trapRounds {
		rival = append(rival, after(trapPause, fmt.Sprintf("txn {create lock = 0} then {put lock c1.%d} else {}", i)))
	}
	rival[0].Think = faultplan.CalmMin
	return RaftSetup{drawOps: inTurn(rival, holder), Checks: []func([]sim.Op) checker.Report{
		func(history []sim.Op) checker.Report { return judgeBelief(history, asked.In.Kind) },
	}}
}

// inTurn returns a function that gives each client a copy of one of the lists, in turn.
func inTurn(lists ...[]kvserver.Operation) func(sim.Chooser, sim.NodeID) []kvserver.Operation {
	return func(_ sim.Chooser, id sim.NodeID) []kvserver.Operation {
		return slices.Clone(lists[(id.Number()-1)%len(lists)])
	}
}

// judgeBelief checks lockBelief. A client that has taken the lock goes by its requests of the kind trusted.
func judgeBelief(history []sim.Op, trusted kvapi.OpKind) checker.Report {
	r, beliefs := checker.Passed(lockBelief, 0), 0
	took := map[sim.NodeID]kvapi.Revision{}
	var last *sim.Op // took the lock last
	err := checker.EachTyped(history, func(op *sim.Op, in *kvapi.Op, out *kvapi.Output) {
		switch {
		case out == nil || out.Code != kvapi.OK || in.Kind == kvapi.Txn && !out.Succeeded:
		case in.Kind == kvapi.Txn && in.Writes():
			took[op.Client], last = out.Revision, op
		case in.Kind == trusted && took[op.Client] != 0:
			if beliefs++; took[last.Client] > took[op.Client] && last.ReturnSeq < op.CallSeq {
				r.Contradict(last, op,
					fmt.Sprintf("%s has taken the lock, and %s believes that it holds it", last.Client, op.Client))
			}
		}
	})
	if err != nil {
		return checker.NotTold(lockBelief, err.Error())
	}
	r.Examined(beliefs, "checks of the lock that succeeded")
	return r
}

// watchLag is the time in which a server notices that it has no leader and ends its watches, and its client goes on at
// the next one.
const watchLag = 4*raftElectionMax + raftPatience

// watching returns a setup in which c2 watches a key that c1 writes.
func watching(requireLeader bool) RaftSetup {
	var writer []kvserver.Operation
	for i := range trapRounds {
		writer = append(writer, after(trapPause, "put config "+strconv.Itoa(i)))
	}
	watcher := []kvserver.Operation{after(time.Second, "watch config rev 1 id 1")}
	return RaftSetup{drawOps: inTurn(writer, watcher), journal: true, watchWithoutLeader: !requireLeader,
		judgeEvents: judgePromptness}
}

// judgePromptness checks watchPrompt. That no event is missing altogether is one of the checks of all watches.
func judgePromptness(history []sim.Op, told []kvspec.Told) checker.Report {
	watches, puts := map[sim.NodeID]*sim.Op{}, map[kvapi.Revision]*sim.Op{}
	if err := checker.EachTyped(history, func(op *sim.Op, in *kvapi.Op, out *kvapi.Output) {
		if in.Kind == kvapi.Watch {
			watches[op.Client] = op
		} else if in.Kind == kvapi.Put && out != nil && out.Code == kvapi.OK {
			puts[out.Revision] = op
		}
	}); err != nil {
		return checker.NotTold(watchPrompt, err.Error())
	}
	r := checker.Passed(watchPrompt, len(told))
	for _, t := range told {
		for _, e := range t.Response.Events {
			watch, put := watches[t.Client], puts[e.KV.ModRevision]
			if put != nil && t.At.Sub(max(put.Return, watch.Call)) > watchLag {
				r.Contradict(watch, put, fmt.Sprintf("%s hears of %s only %v after it was acknowledged", t.Client, &e,
					t.At.Sub(put.Return).Round(time.Millisecond)))
			}
		}
	}
	return r
}
