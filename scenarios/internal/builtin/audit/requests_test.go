//go:build expensive

package audit

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/raft/kvapi"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/variant"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/sim"
	"schism/zab/zkapi"
)

// requestCell is a cell of the table of requests: an operation, its outcome, and a condition of the store meanwhile.
//
// Outcomes are done, refused by the store, and lost, if the client does not know. The conditions:
//
//	any        in whatever condition
//	watched    a client watches a node or key of the operation
//	expiring   a lease runs out unless it is renewed, or nodes go with a session
//	full       the disk of a server is full
//	changing   the membership changes
type requestCell struct{ operation, outcome, condition string }

// String returns the cell on one line, "txn refused watched".
func (c requestCell) String() string { return c.operation + " " + c.outcome + " " + c.condition }

// requestOutcomes and requestConditions are the columns of the table.
var (
	requestOutcomes   = []string{"done", "refused", "lost"}
	requestConditions = []string{"any", "watched", "expiring", "full", "changing"}
)

// requestTable counts the operations of a hunt by cell.
type requestTable map[requestCell]int

// requestView describes the operations of one of the stores.
type requestView struct {
	// describe returns the name of an operation and how it ended; "" if the table does not have it.
	describe func(op *sim.Op) (operation, outcome string)
	// watches reports whether before leaves a watch that sees what op is about, expires whether what it makes goes by
	// itself, and changes whether it changes the membership.
	watches          func(before, op *sim.Op) bool
	expires, changes func(before *sim.Op) bool
}

// count adds the operations of a run.
func (t requestTable) count(r *harness.Report, view *requestView) {
	for i := range r.History {
		op := &r.History[i]
		operation, outcome := view.describe(op)
		if operation == "" {
			continue
		}
		met := map[string]bool{"any": true, "full": isFull(r, op)}
		for j := range r.History {
			switch before := &r.History[j]; {
			case i == j:
			case view.changes(before) && before.Call <= op.Return && op.Call <= before.Return:
				met["changing"] = true
			case before.CallSeq > op.CallSeq:
			case view.expires(before):
				met["expiring"] = true
			case view.watches(before, op):
				met["watched"] = true
			}
		}
		for condition, is := range met {
			if is {
				t[requestCell{operation, outcome, condition}]++
			}
		}
	}
}

// isFull reports whether a disk was full while op was open.
func isFull(r *harness.Report, op *sim.Op) bool {
	full := false
	for i := range r.Applied {
		f := &r.Applied[i]
		if f.At > op.Return {
			break
		}
		switch name := f.What.String(); {
		case strings.Contains(name, "capacity") || strings.Contains(name, "fill"):
			full = true
		case f.At < op.Call && (strings.Contains(name, "reset disk") || name == "recover"):
			full = false
		}
	}
	return full
}

// kvRequests is the view of the store over Raft.
var kvRequests = requestView{
	describe: func(op *sim.Op) (string, string) {
		in, ok := op.Input.(*kvapi.Op)
		out, answered := op.Output.(*kvapi.Output)
		switch {
		case !ok || op.Outcome == sim.Failed:
			return "", ""
		case !answered:
			return in.Kind.String(), "lost"
		case out.Code != kvapi.OK:
			return in.Kind.String(), "refused"
		}
		return in.Kind.String(), "done"
	},
	watches: func(before, op *sim.Op) bool {
		w, ok := before.Input.(*kvapi.Op)
		in, _ := op.Input.(*kvapi.Op)
		return ok && w.Kind == kvapi.Watch && (in.Kind == kvapi.Txn || w.Span.Contains(in.Span.Key))
	},
	expires: func(before *sim.Op) bool {
		in, ok := before.Input.(*kvapi.Op)
		return ok && in.Kind == kvapi.LeaseGrant && before.Outcome == sim.OK
	},
	changes: func(before *sim.Op) bool {
		in, ok := before.Input.(*kvapi.Op)
		return ok && in.Kind >= kvapi.MemberAdd && in.Kind <= kvapi.MemberDemote
	},
}

// treeRequests is the view of the store over ZAB.
var treeRequests = requestView{
	describe: func(op *sim.Op) (string, string) {
		in, ok := op.Input.(*zkapi.Op)
		out, answered := op.Output.(*zkapi.Output)
		switch {
		case !ok || op.Outcome == sim.Failed:
			return "", ""
		case !answered:
			return in.Kind.String(), "lost"
		case out.Code != zkapi.OK:
			return in.Kind.String(), "refused"
		}
		return in.Kind.String(), "done"
	},
	watches: func(before, op *sim.Op) bool {
		w, ok := before.Input.(*zkapi.Op)
		in, _ := op.Input.(*zkapi.Op)
		return ok && (w.Watch || w.Kind == zkapi.AddWatch) && (w.Path == in.Path ||
			slices.ContainsFunc(in.Ops, func(part zkapi.Op) bool { return part.Path == w.Path }))
	},
	expires: func(before *sim.Op) bool {
		in, ok := before.Input.(*zkapi.Op)
		return ok && in.Mode.IsEphemeral() && before.Outcome == sim.OK
	},
	changes: func(before *sim.Op) bool {
		in, ok := before.Input.(*zkapi.Op)
		return ok && in.Kind == zkapi.Reconfig
	},
}

// filling returns the scenario with disks that fill up in its runs, and no other faults.
func filling(name string) *harness.Scenario {
	s := *scenarios.Must(name)
	s.Plan = nemesis.Swarm(nemesis.SwarmConfig{Start: time.Second, Until: 30 * time.Second,
		Kinds: []nemesis.Kind{nemesis.KindFilling},
		Rates: []nemesis.Rate{{Kind: nemesis.KindFilling, PerMinute: 20_000}}})
	return &s
}

// askingAboutLeases makes the clients of s ask about leases more often. Few of these requests are lost, since they may
// need no quorum.
func askingAboutLeases(s *harness.Scenario) *harness.Scenario {
	s.System = variant.SystemWith(s, func(setup *raftkv.RaftSetup) { setup.Workload.Mix.Left = 30 })
	return s
}

// reconfiguring returns zab/zk/reconfig with clients that draw all requests.
func reconfiguring() *harness.Scenario {
	s := *scenarios.Must("zab/zk/reconfig")
	s.System = variant.SystemWith(&s, func(setup *zabzk.ZabSetup) {
		m := &setup.Workload.Mix
		m.Read, m.Change, m.Batch, m.Access = 8, 6, 4, 4
	})
	return &s
}

// TestEachRequestMeetsEachCondition makes a standard hunt, and looks for empty cells in the table of requests. A cell
// may be empty only if neverMet has the reason.
func TestEachRequestMeetsEachCondition(t *testing.T) {
	for _, service := range []struct {
		view      *requestView
		scenarios []*harness.Scenario
	}{
		{&kvRequests, []*harness.Scenario{scenarios.Must("etcd/swarm"), scenarios.Must("etcd/member-swarm"),
			filling("etcd/swarm"),
			askingAboutLeases(filling("etcd/swarm"))}},
		{&treeRequests, []*harness.Scenario{scenarios.Must("zab/zk/swarm"), reconfiguring(), filling("zab/zk/swarm")}},
	} {
		table := requestTable{}
		for _, s := range service.scenarios {
			runner := harness.NewRunner(s)
			for seed := uint64(1); seed <= 100; seed++ {
				table.count(runner.Run(seed, harness.Options{}), service.view)
			}
		}
		table.check(t)
	}
}

// check reports the empty cells without a reason, and the reasons of cells that are not empty.
func (t requestTable) check(tb testing.TB) {
	operations := map[string]bool{}
	for c := range t {
		operations[c.operation] = true
	}
	for _, operation := range slices.Sorted(maps.Keys(operations)) {
		line := fmt.Sprintf("%-16s", operation)
		for _, outcome := range requestOutcomes {
			for _, condition := range requestConditions {
				c := requestCell{operation, outcome, condition}
				line += fmt.Sprintf(" %5d", t[c])
				why := reasonFor(c)
				if t[c] == 0 && why == "" {
					tb.Errorf("no run has %s", c)
				}
			}
		}
		tb.Log(line)
	}
}

// reasonFor returns why a cell may be empty, "" if it may not.
func reasonFor(c requestCell) string {
	for _, r := range neverMet {
		matches := func(pattern, s string) bool {
			return pattern == "*" || slices.Contains(strings.Split(pattern, "|"), s)
		}
		if matches(r.operation, c.operation) && matches(r.outcome, c.outcome) && matches(r.condition, c.condition) {
			return r.why
		}
	}
	return ""
}

// neverMet lists the cells that may be empty, with the reason. A * stands for anything, and | separates alternatives.
var neverMet = []struct{ operation, outcome, condition, why string }{
	{"compact|hash|lease-grant|lease-keep-alive|lease-revoke|lease-ttl|leases|add-auth|close-session|reconfig|" +
		"member-add|member-demote|member-list|member-promote|member-remove|member-replace|move-leader|progress|" +
		"cancel-watch", "*", "watched", "it is about no key and no node"},
	{"watch|cancel-watch|progress", "lost|refused", "*", "the client ends it at once, and watches go on"},
	{"watch|cancel-watch|progress", "*", "changing", "clients of scenarios about members do not watch"},
	{"lease-ttl|leases|member-list|add-auth|close-session", "refused", "*", "the store always does it"},
	{"member-add|member-demote|member-list|member-promote|member-remove|member-replace|move-leader|reconfig", "*",
		"full", "disks fill up in scenarios without changes of the membership"},
	{"add-auth|exists|get|get-acl|children", "lost", "*", "the client asks again, and nearly always in time"},
	{"add-auth|close-session", "*", "changing", "clients of scenarios about members keep their sessions"},
	{"reconfig", "*", "changing", "one client changes the membership of ZAB"},
	{"lease-grant|move-leader", "refused", "changing", "few are refused"},
	{"delete", "refused", "changing|watched", "the store over Raft refuses only a delete without a key"},
}
