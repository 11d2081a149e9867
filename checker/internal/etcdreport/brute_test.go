package etcdreport

import (
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"strconv"
	"testing"

	"schism/checker"
	"schism/checker/internal/watches"
	"schism/checker/model"
	"schism/checker/record"
	"schism/sim"
)

// snapshot is a revision of a store with the keys a and b. It shares no code with model.Etcd.
type snapshot struct {
	keys   [2]model.EtcdKey
	events []record.WatchEvent
}

// store holds all revisions from 1. Lease 1 exists until it is revoked.
type store struct {
	past    []snapshot
	revoked bool
}

// change sets or deletes a key in the revision n.
func (s *snapshot) change(w model.EtcdOp, n int64) (deleted int64) {
	k := &s.keys[w.Key[0]-'a']
	e := record.WatchEvent{Delete: w.Do == "delete", Key: w.Key, Value: w.Value, Revision: n, Create: k.Key == "",
		HasCreate: true}
	if !e.Create {
		e.Previous = &model.EtcdKey{Key: k.Key, Value: k.Value, Revision: k.Revision, Version: k.Version}
	} else if e.Delete {
		return 0
	}
	if s.events = append(s.events, e); e.Delete {
		*k = model.EtcdKey{}
		return 1
	}
	*k = model.EtcdKey{Key: w.Key, Value: w.Value, Revision: n, Version: k.Version + 1, Lease: w.Lease}
	return 0
}

// perform returns the store after a request, and the reply, which is nil for an error.
func (s store) perform(in *model.EtcdRequest) (store, *model.EtcdReply) {
	out, branch := &model.EtcdReply{Revision: int64(len(s.past))}, in.Then
	next := snapshot{keys: s.past[out.Revision-1].keys}
	if in.Revision > out.Revision || s.revoked && len(branch) > 0 && branch[0].Lease != 0 {
		return s, nil
	} else if in.Revision > 0 {
		next.keys = s.past[in.Revision-1].keys
	}
	if len(in.Conditions) > 0 && next.keys[0].Revision != in.Conditions[0].Revision {
		out.Failed, branch = true, in.Else
	}
	for _, w := range branch {
		var result model.EtcdResult
		if k := next.keys[w.Key[0]-'a']; w.Do != "range" {
			result.Deleted = next.change(w, out.Revision+1)
		} else if k.Lease = 0; k.Key != "" {
			result.Keys, result.Count = []model.EtcdKey{k}, 1
		}
		out.Results = append(out.Results, result)
	}
	for _, k := range next.keys {
		if s.revoked = s.revoked || in.Do == "leaseRevoke"; in.Do == "leaseRevoke" && k.Lease != 0 {
			next.change(model.EtcdOp{Do: "delete", Key: k.Key}, out.Revision+1)
		}
	}
	if next.events != nil {
		s.past = append(slices.Clip(s.past), next)
		out.Revision++
	}
	return s, out
}

// responses returns one response for each revision up to last that a watch must show.
func (s store) responses(w *record.Watch, last int64) (all []record.WatchResponse) {
	for n := w.From; n <= last; n++ {
		events := slices.DeleteFunc(slices.Clone(s.past[n-1].events), func(e record.WatchEvent) bool {
			return !w.Prefix && e.Key != w.Key
		})
		if len(events) > 0 {
			all = append(all, record.WatchResponse{Events: events})
		}
	}
	return append(all, record.WatchResponse{Progress: last})
}

// explains reports whether some order of the remaining operations gives their replies and the responses of the watch.
func (s store) explains(rest []sim.Op, w *record.Watch) bool {
	for i := range rest {
		o := newOp(&rest[i])
		if slices.ContainsFunc(rest, func(b sim.Op) bool { return b.ReturnSeq < o.CallSeq }) {
			continue
		}
		next, out := s.perform(o.in)
		if (o.out == nil || reflect.DeepEqual(out, o.out)) && next.explains(slices.Concat(rest[:i], rest[i+1:]), w) {
			return true
		}
	}
	last := w.Responses[len(w.Responses)-1].Progress
	return !slices.ContainsFunc(rest, func(o sim.Op) bool { return o.Outcome == sim.OK }) &&
		int(last) <= len(s.past) && slices.EqualFunc(s.responses(w, last), w.Responses, sameResponse)
}

// sameResponse reports whether got is the wanted response. As in etcd's own validation, it may lack previous values.
func sameResponse(want, got record.WatchResponse) bool {
	return slices.EqualFunc(want.Events, got.Events, func(want, got record.WatchEvent) bool {
		if got.Previous == nil {
			want.Previous = nil
		}
		return reflect.DeepEqual(want, got)
	})
}

func randomRequest(r *rand.Rand, revision int64) *model.EtcdRequest {
	keys := [][]string{{"a", "b"}, {"b", "a"}}[r.IntN(2)]
	access := func(key string) model.EtcdOp {
		if do := []string{"put", "put", "delete", "range"}[r.IntN(4)]; do != "put" {
			return model.EtcdOp{Do: do, Key: key}
		}
		return model.EtcdOp{Do: "put", Key: key, Value: strconv.Itoa(r.IntN(4))}
	}
	in := &model.EtcdRequest{Do: "txn", Then: []model.EtcdOp{access(keys[0])}}
	switch r.IntN(10) {
	case 0:
		return &model.EtcdRequest{Do: "leaseRevoke", Lease: 1}
	case 1:
		in.Then[0] = model.EtcdOp{Do: "put", Key: keys[0], Value: "1", Lease: 1}
	case 2, 3:
		in.Do, in.Revision, in.Then[0] = "range", r.Int64N(revision+1), model.EtcdOp{Do: "range", Key: keys[0]}
	case 4:
		in.Conditions = []model.EtcdCondition{{Key: "a", Revision: r.Int64N(revision + 1)}}
		in.Else = []model.EtcdOp{access(keys[1])}
	case 5, 6:
		in.Then = append(in.Then, access(keys[1]), model.EtcdOp{Do: "range", Key: keys[0]})
	}
	return in
}

// randomReport returns a report of a correct store, which may then be damaged.
func randomReport(r *rand.Rand) ([]sim.Op, record.Watch) {
	s := store{past: []snapshot{{}}}
	ops := []sim.Op{{Input: &model.Request{Etcd: &model.EtcdRequest{Do: "leaseGrant", Lease: 1}}, CallSeq: 1,
		ReturnSeq: 2,
		Output:    &model.Reply{Etcd: &model.EtcdReply{Revision: 1}}, Outcome: sim.OK}}
	for i := range 2 + r.Uint64N(5) {
		in := randomRequest(r, int64(len(s.past)))
		next, out := s.perform(in)
		o := sim.Op{Input: &model.Request{Etcd: in}, Outcome: sim.Unknown, CallSeq: 16*(9+2*i-r.Uint64N(5)) + i,
			ReturnSeq: sim.StillOpen}
		if out != nil && r.IntN(3) > 0 {
			o.Outcome, o.Output, o.ReturnSeq = sim.OK, &model.Reply{Etcd: out}, 16*(9+2*i+r.Uint64N(5))+8+i
		}
		if ops = append(ops, o); o.Outcome == sim.OK || r.IntN(3) > 0 {
			s = next
		}
	}
	w := []record.Watch{{Prefix: true, From: 1}, {Prefix: true, From: 3}, {Key: "a", From: 2}}[r.IntN(3)]
	w.Responses = s.responses(&w, int64(len(s.past)-r.IntN(2)*r.IntN(len(s.past))))
	damage(r, newOp(&ops[1+r.IntN(len(ops)-1)]), &w)
	for _, response := range w.Responses {
		w.Events = append(w.Events, response.Events...)
	}
	slices.SortFunc(ops, func(a, b sim.Op) int { return int(a.CallSeq) - int(b.CallSeq) })
	return ops, w
}

// damage may change an operation or a response of the watch.
func damage(r *rand.Rand, o *op, w *record.Watch) {
	at := r.IntN(len(w.Responses))
	switch how, events := r.IntN(9), w.Responses[at].Events; {
	case how == 0:
		*o.in = *randomRequest(r, 4)
	case how == 1 && o.out != nil:
		o.out.Revision = 1 + r.Int64N(5)
	case how == 2:
		o.CallSeq, o.ReturnSeq = o.CallSeq+96, max(o.ReturnSeq, o.ReturnSeq+96)
	case how == 3:
		w.Responses[len(w.Responses)-1].Progress = 1 + r.Int64N(5)
	case events == nil:
	case how == 4:
		w.Responses = slices.Delete(w.Responses, at, at+1)
	case how == 5:
		events[0].Value = strconv.Itoa(r.IntN(4))
	case how == 6:
		events[0].Create = !events[0].Create
	case how == 7 && events[0].Previous != nil:
		events[0].Previous.Value = strconv.Itoa(r.IntN(4))
	default:
		slices.Reverse(events)
	}
}

func TestVerdictsAgreeWithBruteForce(t *testing.T) {
	number, err := strconv.ParseUint(os.Getenv("DIFFERENTIAL"), 10, 64)
	if err != nil {
		number = 2000
	}
	invalid := uint64(0)
	for seed := range number {
		ops, w := randomReport(rand.New(rand.NewPCG(seed, 1)))
		report, want := watches.Judge(ops, []record.Watch{w}), checker.Valid
		if report.Verdict == checker.Valid {
			report = Judge(ops, []record.Watch{w}, checker.Options{Budget: checker.DefaultBudget})
		}
		if !(store{past: []snapshot{{}}}).explains(ops, &w) {
			want, invalid = checker.Invalid, invalid+1
		}
		if report.Verdict != want {
			text := fmt.Sprintln(w)
			for i := range ops {
				o := newOp(&ops[i])
				text += fmt.Sprintln(o.CallSeq, int64(o.ReturnSeq), *o.in, o.out)
			}
			t.Fatalf("seed %d: got %s, want %s\n%s", seed, report, want, text)
		}
	}
	if t.Logf("%d of %d are invalid", invalid, number); invalid < number/5 || invalid > number*4/5 {
		t.Error("one verdict is too rare")
	}
}
