package etcdreport

import (
	"slices"

	"schism/checker"
	"schism/checker/model"
)

// replay searches for the write of each revision.
type replay struct {
	spec    *checker.Spec[model.EtcdStore, model.Request, model.Reply]
	options checker.Options
	ops     []*op
	watches []watch
	// creates is set if the events of the report have the field IsCreate.
	creates   bool
	revisions []revision
	// lost holds the writes with unknown outcomes. The other lists hold such operations by their requests.
	lost, lostGrants, lostRevokes []*op
	lostByKey                     map[string][]*op
	// lasts holds the highest revision at which a read showed each version.
	lasts map[version]int64
	puts  map[put]putEvidence
	steps int
	// deepest is the first problem at the highest revision that an attempt has reached. depth is twice that
	// revision for a problem with its write, and one more for a problem with a reply at it.
	deepest *problem
	depth   int64
	// watched is the revision up to which the watches show every change. refuted is set once an attempt has failed for
	// a reason that all others would share.
	watched int64
	refuted bool
}

// outcome is a write with the state after it.
type outcome struct {
	write *op
	state model.EtcdStore
}

// run returns the verdict. If it is invalid, deepest is the reason.
func (r *replay) run() checker.Verdict {
	limit := int(r.options.Budget) + 100*len(r.ops)
	untried, reached := []outcome{{&op{}, r.spec.Init()}}, int64(0)
	for len(untried) > 0 && !r.refuted {
		if r.steps > limit || r.options.Stop != nil && r.options.Stop() {
			return checker.Unknown
		}
		now := untried[len(untried)-1]
		untried = untried[:len(untried)-1]
		for ; reached >= now.state.Revision; reached-- {
			r.revisions[reached].write.used = false
		}
		reached++
		r.revisions[reached].write, now.write.used = now.write, true
		state, ok := r.answer(now.state)
		if !ok {
			continue
		}
		if int(reached) == len(r.revisions)-2 {
			return checker.Valid
		}
		untried = append(untried, r.outcomes(state)...)
	}
	return checker.Invalid
}

// fail records the problem of an attempt.
func (r *replay) fail(depth int64, p *problem) {
	if depth > r.depth {
		r.depth, r.deepest = depth, p
	}
}

// step applies a request with the reply out, which may be nil.
func (r *replay) step(s model.EtcdStore, in *model.EtcdRequest, out *model.EtcdReply) (model.EtcdStore, bool) {
	r.steps++
	return r.spec.Step(s, &model.Request{Etcd: in}, &model.Reply{Etcd: out})
}

// answer applies the operations at the revision of s that make no new one, and reports whether their replies are right.
func (r *replay) answer(s model.EtcdStore) (model.EtcdStore, bool) {
	n := s.Revision
	v := &r.revisions[n]
	for _, o := range v.past {
		present, reply := *o.in, *o.out
		present.Revision, reply.Revision = 0, 0
		if _, ok := r.step(s, &present, &reply); !ok {
			r.reject(2*n+1, s, o)
			return s, false
		}
	}
	for _, o := range r.lostGrants {
		if !r.revisions[n+1].existsAtCall(o) && (n == 1 || v.existsAtCall(o)) {
			s, _ = r.step(s, o.in, nil)
		}
	}
	for _, o := range v.replies {
		if o.used {
			continue
		}
		next, ok := r.step(s, o.in, o.out)
		if !ok || o.wrote() {
			r.reject(2*n+1, s, o)
			return s, false
		}
		s = next
	}
	return s, true
}

// reject fails an attempt whose state s does not allow the reply to o. If the watches show every change so far, all
// attempts have this state, but for its leases.
func (r *replay) reject(depth int64, s model.EtcdStore, o *op) {
	r.refuted = s.Revision <= r.watched && !o.leased()
	core := []*op{o, r.revisions[s.Revision].write}
	for _, access := range slices.Concat(o.in.Then, o.in.Else) {
		core = append(core, r.revisions[lookup(s, access.Key).Revision].write)
	}
	for _, c := range o.in.Conditions {
		core = append(core, r.revisions[lookup(s, c.Key).Revision].write)
	}
	r.fail(depth, newProblem(core, "the store at revision %d gives another reply", s.Revision))
}

// outcomes returns the writes that can make the revision after that of s, the most likely one last.
func (r *replay) outcomes(s model.EtcdStore) []outcome {
	n := s.Revision + 1
	v := &r.revisions[n]
	if at := slices.IndexFunc(v.replies, (*op).wrote); at >= 0 {
		o := v.replies[at]
		if v.existsAtCall(o) {
			r.fail(2*n, newProblem([]*op{o, v.due}, "revision %d existed before it was called", n))
		}
		all := r.try(s, []*op{o})
		if all == nil {
			r.reject(2*n, s, o)
		}
		return all
	}
	revokes := slices.DeleteFunc(slices.Clone(v.replies), func(o *op) bool { return o.in.Do != "leaseRevoke" })
	lost := r.lost
	if v.key != nil {
		lost = slices.Concat(r.lostRevokes, r.lostByKey[*v.key])
	}
	all := r.try(s, slices.Concat(lost, revokes))
	if len(all) > 1 { // a single one is replayed in any case, so that the report names the read that contradicts it
		likeliest := all[len(all)-1]
		if all = slices.DeleteFunc(all, func(o outcome) bool { return r.contradictsReads(s, o) }); len(all) == 0 {
			all = append(all, likeliest)
		}
	}
	if len(all) == 0 {
		r.refuted = s.Revision <= r.watched && !slices.ContainsFunc(slices.Concat(lost, revokes), func(o *op) bool {
			next, _ := r.step(s, o.in, nil)
			return o.leased() || o.used && next.Revision == n && r.checkWatches(s, outcome{o, next}) == nil
		})
		r.fail(2*n, newProblem([]*op{v.due}, "no write of the report can have made revision %d as the reads and "+
			"watches show it", n))
	}
	return all
}

// try returns the outcomes of those candidates that make the next revision in time, and as the watches show it.
func (r *replay) try(s model.EtcdStore, candidates []*op) (all []outcome) {
	n := s.Revision + 1
	var mismatch *problem
	for _, o := range candidates {
		if o.used || o.twin != nil && !o.twin.used || r.revisions[n].existsAtCall(o) {
			continue
		}
		next, ok := r.step(s, o.in, o.out)
		if !ok || next.Revision != n {
			continue
		}
		if p := r.checkWatches(s, outcome{o, next}); p != nil {
			mismatch = p
		} else {
			all = append(all, outcome{o, next})
		}
	}
	if all == nil && mismatch != nil {
		r.fail(2*n, mismatch)
	}
	return all
}

// wrote reports whether the reply to o shows that it made a revision.
func (o *op) wrote() bool {
	branch := o.in.Then
	if o.out.Failed {
		branch = o.in.Else
	}
	return slices.ContainsFunc(branch, func(w model.EtcdOp) bool { return w.Do == "put" }) ||
		slices.ContainsFunc(o.out.Results, func(r model.EtcdResult) bool { return r.Deleted > 0 })
}

// contradictsReads reports whether a write replaces a version that is read later, or is read with another revision.
func (r *replay) contradictsReads(before model.EtcdStore, o outcome) bool {
	n := o.state.Revision
	return slices.ContainsFunc(changes(before, o), func(c change) bool {
		seen := r.puts[put{c.key, c.after.Value}]
		return r.lasts[version{c.key, c.before.Revision}] >= n || seen.requests == 1 && seen.revision != 0 &&
			seen.revision != n
	})
}
