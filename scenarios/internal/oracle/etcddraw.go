package oracle

import (
	"math/rand/v2"
	"slices"

	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/sim"
)

// longTTL is the time to live of all leases in random lists: none may end by itself during a list.
const longTTL kvapi.Seconds = 900

// drawEtcd draws a list by the grammar of the swarms, and gives some operations values that those never have.
func drawEtcd(seed uint64, steps int) (l List) {
	c, random := sim.NewSeeded(seed), rand.New(rand.NewPCG(seed, 0))
	mix := kvserver.Mix{Put: 6, CAS: 1, Move: 1, Grant: 3, Attach: 4, Keep: 1, Revoke: 1, Left: 1, Leases: 1, Hash: 1,
		Compact: 1, Watch: 3, Unwatch: 1, Progress: 1, Query: 8, Write: 6, Erase: 2, Txn: 8, Borrow: 2, Past: 3}
	work := kvserver.Workload{Ops: steps, Keys: 2 + random.IntN(6), TTL: longTTL, Mix: mix.Varied(c)}
	for _, o := range work.Draw(c, sim.Client(1)) {
		roughen(&o.In, random)
		l = append(l, o.In.String())
	}
	return l
}

// roughen changes op, and the operations in it, now and then.
func roughen(op *kvapi.Op, random *rand.Rand) {
	op.Revision = (op.Revision + 3) / 4 // the grammar expects the writes of four clients
	switch rare := random.IntN(12) == 0; op.Kind {
	case kvapi.Range:
		if random.IntN(3) == 0 {
			op.Order = kvapi.Unsorted
		}
		fallthrough
	case kvapi.Compact, kvapi.Watch:
		if rare {
			op.Revision = kvapi.Revision(-random.IntN(3))
		}
	case kvapi.LeaseGrant:
		op.Lease, op.TTL = max(op.Lease, 1), max(op.TTL, longTTL) // the two sides would choose other names
	case kvapi.LeaseTimeToLive, kvapi.LeaseKeepAlive, kvapi.LeaseRevoke:
		if rare {
			op.Lease = 0
		}
	}
	for _, branch := range [...]*[]kvapi.Op{&op.Then, &op.Else} {
		*branch = oneNested(*branch)
		for i := range *branch {
			roughen(&(*branch)[i], random)
		}
	}
}

// oneNested returns a branch without its Txns but the first: a known difference is that etcd lets a nested Txn delete
// a key that an earlier one puts (etcd 16380).
func oneNested(branch []kvapi.Op) []kvapi.Op {
	nested := 0
	return slices.DeleteFunc(branch, func(op kvapi.Op) bool {
		nested += int(sim.Bit(op.Kind == kvapi.Txn))
		return op.Kind == kvapi.Txn && nested > 1
	})
}
