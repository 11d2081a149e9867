package zoo

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/explain"
	"schism/scenarios/internal/failure/shrink"
	"schism/sim"
)

func TestSliceTellsBothSidesOfASplit(t *testing.T) {
	c, err := scenarios.ReadCase(casesDir + "/raft-kv-canary-1.txtar")
	if err != nil {
		t.Fatal(err)
	}
	s := told(c, t)
	text := s.String()
	for _, want := range []string{
		"split leader+2 | rest: {n1 n2 n5} | {n3 n4}; ",
		"n5           hears from no leader -> campaign\n",
		"n1 n2 n3 n4  <- n5 RequestVote t1 last 0^0: its log is up to date -> grant\n",
		"leads term 1; appends 1\n",
		"n5           <- n2 AppendEntriesResponse t1 match 2: commits 2 (lease-revoke lease 201) with n1 n2\n",
		"n4           <- n3 RequestVote t2 last 1^1: its log is up to date -> grant\n",
		"leads term 2; appends 2; sends ",
		"; VIOLATION raft-leader-completeness\n",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the slice does not say %q:\n%s", want, text)
		}
	}
	for _, not := range []string{"Synced", "commit 1\n", "match 2: \n", "PreVoteResponse", "<- n5 AppendEntries t"} {
		if strings.Contains(text, not) {
			t.Errorf("the slice says %q:\n%s", not, text)
		}
	}
	if s.Left > 0 || s.Past >= s.Events {
		t.Errorf("%d lines are left out, %d of %d events are causes", s.Left, s.Past, s.Events)
	}
	if !strings.Contains(c.Story, text) || !strings.Contains(c.Story, "verdict INVALID") {
		t.Errorf("the story of the case is without its slice, or without the verdict:\n%s", c.Story)
	}
}

func TestSliceTellsWhoVotedBeforeASplit(t *testing.T) {
	c, err := scenarios.ReadCase(casesDir + "/zab-zk-canary-1.txtar")
	if err != nil {
		t.Fatal(err)
	}
	text := told(c, t).String()
	for _, want := range []string{
		"n1 n2 n3 n4  <- n5 Notification round 1 looking, n5 (epoch 0, 0:0): a better vote -> vote for n5\n",
		"n3           <- n4 Notification round 2 looking, n4 (epoch 1, 0:0): a better vote -> vote for n4\n",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the slice does not say %q:\n%s", want, text)
		}
	}
}

func TestWhatEndsARunIsAboutWhatWasCommittedLast(t *testing.T) {
	c, err := scenarios.ReadCase(casesDir + "/raft-kv-canary-1.txtar")
	if err != nil {
		t.Fatal(err)
	}
	r, trail, err := explain.Follow(c)
	if err != nil {
		t.Fatal(err)
	}
	roots := trail.Roots(r)
	if roots[r.Violation.Seq] != explain.RankPlot || roots[trail.FurthestAt] != explain.RankTurn ||
		trail.FurthestAt == 0 {
		t.Errorf("the roots of %v are %v, and event %d committed last", r.Violation, roots, trail.FurthestAt)
	}
}

func TestSlicesOfMutantsAreShort(t *testing.T) {
	short := 0
	for _, m := range failingMutants() {
		switch m.id { // the mutants whose failures shrink quickly
		case "E04", "E11", "C03", "X03", "D5", "B8":
			s := told(shrunken(t, m.scenario, m.seed, 300), t)
			if n := len(s.Lines) + s.Left; n == 0 || n > explain.MaxSliceLines {
				t.Errorf("%s: %d lines\n%s", m.name(), n, s)
			}
			short++
		}
	}
	if short < 6 {
		t.Errorf("%d mutants", short)
	}
}

func TestSlicesAreDeterministic(t *testing.T) {
	for _, name := range []string{"raft/kv/canary", "zab/zk/canary"} {
		c, err := harness.CaseOf(scenarios.Must(name), 1)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(told(c, t).String(), told(c, t).String()); diff != "" {
			t.Error(diff)
		}
	}
}

func TestCausesGoBefore(t *testing.T) {
	for _, name := range []string{"raft/kv/swarm", "zab/zk/swarm"} {
		r := harness.NewRunner(scenarios.Must(name))
		trail := explain.TrailOf(r)
		trail.Words.Marks = nil // the explanation then has all marks
		r.Run(5, harness.Options{Trace: trail})
		remote := 0
		for seq := range trail.Events {
			h := &trail.Events[seq]
			for _, cause := range append([]uint64{h.Before, h.SentBy}, h.Faults...) {
				if cause >= uint64(seq) && seq > 0 {
					t.Fatalf("%s: event %d is a cause of event %d", name, cause, seq)
				}
			}
			if from := trail.Happening(h.SentBy); from != nil && from.Node != h.Node {
				remote++
			}
		}
		if remote < 1000 {
			t.Errorf("%s: %d of %d events come from another node", name, remote, len(trail.Events))
		}
	}
}

func TestCleanCasesHaveNothingToExplain(t *testing.T) {
	c, err := harness.CaseOf(scenarios.Must("raft/kv/calm"), 1)
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := c.Explain(); !errors.Is(err, harness.ErrClean) {
		t.Errorf("the error is %v", err)
	}
}

func TestCasesWithoutAVerdictHaveNothingToExplain(t *testing.T) {
	c := harness.DrawCase(scenarios.Must("raft/kv/calm"), 1, sim.NewSeeded(1))
	c.Schedule, c.Workload = nil, harness.Workload{{"3600s put x 1.1"}, nil, nil, nil}
	_, _, err := c.Explain()
	if err == nil || errors.Is(err, harness.ErrClean) || !strings.Contains(err.Error(), "the run has no verdict") {
		t.Errorf("the error is %v", err)
	}
}

func TestSliceTellsOnceWhatWasTriedInVain(t *testing.T) {
	i := slices.IndexFunc(protocolMutants, func(m raftMutant) bool { return m.id == "E20" })
	m := &protocolMutants[i]
	s := told(shrunken(t, m.mutated(), m.seed, 100), t)
	often := regexp.MustCompile(`hears from no leader -> campaign.* \(at least \d+ times.*\)\n`)
	if text := s.String(); !often.MatchString(text) {
		t.Errorf("the slice tells of all campaigns:\n%s", text)
	}
}

func TestSliceTellsOfThePanicThatEndsARun(t *testing.T) {
	i := slices.IndexFunc(protocolMutants, func(m raftMutant) bool { return m.id == "R02" })
	c := shrunken(t, protocolMutants[i].mutated(), protocolMutants[i].seed, 100)
	s := told(c, t)
	if last := s.Lines[len(s.Lines)-1].Words(); !strings.HasPrefix(last, "<- n") ||
		!strings.HasSuffix(last, "VIOLATION panic:raft.(*Node).accept") {
		t.Errorf("the last line is %q", last)
	}
}

// shrunken returns the case of s with the given seed after it was shrunk, with the given number of runs at most.
func shrunken(t *testing.T, s *harness.Scenario, seed uint64, runs int) *harness.Case {
	t.Helper()
	c, err := harness.CaseOf(s, seed)
	if err != nil {
		t.Fatal(err)
	}
	small, err := shrink.Shrink(context.Background(), c, shrink.ShrinkOptions{Workers: 2, Runs: runs})
	if err != nil {
		t.Fatal(err)
	}
	return small.Case
}

// told returns the explanation of the violation of a case.
func told(c *harness.Case, t *testing.T) *harness.Slice {
	t.Helper()
	_, s, err := c.Explain()
	if err != nil {
		t.Fatal(err)
	}
	return s
}
