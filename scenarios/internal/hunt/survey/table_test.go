package survey

import (
	"strings"
	"testing"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
)

func TestReadOfRefusedUpdateIsNamed(t *testing.T) {
	w := &promise.Workload{Levels: []string{promise.Convergent},
		Promises: []promise.Promise{{UpTo: promise.DiskErrors, Level: promise.Convergent}}}
	subject := &Subject{workload: w, claim: w}
	run := &sample{plannedRun: plannedRun{promise.Network, new(harness.Scenario), 1}, struck: promise.Network,
		levels: []measure{{window: promise.Forever}}, isComplete: true, showsRefused: true}
	text := subject.result([]*sample{run}, false, func(string) string { return "" }).Text()
	if !strings.Contains(text, "with network: a refused update was read") ||
		!strings.Contains(text, "RefusedByFollower") || strings.Contains(text, "not convergent") {
		t.Error(text)
	}
}

func TestRarePanicIsNotBlamedForMissingVerdict(t *testing.T) {
	for panics, want := range map[int]bool{1: false, 9: true} {
		row := Row{Status: unjudged, Runs: 12, Judged: 2, Failures: []Example{{What: "panic:main.f", Runs: panics}}}
		if got := row.isSpoiledByExits(); got != want {
			t.Errorf("with %d panics: got %v", panics, got)
		}
	}
}

func TestExitsSpoilOnlyARowWithoutAnotherReason(t *testing.T) {
	exits := []Example{{What: "exit:main.f", Runs: 9}}
	for _, tt := range []struct {
		row  Row
		want bool
	}{
		{Row{Status: measured, Failures: exits}, false},
		{Row{Status: unjudged, Failures: exits, Reason: "too slow"}, false},
		{Row{Status: unjudged, Failures: exits, Reason: "too slow", KeptDown: 1}, true},
		{Row{Status: unjudged, Failures: []Example{{What: "hang:cpu", Runs: 9}}}, false},
		{Row{Status: unjudged, Failures: []Example{{What: "panic:f", Runs: 9, Detail: promise.RecoveredPanic}}}, false},
	} {
		tt.row.Runs = 12
		if got := tt.row.isSpoiledByExits(); got != tt.want {
			t.Errorf("%+v: got %t", tt.row, got)
		}
	}
}

func TestCellDescribesTheLosses(t *testing.T) {
	for want, row := range map[string]Row{
		"-":                              {},
		"none seen":                      {Level: "strong"},
		"only dirty reads":               {Level: "strong", DirtyReads: true},
		"up to 2s old":                   {OldestLoss: 2 * time.Second, OldestTried: time.Minute},
		"up to 2s old, the oldest tried": {Level: "strong", OldestLoss: 2 * time.Second, OldestTried: 2 * time.Second},
	} {
		if got := row.losses(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestStoppedWritesAreAFailureOnlyOutsideOfFailovers(t *testing.T) {
	for _, tt := range []struct {
		failure Example
		want    string
	}{
		{Example{What: noWrite, Runs: 1}, "none seen"},
		{Example{What: noWrite, Runs: 2}, noWrite},
		{Example{What: "hang:cpu", Runs: 1}, "hang:cpu"},
	} {
		row := Row{Runs: 2, FailoversStopped: 1, Failures: []Example{tt.failure}}
		if got := row.failures(); got != tt.want {
			t.Errorf("%+v: got %q, want %q", tt.failure, got, tt.want)
		}
	}
}

func TestAdviceNamesWhatTheOfferLeavesOpen(t *testing.T) {
	const offered, refused, reported = "Only if the documentation", "no weaker promise", "No promise excuses"
	bug := []Example{{What: "hang:cpu"}}
	for _, tt := range []struct {
		row  Row
		want string
	}{
		{Row{Claim: "strong", ClaimStatus: held}, ""},
		{Row{ClaimStatus: unclaimed, Failures: bug}, ""},
		{Row{Claim: "strong", ClaimStatus: held, Failures: bug}, reported},
		{Row{Claim: "strong", ClaimStatus: broken}, refused},
		{Row{Claim: "strong", ClaimStatus: broken, isAllowed: true}, offered},
	} {
		text := strings.Join((&Result{Rows: []*Row{&tt.row}, claim: claimOf(strongClaim)}).advice(), "\n")
		for _, part := range []string{offered, refused, reported} {
			if strings.Contains(text, part) != (part == tt.want) {
				t.Errorf("%+v:\n%s", tt.row, text)
			}
		}
	}
}
