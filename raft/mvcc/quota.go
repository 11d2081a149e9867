package mvcc

import "schism/raft/kvapi"

// Options are the settings in which real servers differ. The zero value is etcd 3.7 with its default quota.
type Options struct {
	// QuotaBytes bounds the history of the store, in which each change counts with its key, its value and 256 bytes;
	// 0 is 2 GiB. A request that would exceed it raises the alarm NOSPACE: until [kvapi.Disarm], all requests that can
	// put a key or grant a lease fail with ErrNoSpace. Reads, deletes and compactions go on.
	QuotaBytes int64
	// Model is the release of etcd whose answers the store gives.
	Model Model
}

// Model is a release of etcd.
type Model uint8

const (
	// Etcd37 is the default.
	Etcd37 Model = iota
	// Etcd36 shows leases in a Range with FlagKeysOnly. To a Put in a Txn that lacks both its lease and the key whose
	// value it keeps, it answers ErrKeyNotFound instead of ErrLeaseNotFound.
	Etcd36
)

// The default quota, and the bytes that a change and a lease count for besides their data (storage.BackendQuota).
const (
	defaultQuota   = 2 << 30
	changeOverhead = 256
	leaseOverhead  = 64
)

// Configure gives s the options o. They are no part of its state, so a store from a snapshot needs them again.
func (s *Store) Configure(o Options) { s.options = o }

// size returns the bytes that c counts for.
func (c *change) size() int64 { return int64(changeOverhead + len(c.kv.Key) + len(c.kv.Value)) }

// cost returns the most bytes that op can add to a store.
func cost(op *kvapi.Op) (most int64) {
	switch op.Kind {
	case kvapi.Put:
		return int64(changeOverhead + len(op.Span.Key) + len(op.Value))
	case kvapi.LeaseGrant:
		return leaseOverhead
	}
	for _, branch := range [...][]kvapi.Op{op.Then, op.Else} {
		sum := int64(0)
		for i := range branch {
			sum += cost(&branch[i])
		}
		most = max(most, sum)
	}
	return most
}

// admits reports whether there is room for op, and raises the alarm if there is none.
func (s *Store) admits(op *kvapi.Op) bool {
	bytes, quota := cost(op), s.options.QuotaBytes
	if quota == 0 {
		quota = defaultQuota
	}
	if bytes > 0 && s.size+bytes >= quota {
		s.flags |= noSpace
	}
	return bytes == 0 || s.flags&noSpace == 0
}
