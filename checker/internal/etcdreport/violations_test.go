package etcdreport

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/model"
	"schism/checker/record"
	"schism/sim"
)

// exchange is a request with its reply.
type exchange struct {
	in  model.EtcdRequest
	out model.EtcdReply
}

// putAt returns a put of x that is acknowledged at the given revision.
func putAt(revision int64) exchange {
	return exchange{
		model.EtcdRequest{Do: "txn", Then: []model.EtcdOp{{Do: "put", Key: "x", Value: "1"}}},
		model.EtcdReply{Revision: revision, Results: []model.EtcdResult{{}}},
	}
}

// emptyRead returns a read of x at the revision past, which finds no key in a store at the revision now.
func emptyRead(past, now int64) exchange {
	return exchange{
		model.EtcdRequest{Do: "range", Revision: past, Then: []model.EtcdOp{{Do: "range", Key: "x"}}},
		model.EtcdReply{Revision: now, Results: []model.EtcdResult{{}}},
	}
}

func expectViolation(t *testing.T, want string, exchanges []exchange, watches ...record.Watch) {
	t.Helper()
	var history []sim.Op
	for i, x := range exchanges {
		history = append(history, sim.Op{Input: &model.Request{Etcd: &x.in}, Output: &model.Reply{Etcd: &x.out},
			Outcome: sim.OK, CallSeq: uint64(2*i + 1), ReturnSeq: uint64(2*i + 2)})
	}

	report := Judge(history, watches, checker.Options{Budget: checker.DefaultBudget})
	if report.Verdict != checker.Invalid || !strings.Contains(report.Reason, want) {
		t.Errorf("got %v, want %q", report, want)
	}
}

func TestEachRuleOfReplies(t *testing.T) {
	compact := func(refusal string) exchange {
		return exchange{model.EtcdRequest{Do: "compact", Compact: 2}, model.EtcdReply{Refusal: refusal}}
	}
	for _, test := range []struct {
		want      string
		exchanges []exchange
	}{
		{"can reach revision 2 at most", []exchange{putAt(3)}},
		{"reads revision 2 from a store at revision 1", []exchange{putAt(2), emptyRead(2, 1)}},
		{"had reached revision 2", []exchange{putAt(2), emptyRead(0, 1)}},
		{"gives another reply", []exchange{putAt(2), emptyRead(0, 2)}},
		{"revision 1 was compacted", []exchange{putAt(2), compact(""), emptyRead(1, 2)}},
		{"no operation had compacted", []exchange{putAt(2), compact("compacted")}},
		{"revision 2 existed", []exchange{putAt(2), compact("future")}},
	} {
		t.Run(test.want, func(t *testing.T) { expectViolation(t, test.want, test.exchanges) })
	}
}

func TestEachRuleOfEvents(t *testing.T) {
	first := record.WatchEvent{Key: "x", Value: "1", Revision: 2}
	other := &model.EtcdKey{Key: "x", Value: "7", Revision: 2}
	for _, test := range []struct {
		want   string
		events []record.WatchEvent
	}{
		{"it reaches revision 4", []record.WatchEvent{{Key: "x", Revision: 4}}},
		{"is missing", []record.WatchEvent{{Key: "x", Value: "1", Revision: 3}}},
		{"this revision did not", []record.WatchEvent{first, {Key: "y", Revision: 2}}},
		{"stands where", []record.WatchEvent{{Key: "y", Value: "1", Revision: 2}}},
		{"matches no write", []record.WatchEvent{{Key: "x", Value: "7", Revision: 2}}},
		{"wrongly has IsCreate", []record.WatchEvent{{Key: "x", Value: "1", Revision: 2, HasCreate: true}}},
		{"the key did not exist", []record.WatchEvent{{Key: "x", Value: "1", Revision: 2, Previous: other}}},
		{"has the previous value", []record.WatchEvent{first, {Key: "x", Value: "1", Revision: 3, Previous: other}}},
	} {
		t.Run(test.want, func(t *testing.T) {
			w := record.Watch{Prefix: true, From: 1, Events: test.events}
			w.Responses = []record.WatchResponse{{Events: test.events}}
			expectViolation(t, test.want, []exchange{putAt(2), putAt(3)}, w)
		})
	}
}
