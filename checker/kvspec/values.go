package kvspec

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/raft/kvapi"
	"schism/sim"
	"schism/sim/printable"
)

// This file judges a history whose revisions contradict each other. The specification of New would reject it for its
// revisions alone, which says nothing about the data that clients saw.

// judgeValues judges linearizability by keys and values alone.
//
// Each key is judged separately first, since that search is short and its counterexample is small. It cannot see that
// an operation on several keys is not atomic, so a history with such operations is then judged as a whole.
func judgeValues(replies []reply, budget checker.Budget) checker.Report {
	ops := slices.DeleteFunc(linearizedOps(replies), func(op sim.Op) bool { return !concernsValues(&op) })
	ops = withoutHiddenPast(ops)
	keys, areIndependent := keysOf(ops)

	report := judgeScopes(ops, keys, budget)
	if report.Verdict == checker.Valid && !areIndependent {
		report = judgeScopes(ops, []string{allKeys}, budget)
	}
	restore(report.Core, replies)

	report.Effort.Operations = len(ops)
	if report.Verdict == checker.Valid {
		report.Reason = fmt.Sprintf("the values of %s are linearizable, but the revisions are wrong",
			printable.Count(len(ops), "operation"))
	}
	return report
}

// concernsValues reports whether an operation may have read or changed keys. A revocation without a reply is left out,
// since the keys of a lease may vanish anyway.
func concernsValues(op *sim.Op) bool {
	out, _ := op.Output.(*kvapi.Output)
	if out != nil && out.Code != kvapi.OK {
		return false
	}

	switch in := op.Input.(*kvapi.Op); in.Kind {
	case kvapi.Range:
		return in.Revision <= 0
	case kvapi.Put, kvapi.DeleteRange, kvapi.Txn:
		return true
	case kvapi.LeaseRevoke:
		return out != nil
	}
	return false
}

// withoutHiddenPast drops the puts of a declared state that another one has overwritten in the same commit, unless a
// read has returned their values. They all begin before the run, so a search would try each of their subsets.
func withoutHiddenPast(ops []sim.Op) []sim.Op {
	type commit struct {
		key string
		seq uint64
	}
	last := map[commit]kvapi.Revision{}
	isRead := map[[2]string]bool{}
	declaredIn := func(op *sim.Op) (_ commit, _ kvapi.Revision, isDeclared bool) {
		in := op.Input.(*kvapi.Op)
		out, _ := op.Output.(*kvapi.Output)
		if in.Kind != kvapi.Put || out == nil || out.Server != 0 || out.Index == 0 || op.CallSeq != ops[0].CallSeq {
			return commit{}, 0, false // a server has answered it, or it is from another store
		}
		return commit{in.Span.Key, op.ReturnSeq}, out.Revision, true
	}

	for i := range ops {
		if c, revision, isDeclared := declaredIn(&ops[i]); isDeclared {
			last[c] = max(last[c], revision)
		} else if out, _ := ops[i].Output.(*kvapi.Output); out != nil {
			for _, kv := range out.KVs {
				isRead[[2]string{kv.Key, kv.Value}] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(ops), func(op sim.Op) bool {
		c, revision, isDeclared := declaredIn(&op)
		return isDeclared && revision < last[c] && !isRead[[2]string{c.key, op.Input.(*kvapi.Op).Value}]
	})
}

// keysOf returns the keys that ops name, in ascending order, and whether each operation concerns only one key.
func keysOf(ops []sim.Op) (keys []string, areIndependent bool) {
	areIndependent = true
	for i := range ops {
		spans := spansOf(ops[i].Input.(*kvapi.Op))
		for _, span := range spans {
			if single(span) && span.Key != allKeys {
				keys = append(keys, span.Key)
			}
			areIndependent = areIndependent && single(span) && span == spans[0]
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys), areIndependent
}

// spansOf returns the spans that an operation can read or change, in any branch.
func spansOf(op *kvapi.Op) (spans []kvapi.Span) {
	for _, part := range partsOf(op) {
		switch part.Kind {
		case kvapi.LeaseRevoke:
			spans = append(spans, everything)
		case kvapi.Txn:
			for i := range part.If {
				spans = append(spans, part.If[i].Span)
			}
		default:
			spans = append(spans, part.Span)
		}
	}
	return spans
}

// partsOf returns op and all operations that are nested in it.
func partsOf(op *kvapi.Op) []*kvapi.Op {
	parts := []*kvapi.Op{op}
	for _, branch := range [...][]kvapi.Op{op.Then, op.Else} {
		for i := range branch {
			parts = append(parts, partsOf(&branch[i])...)
		}
	}
	return parts
}

// judgeScopes judges ops once for each of the keys, and lets porcupine confirm the verdict.
func judgeScopes(ops []sim.Op, keys []string, budget checker.Budget) checker.Report {
	var history []sim.Op
	for _, key := range keys {
		within := &scope{key: key}
		for _, op := range ops {
			in := op.Input.(*kvapi.Op)
			if !slices.ContainsFunc(spansOf(in), within.overlaps) {
				continue
			}
			if scoped := within.add(in); op.Outcome == sim.OK || len(scoped.changes) > 0 {
				op.Input = scoped
				op.Process = len(history)
				history = append(history, op)
			}
		}
	}

	spec := valueSpec()
	report := checker.Judge(spec, history, budget)
	checker.Audit(&report, spec, history)
	for i := range report.Core {
		report.Core[i].Input = report.Core[i].Input.(*scopedOp).op
	}
	return report
}

// allKeys is the key of the scope that has all keys. The store refuses it as the name of a key.
const allKeys = ""

// scope is the part of the store that one search follows: one key, or all. The other keys may have any value.
type scope struct {
	key string
	// hasLeases is set if a key of the scope may get a lease. Even a read then changes the state of the search, since
	// it can show that the key has expired.
	hasLeases bool
}

// has reports whether a key is in the scope.
func (s *scope) has(key string) bool { return s.key == allKeys || s.key == key }

// overlaps reports whether some key of a span is in the scope.
func (s *scope) overlaps(span kvapi.Span) bool { return s.key == allKeys || covers(span, s.key) }

// includes reports whether all keys of a span are in the scope.
func (s *scope) includes(span kvapi.Span) bool {
	return s.key == allKeys || single(span) && span.Key == s.key
}

// add returns op as an operation of the scope, and records whether it attaches a lease.
func (s *scope) add(op *kvapi.Op) *scopedOp {
	scoped := &scopedOp{scope: s, op: op}
	for _, part := range partsOf(op) {
		changesKeys := part.Kind == kvapi.Put || part.Kind == kvapi.DeleteRange
		if changesKeys && s.overlaps(part.Span) || part.Kind == kvapi.LeaseRevoke {
			scoped.changes = append(scoped.changes, part)
			s.hasLeases = s.hasLeases || part.Kind == kvapi.Put && part.Lease != 0
		}
	}
	return scoped
}

// scopedOp is an operation as the search of one scope sees it.
type scopedOp struct {
	*scope
	op *kvapi.Op
	// changes lists the parts of op, in any branch, that can change a key of the scope.
	changes []*kvapi.Op
}

// affects reports whether the result got of op, which is nil if it is unknown, may depend on w having taken effect.
func (w *scopedOp) affects(op *kvapi.Op, got *kvapi.Result) bool {
	switch op.Kind {
	case kvapi.Txn:
		return w.affectsTxn(op, got)
	case kvapi.Range:
		if got == nil || op.Revision > 0 {
			return false
		}
		if listsAll(op, got) && op.Flags&kvapi.FlagKeysOnly == 0 {
			return w.mayLeave(op.Span, got.KVs)
		}
		return w.mayChange(op.Span)
	case kvapi.Put:
		if op.Flags&(kvapi.FlagIgnoreValue|kvapi.FlagIgnoreLease) != 0 {
			return w.mayChange(op.Span)
		}
		return got != nil && op.Flags&kvapi.FlagPrevKV != 0 && w.mayLeave(op.Span, got.Prev)
	case kvapi.DeleteRange:
		return got != nil && w.mayChange(op.Span)
	}
	return false
}

// affectsTxn is affects for a transaction.
func (w *scopedOp) affectsTxn(op *kvapi.Op, got *kvapi.Result) bool {
	if got == nil {
		return slices.ContainsFunc(spansOf(op), w.mayChange)
	}

	branch := branchOf(op, got.Succeeded)
	for i := range min(len(branch), len(got.Responses)) {
		if w.affects(&branch[i], &got.Responses[i]) {
			return true
		}
	}
	return slices.ContainsFunc(op.If, func(c kvapi.Compare) bool { return w.mayChange(c.Span) })
}

// mayChange reports whether w can change a key of a span.
func (w *scopedOp) mayChange(span kvapi.Span) bool {
	return w.overlaps(span) && slices.ContainsFunc(w.changes, func(c *kvapi.Op) bool { return mayTouch(c, span) })
}

// mayTouch reports whether a put, a deletion or a revocation can change a key of a span.
func mayTouch(change *kvapi.Op, span kvapi.Span) bool {
	return change.Kind == kvapi.LeaseRevoke || covers(span, change.Span.Key) || covers(change.Span, span.Key)
}

// mayLeave reports whether w can be the last change of a key before a reply that lists shown as all keys of a span.
func (w *scopedOp) mayLeave(span kvapi.Span, shown []kvapi.KeyValue) bool {
	return w.overlaps(span) && slices.ContainsFunc(w.changes, func(c *kvapi.Op) bool {
		switch {
		case !mayTouch(c, span):
			return false
		case c.Kind != kvapi.Put:
			return w.key == allKeys || listed(shown, w.key) == nil
		}
		if kv := listed(shown, c.Span.Key); kv != nil {
			return kv.Value == c.Value || c.Flags&kvapi.FlagIgnoreValue != 0
		}
		return w.hasLeases // the key may have expired
	})
}
