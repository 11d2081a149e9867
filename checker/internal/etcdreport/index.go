package etcdreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/checker/record"
	"schism/sim"
)

// version is a key as one revision wrote it.
type version struct {
	key      string
	revision int64
}

// put is a key with a value.
type put struct{ key, value string }

// putEvidence holds the number of requests with a put, and a revision at which its result was read, or 0.
type putEvidence struct {
	requests int
	revision int64
}

// index sorts the evidence by revision. It returns a problem if there are too few writes for a revision.
func (r *replay) index(history []sim.Op, watches []record.Watch) *problem {
	r.lostByKey, r.puts, r.lasts = make(map[string][]*op), make(map[put]putEvidence), make(map[version]int64)
	twins := make(map[string]*op)
	possible, last := int64(1), int64(1)
	for i := range history {
		o := newOp(&history[i])
		if o.Outcome == sim.Failed || o.out == nil && o.in.Do == "range" {
			continue
		}
		if r.ops = append(r.ops, o); o.mayWrite() {
			possible++
		}
		r.indexRequest(o, twins)
	}
	for _, o := range r.ops {
		if last = max(last, o.proves()); last > possible {
			return newProblem([]*op{o}, "the writes of the report can reach revision %d at most", possible)
		}
	}
	for i := range watches {
		w := newWatch(&watches[i])
		if r.watches, last = append(r.watches, w), max(last, w.last); last > possible {
			return w.problem("it reaches revision %d, but the writes of the report can reach %d at most", last,
				possible)
		}
	}
	r.revisions = make([]revision, last+2) // the last one has no evidence
	for _, o := range r.ops {
		r.indexReply(o)
	}
	for n := last; n > 0; n-- {
		r.revisions[n].expect(r.revisions[n+1].due)
	}
	r.indexWatches()
	return nil
}

// indexWatches records the evidence in the watches.
func (r *replay) indexWatches() {
	var keys []string
	for _, o := range r.ops {
		for _, w := range o.writes() {
			keys = append(keys, w.Key)
		}
	}
	slices.Sort(keys)
	slices.SortStableFunc(r.watches, func(a, b watch) int { return cmp.Compare(a.first, b.first) })
	r.watched = 1
	for _, w := range r.watches {
		if w.first <= r.watched+1 && len(keys) > 0 && w.Matches(keys[0]) && w.Matches(keys[len(keys)-1]) {
			r.watched = max(r.watched, w.last)
		}
		for i := range w.Events {
			r.revisions[w.Events[i].Revision].key = &w.Events[i].Key
			r.creates = r.creates || w.Events[i].HasCreate
		}
	}
}

// indexRequest records the writes of o. twins holds the last operation with an unknown outcome for each request.
func (r *replay) indexRequest(o *op, twins map[string]*op) {
	for _, w := range o.writes() {
		r.puts[put{w.Key, w.Value}] = putEvidence{requests: r.puts[put{w.Key, w.Value}].requests + 1}
		if others := r.lostByKey[w.Key]; o.out == nil && (others == nil || others[len(others)-1] != o) {
			r.lostByKey[w.Key] = append(others, o)
		}
	}
	switch {
	case o.out != nil:
	case o.in.Do == "leaseGrant" && o.in.Lease != 0:
		r.lostGrants = append(r.lostGrants, o)
	case o.mayWrite():
		request := fmt.Sprintf("%#v", *o.in)
		o.twin, twins[request], r.lost = twins[request], o, append(r.lost, o)
		if o.in.Do == "leaseRevoke" {
			r.lostRevokes = append(r.lostRevokes, o)
		}
	}
}

// indexReply records the evidence in the reply to o.
func (r *replay) indexReply(o *op) {
	if o.proves() < 1 {
		return
	}
	if r.revisions[o.proves()].expect(o); !o.ordered() {
		return
	}
	at := o.out.Revision
	if at > 0 {
		r.revisions[at].replies = append(r.revisions[at].replies, o)
	}
	if o.in.Revision > 0 {
		at = o.in.Revision
		r.revisions[at].past = append(r.revisions[at].past, o)
	}
	if o.mayWrite() {
		at-- // it may have read before it wrote
	}
	for _, result := range o.out.Results {
		for i := range result.Keys {
			k := &result.Keys[i]
			if k.Revision < 2 || k.Revision > at {
				continue
			}
			r.revisions[k.Revision].key = &k.Key
			r.lasts[version{k.Key, k.Revision}] = max(r.lasts[version{k.Key, k.Revision}], at)
			if k.Value != "" { // or the read was for keys only
				r.puts[put{k.Key, k.Value}] = putEvidence{r.puts[put{k.Key, k.Value}].requests, k.Revision}
			}
		}
	}
}

// expect records that the revision exists when o, which may be nil, has returned.
func (v *revision) expect(o *op) {
	if o != nil && (v.due == nil || o.ReturnSeq < v.due.ReturnSeq) {
		v.due = o
	}
}

// existsAtCall reports whether the revision surely exists when o is called.
func (v *revision) existsAtCall(o *op) bool { return v.due != nil && v.due.ReturnSeq <= o.CallSeq }

// checkTimes finds a reply whose revision was outdated at its call, or is below the requested one.
func (r *replay) checkTimes() *problem {
	for n := range len(r.revisions) - 1 {
		for _, o := range r.revisions[n].replies {
			if o.in.Revision > int64(n) {
				return newProblem([]*op{o}, "it reads revision %d from a store at revision %d", o.in.Revision, n)
			}
			if next := &r.revisions[n+1]; next.existsAtCall(o) {
				return newProblem([]*op{o, next.due}, "the store had reached revision %d before it was called",
					next.due.proves())
			}
		}
	}
	return nil
}

// checkCompactions finds a compaction or a read of the past that was wrongly accepted or refused.
func (r *replay) checkCompactions() *problem {
	compactions := slices.DeleteFunc(slices.Clone(r.ops), func(o *op) bool {
		return o.in.Compact < 1 || o.out != nil && o.out.Refusal != ""
	})
	for _, o := range r.ops {
		at := max(o.in.Compact, o.in.Revision)
		if o.out == nil || at < 1 {
			continue
		}
		possibly := false
		for _, c := range compactions {
			if c == o || c.in.Compact < at || c.in.Compact == at && o.in.Do == "range" {
				continue
			}
			if c.ReturnSeq <= o.CallSeq && o.out.Refusal == "" {
				return newProblem([]*op{o, c}, "revision %d was compacted before it was called", at)
			}
			possibly = possibly || c.CallSeq < o.ReturnSeq
		}
		if strings.Contains(o.out.Refusal, "compacted") && !possibly {
			return newProblem([]*op{o}, "no operation had compacted revision %d", at)
		}
		if v := &r.revisions[min(at, int64(len(r.revisions)-1))]; strings.Contains(o.out.Refusal, "future") &&
			v.existsAtCall(o) {
			return newProblem([]*op{o, v.due}, "revision %d existed before it was called", at)
		}
	}
	return nil
}
