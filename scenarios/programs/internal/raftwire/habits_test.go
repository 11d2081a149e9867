package raftwire

import (
	"fmt"
	"strings"
	"testing"
)

func TestElectionWithOmittedZerosFitsUnlessItMayHideALog(t *testing.T) {
	const (
		vote     = `vote {"term":2,"priority":7} -> 200 {"voteGranted":true}`
		first    = `append {"term":2,"entries":[{"term":2}]} -> 200 {"success":true}`
		second   = `append {"term":2,"prevLogIndex":1,"prevLogTerm":2,"leaderCommit":1}`
		founding = appendHead + `[]}`
	)
	for _, tt := range []struct {
		habit string
		calls []string
		fits  bool
	}{
		{"another number", []string{vote, first, second}, true},
		{"a late request", []string{vote, first, second, vote}, true},
		{"a pre-vote without a log", []string{vote, first, second, `prevote {"term":3}`}, true},
		{"the number may be the length of the log", []string{vote, founding}, false},
		{"a later election without a log", []string{vote, first, second, `vote {"term":3}`}, false},
	} {
		r := newReader(nil)
		for _, call := range tt.calls {
			exchange(r, 2, call)
			exchange(r, 3, call)
		}
		if (r.Misfits() == nil) != tt.fits || (gapsOf(r) == nil) != tt.fits {
			t.Errorf("%s: got the misfits %q and the gaps %q", tt.habit, r.Misfits(), gapsOf(r))
		}
	}
}

func TestSynonymDoesNotReplaceAnOmittedVerdict(t *testing.T) {
	for request, verdict := range map[string]string{`vote {"term":2}`: "voteGranted", appendHead + `[]}`: "success"} {
		r := newReader(nil)
		before := exchange(r, 2, request+` -> 200 {"ok":true}`)[1]
		granted := exchange(r, 2, request+` -> 200 {"ok":true,"`+verdict+`":true}`)[1]
		after := exchange(r, 2, request+` -> 200 {"ok":true}`)[1]
		if before.OK || !granted.OK || after.OK {
			t.Errorf("want only the second to succeed:\n%v\n%v\n%v", before, granted, after)
		}
	}
}

func TestVotesOfSeveralKindsMayBePreVotes(t *testing.T) {
	for _, calls := range [][2]string{
		{`vote {"term":1,"voteType":1}`, `vote {"term":1}`},
		{`vote {"term":1,"mode":"probe"}`, `vote {"term":1}`},
		{`vote {"term":1,"stage":1}`, `vote {"term":1,"stage":2}`},
		{`vote {"term":1,"phase":"probe"}`, `vote {"term":1,"phase":"real"}`},
	} {
		r := newReader(nil)
		for i, call := range []string{calls[0], calls[0], calls[1]} {
			exchange(r, 2, call)
			if got := gapsOf(r); strings.Contains(fmt.Sprint(got), "may mark a pre-vote") != (i == 2) {
				t.Errorf("after %s, the gaps are %q", call, got)
			}
		}
	}
}

func TestContentsThatAreNotComparedAreAGap(t *testing.T) {
	for _, tt := range []struct {
		entries       string
		isMixed, want bool
	}{
		{`{"term":2,"index":2,"idx":2}`, false, false},
		{`{"term":2,"put":"x"}`, false, true},
		{`{"term":2,"by":"n1"},{"term":2,"cmd":"x"},{"term":2,"by":"n1"}`, false, false},
		{`{"term":2,"cmd":"x"}`, true, true},
	} {
		r := elected(nil)
		r.IgnoresContent = tt.isMixed
		exchange(r, 2, appendHead+"["+tt.entries+"]}")
		if got := gapsOf(r); (got != nil) != tt.want {
			t.Errorf("%+v has the gaps %q", tt, got)
		}
	}
}

func TestOneSpellingHasOneMeaningInAMessage(t *testing.T) {
	for want, own := range map[string]map[string]string{
		`term and lastLogTerm are both named "Term"`:         {"lastLogTerm": "Term"},
		`RequestVote and AppendEntries are both named "RPC"`: {"RequestVote": "RPC", "AppendEntries": "RPC"},
		"<nil>": {"term": "Epoch", "lastLogTerm": "Term", "prevLogTerm": "Term", "entryTerm": "Epoch"},
	} {
		if _, err := ParseNames(own); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("the error for %v is %v, want %s", own, err, want)
		}
	}
}

func TestErrorWithOtherFieldsOverrulesNoSuccess(t *testing.T) {
	r := newReader(nil)
	granted := exchange(r, 2, `vote {"term":2} -> 200 {"ok":true}`)[1]
	exchange(r, 2, `vote {"term":2} -> 200 {"success":false}`)
	if !granted.OK {
		t.Error(granted)
	}
}

func TestTermInAHeaderIsTheOnlyGuess(t *testing.T) {
	r := newReader(nil)
	exchange(r, 2, `append {"Base":{"Term":2},"PrevLogIndex":1,"PrevLogTerm":1,"Entries":[],"LeaderCommit":1} -> `+
		`200 {"Base":{"Term":2},"Success":true}`)
	if got := fmt.Sprint(r.Guesses()); got != "map[term:Base.Term]" {
		t.Errorf("got %s", got)
	}
}
