package raftrules

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// After founded, n1 leads term 1, and all servers have entry 1. After ahead, n1 and n2 also have entry 2.
const (
	founded = "1 wins 1 0^0; 1>2 append 1 0^0 +1 yes; 1>3 append 1 0^0 +1 yes;"
	ahead   = founded + "1>2 append 1 1^1 +1 yes;"
)

var breaches = []struct{ rule, script, text string }{
	{OneVote, "1>2 vote 4 0^0 yes; 2 restarts; 3>2 vote 4 0^0 yes", "n2 voted for both n1 and n3 in term 4"},
	{OneVote, "2>1 vote 4 0^0 yes; 3>2 vote 4 0^0 yes; 2>1 append 4 0^0",
		"n2 voted for n3 in term 4, in which it was a candidate itself and led"},
	{OneVote, founded + "3>1 vote 1 1^1 yes", "n1 voted for n3 in term 1, in which it was a candidate itself and led"},
	{OneVote, "1>2 vote 4 0^0 yes; 2 restarts; 2>3 vote 4 0^0",
		"n2 voted for n1 in term 4, and then became a candidate in that term"},
	{OneVote, "3>2 prevote 5 0^0 yes; 2>1 prevote 5 0^0 yes; 2>1 vote 5 0^0; 3>2 vote 5 0^0 yes; 2>1 append 5 0^0",
		"n2 voted for n3 in term 5, in which it was a candidate itself and led"},
	{OneLeader, founded + "2>3 append 1 1^1", "both n1 and n2 acted as the leader of term 1"},
	{Elected, founded + "2>3 vote 2 1^1 yes lost; 2>1 prevote 2 1^1 yes; 2>3 append 2 1^1",
		"n2 acted as the leader of term 2 with the votes of 1 of 3 servers"},
	{OlderTerm, founded + "2>3 vote 2 1^1 yes; 3 restarts; 1>3 append 1 1^1 yes",
		"n3 accepted n1's AppendEntries of term 1 after it had been in term 2"},
	{OlderTerm, founded + "2>3 vote 2 1^1 yes; 1>3 append 1 1^1 +1 yes@2",
		"n3 accepted n1's AppendEntries of term 1 after it had been in term 2"},
	{VoteUpToDate, ahead + "3>2 vote 2 1^1 yes",
		"n2 had entry 2 of term 1, but voted in term 2 for n3, whose log ended with entry 1 of term 1"},
	{VoteUpToDate, ahead + "1>2 append 1 2^1 c2; 3>1 vote 2 1^1 yes",
		"n1 had entry 2 of term 1, but voted in term 2 for n3, whose log ended with entry 1 of term 1"},
	{KeepsEntries, ahead + "1 wins 2 2^1; 1>2 append 2 2^1; 2 restarts; 2>3 vote 3 0^0",
		"n2 acknowledged entry 2 of term 1, but its log as a candidate of term 3 was empty"},
	{KeepsEntries, ahead + "2 restarts; 2>3 prevote 2 1^1",
		"n2 acknowledged entry 2 of term 1, but its log as a candidate of term 2 ended with entry 1 of term 1"},
	{PreviousEntry, ahead + "1>3 append 1 2^1 +1 yes",
		"n3 accepted entries after entry 2 of term 1, which never reached it"},
	{LogMatching, ahead + "2 wins 2 2^1; 2>3 append 2 1^1 +1b",
		"n2 sent entry 2 of term 1 with other content than n1 had sent before"},
	{LogMatching, founded + "2 wins 2 1^1; 2>1 append 2 1^1 +2 +2; 1 wins 3 3^2; 1>3 append 3 2^1 +2",
		"n1 sent entry 3 of term 2 after an entry of term 1, but n2 had sent it after one of term 2"},
	{LeaderAppendsOnly, ahead + "2 wins 2 2^1; 2>3 append 2 2^1 no; 2>3 append 2 1^1 +2",
		"as the leader of term 2, n2 gave entry 2 first the term 1, and then the term 2"},
	{CommitMajority, founded + "1>2 append 1 1^1 +1 no; 1>3 append 1 1^1 +1 yes lost; 1>2 append 1 1^1 c2",
		"n1 declared entry 2 committed in term 1, when the replies showed it on 1 of 3 servers"},
	{CommitMajority, founded + "1>2 append 1 1^1 +1 no; 1 wins 2 2^1; 1>3 append 2 2^1 c2",
		"n1 declared entry 2 committed in term 2, when the replies showed it on 1 of 3 servers"},
	{CommitMajority, founded + "1 wins 2 2^1; 1>2 append 2 1^1 +1 yes lost; 2 wins 3 2^1; 2>3 append 3 2^1 c2",
		"n2 declared entry 2 committed in term 3, when the replies showed it on 1 of 3 servers"},
	{CommitOwnTerm, founded + "1 wins 2 2^1; 1>2 append 2 1^1 +1 yes; 1>2 append 2 2^1 c2",
		"n1 declared entry 2 committed before a majority had acknowledged an entry of its term 2"},
	{CommittedStays, ahead + "1>2 append 1 2^1 c2; 1 restarts; 3>1 vote 2 1^1 yes; 3>1 append 2 1^1 +2",
		"n1 had declared entry 2 of term 1 committed, but n3 led term 2 with an entry of term 2 in its place"},
}

func textOf(r Result, rule string) string {
	for _, a := range r.Alarms {
		if a.Rule.ID == rule {
			return a.Text
		}
	}
	return ""
}

func TestBreachesAreNamedUnlessTheirRuleIsOff(t *testing.T) {
	for _, tt := range breaches {
		t.Run(tt.text, func(t *testing.T) {
			if got := textOf(play(tt.script+"; wipe").Check(), tt.rule); got != tt.text {
				t.Errorf("got %q", got)
			}
			for word, premise := range map[string]Premise{"gap": AllMessages, "joins": AllVote, "wipe": FaultModel} {
				result := play(word + ";" + tt.script).Check()
				isOff := textOf(result, tt.rule) == ""
				if isOff != slices.Contains(premise.Rules(), tt.rule) || result.Gaps[0] != (Gap{premise, word}) {
					t.Errorf("after %s: %+v", word, result)
				}
			}
			for word, premise := range map[string]Premise{"unclear": Verdicts, "limited": Acknowledgements} {
				result := play(tt.script + ";" + word).Check()
				isOff := textOf(result, tt.rule) == ""
				if isOff != slices.Contains(premise.Rules(), tt.rule) || result.Gaps[0] != (Gap{premise, word}) {
					t.Errorf("before %s: %+v", word, result)
				}
			}
		})
	}
}

func TestLegalHabitsRaiseNoAlarm(t *testing.T) {
	for _, tt := range []struct{ habit, script string }{
		{"a vote is repeated", "1>2 vote 1 0^0 yes; 1>2 vote 1 0^0 yes"},
		{"pre-votes bind nobody", ahead + "1>2 prevote 5 2^1 yes; 3>2 prevote 5 1^1 yes; 1>2 append 1 2^1 yes"},
		{"a campaign precedes its save", "2>1 vote 1 0^0; 2 restarts; 3>2 vote 1 0^0 yes"},
		{"a campaign is undone after a failed save", "2>1 vote 1 0^0; 2 fails; 3>2 vote 1 0^0 yes"},
		{"an unsaved vote reaches nobody", "1>2 vote 1 0^0 yes lost; 2 restarts; 3>2 vote 1 0^0 yes"},
		{"the leader counts as the vote", "2>3 vote 1 0^0 lost; 1>3 vote 1 0^0 yes; 1>2 append 1 0^0 yes;" +
			"1>2 vote 1 0^0 yes"},
		{"a reply is late", founded + "1>3 append 1 1^1 +1 held; 2>3 vote 2 2^1 yes; answer yes"},
		{"a rejection repeats the term", founded + "2>3 vote 9 1^1 no; 1>3 append 1 1^1 yes"},
		{"a heartbeat's term is not saved", founded + "2>1 vote 2 1^1 yes; 2>3 append 2 0^0 yes; 3 restarts;" +
			"1>3 append 1 1^1 yes"},
		{"any heartbeat is accepted", ahead + "1>3 append 1 2^1 yes; 3>2 vote 2 1^1 no"},
		{"a part of a batch is acknowledged", founded + "1>2 append 1 1^1 +1 +1 yes=2; 2>3 vote 2 2^1"},
		{"a later leader truncates without a reply", ahead + "1 restarts; 3>1 vote 2 1^1 yes; 3>2 append 2 1^1;" +
			"2>1 vote 3 1^1"},
		{"an old campaign reads a term that it has adopted", ahead + "3>2 vote 3 1^1 no; 2>3 vote 3 2^1 no;" +
			"1>2 vote 3 2^1 yes"},
		{"a campaign is sent late", founded + "1 wins 3 1^1; 1>2 append 3 1^1 +3 yes; 2>3 vote 2 1^1"},
		{"a pre-vote is sent late, or names no log", ahead + "2>3 prevote 2 1^1; 2 restarts; 2>3 prevote 2 0^0"},
		{"a deposed leader reads its successor's log", founded + "1>3 append 1 1^1 +1 lost; 2>3 vote 2 1^1 yes;" +
			"2>1 append 2 1^1 +2 yes; 1>3 append 1 1^1 +2 c2 no"},
		{"an old leader still offers its entry", founded + "2>3 vote 2 1^1 yes; 2>3 append 2 1^1 +2 yes;" +
			"2>3 append 2 2^2 c2; 1>3 append 1 1^1 +1 c1 no"},
		{"founding entries differ", "1 wins 1 1^1; 1>2 append 1 1^1 +1 yes; 1>3 append 1 0^0 +1 c1;" +
			"2 wins 2 2^1; 2>3 append 2 0^0 +1b"},
		{"a snapshot covers the previous entry", ahead + "1>3 snapshot 1 2^1; 1>3 append 1 2^1 +1 yes"},
		{"a reply stands for a lost one", founded + "1>2 append 1 1^1 +1; 1>2 append 1 0^0 yes; 1>2 append 1 2^1 c2"},
		{"a commit is announced in a later term", ahead + "1 wins 2 2^1; 1>3 append 2 2^1 c2"},
		{"all servers hold an old entry", founded + "1 wins 2 2^1; 1>2 append 2 1^1 +1 yes; 1>3 append 2 1^1 +1 yes;" +
			"1>2 append 2 2^1 c2"},
		{"entries count from 0", "1 wins 1 -1^-1; 1>2 append 1 -1^-1 +1 c-1 yes; 1>2 append 1 0^1 +1 c0 yes"},
		{"a follower commits on its own", founded + "1>2 append 1 1^1 +1 yes lost; 2 wins 2 2^1; 2>3 append 2 2^1 c2"},
		{"a candidate yields to its rival", "2>1 vote 4 0^0; 3>2 vote 4 0^0 yes; 3>2 append 4 0^0 yes"},
		{"a heartbeat is answered with a later term", founded + "2>3 vote 2 1^1 yes; 1>3 append 1 1^1 yes@2"},
		{"a deposed leader drops uncommitted entries", founded + "1>2 append 1 1^1 +1 c1 lost; 3>1 vote 2 1^1 yes"},
		{"an unread number reports rejected entries", founded + "1>2 append 1 2^1 +1 no; 1>2 append 1 1^1 +1 yes;" +
			"1>2 append 1 3^1 c3; limited"},
		{"a success with an unread number precedes the save of its term", "1>3 vote 1 0^0 yes; 1>3 vote 2 0^0 yes;" +
			"1>2 vote 2 0^0 lost; 1>2 append 2 0^0 +2 yes; 2 restarts; 3>2 vote 1 0^0 yes; limited"},
		{"a crash cuts a step", "1>2 append 1 0^0 +1 +1 lost; 1 crashes; 1 restarts; 1>2 append 1 0^0 +1 +1b"},
	} {
		t.Run(tt.habit, func(t *testing.T) {
			if result := play(tt.script).Check(); len(result.Alarms) > 0 || result.Judged == 0 {
				t.Errorf("%+v", result)
			}
		})
	}
}

func TestWithdrawnRefutationLeavesNoGap(t *testing.T) {
	transcript := play("1>2 vote 4 0^0 yes")
	withdraw := transcript.Refute(Verdicts, "unclear")
	withdraw()
	if gaps := transcript.Check().Gaps; len(gaps) > 0 {
		t.Error(gaps)
	}
}

func TestContentsAreComparedOnlyUnderTheirPremise(t *testing.T) {
	result := play(ahead + "mixed; 2 wins 2 2^1; 2>3 append 2 1^1 +1b").Check()
	if len(result.Alarms) > 0 || len(result.Gaps) != 1 {
		t.Errorf("%+v", result)
	}
}

func TestUnknownVotersAreAGap(t *testing.T) {
	for _, script := range []string{
		"1>2 append 1 0^0 +1 +1 c2 yes; 2 wins 2 2^1; 2>1 append 2 2^1 +2 c3", // n1 founds the cluster alone
		"1>2 vote 1 0^0 yes; 1>3 append 1 0^0 +1",                             // n3 may be a learner
	} {
		result := play(script).Check()
		if len(result.Alarms) > 0 || len(result.Gaps) != 1 || result.Gaps[0].Premise != AllVote {
			t.Errorf("%s: %+v", script, result)
		}
	}
	if gaps := play(founded).Check().Gaps; len(gaps) > 0 {
		t.Errorf("after a full election: %v", gaps)
	}
}

func TestAlarmHasItsMessagesAndTheRestartsBetweenThem(t *testing.T) {
	alarms := play("2 restarts; 1>2 vote 4 0^0 yes; 1 restarts; 2 restarts; 3>2 vote 4 7^3 yes; 3>2 vote 4 7^3 yes;" +
		"2 restarts; 1>2 vote 5 0^0 yes; 3>2 vote 5 0^0 yes").Check().Alarms
	var got []string
	for _, a := range alarms {
		got = append(got, fmt.Sprint(a.Subkind, " ", len(a.Restarts)), a.Messages[0].String(), a.Messages[1].String())
	}
	want := []string{
		"across-restart 1",
		"n2 grants n1's RequestVote term=4 lastLogIndex=0 lastLogTerm=0",
		"n2 grants n3's RequestVote term=4 lastLogIndex=7 lastLogTerm=3",
		"no-restart 0",
		"n2 grants n1's RequestVote term=5 lastLogIndex=0 lastLogTerm=0",
		"n2 grants n3's RequestVote term=5 lastLogIndex=0 lastLogTerm=0",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestRestartCountsAfterTheMessageOfAnotherServer(t *testing.T) {
	alarms := play(ahead + "2 restarts; 2 wins 2 2^1; 2>3 append 2 1^1 +1b").Check().Alarms
	if len(alarms) != 1 || alarms[0].Subkind != AcrossRestart {
		t.Errorf("%+v", alarms)
	}
}

// A faulty server may send any numbers. The check must end, and give the same result twice.
func TestAnyMessagesAreJudged(t *testing.T) {
	const n = `(-1|0|1|1|2|2|3|9223372036854775807)`
	line := rapid.StringMatching(`[123] (crashes|restarts|fails)|[123] wins ` + n + ` 1\^1|` +
		`[123]>[123] (vote|prevote|snapshot) ` + n + ` ` + n + `\^` + n + `( yes| no)?( lost)?|` +
		`[123]>[123] append ` + n + ` ` + n + `\^` + n + `( \+[0-3]b?){0,3} c` + n +
		`( yes| no| yes=` + n + `)?( lost)?`)
	rapid.Check(t, func(t *rapid.T) {
		transcript := play(founded + strings.Join(rapid.SliceOfN(line, 20, 60).Draw(t, "lines"), ";"))
		if diff := cmp.Diff(fmt.Sprint(transcript.Check()), fmt.Sprint(transcript.Check())); diff != "" {
			t.Fatal(diff)
		}
	})
}

// BenchmarkGrowth checks healthy runs, in which the terms, the entries and the messages grow together.
func BenchmarkGrowth(b *testing.B) {
	for _, terms := range []int{10, 100} {
		var script strings.Builder
		var last Position
		for term := 1; term <= terms; term++ {
			leader := term%3 + 1
			fmt.Fprintf(&script, "%d restarts; %[1]d wins %d %d^%d;", leader, term, last.Index, last.Term)
			for range 100 {
				for follower := 1; follower <= 3; follower++ {
					fmt.Fprintf(&script, "%d>%d append %d %d^%d +%[3]d c%[4]d yes;",
						leader, follower, term, last.Index, last.Term)
				}
				last = Position{Term(term), last.Index + 1}
			}
		}

		transcript := play(script.String())
		b.Run(fmt.Sprint(transcript.messages, "-messages"), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if result := transcript.Check(); len(result.Alarms)+len(result.Gaps) > 0 {
					b.Fatal(result)
				}
			}
		})
	}
}
