package explain

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/record"
	"schism/sim"
)

func TestAbsencesAreViolationsOfWhatNeverHappened(t *testing.T) {
	missing := func(core []sim.Op, seen uint64) *harness.Report {
		j := checker.Report{Check: "x", Verdict: checker.Invalid, Core: core, Seen: seen}
		return &harness.Report{Result: &sim.Result{}, Judgements: []harness.Judgement{{Name: "x", Report: j}},
			Violations: []*sim.Violation{{ID: "x"}}}
	}
	ended := func(id string) *harness.Report {
		return &harness.Report{Result: &sim.Result{Violation: &sim.Violation{ID: id}}}
	}
	op := []sim.Op{{}}
	for i, r := range []*harness.Report{missing(nil, 0), missing(op, sim.StillOpen), ended(harness.Livelock),
		ended(harness.LivenessDown)} {
		if !isAbsence(r) {
			t.Errorf("%d: not reported as an absence", i)
		}
	}
	for i, r := range []*harness.Report{missing(op, 0), missing(op, 7), ended("split-brain")} {
		if isAbsence(r) {
			t.Errorf("%d: reported as an absence", i)
		}
	}
}

func TestThinRemovesTheLowestScoresFirst(t *testing.T) {
	var lines []sliceLine
	for i := range MaxSliceLines + 5 {
		r := RankPlot
		if i%5 == 0 {
			r = rankStep
		} else if i == 7 {
			r = rankDetail
		}
		lines = append(lines, sliceLine{SliceLine: harness.SliceLine{Seq: uint64(i), Nodes: nodes(1)}, score: int(r)})
	}
	lines, left := thin(lines)
	for _, l := range lines {
		if l.Seq == 7 || l.Seq < 20 && l.Seq%5 == 0 {
			t.Errorf("line %d was not removed", l.Seq)
		}
	}
	if len(lines) != MaxSliceLines || left != 5 {
		t.Errorf("%d lines remain, %d were removed", len(lines), left)
	}
}

func TestThinKeepsEvidenceAndLimitsFaults(t *testing.T) {
	lines := []sliceLine{{SliceLine: harness.SliceLine{Nodes: nodes(1)}, pinned: true}}
	for range MaxSliceLines {
		lines = append(lines, sliceLine{score: 9}, sliceLine{SliceLine: harness.SliceLine{Nodes: nodes(2)}, score: 1})
	}
	lines, _ = thin(lines)
	pinned := lines[0].pinned
	if faults := slices.DeleteFunc(lines, func(l sliceLine) bool { return l.Nodes != nil }); !pinned ||
		len(faults) != maxFaults {
		t.Errorf("the evidence is kept: %v; %d faults are kept", pinned, len(faults))
	}
}

func TestRepeatedAttemptsAreShownOnce(t *testing.T) {
	n1, n2, c1, c2 := nodes(1), nodes(2), []sim.NodeID{sim.Client(1)}, []sim.NodeID{sim.Client(2)}
	lines := []sliceLine{
		{SliceLine: harness.SliceLine{Seq: 1, Text: "split 1"}, rank: RankPlot},
		{SliceLine: harness.SliceLine{Seq: 2, Nodes: n1, From: n2, What: "RequestVote t1", Text: "no"},
			rank: rankDecision},
		{SliceLine: harness.SliceLine{Seq: 3, Nodes: n2, From: n1, What: "RequestVote t12", Text: "no"},
			rank: rankDecision},
		{SliceLine: harness.SliceLine{Seq: 4, Nodes: n1, Text: "leads term 1"}, rank: RankTurn},
		{SliceLine: harness.SliceLine{Seq: 5, Nodes: n2, Text: "leads term 2"}, rank: RankTurn},
		{SliceLine: harness.SliceLine{Seq: 6, Nodes: n1, From: n2, What: "RequestVote t12", Text: "yes"},
			rank: rankDecision},
		{SliceLine: harness.SliceLine{Seq: 7, Nodes: n1, From: n2, What: "RequestVote t13", Text: "no"},
			rank: rankDecision},
		{SliceLine: harness.SliceLine{Seq: 8, Nodes: n2, Text: "leads term 3"}, rank: RankTurn},
		{SliceLine: harness.SliceLine{Seq: 9, Text: "split 2"}, rank: RankPlot},
		{SliceLine: harness.SliceLine{Seq: 10, Nodes: c1, Text: "calls get x"}, rank: rankAct},
		{SliceLine: harness.SliceLine{Seq: 11, Nodes: c2, Text: "calls get x"}, rank: rankAct},
		{SliceLine: harness.SliceLine{Seq: 12, Nodes: c1, Text: "calls get x"}, rank: rankAct},
	}
	want := []sliceLine{lines[0], lines[2], lines[3], lines[5], lines[6], lines[7], lines[8], lines[10], lines[11]}
	for i, times := range []int{0, 1, 1, 1, 2, 2, 0, 1, 2} {
		want[i].Times = times
	}
	want[4].Varied, want[5].Varied = true, true
	got := foldRepeats(lines, func(l sliceLine) bool { return l.rank < RankPlot })
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(sliceLine{})); diff != "" {
		t.Error(diff)
	}
	s := &harness.Slice{}
	for _, l := range got {
		s.Lines = append(s.Lines, l.SliceLine)
	}
	text := s.String()
	if !strings.Contains(text,
		"  n1  <- n2 RequestVote t13: no (at least 2 times since 0.000000s, with other numbers)\n") {
		t.Errorf("the slice does not show the number of repeats:\n%s", text)
	}
}

// nodes returns the IDs of the servers with these numbers.
func nodes(numbers ...int) (all []sim.NodeID) {
	for _, n := range numbers {
		all = append(all, sim.Server(n))
	}
	return all
}

func TestLongSlicesPutSimilarStepsOnOneLine(t *testing.T) {
	commit := func(p checker.Position) event {
		return event{Event: &fact{Node: 1, Kind: sim.Synced, Change: record.Change{Committed: record.Span{From: p,
			To: p}}},
			outcomes: didCommit}
	}
	timeout := func(n sim.NodeID, decision string) event {
		return event{Event: &fact{Node: n, Kind: sim.Timeout}, outcomes: didDecide, rank: rankDecision,
			Said: []string{decision}}
	}
	evidence := func(e event) event {
		e.pinned = true
		return e
	}
	fault := event{Event: &fact{}, rank: RankPlot, Said: []string{"crash n5"}}

	for _, test := range []struct {
		name   string
		events []event
		want   []string
	}{
		{"commits", []event{commit(1), commit(2), commit(3)},
			[]string{"n1 commits 3 (at least 3 times since 1.000000s, with other numbers)"}},
		{"commits around a fault", []event{commit(1), commit(2), fault, commit(3)},
			[]string{"n1 commits 2 (at least 2 times since 1.000000s, with other numbers)",
				"crash n5", "n1 commits 3"}},
		{"a commit as evidence", []event{commit(1), evidence(commit(2)), commit(3)},
			[]string{"n1 commits 1", "n1 commits 2", "n1 commits 3"}},
		{"timeouts", []event{timeout(3, "campaign"), timeout(1, "campaign"), timeout(2, "resign")},
			[]string{"n1 n3 campaign (2 steps within 1.001s)", "n2 resign"}},
		{"timeouts around a fault", []event{timeout(1, "campaign"), fault, timeout(2, "campaign")},
			[]string{"n1 campaign", "crash n5", "n2 campaign"}},
		{"a timeout as evidence", []event{timeout(1, "campaign"), evidence(timeout(2, "campaign"))},
			[]string{"n1 campaign", "n2 campaign"}},
		{"a repeated timeout", []event{timeout(1, "campaign"), timeout(1, "campaign"), timeout(2, "campaign")},
			[]string{"n1 campaign (at least 2 times since 1.000000s)", "n2 campaign"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			var lines []sliceLine
			for i, e := range test.events {
				e.Event = new(*e.Event)
				e.At = sim.Time(time.Duration(i+1) * time.Second)
				lines = append(lines, newLine([]*event{&e}))
			}
			lines = foldRepeats(lines, func(l sliceLine) bool { return l.rank == rankDecision })

			var got []string
			for _, l := range joinTimeouts(foldCommits(lines)) {
				got = append(got, strings.TrimSpace(l.Who()+" "+l.Words()+l.Extent()))
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Error(diff)
			}
		})
	}
}
