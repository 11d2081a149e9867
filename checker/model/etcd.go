package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/sim"
)

// EtcdRequest is a request in the reports of etcd's robustness tests. A request that only reads keys has them as Then,
// like a transaction without conditions.
type EtcdRequest struct {
	// Do is "txn", "range", "leaseGrant", "leaseRevoke", "defragment" or "compact".
	Do         string
	Conditions []EtcdCondition
	Then, Else []EtcdOp
	// Lease is the lease that is granted or revoked.
	Lease int64
	// Revision is that of a "range" which reads the past, and 0 for the present.
	Revision int64
	// Compact is the revision of a "compact".
	Compact int64
}

// EtcdCondition is a condition of a transaction. Version counts if it is not 0, otherwise Revision does.
type EtcdCondition struct {
	Key               string
	Revision, Version int64
}

// EtcdOp is an operation of a transaction: "put", "delete" or "range".
type EtcdOp struct {
	Do, Key, Value string
	// End ends the keys of a "range"; "" is for a single key. Limit bounds their number; 0 is all.
	End          string
	Limit, Lease int64
	// KeysOnly is set if a "range" returns no values.
	KeysOnly bool
}

// EtcdReply is the answer to an [EtcdRequest]. A Revision below 1 says nothing.
type EtcdReply struct {
	Revision int64
	// Failed is set if a condition did not hold.
	Failed  bool
	Results []EtcdResult
	// Refusal is the error with which the server rejected a revision as compacted or as a future one.
	Refusal string
}

// EtcdResult is the result of an [EtcdOp].
type EtcdResult struct {
	Keys           []EtcdKey
	Count, Deleted int64
}

// EtcdKey is a key with its value. Version is 0 if the report does not have it.
type EtcdKey struct {
	Key, Value        string
	Revision, Version int64
	Lease             int64
}

// EtcdStore is the state of the store: its revision, its keys in their order, and the leases.
type EtcdStore struct {
	Revision int64
	Keys     []EtcdKey
	Leases   []int64
}

// Etcd returns the specification of etcd's store, as far as the robustness tests use it. Reads of the past and
// compactions are always allowed here; package checker/files judges them.
func Etcd() *checker.Spec[EtcdStore, Request, Reply] {
	return &checker.Spec[EtcdStore, Request, Reply]{
		Init: func() EtcdStore { return EtcdStore{Revision: 1} },
		Step: stepEtcd,
		Equal: func(a, b EtcdStore) bool {
			return a.Revision == b.Revision && slices.Equal(a.Keys, b.Keys) && slices.Equal(a.Leases, b.Leases)
		},
		Hash: func(s EtcdStore) uint64 {
			hash := sim.Digest(0).Mix(uint64(s.Revision)).Mix(uint64(len(s.Leases)))
			for _, k := range s.Keys {
				hash = hash.MixString(k.Value).Mix(uint64(k.Revision))
			}
			return uint64(hash)
		},
		ReadOnly: func(in *Request) bool {
			writes := func(op EtcdOp) bool { return op.Do != "range" }
			e := in.Etcd
			return !strings.HasPrefix(e.Do, "lease") && !slices.ContainsFunc(e.Then, writes) &&
				!slices.ContainsFunc(e.Else, writes)
		},
		Position:      func(out *Reply) uint64 { return uint64(max(0, out.Etcd.Revision)) },
		Describe:      Describe,
		DescribeState: func(s EtcdStore) string { return fmt.Sprintf("revision %d", s.Revision) },
	}
}

// stepEtcd is the Step of Etcd.
func stepEtcd(s EtcdStore, in *Request, out *Reply) (next EtcdStore, allowed bool) {
	e := in.Etcd
	next = s
	if e.Do == "compact" || e.Do == "defragment" || e.Revision != 0 {
		return s, true
	}
	ops, failed := e.Then, false
	if !s.holds(e.Conditions) {
		ops, failed = e.Else, true
	}
	results, changed := make([]EtcdResult, len(ops)), false
	for i := range ops {
		changed = next.do(&ops[i], &results[i], s.Revision+1) || changed
	}
	switch e.Do {
	case "leaseGrant":
		next.Leases = append(slices.Clip(next.Leases), e.Lease)
	case "leaseRevoke":
		next.Leases = slices.DeleteFunc(slices.Clone(next.Leases), func(l int64) bool { return l == e.Lease })
		next.Keys = slices.DeleteFunc(slices.Clone(next.Keys), func(k EtcdKey) bool { return k.Lease == e.Lease })
		changed = len(next.Keys) < len(s.Keys)
	}
	if changed {
		next.Revision++
	}
	if out == nil || out.Etcd == nil {
		return next, true
	}
	r := out.Etcd
	return next, (r.Revision < 1 || r.Revision == next.Revision) && r.Failed == failed &&
		slices.EqualFunc(r.Results, results, sameResult)
}

// Branch returns the operations that a request performs on s: Then if its conditions hold, and otherwise Else.
func (s *EtcdStore) Branch(e *EtcdRequest) []EtcdOp {
	if s.holds(e.Conditions) {
		return e.Then
	}
	return e.Else
}

// holds reports whether all conditions hold.
func (s *EtcdStore) holds(conditions []EtcdCondition) bool {
	for _, c := range conditions {
		var k EtcdKey
		if at, found := s.find(c.Key); found {
			k = s.Keys[at]
		}
		if c.Version != 0 && k.Version != c.Version || c.Version == 0 && k.Revision != c.Revision {
			return false
		}
	}
	return true
}

// find returns the place of a key.
func (s *EtcdStore) find(key string) (at int, found bool) {
	return slices.BinarySearchFunc(s.Keys, key, func(k EtcdKey, key string) int { return strings.Compare(k.Key, key) })
}

// do performs op, whose writes have the given revision. It fills result, and reports whether s has changed.
func (s *EtcdStore) do(op *EtcdOp, result *EtcdResult, revision int64) (changed bool) {
	at, found := s.find(op.Key)
	switch op.Do {
	case "range":
		for _, k := range s.Keys[at:] {
			if k.Key != op.Key && (op.End == "" || op.End != "\x00" && k.Key >= op.End) {
				break
			}
			if result.Count++; op.Limit == 0 || result.Count <= op.Limit {
				if op.KeysOnly {
					k.Value = ""
				}
				result.Keys = append(result.Keys, k)
			}
		}
	case "delete":
		if found {
			s.Keys, result.Deleted = slices.Delete(slices.Clone(s.Keys), at, at+1), 1
		}
		return found
	case "put":
		if op.Lease != 0 && !slices.Contains(s.Leases, op.Lease) {
			return false
		}
		k := EtcdKey{Key: op.Key, Value: op.Value, Revision: revision, Version: 1, Lease: op.Lease}
		if found {
			s.Keys = slices.Clone(s.Keys)
			k.Version += s.Keys[at].Version
			s.Keys[at] = k
		} else {
			s.Keys = slices.Concat(s.Keys[:at], []EtcdKey{k}, s.Keys[at:])
		}
		return true
	}
	return false
}

// sameResult reports whether a reply has the result that the store has.
func sameResult(reply, store EtcdResult) bool {
	return reply.Count == store.Count && reply.Deleted == store.Deleted &&
		slices.EqualFunc(reply.Keys, store.Keys, func(r, k EtcdKey) bool {
			return r.Key == k.Key && r.Value == k.Value && r.Revision == k.Revision &&
				(r.Version == 0 || r.Version == k.Version)
		})
}

// String returns the request in a few words.
func (e *EtcdRequest) String() string {
	text := e.Do
	if e.Do == "range" && len(e.Then) > 0 {
		text = "" // the operation has the name
	}
	if len(e.Conditions) > 0 {
		text += fmt.Sprintf(" if %v", e.Conditions)
	}
	for _, op := range e.Then {
		text += strings.TrimRight(fmt.Sprintf(" %s %s %s", op.Do, op.Key, op.Value), " ")
	}
	if e.Lease != 0 {
		text += fmt.Sprintf(" %d", e.Lease)
	}
	if at := max(e.Revision, e.Compact); at != 0 {
		text += fmt.Sprintf(" at r%d", at)
	}
	return strings.TrimSpace(text)
}

// String returns the reply in a few words.
func (r *EtcdReply) String() string {
	if r == nil { // as in every other Reply; package fmt would print the same, but only after a costly panic
		return "<nil>"
	}
	if r.Revision < 1 && len(r.Results) == 0 {
		return cmp.Or(r.Refusal, "ok")
	}
	text := fmt.Sprintf("r%d", r.Revision)
	if r.Failed {
		text += " else"
	}
	for _, result := range r.Results {
		for _, k := range result.Keys {
			text += fmt.Sprintf(" %s=%s", k.Key, k.Value)
		}
	}
	return text
}
