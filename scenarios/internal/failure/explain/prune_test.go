package explain

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios/internal/observe/record"
	"schism/sim"
)

// wantShown fails unless, of the events, numbered from 1, exactly those with the wanted numbers are shown.
func wantShown(t *testing.T, all []event, want ...uint64) {
	t.Helper()
	trace := newCausalTrace(words{})
	trace.Events = append(trace.Events, all...)
	var kept []*event
	for seq := range trace.Events[1:] {
		e := &trace.Events[seq+1]
		e.Event = new(*e.Event)
		e.Seq = uint64(seq + 1)
		for m := didRedirect; m <= didViolate; m <<= 1 {
			if e.outcomes&m != 0 {
				e.rank = max(e.rank, m.rank())
			}
		}
		kept = append(kept, e)
	}
	var shown []uint64
	for _, e := range trace.prune(kept) {
		shown = append(shown, e.Seq)
	}
	if diff := cmp.Diff(want, shown); diff != "" {
		t.Error(diff)
	}
}

func TestRepeatedDecisionsAreShownOnce(t *testing.T) {
	n1, n2 := sim.Server(1), sim.Server(2)
	wantShown(t, []event{
		{Event: &fact{Node: n1}, outcomes: didDecide, reasons: "a better vote"},
		{Event: &fact{Node: n2}, outcomes: didDecide, reasons: "a better vote"},
		{Event: &fact{Node: n1}, outcomes: didDecide, reasons: "a better vote"},
		{Event: &fact{Node: n1}, outcomes: didTurn},
		{Event: &fact{Node: n1}, outcomes: didDecide, reasons: "a better vote"},
		{Event: &fact{Node: n1}, outcomes: didDecide, reasons: "nobody answers"},
		{Event: &fact{Node: n1}, outcomes: didDecide, reasons: "a better vote"},
		{Event: &fact{Node: n1}, outcomes: didDecide, reasons: "nobody answers"},
		{Event: &fact{Node: n1, Wrote: true}},
		{Event: &fact{Node: n1}, outcomes: didDecide, reasons: "nobody answers"},
	}, 2, 3, 4, 7, 8, 10)
}

func TestADecisionIsImpliedByTheArrivalOfItsQuestion(t *testing.T) {
	n1, n2, n3 := sim.Server(1), sim.Server(2), sim.Server(3)
	wantShown(t, []event{
		{Event: &fact{Node: n1}, outcomes: didDecide, reasons: "hears from no leader"}, // 1: has no input
		{Event: &fact{Node: n2, From: n1, SentBy: 1}, input: "PreVote", outcomes: didDecide,
			reasons: "too early"}, // 2
		{Event: &fact{Node: n1, From: n2, SentBy: 2, IsAnswer: true}, input: "Refused",
			outcomes: didDecide, reasons: "a quorum"},
		{Event: &fact{Node: n3, From: n1, SentBy: 3}, input: "RequestVote", outcomes: didTurn}, // 4: implies 3
		{Event: &fact{Node: n1, From: n3, SentBy: 4}, input: "Granted", outcomes: didDecide,
			reasons: "a majority"}, // 5: no effect
	}, 1, 2, 4, 5)
}

func TestADecisionIsImpliedByAnAnswerWithItsReason(t *testing.T) {
	n1, n2 := sim.Server(1), sim.Server(2)
	wantShown(t, []event{
		{Event: &fact{Node: n2, From: n1}, input: "AppendEntries", outcomes: didDecide,
			reasons: "no match\n"},
		{Event: &fact{Node: n1, From: n2, SentBy: 1, IsAnswer: true}, input: "Response no match at 3",
			outcomes: didTurn},
		{Event: &fact{Node: n2, From: n1}, input: "PreVote", outcomes: didDecide,
			reasons: "its log is behind\n"},
		{Event: &fact{Node: n1, From: n2, SentBy: 3, IsAnswer: true}, input: "Response refused",
			outcomes: didTurn},
	}, 2, 3, 4)
}

func TestAnAdoptedDecisionDoesNotImplyTheOriginal(t *testing.T) {
	n1, n2, n3 := sim.Server(1), sim.Server(2), sim.Server(3)
	wantShown(t, []event{
		{Event: &fact{Node: n1, From: n3}, input: "vote for n3", outcomes: didDecide,
			reasons: "a better vote"},
		{Event: &fact{Node: n2, From: n1, SentBy: 1}, input: "vote for n3", outcomes: didDecide,
			reasons: "a better vote"},
	}, 1, 2)
}

func TestACallIsImpliedByItsReturn(t *testing.T) {
	c1, c2 := sim.Client(1), sim.Client(2)
	wantShown(t, []event{
		{Event: &fact{Node: c1}, outcomes: didCall},
		{Event: &fact{Node: c2}, outcomes: didCall},
		{Event: &fact{Node: c1}, outcomes: didRedirect, reasons: "refused"},
		{Event: &fact{Node: c1}, outcomes: didRedirect, reasons: "nobody answers"},
		{Event: &fact{Node: c1}, outcomes: didCall | didReturn},
		{Event: &fact{Node: c1}, outcomes: didReturn},
		{Event: &fact{Node: c1}, outcomes: didCall, rank: RankPlot},
		{Event: &fact{Node: c1}, outcomes: didReturn, rank: RankPlot},
		{Event: &fact{Node: c1}, outcomes: didCall},
	}, 2, 4, 5, 6, 7, 8, 9)
}

func TestARefusalIsShownIfTheClientDoesNothingLater(t *testing.T) {
	n1, n2, c1, c2 := sim.Server(1), sim.Server(2), sim.Client(1), sim.Client(2)
	wantShown(t, []event{
		{Event: &fact{Node: n1, From: c1}, input: "Request", outcomes: didRedirect,
			reasons: "not the leader"},
		{Event: &fact{Node: n1, From: c2}, input: "Request", outcomes: didRedirect,
			reasons: "no leader at all"},
		{Event: &fact{Node: c1, From: n1}, outcomes: didRedirect, reasons: "refused"},
		{Event: &fact{Node: c1, From: n2}, outcomes: didRedirect, reasons: "refused"},
		{Event: &fact{Node: n2, From: c1, SentBy: 4}, input: "Request", outcomes: didAppend},
		{Event: &fact{Node: c1, From: n2}, outcomes: didReturn},
	}, 2, 5, 6)
}

func TestOnlyTheLastLearnedCommitIsShown(t *testing.T) {
	n1, n2 := sim.Server(1), sim.Server(2)
	wantShown(t, []event{
		{Event: &fact{Node: n1}, outcomes: didLearn},
		{Event: &fact{Node: n2}, outcomes: didLearn},
		{Event: &fact{Node: n1}, outcomes: didAppend | didLearn},
		{Event: &fact{Node: n1}, outcomes: didLearn},
		{Event: &fact{Node: n1}, outcomes: didLearn},
		{Event: &fact{Node: n2}, outcomes: didCommit},
	}, 3, 5, 6)
}

func TestAnAppendIsImpliedByACommitWithItsServer(t *testing.T) {
	n1, n2, n3, c1 := sim.Server(1), sim.Server(2), sim.Server(3), sim.Client(1)
	wantShown(t, []event{
		{Event: &fact{Node: n1, From: c1, Change: record.Change{Appended: record.Span{From: 1, To: 1}}},
			input: "Request 1", outcomes: didAppend}, // 1: names entry 1
		{Event: &fact{Node: n1, Change: record.Change{Appended: record.Span{From: 2, To: 2}}},
			outcomes: didAppend},
		{Event: &fact{Node: n2, From: n1, Change: record.Change{Appended: record.Span{From: 1, To: 2}}},
			outcomes: didAppend}, // 3: lost before the commit
		{Event: &fact{Node: n2, From: n1}, outcomes: didTurn}, // 4
		{Event: &fact{Node: n2, From: n1, Change: record.Change{Appended: record.Span{From: 2, To: 2}}},
			outcomes: didAppend | didLearn}, // 5
		{Event: &fact{Node: n2, From: n1, Change: record.Change{Appended: record.Span{From: 3, To: 3}}},
			outcomes: didAppend}, // 6: never committed
		{Event: &fact{Node: n3, From: n1, Change: record.Change{Appended: record.Span{From: 1, To: 2}}},
			outcomes: didAppend}, // 7: not among the holders
		{Event: &fact{Node: n1, Change: record.Change{Committed: record.Span{From: 1, To: 2}}},
			outcomes: didTurn | didCommit, holders: []sim.NodeID{n2}},
	}, 1, 3, 4, 6, 7, 8)
}

func TestConsecutiveCommitsAreMerged(t *testing.T) {
	n1, n2 := sim.Server(1), sim.Server(2)
	trace := newCausalTrace(words{})
	shown := trace.prune([]*event{
		{Event: &fact{Node: n1, Change: record.Change{Committed: record.Span{From: 1, To: 1}}},
			outcomes: didCommit, rank: rankStep},
		{Event: &fact{Node: n1, Change: record.Change{Committed: record.Span{From: 2, To: 3}}},
			outcomes: didCommit, rank: rankStep, holders: nodes(2, 3)},
		{Event: &fact{Node: n2}, outcomes: didTurn, rank: RankTurn},
		{Event: &fact{Node: n1, Change: record.Change{Committed: record.Span{From: 4, To: 4}}},
			outcomes: didCommit, rank: rankStep, holders: nodes(2)},
		{Event: &fact{Node: n2, Change: record.Change{Committed: record.Span{From: 5, To: 5}}},
			outcomes: didCommit, rank: rankStep, holders: nodes(1)},
	})
	var texts []string
	for _, e := range shown {
		texts = append(texts, e.outcomeText())
	}
	want := []string{"commits 1…3 with n2 n3", "", "commits 4 with n2", "commits 5 with n1"}
	if diff := cmp.Diff(want, texts); diff != "" {
		t.Error(diff)
	}
}

func TestAppendsAfterEqualInputsAreMerged(t *testing.T) {
	n1, c1, c2 := sim.Server(1), sim.Client(1), sim.Client(2)
	lines := linesOf(newCausalTrace(words{}).prune([]*event{
		{Event: &fact{Node: n1, From: c2, Change: record.Change{Appended: record.Span{From: 1, To: 1}}},
			input: "open", outcomes: didAppend, rank: rankStep},
		{Event: &fact{Node: n1, From: c1, Change: record.Change{Appended: record.Span{From: 2, To: 2}}},
			input: "open", outcomes: didAppend, rank: rankStep},
		{Event: &fact{Node: n1, From: c1, Change: record.Change{Appended: record.Span{From: 3, To: 3}}},
			input: "put", outcomes: didAppend, rank: rankStep},
	}))
	var texts []string
	for i := range lines {
		texts = append(texts, lines[i].Words())
	}
	if diff := cmp.Diff([]string{"<- c1 c2 open: appends 1…2", "<- c1 put: appends 3"}, texts); diff != "" {
		t.Error(diff)
	}
}

// TestTheStepThatAnsweredTheViolatingOperationIsShown: n1 only decides and answers the client. If the violation is not
// about this answer, its arrival implies the decision.
func TestTheStepThatAnsweredTheViolatingOperationIsShown(t *testing.T) {
	n1, n2, c1 := sim.Server(1), sim.Server(2), sim.Client(1)
	all := []event{
		{Event: &fact{Node: n2, From: n1}, outcomes: didDecide, reasons: "a quorum has answered"}, // 1
		{Event: &fact{Node: n1, From: n2, SentBy: 1}, input: "ReadIndexResp", outcomes: didDecide,
			reasons: "confirmed"}, // 2
		{Event: &fact{Node: c1, From: n1, SentBy: 2}, input: "Response", outcomes: didReturn,
			Said: []string{"get x -> 1"}}, // 3
	}
	wantShown(t, all, 1, 3)
	trace := newCausalTrace(words{})
	trace.Events = append(trace.Events, all...)
	trace.showServers(map[uint64]rank{3: RankPlot})
	wantShown(t, trace.Events[1:], 1, 2, 3)
}
