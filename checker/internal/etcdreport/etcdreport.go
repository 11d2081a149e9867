// Package etcdreport judges the reports of etcd's robustness tests by replaying them revision by revision.
//
// Each revision has exactly one write. A reply names it, or it is a write that timed out; then the watch events and the
// reads show which. The replay goes back only where they leave a choice. It has the state at each revision, so it also
// judges reads of the past and the contents of events. The state machine is [model.Etcd].
package etcdreport

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/checker/model"
	"schism/checker/record"
	"schism/sim"
)

// op is an operation.
type op struct {
	*sim.Op
	in *model.EtcdRequest
	// out is nil if the outcome is unknown.
	out *model.EtcdReply
	// twin is the preceding operation with an unknown outcome and an equal request, or nil.
	twin *op
	// used is set while the operation is the write of a revision.
	used bool
}

// revision holds the evidence about one revision.
type revision struct {
	// replies holds the operations whose replies have the revision, and past the reads that asked for it.
	replies, past []*op
	// due is the first operation to return that proves that this revision exists, or nil.
	due *op
	// key is a key that the revision changed, as an event or a read shows it, or nil.
	key *string
	// write is the write of the revision in the current attempt.
	write *op
}

// problem is a violation, or a reason why an attempt failed.
type problem struct {
	reason string
	// core holds the operations involved, the wrong one first. It is empty for a problem of a watch.
	core []*op
}

func newProblem(core []*op, format string, args ...any) *problem {
	return &problem{fmt.Sprintf(format, args...), core}
}

// Replayable reports whether all replies to reads and writes have their revisions, as those of etcd do.
func Replayable(history []sim.Op) bool {
	return !slices.ContainsFunc(history, func(h sim.Op) bool {
		o := newOp(&h)
		return o.out != nil && o.ordered() && o.in.Revision == 0 && o.out.Revision < 1
	})
}

// Judge judges a [Replayable] history, in the order of its calls, together with watches whose events are in order. The
// Reason of a violation with a core refers to the blocked operation as "it".
func Judge(history []sim.Op, watches []record.Watch, o checker.Options) checker.Report {
	r := &replay{spec: model.Etcd(), options: o}
	report := checker.Report{Verdict: checker.Invalid, Blocked: -1}
	p := r.index(history, watches)
	if p == nil {
		p = r.checkTimes()
	}
	if p == nil {
		p = r.checkCompactions()
	}
	if p == nil {
		report.Verdict, p = r.run(), r.deepest
	}
	report.Effort.Operations, report.Effort.Steps = len(r.ops), r.steps
	if report.Verdict != checker.Invalid {
		return report
	}
	report.Reason = p.reason
	for _, o := range r.ops {
		if at := slices.Index(p.core, o); at >= 0 {
			if at == 0 {
				report.Blocked = len(report.Core)
			}
			report.Core = append(report.Core, *o.Op)
		}
	}
	return report
}

func newOp(h *sim.Op) *op {
	o := &op{Op: h, in: h.Input.(*model.Request).Etcd}
	if h.Outcome == sim.OK {
		o.out = h.Output.(*model.Reply).Etcd
	}
	return o
}

// ordered reports whether o has a place in the order of revisions.
func (o *op) ordered() bool {
	return o.in.Do != "compact" && o.in.Do != "defragment" && (o.out == nil || o.out.Refusal == "")
}

// proves returns the highest revision that surely exists when o has returned.
func (o *op) proves() int64 {
	switch {
	case o.out == nil || o.out.Refusal != "":
		return 0
	case !o.ordered():
		return o.in.Compact
	}
	return max(o.out.Revision, o.in.Revision)
}

// writes returns the puts and deletes in both branches of o.
func (o *op) writes() []model.EtcdOp {
	return slices.DeleteFunc(slices.Concat(o.in.Then, o.in.Else), func(w model.EtcdOp) bool { return w.Do == "range" })
}

// mayWrite reports whether o can make a revision.
func (o *op) mayWrite() bool { return o.in.Do == "leaseRevoke" || len(o.writes()) > 0 }

// leased reports whether the effect of o depends on leases.
func (o *op) leased() bool {
	return o.in.Lease != 0 || slices.ContainsFunc(o.writes(), func(w model.EtcdOp) bool { return w.Lease != 0 })
}
