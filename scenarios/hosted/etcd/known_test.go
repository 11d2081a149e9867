package etcd

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"hosted/etcd/internal/operation"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/scenarios"
	"schism/sim"
)

// marker is a node that reaches its marks of a story such as "n1 compacts, c1 early-progress", one in each second.
type marker struct {
	id    sim.NodeID
	story []string
	next  int
}

func (m *marker) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start && m.id.IsClient() {
		out.Invoke(operation.Op{On: sim.Server(1)})
	} else if ev.Kind == sim.Timeout {
		if mark, own := strings.CutPrefix(m.story[m.next], m.id.String()+" "); own {
			out.Mark(mark)
		}
		m.next++
	}
	if m.next < len(m.story) {
		out.SetTimer(0, time.Second, time.Second)
	}
}

// isKnown reports whether a violation about c1 and n1 counts as known after the story.
func isKnown(id, subkind, story string) bool {
	node := func(id sim.NodeID) sim.Machine { return &marker{id: id, story: strings.Split(story, ", ")} }
	planted := checker.Report{Check: id, Subkind: subkind, Verdict: checker.Invalid, Blocked: -1,
		Nodes: []sim.NodeID{sim.Client(1), sim.Server(1)}}
	s := scenarios.Hosting(scenarios.Scenario{Name: "planted", Servers: 3, Clients: 2, Plan: scenarios.Scripted(""),
		Whole: true, Settle: 10 * time.Second, Known: Config{}.known()}, scenarios.System{
		Server:   func(id sim.NodeID, _ []sim.NodeID) sim.Machine { return node(id) },
		Client:   func(id sim.NodeID, _ []sim.NodeID, _ []string) sim.Machine { return node(id) },
		Workload: func(sim.Chooser, sim.NodeID) []string { return nil },
		Judge:    func([]sim.Op, checker.Budget) []checker.Report { return []checker.Report{planted} },
	})
	r := s.Run(1, scenarios.Options{})
	if r.ID() != id {
		panic(fmt.Sprint("the planted violation is missing: ", r.Violations))
	}
	return r.Known != nil
}

// Each other story has the marks of a known bug, too, but they cannot have caused the planted violation.
func TestKnownFindingsHideOnlyTheirOwnBug(t *testing.T) {
	for _, tt := range []struct{ id, subkind, own, other string }{
		{"liveness-leader", "", "n2 restarts-without-members", "n2 restarts-without-members, n2 has-voters"},
		{"liveness-answer", "", "n2 snapshot-sends, n1 publish-failed", "n2 snapshot-sends, n3 publish-failed"},
		{kvspec.SameHash, withoutKeys, "n1 compacts", "n3 compacts"},
		{kvspec.WatchPrevKV, kvspec.MissingPrevKV, "c1 no-previous-values", "c2 no-previous-values"},
		{kvspec.WatchBookmarkable, kvspec.MissingEvent, "c1 early-progress", "c2 early-progress"},
		{kvspec.WatchCompacted, kvspec.NeedlessCancel, "n1 snapshot-installs, c1 canceled-after-progress",
			"n1 snapshot-installs, c2 canceled-after-progress"},
		{checker.Linearizability, "", "n1 snapshot-rename-undone", "n2 snapshot-rename-undone"},
		{kvspec.RevisionOrder, "", "n2 snapshot-rename-undone, n2 snapshot-sends, n1 snapshot-installs",
			"n2 snapshot-rename-undone, n3 snapshot-sends, n1 snapshot-installs"},
	} {
		if !isKnown(tt.id, tt.subkind, tt.own) || isKnown(tt.id, tt.subkind, tt.other) {
			t.Errorf("%s must be known after %q, and not after %q", tt.id, tt.own, tt.other)
		}
		if tt.subkind != "" && isKnown(tt.id, "other", tt.own) {
			t.Errorf("%s is known with any subkind", tt.id)
		}
	}
}

func TestLostRenameExplainsOnlyLaterViolations(t *testing.T) {
	n1 := sim.Server(1)
	r := &scenarios.Report{Result: &sim.Result{Reached: []sim.Reached{{Mark: markUninstalled, Node: n1, Seq: 20}}}}
	for seq, want := range map[uint64]bool{10: false, 30: true} {
		if v := (&sim.Violation{ID: kvspec.SerializableReads, Seq: seq}).Involve(n1); showsUninstalled(r, v) != want {
			t.Errorf("step %d: want %t", seq, want)
		}
	}
}

func TestOnlyAnOvertakenSnapshotExplainsAnUnreadableLog(t *testing.T) {
	for story, want := range map[string]bool{
		markAccepts + " " + markSaved + " " + markInstalls: true,
		markAccepts + " " + markInstalls + " " + markSaved: false,
		markSaved + " " + markAccepts + " " + markInstalls: false,
	} {
		r := &scenarios.Report{Result: new(sim.Result)}
		for mark := range strings.FieldsSeq(story) {
			r.Reached = append(r.Reached, sim.Reached{Mark: mark, Node: sim.Server(1)})
		}
		if savesOlderSnapshot(r, &sim.Violation{Node: sim.Server(1)}) != want ||
			savesOlderSnapshot(r, &sim.Violation{Node: sim.Server(2)}) {
			t.Errorf("%s: want %t for n1, and false for n2", story, want)
		}
	}
}
