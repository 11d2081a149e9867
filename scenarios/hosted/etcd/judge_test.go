package etcd

import (
	"slices"
	"strings"
	"testing"

	"hosted/etcd/internal/operation"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/raft/kvapi"
	"schism/sim"
)

// sample returns a valid history, and the outputs of its operations by their texts.
func sample(t *testing.T) (history []sim.Op, outputs map[string]operation.Output) {
	x := kvapi.KeyValue{Key: "x", Value: "1", CreateRevision: 2, ModRevision: 2, Version: 1}
	second := kvapi.Header{Revision: 2}
	answer := func(r kvapi.Result) operation.Output {
		return operation.Output{KV: &kvapi.Output{Header: second, Result: r}}
	}
	failure := func(c kvapi.Code) operation.Output {
		return operation.Output{KV: &kvapi.Output{Result: kvapi.Result{Code: c}}}
	}
	outputs = map[string]operation.Output{}
	add := func(text string, out operation.Output) {
		in, err := operation.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		seq := uint64(2*len(history) + 1)
		history, outputs[text] = append(history, sim.Op{Client: sim.Client(1), Input: in, Output: out, Outcome: sim.OK,
			CallSeq: seq, ReturnSeq: seq + 1}), out
	}
	add("watch x id 1", operation.Output{At: 1})
	add("put x 1", answer(kvapi.Result{}))
	add("lease-grant lease 7 ttl 3", answer(kvapi.Result{Lease: 7, TTL: 3}))
	add("put y 2 lease 7", failure(kvapi.ErrNoSpace))
	add("defragment", operation.Output{})
	add("on n1 get x", answer(kvapi.Result{KVs: []kvapi.KeyValue{x}, Count: 1}))
	add("on n1 hash", answer(kvapi.Result{Hash: 5}))
	add("on n2 hash", answer(kvapi.Result{Hash: 5}))
	add("watched", operation.Output{Watched: []kvapi.WatchResponse{
		{WatchID: 1, Created: true}, {Header: second, WatchID: 1, Events: []kvapi.Event{{KV: x}}}}})
	return history, outputs
}

func TestJudgeRejectsWrongAnswers(t *testing.T) {
	type outputs = map[string]operation.Output
	for want, spoil := range map[string]func(outputs){
		"":                       func(outputs) {},
		kvspec.FreshReads:        func(o outputs) { o["on n1 get x"].KV.Revision = 1 },
		checker.Linearizability:  func(o outputs) { o["on n1 get x"].KV.KVs[0].Value = "2" },
		kvspec.SameHash:          func(o outputs) { o["on n2 hash"].KV.Hash++ },
		kvspec.LeaseKept:         func(o outputs) { o["put y 2 lease 7"].KV.Code = kvapi.ErrLeaseNotFound },
		kvspec.WatchBookmarkable: func(o outputs) { o["watched"].Watched[1].Events = nil },
		kvspec.WatchComplete:     func(o outputs) { o["watched"].Watched[1].WatchID = 9 },
	} {
		history, outputs := sample(t)
		spoil(outputs)
		failed := slices.DeleteFunc(judge(history, checker.DefaultBudget, 0),
			func(r checker.Report) bool { return r.Verdict == checker.Valid })
		if got := append(failed, checker.Report{})[0]; got.Check != want || want != "" &&
			got.Verdict != checker.Invalid {
			t.Errorf("got %v, want %q", failed, want)
		}
	}
}

func TestKnownFindingHidesNoHashOfKeys(t *testing.T) {
	for revision, known := range map[kvapi.Revision]bool{1: true, 2: false} {
		history, outputs := sample(t)
		a, b := outputs["on n1 hash"].KV, outputs["on n2 hash"].KV
		a.Revision, b.Revision, b.Hash = revision, revision, a.Hash+1
		e := collect(history)
		r := e.judgeHashes(checker.DefaultBudget)
		if r.Verdict != checker.Invalid || (r.Subkind == withoutKeys) != known {
			t.Errorf("revision %d: %v", revision, r)
		}
	}
}

func TestOnlyNestedTransactionsOverlap(t *testing.T) {
	for parts, want := range map[string]bool{
		"txn {} then {put y 1} else {}; txn {} then {delete y} else {}": true,
		"txn {} then {put y 1} else {}; txn {} then {delete x} else {}": false,
		"put y 1; delete y": false,
	} {
		op, err := operation.Parse("txn {} then {" + parts + "} else {}")
		for outcome, want := range map[sim.Outcome]bool{sim.OK: want, sim.Unknown: want, sim.Failed: false} {
			if err != nil || overlaps(sim.Op{Input: &op.KV, Outcome: outcome}) != want {
				t.Errorf("%s, %v: want %t; error %v", parts, outcome, want, err)
			}
			r := checker.NotTold(checker.Linearizability, "the budget is spent")
			decideByOverlap(&r, []sim.Op{{Input: &op.KV, Outcome: outcome}})
			if (r.Verdict == checker.Invalid) != (want && outcome == sim.OK) {
				t.Errorf("%s, %v: %v", parts, outcome, r.Verdict)
			}
		}
	}
}

func TestReleases(t *testing.T) {
	for release, want := range map[string]string{"": "/v3", "3.6": "@v3.6.17", "v3.5.4": "@v3.5.4", "3.4.1": "",
		"v": ""} {
		c, err := Config{Release: release}.Cluster()
		if (err != nil) != (want == "") || !strings.HasSuffix(c.Server.Package, want) {
			t.Errorf("%q: got %s, %v", release, c.Server.Package, err)
		}
	}
}

func FuzzOperationsReadBack(f *testing.F) {
	servers := []sim.NodeID{1, 2, 3}
	ops, w := probes(servers), workload{ops: 30, maintains: true, replaces: true}
	for client := range 4 {
		for _, c := range w.draw(sim.NewSeeded(1), sim.Client(client+1), servers) {
			ops = append(ops, c.Op)
		}
	}
	for _, op := range ops {
		if _, err := operation.Parse(op.String()); err != nil {
			f.Errorf("%s: %v", op, err)
		}
		f.Add(op.String())
	}
	f.Fuzz(func(t *testing.T, text string) {
		if op, err := operation.Parse(text); err == nil {
			if back, err := operation.Parse(op.String()); err != nil || back.String() != op.String() {
				t.Errorf("%s reads back as %s: %v", op, back, err)
			}
		}
	})
}
