package promise

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/sim"
)

func TestExitCountsAsCrashOnlyIfAPromiseCoversCrashes(t *testing.T) {
	for _, tt := range []struct {
		outages  string
		upTo     Class
		isSurvey bool
		want     Class
	}{
		{"", Crashes, false, NoFaults},
		{"5", Crashes, false, Crashes},
		{"5", Pauses, false, NoFaults},
		{"5", Pauses, true, Crashes},
	} {
		r := Run{Workload: &Workload{Promises: []Promise{{UpTo: tt.upTo}}}, Outages: outagesOf(tt.outages),
			IsSurvey: tt.isSurvey}
		if got := r.Class(); got != tt.want {
			t.Errorf("%+v: got %v", tt, got)
		}
	}
}

func TestRunIsOwedTheFirstPromiseThatCoversIt(t *testing.T) {
	w := &Workload{Promises: []Promise{{UpTo: Network, Level: "strong"}, {UpTo: Crashes, Level: "weak"}}}
	for _, tt := range []struct {
		struck, least Class
		level         string
		isCovered     bool
	}{
		{0, 0, "strong", true},
		{Pauses, 0, "weak", true},
		{Network, Crashes, "weak", true},
		{PowerLosses, 0, "weak", false},
	} {
		r := Run{Workload: w, Outages: Outages{Struck: tt.struck}, Least: tt.least}
		if p, isCovered := r.Owed(); p.Level != tt.level || isCovered != tt.isCovered {
			t.Errorf("%+v: got %v, %t", tt, p, isCovered)
		}
	}
}

func TestWrongAnswersAreThoseOfTheJudges(t *testing.T) {
	for id, want := range map[string]bool{
		checker.Linearizability: true, "sequential": true, "level:eventual": true, "liveness-answer": false,
	} {
		if got := IsWrongAnswer(id); got != want {
			t.Errorf("%s: got %t", id, got)
		}
	}
}

func TestAnswerShowsRefusedUpdate(t *testing.T) {
	const refused = "1 write x a -> failed; "
	for _, tt := range []struct {
		model, history string
		want           bool
	}{
		{"kv", refused + "2 read x -> a", true},
		{"kv", refused + "2 read y -> a", false},
		{"kv", refused + "2 write x a; 3 read x -> a", false},
		{"kv", "0 write x a; " + refused + "3 read x -> a", false},
		{"kv", "1 delete x -> failed; 2 cas x b c", false},
		{"set", "1 add x a -> failed; 2 read x -> [b,a]", true},
		{"counter", "1 add x 3 -> failed; 2 read x -> 3", false},
		{"bank", "1 transfer a b 95 -> failed; 2 read -> [a,95]", false},
	} {
		if got := (&Workload{Model: tt.model}).ShowsRefusedUpdate(historyOf(t, tt.history)); got != tt.want {
			t.Errorf("%s: got %t", tt.history, got)
		}
	}
}

func TestTalliesAddUpInAnyOrder(t *testing.T) {
	a := ClassTally{Class: Crashes, Runs: 2, Hidden: 1, HiddenBy: "a", Untested: 1, IsWrapped: true}
	b := ClassTally{Class: Crashes, Runs: 1, Shown: 1}
	c := ClassTally{Class: Network, Runs: 1}
	want := Tally{c, {Class: Crashes, Runs: 3, Shown: 1, Hidden: 1, HiddenBy: "a", Untested: 1, IsWrapped: true}}
	for _, parts := range []Tally{{a, b, c}, {c, b, a}} {
		if diff := cmp.Diff(want, Tally(nil).Add(parts)); diff != "" {
			t.Error(diff)
		}
	}
}

func TestAddedReportsDoNotMakeAJudgeTheUsers(t *testing.T) {
	judgeOf := func(check string) Judge {
		return func([]sim.Op, checker.Budget) []checker.Report { return []checker.Report{{Check: check}} }
	}
	more := func() []checker.Report { return []checker.Report{{Check: "more"}} }
	own := judgeOf("own")
	for name, tt := range map[string]struct {
		judge   Judge
		reports int
	}{"own": {own, 2}, "the user's": {judgeOf("mine"), 2}, "no": {nil, 1}} {
		r := Run{OwnJudge: own}
		judge := r.AddReports(tt.judge, more)
		if len(judge(nil, 0)) != tt.reports || IsSameFunc(judge, r.OwnJudge) != (name == "own") {
			t.Errorf("with %s judge: %v", name, judge(nil, 0))
		}
	}
}
