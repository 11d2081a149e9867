package kvspec

import (
	"cmp"
	"slices"
	"strings"

	"schism/checker"
	"schism/raft/kvapi"
	"schism/sim"
)

// valueState lists the contents that a store without revisions may have, in the order of their hashes. There are
// several if a transaction without a reply may have taken either branch.
//
// A key has only its value and its lease. One with a lease may have expired: it stays until a reply shows that.
type valueState []*node

// valueSpec returns the specification of a store without revisions and versions. It allows every history that New
// allows: a read of the past may return anything, and a comparison with a revision may have either result.
func valueSpec() *checker.Spec[valueState, scopedOp, kvapi.Output] {
	return &checker.Spec[valueState, scopedOp, kvapi.Output]{
		Init:          func() valueState { return valueState{nil} },
		Step:          valueState.step,
		Equal:         func(a, b valueState) bool { return slices.EqualFunc(a, b, (*node).equal) },
		Hash:          valueState.hash,
		Key:           func(in *scopedOp) string { return in.key },
		ReadOnly:      func(in *scopedOp) bool { return len(in.changes) == 0 && !in.hasLeases },
		Observes:      func(w, in *scopedOp, out *kvapi.Output) bool { return w.affects(in.op, resultOf(out)) },
		Position:      func(out *kvapi.Output) uint64 { return out.Index },
		Describe:      func(in *scopedOp, out *kvapi.Output) string { return describe(in.op, out) },
		DescribeState: valueState.String,
	}
}

// resultOf returns the result in a reply, or nil without a reply.
func resultOf(out *kvapi.Output) *kvapi.Result {
	if out == nil {
		return nil
	}
	return &out.Result
}

// step returns the state after an operation, and whether v allows its reply.
func (v valueState) step(in *scopedOp, out *kvapi.Output) (next valueState, right bool) {
	if refused(in.op) == 0 {
		for _, keys := range v {
			next = append(next, in.apply(keys, keys, in.op, resultOf(out))...)
		}
	}
	if len(next) == 0 {
		return v, out == nil
	}

	slices.SortFunc(next, func(a, b *node) int { return cmp.Compare(a.digest(), b.digest()) })
	return slices.CompactFunc(next, (*node).equal), true
}

// hash returns a hash of the state.
func (v valueState) hash() uint64 {
	var d sim.Digest
	for _, keys := range v {
		d = d.Mix(uint64(keys.digest()))
	}
	return uint64(d)
}

// String returns the keys with their values: "x=1, y=2 or x=3".
func (v valueState) String() string {
	var alternatives []string
	for _, keys := range v {
		var pairs []string
		for _, kv := range keys.all(everything, nil) {
			pairs = append(pairs, kv.Key+"="+kv.Value)
		}
		alternatives = append(alternatives, cmp.Or(strings.Join(pairs, ", "), "no key"))
	}
	return strings.Join(alternatives, " or ")
}

// apply returns the contents that op can make of keys, or none if they rule out its result got, which may be nil.
// Conditions refer to before, the contents at the start of the outermost transaction.
func (s *scope) apply(before, keys *node, op *kvapi.Op, got *kvapi.Result) valueState {
	right := true
	switch op.Kind {
	case kvapi.Txn:
		return append(s.applyBranch(before, keys, op, got, true), s.applyBranch(before, keys, op, got, false)...)
	case kvapi.Range:
		if got != nil && op.Revision <= 0 {
			keys, right = s.read(keys, op, got)
		}
	case kvapi.Put:
		keys, right = s.put(keys, op, got)
	case kvapi.DeleteRange:
		right = got == nil || s.mayCount(keys, op.Span, got.Deleted) && s.allowsPrevious(keys, op, got)
		for _, kv := range keys.all(op.Span, nil) {
			keys = keys.without(kv.Key)
		}
	case kvapi.LeaseRevoke:
		for _, key := range keys.attached(op.Lease, nil) {
			keys = keys.without(key)
		}
	}

	if !right {
		return nil
	}
	return valueState{keys}
}

// applyBranch is apply for one branch of a transaction.
func (s *scope) applyBranch(before, keys *node, op *kvapi.Op, got *kvapi.Result, succeeded bool) valueState {
	branch := branchOf(op, succeeded)
	fitsReply := got == nil || got.Succeeded == succeeded && len(got.Responses) == len(branch)
	if !fitsReply || !s.mayDecide(before, op.If, succeeded) {
		return nil
	}

	state := valueState{keys}
	for i := range branch {
		var response *kvapi.Result
		if got != nil {
			response = &got.Responses[i]
		}
		var next valueState
		for _, keys := range state {
			next = append(next, s.apply(before, keys, &branch[i], response)...)
		}
		state = next
	}
	return state
}

// mayDecide reports whether the conditions of a transaction can have the given outcome.
func (s *scope) mayDecide(keys *node, conditions []kvapi.Compare, succeeded bool) bool {
	if succeeded {
		return !slices.ContainsFunc(conditions, func(c kvapi.Compare) bool { return !s.mayBe(keys, &c, true) })
	}
	return slices.ContainsFunc(conditions, func(c kvapi.Compare) bool { return s.mayBe(keys, &c, false) })
}

// mayBe reports whether one condition can have the given outcome.
func (s *scope) mayBe(keys *node, c *kvapi.Compare, outcome bool) bool {
	if !s.includes(c.Span) {
		return true
	}

	// The revisions and the version of a key are only known to be positive.
	isOpen := c.Target != kvapi.CompareValue && c.Target != kvapi.CompareLease && c.Number > 0
	someFits, mayBeEmpty := false, true
	for _, kv := range keys.all(c.Span, nil) {
		fits := isOpen || holds(c, kv) == outcome
		if outcome && !fits && kv.Lease == 0 {
			return false
		}
		someFits = someFits || fits
		mayBeEmpty = mayBeEmpty && kv.Lease != 0
	}
	return someFits || mayBeEmpty && holds(c, nil) == outcome
}

// put returns the keys after a Put, and whether they allow its result.
func (s *scope) put(keys *node, op *kvapi.Op, got *kvapi.Result) (*node, bool) {
	if !s.has(op.Span.Key) {
		return keys, true
	}
	was := keys.find(op.Span.Key)
	if was == nil && op.Flags&(kvapi.FlagIgnoreValue|kvapi.FlagIgnoreLease) != 0 {
		return keys, false
	}

	kv := kvapi.KeyValue{Key: op.Span.Key, Value: op.Value, Lease: op.Lease, CreateRevision: 1, ModRevision: 1,
		Version: 1}
	if op.Flags&kvapi.FlagIgnoreValue != 0 {
		kv.Value = was.Value
	}
	if op.Flags&kvapi.FlagIgnoreLease != 0 {
		kv.Lease = was.Lease
	}
	return keys.with(leaf(kv)), got == nil || s.allowsPrevious(keys, op, got)
}

// allowsPrevious reports whether keys allow the previous values in the result of a change.
func (s *scope) allowsPrevious(keys *node, op *kvapi.Op, got *kvapi.Result) bool {
	if op.Flags&kvapi.FlagPrevKV == 0 {
		return true
	}
	_, right := s.read(keys, &kvapi.Op{Span: op.Span}, &kvapi.Result{KVs: got.Prev, Count: int64(len(got.Prev))})
	return right
}

// read returns keys without those that a Range shows to have expired, and whether they allow its result.
func (s *scope) read(keys *node, op *kvapi.Op, got *kvapi.Result) (*node, bool) {
	for _, shown := range got.KVs {
		kv := keys.find(shown.Key)
		isThere := kv != nil && (kv.Value == shown.Value || op.Flags&kvapi.FlagKeysOnly != 0)
		if !covers(op.Span, shown.Key) || s.has(shown.Key) && !isThere {
			return keys, false
		}
	}

	if listsAll(op, got) {
		for _, kv := range keys.all(op.Span, nil) {
			switch {
			case listed(got.KVs, kv.Key) != nil:
			case kv.Lease == 0:
				return keys, false
			default:
				keys = keys.without(kv.Key)
			}
		}
	}
	return keys, s.mayCount(keys, op.Span, got.Count)
}

// listsAll reports whether the result of a Range claims to list every key of its span.
func listsAll(op *kvapi.Op, got *kvapi.Result) bool {
	return !got.More && op.Flags&kvapi.FlagCountOnly == 0 && op.Bounds == kvapi.Bounds{}
}

// listed returns the element of kvs with the given key, or nil.
func listed(kvs []kvapi.KeyValue, key string) *kvapi.KeyValue {
	if i := slices.IndexFunc(kvs, func(kv kvapi.KeyValue) bool { return kv.Key == key }); i >= 0 {
		return &kvs[i]
	}
	return nil
}

// mayCount reports whether a span can have count keys.
func (s *scope) mayCount(keys *node, span kvapi.Span, count int64) bool {
	var least, most int64
	for _, kv := range keys.all(span, nil) {
		most++
		if kv.Lease == 0 {
			least++
		}
	}
	return least <= count && (count <= most || !s.includes(span))
}
