package zabzk

import (
	"fmt"
	"time"

	"schism/checker"
	"schism/checker/zkspec"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// groupJoined is the name of the check that a client which leaves a group was not refused when it tried to join.
const groupJoined = "group-joined"

// ZabZKTraps show mistakes of clients that ZooKeeper's guarantees allow. They need no fault, and the servers are right.
// The careful form of the queue is zab/zk/sequential-queue.
var ZabZKTraps = []*harness.Scenario{
	trap("zab/zk/naive-queue", "A consumer takes the first child without sorting them (must be found)",
		SequentialQueue(func(w *zkserver.QueueWork) { w.Unsorted = true }), zkspec.QueueOrder),
	trap("zab/zk/naive-owner", "A client assumes that a container is permanent, since it has no owner (must be found)",
		joining(true), groupJoined),
	trap("zab/zk/careful-owner", "The same client creates the container again if it is gone", joining(false)),
}

// trap returns a scenario of three servers and three clients without faults.
func trap(name, doc string, setup ZabSetup, finds ...string) *harness.Scenario {
	return &harness.Scenario{
		Name: name, Doc: doc, Servers: 3, Clients: 3, Plan: nemesis.Script(nil),
		Settle: 2 * time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD, Finds: finds, System: NewZabZK(setup),
	}
}

// joining returns a setup whose clients each play a joiner.
func joining(trustsOwner bool) ZabSetup {
	return ZabSetup{
		Recipe: func(c sim.Chooser, id sim.NodeID) zkserver.Recipe {
			away := c.Span(sim.Key{Decision: sim.DecideWorkload, From: id}, time.Second, 2*time.Second)
			return &joiner{path: groupPath + "/" + id.String(), away: away, trustsOwner: trustsOwner, rounds: 4}
		},
		SnapshotEvery: 50, Checks: []func([]sim.Op) checker.Report{judgeJoins},
		Tune: func(c *zkserver.Config) { c.ContainerEvery = time.Second },
	}
}

// groupPath is the container below which the members of a group have their nodes.
const groupPath = "/group"

// joinStep is the last request of a joiner.
type joinStep byte

const (
	notBegun joinStep = iota
	createdGroup
	askedOwner
	joined
	left
)

// joiner is the recipe of a client that joins a group, leaves it, and stays away for a while, rounds times.
type joiner struct {
	path string
	away time.Duration
	// trustsOwner makes it conclude that a group without an owner is permanent.
	trustsOwner, permanent bool
	rounds                 byte
	step                   joinStep
}

// Next implements [zkserver.Recipe].
func (j *joiner) Next(last zkserver.Ended) (m zkserver.Move, more bool) {
	gone := last.Out != nil && last.Out.Code == zkapi.NoNode
	join := zkapi.Op{Kind: zkapi.Create, Path: j.path, Mode: zkapi.Ephemeral}
	switch {
	case j.step == notBegun || j.step == joined && gone && !j.permanent:
		j.step, m.Op = createdGroup, zkapi.Op{Kind: zkapi.Create, Path: groupPath, Mode: zkapi.Container}
	case j.step == createdGroup:
		j.step, m.Op = askedOwner, zkapi.Op{Kind: zkapi.Exists, Path: groupPath}
	case j.step == askedOwner:
		j.permanent = j.trustsOwner && last.Out != nil && !gone && last.Out.Stat.EphemeralOwner == 0
		j.step, m.Op = joined, join
	case j.step == joined:
		j.step, m.Op = left, zkapi.Op{Kind: zkapi.Delete, Path: j.path, Version: zkapi.AnyVersion}
	default:
		j.rounds--
		j.step, m.Op, m.Think = joined, join, j.away
	}
	return m, j.rounds > 0
}

// Clone implements [zkserver.Recipe].
func (j *joiner) Clone() zkserver.Recipe { return new(*j) }

// judgeJoins checks groupJoined.
func judgeJoins(history []sim.Op) checker.Report {
	r := checker.Passed(groupJoined, len(history))
	refused := map[sim.NodeID]*sim.Op{} // the last operation of each client, if it was a create that found no parent
	err := checker.EachTyped(history, func(op *sim.Op, in *zkapi.Op, out *zkapi.Output) {
		if join := refused[op.Client]; join != nil && in.Kind == zkapi.Delete {
			r.Contradict(join, op, fmt.Sprintf("%s acts as a member of %s, which is gone", op.Client, groupPath))
		}
		if delete(refused, op.Client); in.Kind == zkapi.Create && out != nil && out.Code == zkapi.NoNode {
			refused[op.Client] = op
		}
	})
	if err != nil {
		return checker.NotTold(groupJoined, err.Error())
	}
	return r
}
