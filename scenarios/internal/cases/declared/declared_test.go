package declared

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"schism/checker"
	"schism/nemesis"
)

// start reads the lines of a state without their first words, and applies the rules with majorities.
func start(text string, servers int, onZAB bool) (*Start, error) {
	lines, err := nemesis.ParseSchedule("0s state " + strings.ReplaceAll(text, "; ", "\n0s state "))
	if err != nil {
		return nil, err
	}
	state, err := Parse(Lines(lines), servers)
	if err != nil {
		return nil, err
	}
	majority := func(s checker.ServerSet) bool { return 2*s.Len() > servers }
	if onZAB {
		return state.ZAB(majority)
	}
	return state.Raft(majority, majority)
}

func TestOmissionsAreFilledIn(t *testing.T) {
	tests := []struct {
		name, state string
		onZAB       bool
		want        []string
	}{
		{"the highest term, and its votes", "n1 log 1 2:x=1; n2 LOG 1 2 Commit 2 snapshot 1", false, []string{
			"n1 starts with the log 1 2:x=1, in term 2, having voted for n1",
			"n2 starts with the log 1 2:x=1, committed up to entry 2, with a snapshot up to entry 1, in term 2, " +
				"having voted for n1",
			"n3 starts with an empty log, in term 2, having voted for n1"}},
		{"the next term", "n1 n2 log 1x7; n3 log 2", false, []string{
			"n1 and n2 start with the log 1x7, in term 3, not having voted",
			"n3 starts with the log 2, in term 3, not having voted"}},
		{"epochs", "n1 log 1 1 1; n2 n3 log 1 1 2", true, []string{
			"n1 starts with the log 1 1 1, in epoch 1, having accepted epoch 2",
			"n2 and n3 start with the log 1 1 2, in epoch 2, having accepted epoch 2"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s, err := start(tt.state, 3, tt.onZAB)
			if diff := cmp.Diff(tt.want, s.Sentences()); err != nil || diff != "" {
				t.Error(err, diff)
			}
		})
	}
}

func TestIllegalStatesNameTheirRuleAndEntries(t *testing.T) {
	tests := []struct {
		state    string
		onZAB    bool
		rule     Rule
		evidence string
	}{
		{"n1 log 2 1", false, Order, "entry 2 of n1 is from term 1, and follows one from term 2"},
		{"n1 term 1 log 1 2", false, Order, "n1 is in term 1, but its entry 2 is from term 2"},
		{"n1 log 1 3; n2 log 2 3", false, LogMatching, "the entries of term 3 follow [2] on n2, but [1] on n1"},
		{"n1 log 1 2; n2 log 1 1 2", true, LogMatching, "the entries of epoch 2 follow [1] on n1, but [1 1] on n2"},
		{"n1 log 1:x=1; n2 log 1:x=2", false, LogMatching, `writes "x=2" on n2, but "x=1"`},
		{"n1 term 3 vote n2; n2 term 2", false, OneVote, "n1 has voted for n2 in term 3"},
		{"n1 n2 term 2 log 1; n3 log 2", false, Election, "entry 1 of n3 is from term 2"},
		{"n1 log 1; n2 n3 term 0", false, Election, "the votes of n1;"},
		{"n1 log 1 1 commit 2; n2 log 1", false, Completeness, "entry 2, from term 1, which is only on n1"},
		{"n1 n2 log 1 2 commit 2; n3 log 1 3", false, Completeness, "a later term has reached n3 without it"},
		{"n1 log 1 2 vote n2; n2 log 1 2 vote n1", false, OneVote, "for n2 in term 2"},
		{"n1 log 1 term 5 vote n2", false, OneVote, "each omitted term is 1"},
		{"n1 accepted 1 epoch 2", true, Order, "has accepted only epoch 1"},
		{"n1 epoch 2; n2 n3 accepted 1", true, Discovery, "accepted only by n1"},
		{"n1 log 1 2; n2 n3 epoch 1 log 1", true, Synchronization, "current only on n1"},
		{"n1 n2 log 1 2; n3 epoch 2 log 1 1", true, Synchronization, "not that of n3"},
		{"n1 log 1 1 commit 2; n2 log 1", true, Completeness, "no quorum: n1"},
	}
	for _, tt := range tests {
		t.Run(tt.state, func(t *testing.T) {
			_, err := start(tt.state, 3, tt.onZAB)
			e, ok := errors.AsType[*Illegal](err)
			if !ok || e.Rule != tt.rule || !strings.Contains(e.Evidence, tt.evidence) || lessons[e.Rule] == "" {
				t.Error(err)
			}
		})
	}
}

// In Figure 8(e), the entry of term 4 has reached a majority, which commits the entry of term 2 too.
func TestLaterEntryOnAQuorumProtectsACommit(t *testing.T) {
	if _, err := start("n1 log 1 2 4 commit 2; n2 n3 log 1 2 4; n4 log 1; n5 log 1 3", 5, false); err != nil {
		t.Error(err)
	}
}

func TestMistakesInTheNotation(t *testing.T) {
	tests := []struct {
		state string
		onZAB bool
		want  string
	}{
		{"n1", false, "is missing"},
		{"leader log 1", false, "no server has a role"},
		{"n4 log 1", false, "only the run's 3 servers"},
		{"c1 log 1", false, "c1"},
		{"all log 1; n2 log 1", false, "n2 has two states"},
		{"n1 1 2", false, `want log, term, vote, epoch, accepted, commit or snapshot, not "1"`},
		{"n1 log 1 log 2", false, "a second time"},
		{"n1 log 0", false, "want a term from 1"},
		{"n1 log 1:x", false, "2:x=1 with a write"},
		{"n1 log 1x0", false, "2x30"},
		{"n1 log 1 1x1000", false, "limit of 1000 entries"},
		{"n1 log 1x99999999999", false, "limit of 1000 entries"},
		{"n1 log 1:x=" + strings.Repeat("v", 999), false, "limit of 1000 bytes"},
		{"n1 term 100001", false, "from 0 to 100000"},
		{"n1 term 1 2", false, "want one number"},
		{"n1 vote c1", false, "want one of the 3 servers"},
		{"n1 log 1 commit 2", false, "the log has only 1"},
		{"all log 1 1 commit 1 snapshot 2", false, "only 1 are committed"},
		{"n1 accepted 1", false, "only a state of ZAB"},
		{"n1 log 1 accepted 12; n2 n3 log 1", true, "at most 10 ahead"},
		{"n1 vote n1", true, "has no vote"},
		{"n1 log 1:x=1", true, "no writes"},
	}
	for _, tt := range tests {
		t.Run(tt.want, func(t *testing.T) {
			if _, err := start(tt.state, 3, tt.onZAB); err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("%.40s: %v", tt.state, err)
			}
		})
	}
}

func TestLogsPrintAndParseBack(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		words := rapid.SliceOf(rapid.StringMatching(`[1-3](x[1-9])?(:[xy]=[a:=x])?`)).Draw(t, "words")
		log, err := parseLog(words)
		again, _ := parseLog(strings.Fields(log.String()))
		if diff := cmp.Diff(log, again); err != nil || diff != "" {
			t.Fatal(err, diff)
		}
	})
}

// No text makes the rules panic, and an accepted state has no omission left.
func FuzzState(f *testing.F) {
	f.Add("n1 log 1 2:x=2 4; n2 log 1 2 commit 1 vote n1; n3 term 5 log 1 3x2", false)
	f.Add("n1 log 1 1 1 accepted 4; n2 n3 epoch 2 log 1 1 2 snapshot 2", true)
	f.Fuzz(func(t *testing.T, text string, onZAB bool) {
		s, err := start(text, 3, onZAB)
		if err != nil {
			return
		}
		for _, v := range s.State {
			if v.Term == Unset || onZAB && v.Accepted == Unset || !onZAB && v.Vote == Unset {
				t.Errorf("%+v", v)
			}
		}
	})
}
