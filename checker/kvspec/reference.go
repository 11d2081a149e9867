package kvspec

import (
	"maps"
	"slices"

	"schism/raft/kvapi"
)

// Reference is the exact state of a store after a known sequence of operations, such as a committed log. Unlike a
// history, such a sequence determines the leases and the quota, so every field of a result can be checked. A Reference
// is immutable.
type Reference struct {
	limits *Limits
	store  *store
	// leases is shared between states, and copied before a change. named is the last ID that the store has chosen.
	leases map[kvapi.LeaseID]leaseTTL
	named  kvapi.LeaseID
	// size is the number of bytes that count towards the quota. alarm is set from the first ErrNoSpace to Disarm.
	size  int64
	alarm bool
}

// Limits are the settings of a store that affect its results.
type Limits struct {
	// QuotaBytes bounds the history of the store; 0 is no bound.
	QuotaBytes int64
	// MinTTL is the shortest time to live that the store grants.
	MinTTL kvapi.Seconds
	// KeysOnlyLeases is set if a Range with FlagKeysOnly shows leases, as in etcd 3.6.
	KeysOnlyLeases bool
}

// leaseTTL is the granted time to live of a lease, and the remainder at its last checkpoint.
type leaseTTL struct{ granted, left kvapi.Seconds }

// The bytes that a change of a key and a lease count for, besides their data.
const (
	changeBytes = 256
	leaseBytes  = 64
)

// NewReference returns an empty store.
func NewReference(l Limits) Reference { return Reference{limits: &l, store: newStore()} }

// Revisions returns the revision of the last compaction, or 0, and the current revision.
func (r Reference) Revisions() (compacted, current kvapi.Revision) {
	return max(r.store.compacted, 0), r.store.now.revision
}

// Apply returns the state after op, and the result. Of several possible errors it returns one. The TTL of a
// LeaseTimeToLive is that of the last checkpoint, and a HashKV has no hash. Operations on the cluster do nothing.
func (r Reference) Apply(op *kvapi.Op) (Reference, kvapi.Result) {
	var result kvapi.Result
	if errs := r.errors(op); errs != 0 {
		for !errs.has(result.Code) {
			result.Code++
		}
		r.alarm = r.alarm || result.Code == kvapi.ErrNoSpace
		return r, result
	}
	before := r.store
	switch op.Kind {
	case kvapi.Range, kvapi.Put, kvapi.DeleteRange, kvapi.Txn:
		r.store, result = r.store.do(op)
	case kvapi.Compact:
		r.store = r.store.compact(op.Revision)
	case kvapi.HashKV:
		result.Compacted, _ = r.Revisions()
	case kvapi.Disarm:
		r.alarm = false
	default:
		result = r.applyLease(op)
	}
	if r.limits.QuotaBytes > 0 && r.store != before {
		r.size = r.store.size()
	}
	return r, result
}

// applyLease does an operation on leases that has no error.
func (r *Reference) applyLease(op *kvapi.Op) (result kvapi.Result) {
	l, live := r.leases[op.Lease]
	switch op.Kind {
	case kvapi.LeaseGrant:
		result.Lease, result.TTL = op.Lease, max(op.TTL, r.limits.MinTTL, kvapi.MinTTL)
		for result.Lease == 0 || r.store.live(result.Lease) {
			r.named++
			result.Lease = r.named
		}
		r.store = r.store.grant(result.Lease)
		r.ownLeases()[result.Lease] = leaseTTL{result.TTL, result.TTL}
	case kvapi.LeaseRevoke:
		r.store = r.store.end(op.Lease)
		delete(r.ownLeases(), op.Lease)
	case kvapi.LeaseCheckpoint:
		if l.left = op.TTL; l.left <= 0 {
			l.left = l.granted
		}
		if live {
			r.ownLeases()[op.Lease] = l
		}
	case kvapi.LeaseKeepAlive:
		result.Lease, result.TTL = op.Lease, l.granted
	case kvapi.LeaseTimeToLive:
		if result.Lease, result.TTL, result.GrantedTTL = op.Lease, l.left, l.granted; !live {
			result.TTL = -1
		}
		if op.Flags&kvapi.FlagKeys != 0 {
			result.Keys = r.store.attached(op.Lease)
		}
	case kvapi.Leases:
		result.Leases = slices.Clone(r.store.leases)
	}
	return result
}

// ownLeases replaces the leases by a copy, and returns it.
func (r *Reference) ownLeases() map[kvapi.LeaseID]leaseTTL {
	if r.leases = maps.Clone(r.leases); r.leases == nil {
		r.leases = map[kvapi.LeaseID]leaseTTL{}
	}
	return r.leases
}

// errors returns the errors with which the store may answer op. If there is any, op must fail.
func (r *Reference) errors(op *kvapi.Op) codes {
	s, invalid := r.store, refused(op)
	if quota := r.limits.QuotaBytes; quota > 0 && (invalid == 0 || op.Kind == kvapi.LeaseGrant) {
		if bytes := growth(op); bytes > 0 && (r.alarm || r.size+bytes >= quota) {
			return when(true, kvapi.ErrNoSpace)
		}
	}
	if invalid != 0 {
		return invalid
	}
	switch op.Kind {
	case kvapi.Compact:
		return when(op.Revision <= s.compacted, kvapi.ErrCompacted) |
			when(op.Revision > s.now.revision, kvapi.ErrFutureRev)
	case kvapi.HashKV:
		return s.refuses(&kvapi.Op{Kind: kvapi.Range, Revision: op.Revision})
	case kvapi.LeaseGrant:
		return when(s.live(op.Lease), kvapi.ErrLeaseExist)
	case kvapi.LeaseRevoke, kvapi.LeaseKeepAlive:
		return when(!s.live(op.Lease), kvapi.ErrLeaseNotFound)
	}
	return s.refuses(op)
}

// growth returns the most bytes that op can add to a store.
func growth(op *kvapi.Op) int64 {
	switch op.Kind {
	case kvapi.Put:
		return int64(changeBytes + len(op.Span.Key) + len(op.Value))
	case kvapi.LeaseGrant:
		return leaseBytes
	}
	var sums [2]int64
	for i, branch := range [...][]kvapi.Op{op.Then, op.Else} {
		for k := range branch {
			sums[i] += growth(&branch[k])
		}
	}
	return max(sums[0], sums[1])
}

// size returns the bytes of the keys at the compacted revision, and of all changes from that revision on.
func (s *store) size() (bytes int64) {
	var list []*kvapi.KeyValue
	for v := s.now; v.before != nil && v.revision >= s.compacted; v = v.before {
		list = v.keys.all(everything, list[:0])
		for _, kv := range list {
			if kv.ModRevision == v.revision || v.revision == s.compacted {
				bytes += int64(changeBytes + len(kv.Key) + len(kv.Value))
			}
		}
		list = v.before.keys.all(everything, list[:0])
		for _, kv := range list {
			if v.keys.find(kv.Key) == nil {
				bytes += int64(changeBytes + len(kv.Key))
			}
		}
	}
	return bytes
}

// Expected returns the result of op in the form that got must have. It takes from got only the parts that are not
// specified: the choice among several errors, the order of a lease's keys, and that of tied keys in a sorted Range of
// more than 12 keys.
func (r Reference) Expected(op *kvapi.Op, got *kvapi.Result) kvapi.Result {
	_, want := r.Apply(op)
	if want.Code != kvapi.OK && r.errors(op).has(got.Code) {
		want.Code = got.Code
	}
	if want.Code == kvapi.ErrCompacted {
		want.Compacted, _ = r.Revisions()
	}
	if len(got.Keys) > 1 && slices.Equal(want.Keys, slices.Sorted(slices.Values(got.Keys))) {
		want.Keys = got.Keys
	}
	r.alignRanges(op, &want, got)
	return want
}

// stableSort is the number of keys up to which a Range sorts stably.
const stableSort = 12

// alignRanges adjusts the Ranges in want to the release of etcd, and to the order of tied keys in got.
func (r *Reference) alignRanges(op *kvapi.Op, want, got *kvapi.Result) {
	if op.Flags&kvapi.FlagKeysOnly != 0 && op.By != kvapi.ByValue && !r.limits.KeysOnlyLeases {
		for i := range want.KVs {
			want.KVs[i].Lease = 0
		}
	}
	if want.Count > stableSort && sameKVs(op, want.KVs, got.KVs) {
		want.KVs = got.KVs
	}
	branch := branchOf(op, want.Succeeded)
	for i := range min(len(want.Responses), len(got.Responses)) {
		r.alignRanges(&branch[i], &want.Responses[i], &got.Responses[i])
	}
}
