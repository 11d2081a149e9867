package checker

import (
	"errors"
	"strings"
	"testing"

	"schism/sim"
)

// quorumStage is a stage that [SplitBrain.Conformance] also observes.
type quorumStage struct {
	*stage
	rules sim.Observer
	// sender is the sender of the next event, or 0.
	sender sim.NodeID
	// broken is the ID of the first violation of the rules.
	broken string
	// detail is its text.
	detail string
}

func (st *quorumStage) check(step *sim.StepInfo) {
	step.Machine = &actor{} // The rules skip the steps of nodes that are down.
	step.Event.From = st.sender
	st.sender = 0

	var found *sim.Violation
	if errors.As(st.rules.Observe(sim.View{}, step), &found) && st.broken == "" {
		st.broken = found.ID
		st.detail = found.Error()
	}
}

// elect makes n2 the leader of reign 2 with the votes of the given servers.
func (st *quorumStage) elect(voters ...int) {
	st.votes(vote{2, sim.Server(2)}, voters...)
	st.leads(2, 2)
}

func (st *quorumStage) deliver(from, to int) {
	st.sender = sim.Server(from)
	st.step(to, false)
}

// quorumStories continue calm. id is empty if a story breaks no rule.
var quorumStories = []struct {
	id, name string
	story    func(st *quorumStage)
}{
	{"", "three votes of five", func(st *quorumStage) { st.elect(2, 3, 4) }},
	{electedWithoutQuorum, "two votes of five", func(st *quorumStage) { st.elect(2, 3) }},
	{"", "the leader lacks an uncommitted entry", func(st *quorumStage) {
		st.write(3, entries(1, 1, 1), 1, 5)
		st.elect(2, 3, 4)
	}},
	{leaderIncomplete, "the leader lacks a committed entry", func(st *quorumStage) {
		st.write(3, entries(1, 1, 1), 1, 4, 5)
		st.commit(3, 1)
		st.elect(2, 3, 4)
	}},
	{"", "a chain of two servers confirms a reply", func(st *quorumStage) {
		st.elect(2, 3, 4)
		st.call(1)
		st.deliver(4, 3)
		st.deliver(3, 2)
		st.ack(1, 2, 2)
	}},
	{servedWithoutQuorum, "one confirmation precedes the call", func(st *quorumStage) {
		st.elect(2, 3, 4)
		st.deliver(4, 3)
		st.call(1)
		st.deliver(3, 2)
		st.ack(1, 2, 2)
	}},
}

func TestConformanceComparesWithTheDeclaredQuorums(t *testing.T) {
	confirmedBy := func(followers ...int) func(*quorumStage) {
		return func(st *quorumStage) {
			st.elect(2, 3, 4, 5)
			st.call(1)
			for _, from := range followers {
				st.deliver(from, 2)
			}
			st.ack(1, 2, 2)
		}
	}
	for _, test := range []struct {
		name             string
		election, commit int
		story            func(*quorumStage)
		id               string
	}{
		{"four votes of four", 4, 2, func(st *quorumStage) { st.elect(2, 3, 4, 5) }, ""},
		{"three votes of four", 4, 4, func(st *quorumStage) { st.elect(2, 3, 4) }, electedWithoutQuorum},
		{"votes need not overlap a commit quorum", 2, 2, func(st *quorumStage) { st.elect(2, 3) }, ""},
		{"two confirmations of two", 4, 2, confirmedBy(3), ""},
		{"one confirmation of two", 4, 2, confirmedBy(), servedWithoutQuorum},
		{"three confirmations of four", 4, 4, confirmedBy(3, 4), servedWithoutQuorum},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := NewSplitBrain(asReplica, asReply)
			s.StartWith(Quorums{Servers: 5, Election: test.election, Commit: test.commit})
			st := &quorumStage{stage: newStage(t, s), rules: s.Conformance()}
			st.after = st.check
			calm(st.stage)

			test.story(st)
			if st.found != nil || st.broken != test.id {
				t.Errorf("got %q and %v, want only %q", st.broken, st.found, test.id)
			}
		})
	}
}

func TestIncompleteLeaderIsShownWithItsFirstMissingEntry(t *testing.T) {
	s := NewSplitBrain(asReplica, asReply)
	st := &quorumStage{stage: newStage(t, s), rules: s.Conformance()}
	st.after = st.check
	calm(st.stage)

	st.write(3, entries(1, 1, 1, 1), 1, 4, 5)
	st.commit(4, 1)
	st.elect(2, 3, 4)
	if !strings.Contains(st.detail, "without entry 3,") {
		t.Errorf("n2 lacks the entries 3 and 4, but the violation is %q", st.detail)
	}
}

func TestConformanceNamesTheBrokenRule(t *testing.T) {
	for _, test := range quorumStories {
		t.Run(test.name, func(t *testing.T) {
			s := NewSplitBrain(asReplica, asReply)
			st := &quorumStage{stage: newStage(t, s), rules: s.Conformance()}
			st.after = st.check
			calm(st.stage)

			test.story(st)
			if st.found != nil {
				t.Errorf("SplitBrain itself reports %v", st.found)
			}
			if st.broken != test.id {
				t.Errorf("got %q, want %q", st.broken, test.id)
			}
		})
	}
}
