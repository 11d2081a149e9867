package etcd

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"hosted/etcd/internal/operation"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/raft/kvapi"
	"schism/sim"
	"schism/sim/printable"
)

// judge applies the specification of schism's own store to a history of etcd.
func judge(history []sim.Op, budget checker.Budget, drift checker.PPM) []checker.Report {
	e := collect(history)
	reports := kvspec.JudgeKnowing(e.store, func() []kvspec.Told { return e.responses }, budget)
	for i := range reports {
		r := &reports[i]
		if r.Check == checker.Linearizability && r.Verdict == checker.Unknown {
			decideByOverlap(r, e.store)
		}
		if r.Check == checker.Linearizability && r.Verdict == checker.Invalid && slices.ContainsFunc(r.Core, overlaps) {
			r.Subkind, r.Reason = writesTwice, r.Reason+"; nested transactions write a key twice"
		}
	}
	reports = append(reports, e.judgeHashes(budget))
	reports = append(reports, kvspec.JudgeLeases(kvspec.WithoutDeposed(e.withErrors), nil, drift)...)
	for i := range reports {
		for _, op := range reports[i].Core {
			if out, _ := op.Output.(*kvapi.Output); out != nil {
				reports[i].Nodes = append(reports[i].Nodes, out.Server)
			}
		}
	}
	if len(e.watches) > 0 {
		reports = append(reports, e.judgeWatches(budget)...)
	}
	return reports
}

// writesTwice is the subkind of a counterexample with a transaction that etcd should have refused.
const writesTwice = "writes-twice"

// overlaps reports whether op is a transaction that has several nested ones, writes a key twice, and was not refused.
// Its outcome in a counterexample is unknown if a read has seen its effect before it returned.
func overlaps(op sim.Op) bool {
	in := op.Input.(*kvapi.Op)
	nested := slices.DeleteFunc(slices.Concat(in.Then, in.Else), func(o kvapi.Op) bool { return o.Kind != kvapi.Txn })
	_, result := kvspec.NewReference(kvspec.Limits{}).Apply(in)
	return op.Outcome != sim.Failed && len(nested) > 1 && result.Code == kvapi.ErrDuplicateKey
}

// decideByOverlap turns a report without a verdict into a violation if etcd has accepted a transaction that overlaps.
// No state allows that, but a search would have to try all orders to show it.
func decideByOverlap(r *checker.Report, history []sim.Op) {
	if i := slices.IndexFunc(history, func(op sim.Op) bool { return op.Outcome == sim.OK && overlaps(op) }); i >= 0 {
		r.Verdict, r.Core, r.Blocked = checker.Invalid, history[i:i+1], 0
		r.Reason = fmt.Sprintf("%v is accepted", history[i].Input)
	}
}

// evidence is a history in the types of package kvspec.
type evidence struct {
	// store lacks the operations that were answered with an error: they have no effect, and no revision that would
	// place them. withErrors includes them.
	store, withErrors []sim.Op
	// watches lists the calls of the watches whose responses were collected.
	watches   []sim.Op
	responses []kvspec.Told
	// settled is the revision up to which the responses must be complete.
	settled kvapi.Revision
}

func collect(history []sim.Op) (e evidence) {
	var watches []sim.Op
	var reached []kvapi.Revision // by the final read of each member; 0 without an answer
	for _, op := range history {
		in := op.Input.(operation.Op)
		out, _ := op.Output.(operation.Output)
		in.KV.Revision = cmp.Or(out.At, in.KV.Revision)
		if op.Input, op.Output = &in.KV, nil; out.KV != nil {
			op.Output = ordered(*out.KV, in.KV.Kind, &op)
		}
		if in.On != 0 && in.KV.Kind == kvapi.Range {
			reached = append(reached, cmp.Or(out.KV, new(kvapi.Output)).Revision)
		}
		switch {
		case in.Task == operation.Watched && op.Outcome == sim.OK:
			e.setWatches(&op, out.Watched, watches)
			if reached != nil {
				e.settled = slices.Min(reached)
			}
		case in.KV.Kind == kvapi.Watch && op.Outcome == sim.OK:
			watches = append(watches, op)
		case out.KV != nil && out.KV.Code != kvapi.OK:
			e.withErrors = append(e.withErrors, op)
		case out.KV != nil || in.KV.Writes():
			if in.KV.Kind == kvapi.Compact && in.KV.Revision == 0 { // without an answer, it may have been any revision
				in.KV.Revision = math.MaxInt64
			}
			e.store, e.withErrors = append(e.store, op), append(e.withErrors, op)
		}
	}
	return e
}

// ordered returns out with a substitute for the log index, which etcd does not report. kvspec tries answers with equal
// revisions in this order first. A compaction comes as late as possible, since it would make concurrent reads fail.
func ordered(out kvapi.Output, kind kvapi.OpKind, op *sim.Op) *kvapi.Output {
	if out.Index = op.CallSeq; kind == kvapi.Compact {
		out.Index = op.ReturnSeq
	}
	return &out
}

// setWatches records the responses that op has collected, with those of calls that are its client's.
func (e *evidence) setWatches(op *sim.Op, responses []kvapi.WatchResponse, calls []sim.Op) {
	e.watches = slices.DeleteFunc(slices.Clone(calls), func(c sim.Op) bool { return c.Client != op.Client })
	e.responses = nil
	for i := range responses {
		e.responses = append(e.responses,
			kvspec.Told{Client: op.Client, Seq: op.ReturnSeq, At: op.Return, Response: &responses[i]})
	}
}

// withoutKeys is the subkind of two hashes of a revision without keys.
const withoutKeys = "without-keys"

// judgeHashes compares the hashes. It reports those of revisions with keys first, which no known finding may hide.
func (e *evidence) judgeHashes(budget checker.Budget) checker.Report {
	all := kvspec.JudgeHashes(e.store)
	if all.Verdict != checker.Invalid {
		return all
	}
	log, ok := kvspec.LogOf(e.store, e.responses, budget)
	if !ok {
		return all
	}
	withKeys := kvspec.JudgeHashes(slices.DeleteFunc(slices.Clone(e.store), func(op sim.Op) bool {
		in := op.Input.(*kvapi.Op)
		out, _ := op.Output.(*kvapi.Output)
		return in.Kind == kvapi.HashKV && out != nil && log.IsEmptyAt(cmp.Or(in.Revision, out.Revision))
	}))
	if withKeys.Verdict == checker.Invalid {
		return withKeys
	}
	all.Subkind, all.Reason = withoutKeys, all.Reason+"; the store has no key at this revision"
	return all
}

// judgeWatches returns the reports on those guarantees of watches that do not hold, or one report if all do.
func (e *evidence) judgeWatches(budget checker.Budget) []checker.Report {
	log, ok := kvspec.LogOf(e.store, e.responses, budget)
	if !ok {
		return []checker.Report{checker.NotTold(kvspec.WatchReliable, "no order of the writes was found")}
	}
	failed := slices.DeleteFunc(kvspec.JudgeWatches(log, e.watches, e.responses, e.settled),
		func(r checker.Report) bool { return r.Verdict == checker.Valid })
	if len(failed) > 0 {
		return failed
	}
	all := checker.Passed(kvspec.WatchReliable, len(e.responses))
	all.Title, all.Reason = "watches", printable.Count(len(e.responses), "response")
	return []checker.Report{all}
}
