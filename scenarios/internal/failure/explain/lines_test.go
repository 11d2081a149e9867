package explain

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios/internal/observe/record"
	"schism/sim"
)

// wantLines fails unless linesOf distributes the events among these lines.
func wantLines(t *testing.T, events []*event, want ...string) {
	t.Helper()
	var got []string
	for _, l := range linesOf(events) {
		got = append(got, l.Who()+" | "+l.Words())
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestServersWithTheSameInputAndOutcomeShareALine(t *testing.T) {
	n1 := sim.Server(1)
	n2 := sim.Server(2)
	n3 := sim.Server(3)
	c1 := sim.Client(1)
	c2 := sim.Client(2)
	grants := []string{"its log is up to date -> grant"}
	wantLines(t, []*event{
		{Event: &fact{Node: n2, From: n1, SentBy: 1}, input: "RequestVote t1", outcomes: didTurn,
			Said: grants},
		{Event: &fact{Node: c1, From: n1, SentBy: 1}, Said: []string{"get x -> 1"}},
		{Event: &fact{Node: n3, From: n1, SentBy: 1}, input: "RequestVote t1", outcomes: didTurn,
			Said: grants},
		{Event: &fact{Node: n2, From: n3, SentBy: 2}, input: "RequestVote t1", outcomes: didTurn,
			Said: grants},
		{Event: &fact{Node: c1}, Said: []string{"calls get x"}},
		{Event: &fact{Node: c2}, Said: []string{"calls get x"}},
	}, "n2 n3 | <- n1 RequestVote t1: its log is up to date -> grant", "c1 | <- n1: get x -> 1",
		"n2 | <- n3 RequestVote t1: its log is up to date -> grant", "c1 | calls get x", "c2 | calls get x")
}

func TestEqualDecisionsShareALineUntilATurningPoint(t *testing.T) {
	n1 := sim.Server(1)
	n2 := sim.Server(2)
	n3 := sim.Server(3)
	votes := func(n, from sim.NodeID, by uint64) *event {
		return &event{Event: &fact{Seq: 100*by + uint64(n), Node: n, From: from, SentBy: by},
			input: "vote n3", outcomes: didDecide, rank: rankDecision, reasons: "a better vote",
			Said: []string{"a better vote -> vote for n3"}}
	}
	wantLines(t, []*event{
		votes(n1, n3, 1), votes(n2, n3, 2), votes(n2, n1, 2),
		{Event: &fact{Node: n3}, outcomes: didTurn, rank: RankTurn, Said: []string{"leads"}},
		votes(n1, n3, 3),
		{Event: &fact{Node: n1, At: 1}, Said: []string{"closes"}},
		votes(n1, n3, 3), votes(n2, n3, 3),
	}, "n1 n2 | <- n3 vote n3: a better vote -> vote for n3", "n2 | <- n1 vote n3: a better vote -> vote for n3",
		"n3 | leads",
		"n1 | <- n3 vote n3: a better vote -> vote for n3", "n1 | closes",
		"n1 n2 | <- n3 vote n3: a better vote -> vote for n3")
}

func TestNoLineShowsAnEffectBeforeItsCause(t *testing.T) {
	n1 := sim.Server(1)
	n2 := sim.Server(2)
	n3 := sim.Server(3)
	refuses := func(seq, by uint64, n sim.NodeID) *event {
		return &event{Event: &fact{Seq: seq, Node: n, From: n3, SentBy: by}, input: "PreVote",
			outcomes: didDecide, rank: rankDecision, reasons: "too early",
			Said: []string{"too early -> refuse"}}
	}
	wantLines(t, []*event{
		refuses(2, 1, n1),
		{Event: &fact{Seq: 3, Node: n3}, outcomes: didDecide, rank: rankDecision,
			Said: []string{"hears nobody -> campaign"}},
		refuses(4, 3, n2),
		{Event: &fact{Seq: 5, At: 1}, Said: []string{"crash n1"}, rank: RankPlot},
		{Event: &fact{Seq: 6, Node: n1, At: 2}, outcomes: didTurn, rank: RankTurn,
			Said: []string{"loses 2"}},
		{Event: &fact{Seq: 7, At: 3}, Said: []string{"crash n2"}, rank: RankPlot},
		{Event: &fact{Seq: 8, Node: n2, At: 4}, outcomes: didTurn, rank: RankTurn,
			Said: []string{"loses 2"}},
		{Event: &fact{Seq: 9, Node: n2, At: 5, Change: record.Change{Committed: record.Span{From: 2, To: 2}}},
			outcomes: didCommit, rank: rankStep},
	}, "n1 | <- n3 PreVote: too early -> refuse", "n3 | hears nobody -> campaign",
		"n2 | <- n3 PreVote: too early -> refuse", " | crash n1", "n1 | loses 2", " | crash n2", "n2 | loses 2",
		"n2 | commits 2")
}

func TestNoStepMovesAcrossAFault(t *testing.T) {
	accepts := func(seq uint64, n sim.NodeID) *event {
		return &event{Event: &fact{Seq: seq, Node: n, From: sim.Server(1), SentBy: 1}, input: "Accept",
			Said: []string{"writes"}}
	}
	wantLines(t, []*event{
		accepts(2, sim.Server(1)),
		{Event: &fact{Seq: 3, At: 1}, Said: []string{"restart n2"}, rank: RankPlot},
		accepts(4, sim.Server(2)),
		accepts(5, sim.Server(3)),
	}, "n1 | <- n1 Accept: writes", " | restart n2", "n2 n3 | <- n1 Accept: writes")
}

func TestFurtherStepsWithoutInputJoinTheLine(t *testing.T) {
	n1 := sim.Server(1)
	n2 := sim.Server(2)
	c1 := sim.Client(1)
	said := []string{"leads"}
	wantLines(t, []*event{
		{Event: &fact{Node: n1, From: n2, SentBy: 1, At: 5, Change: record.Change{Committed: record.Span{From: 1,
			To: 2}}},
			input: "Ack", holders: nodes(2)},
		{Event: &fact{Node: n1, At: 5}, Said: said, violation: "split-brain"},
		{Event: &fact{Node: n1, From: n2, SentBy: 2, At: 5}, input: "Ack", Said: said},
		{Event: &fact{Node: n1, At: 6}, Said: said},
		{Event: &fact{Node: n2, At: 6}, Said: said},
		{Event: &fact{At: 6}, Said: []string{"heal"}},
		{Event: &fact{At: 6}, Said: []string{"cut"}},
		{Event: &fact{Node: n1, At: 7}, Said: said},
		{Event: &fact{Node: c1, At: 8, From: n1, SentBy: 3}, Said: []string{"get x -> 1"}},
		{Event: &fact{Node: c1, At: 8}, Said: []string{"calls get y"}},
		{Event: &fact{Node: c1, At: 8, From: n1, SentBy: 4}, Said: []string{"get y -> 1"}},
		{Event: &fact{Node: n1, At: 9, From: c1, Change: record.Change{Appended: record.Span{From: 3, To: 3}}},
			input: "put x", outcomes: didAppend},
		{Event: &fact{Node: n1, At: 10, Change: record.Change{Committed: record.Span{From: 3, To: 3}}},
			outcomes: didCommit},
		{Event: &fact{Node: n2, At: 11, Change: record.Change{Committed: record.Span{From: 4, To: 4}}},
			outcomes: didCommit},
	}, "n1 | <- n2 Ack: commits 1…2 with n2; leads; VIOLATION split-brain", "n1 | <- n2 Ack: leads", "n1 n2 | leads",
		" | heal", " | cut", "n1 | leads", "c1 | <- n1: get x -> 1; calls get y", "c1 | <- n1: get y -> 1",
		"n1 | <- c1 put x: appends 3; commits 3", "n2 | commits 4")
}
