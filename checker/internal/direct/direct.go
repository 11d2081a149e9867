// Package direct judges histories of sets, queues, logs, counters and banks in about linear time.
//
// A check of linearizability refutes a history by a rule of its data type, or builds an order and replays it as a
// witness. It leaves all other histories to the general search of package checker. The weaker checks of Jepsen and
// Maelstrom are here, too. Package model applies the checks.
package direct

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"schism/checker"
	"schism/checker/internal/subkind"
	"schism/sim"
)

// Op is an operation of a history with its types. Out is the zero value unless the outcome is OK.
type Op struct {
	*sim.Op
	In  Request
	Out Reply
}

// Request holds the fields of a model.Request that the checks use.
type Request struct{ Do, Key, Value, From, To, Server string }

// Reply holds the fields of a model.Reply that the checks use.
type Reply struct {
	No     bool
	Value  string
	Values []string
}

// Check judges the operations on one key.
type Check func(*part) finding

// part holds the operations on one key that may have taken effect, in the order of their calls.
type part struct {
	ops []*op
	// budget and stop bound the search for a witness.
	budget int
	stop   func() bool
}

// op is an operation.
type op struct {
	in *Request
	// out is nil if the outcome is unknown.
	out *Reply
	// Calls are odd and returns even, so that they are never equal.
	call, ret uint64
	// index is the index in the history, and id that in part.ops.
	index, id int
}

// never is the return of an operation with an unknown outcome.
const never = math.MaxUint64 - 1

// isRead reports whether o is a read. A part has no reads with unknown outcomes.
func (o *op) isRead() bool { return o.in.Do == "read" }

// refused reports whether o has the reply No.
func (o *op) refused() bool { return o.out != nil && o.out.No }

// finding is the result of a check. The zero value is no verdict.
type finding struct {
	verdict checker.Verdict
	reason  string
	// core holds the operations that show a violation. The first is the one with the wrong reply.
	core []*op
	// subkind is the subkind of a violation.
	subkind string
}

var valid = finding{verdict: checker.Valid}

// violation returns the finding that the first operation of core is wrong. Elements of core may be nil. Its
// subkind is subkind.Order.
func violation(core []*op, format string, args ...any) finding {
	return finding{verdict: checker.Invalid, reason: fmt.Sprintf(format, args...), core: core,
		subkind: subkind.Order}
}

// of returns the violation f with another subkind.
func (f finding) of(kind string) finding {
	f.subkind = kind
	return f
}

// Judge applies a check to each key of a well-formed history. A violation has a Cause, and an unknown verdict may have
// a Reason. If the verdict is unknown, rest holds the operations on the undecided keys.
//
// The first violation ends the search, unless it is a divergence. A system that is known to diverge would otherwise
// never show that it also loses updates of other keys. The report has the first divergence only if there is no other
// violation.
func Judge(check Check, history []Op, o checker.Options) (report checker.Report, rest []sim.Op) {
	report = checker.Report{Verdict: checker.Valid, Blocked: -1}
	for _, p := range divide(operations(history)) {
		if p.judge(check, history, o, &report) == checker.Unknown {
			for _, o := range p.ops {
				rest = append(rest, *history[o.index].Op)
				rest[len(rest)-1].Process = len(rest) - 1
			}
		}
		if report.Verdict == checker.Invalid && report.Subkind != subkind.Diverged {
			return report, nil
		}
	}
	if report.Verdict == checker.Invalid {
		return report, nil
	}
	return report, rest
}

// JudgeObject is Judge for operations on one object, whatever their keys.
func JudgeObject(check Check, history []Op, o checker.Options) checker.Report {
	report := checker.Report{Verdict: checker.Valid, Blocked: -1}
	p := &part{}
	all := operations(history)
	for i := range all {
		p.add(&all[i])
	}
	p.judge(check, history, o, &report)
	return report
}

// judge applies a check to p, adds the finding to report, and returns its verdict.
func (p *part) judge(check Check, history []Op, o checker.Options, report *checker.Report) checker.Verdict {
	p.budget = int(o.Budget)
	p.stop = o.Stop
	report.Effort.Keys++
	report.Effort.Operations += len(p.ops)
	f := check(p)
	if report.Subkind == subkind.Diverged && (f.verdict != checker.Invalid || f.subkind == subkind.Diverged) {
		return f.verdict
	}
	report.Verdict = report.Verdict.And(f.verdict)
	report.Reason = cmp.Or(f.reason, report.Reason)
	if f.verdict == checker.Invalid {
		report.Cause = f.reason
		report.Subkind = f.subkind
		report.Core, report.Blocked = f.coreIn(history)
	}
	return f.verdict
}

// coreIn returns the core of f in the order of the history, and the place of the wrong operation in it.
func (f *finding) coreIn(history []Op) (core []sim.Op, blocked int) {
	var indexes []int
	for _, o := range f.core {
		if o != nil {
			indexes = append(indexes, o.index)
		}
	}
	slices.Sort(indexes)
	indexes = slices.Compact(indexes)
	for _, i := range indexes {
		core = append(core, *history[i].Op)
	}
	return core, slices.Index(indexes, f.core[0].index)
}

// operations returns the operations of a history that may have taken effect, in the order of their calls.
func operations(history []Op) []op {
	all := make([]op, 0, len(history))
	for i := range history {
		h := &history[i]
		o := op{in: &h.In, call: 2*h.CallSeq + 1, ret: never, index: i}
		if h.Outcome == sim.OK {
			o.out = &h.Out
			o.ret = 2 * h.ReturnSeq
		}
		if h.Outcome == sim.OK || h.Outcome == sim.Unknown && !o.isRead() {
			all = append(all, o)
		}
	}
	slices.SortStableFunc(all, func(a, b op) int { return cmp.Compare(a.call, b.call) })
	return all
}

// divide divides operations by key.
func divide(all []op) (parts []*part) {
	byKey := make(map[string]*part)
	for i := range all {
		p := byKey[all[i].in.Key]
		if p == nil {
			p = &part{}
			byKey[all[i].in.Key] = p
			parts = append(parts, p)
		}
		p.add(&all[i])
	}
	return parts
}

// add appends an operation to p.
func (p *part) add(o *op) { o.id, p.ops = len(p.ops), append(p.ops, o) }

// filter returns the items that satisfy keep.
func filter[T any](items []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !keep(item) })
}

// sortedBy returns a copy of items, stably sorted by a number.
func sortedBy[T any](items []T, key func(T) uint64) []T {
	items = slices.Clone(items)
	slices.SortStableFunc(items, func(a, b T) int { return cmp.Compare(key(a), key(b)) })
	return items
}

// byReturn returns ops in the order of their returns.
func byReturn(ops []*op) []*op { return sortedBy(ops, func(o *op) uint64 { return o.ret }) }

// sweep calls called and returned in the order of the events, until returned has a finding.
func (p *part) sweep(called func(*op), returned func(*op) finding) finding {
	calls := p.ops
	for _, o := range byReturn(filter(p.ops, func(o *op) bool { return o.out != nil })) {
		for ; len(calls) > 0 && calls[0].call < o.ret; calls = calls[1:] {
			called(calls[0])
		}
		if f := returned(o); f.verdict != checker.Unknown {
			return f
		}
	}
	return finding{}
}

// firstOf returns the finding of the first check that has a verdict, or that of the last one.
func (p *part) firstOf(checks ...Check) (f finding) {
	for _, check := range checks {
		if f = check(p); f.verdict != checker.Unknown {
			break
		}
	}
	return f
}

// placed is an operation with the time at which it takes effect.
type placed struct {
	*op
	at uint64
}

// replay returns valid if the order by time is a linearization: each operation lies between its call and its return,
// and apply allows each reply. The order must contain every operation with a reply.
func replay(order []placed, apply func(*op) bool) finding {
	for _, o := range sortedBy(order, func(o placed) uint64 { return o.at }) {
		if o.at < o.call || o.at > o.ret || !apply(o.op) {
			return finding{}
		}
	}
	return valid
}
