package survey

import (
	"slices"
	"testing"
	"time"

	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/faults/classify"
)

var strongClaim = promise.Promise{UpTo: promise.DiskErrors, Level: "strong"}

func claimOf(promises ...promise.Promise) *promise.Workload {
	return &promise.Workload{Levels: []string{"strong", "weak", promise.Convergent}, Promises: promises}
}

// offerFor returns the offer for a survey in which the given rows have broken the claim, and all others have kept the
// strongest level.
func offerFor(claim *promise.Workload, brokenRows ...Row) []promise.Promise {
	var rows []*Row
	for _, class := range classify.Classes() {
		rows = append(rows, &Row{Class: class, Level: "strong", ClaimStatus: held})
	}
	for _, row := range brokenRows {
		row.ClaimStatus = broken
		if row.OldestTried == 0 {
			row.OldestTried = time.Hour
		}
		rows[row.Class-1] = &row
	}
	return offer(claim, rows)
}

func TestOfferAllowsOnlyBoundedLossesAndCoversAllClasses(t *testing.T) {
	weakened := func(level string, window time.Duration) []promise.Promise {
		return []promise.Promise{{UpTo: promise.Pauses, Level: "strong"},
			{UpTo: promise.DiskErrors, Level: level, MayLose: window}}
	}
	unchanged := []promise.Promise{strongClaim}
	for _, tt := range []struct {
		row  Row
		want []promise.Promise
	}{
		{Row{Level: "weak"}, weakened("weak", 0)},
		{Row{Level: "strong", DirtyReads: true}, weakened("strong", promise.Unacknowledged)},
		{Row{Level: "strong", OldestLoss: time.Second}, weakened("strong", 2*time.Second)},
		{Row{Level: "strong", OldestLoss: 8 * time.Minute}, weakened("strong", promise.MaxMayLose)},
		{Row{Level: "strong", OldestLoss: 11 * time.Minute}, unchanged},
		{Row{Level: "strong", OldestLoss: time.Second, OldestTried: time.Second}, unchanged},
		{Row{}, unchanged},
		{Row{Level: promise.Convergent}, unchanged},
		{Row{Level: "strong", AnyAge: true}, unchanged},
		{Row{Level: "strong", LosesSaved: true}, unchanged},
	} {
		tt.row.Class = promise.Crashes
		if got := offerFor(claimOf(strongClaim), tt.row); !slices.Equal(got, tt.want) {
			t.Errorf("%+v: got %v, want %v", tt.row, got, tt.want)
		}
	}
}

func TestOfferIsNeverStrongerThanTheClaim(t *testing.T) {
	weak := promise.Promise{UpTo: promise.Crashes, Level: "weak"}
	convergent := promise.Promise{UpTo: promise.DiskErrors, Level: promise.Convergent}
	flushes := Row{Class: promise.Crashes, Level: "strong", OldestLoss: time.Second}
	windowed := []promise.Promise{{UpTo: promise.Pauses, Level: "weak"},
		{UpTo: promise.Crashes, Level: "weak", MayLose: 2 * time.Second}}
	for _, tt := range []struct {
		claim *promise.Workload
		rows  []Row
		want  []promise.Promise
	}{
		{claimOf(weak), nil, []promise.Promise{weak}},
		{claimOf(weak), []Row{flushes}, windowed},
		{claimOf(weak), []Row{{Class: promise.Network}, flushes}, []promise.Promise{weak}},
		{claimOf(weak, convergent), []Row{flushes}, append(slices.Clone(windowed), convergent)},
	} {
		if got := offerFor(tt.claim, tt.rows...); !slices.Equal(got, tt.want) {
			t.Errorf("%v: got %v, want %v", tt.claim.Promises, got, tt.want)
		}
	}
}

func TestOnlySimilarLossesShareAWindow(t *testing.T) {
	for loss, want := range map[time.Duration]time.Duration{
		0:                       0,
		time.Millisecond:        200 * time.Millisecond,
		1200 * time.Millisecond: 3 * time.Second,
	} {
		row := &Row{OldestLoss: loss}
		if got := windowFor(row, []*Row{row, {OldestLoss: 1900 * time.Millisecond}}); got != want {
			t.Errorf("with a loss of %v: got %v, want %v", loss, got, want)
		}
	}
}

func TestLossOfAnyAgeDoesNotWidenAWindow(t *testing.T) {
	row := &Row{OldestLoss: 20 * time.Second}
	if got := pooledLoss(row, []*Row{row, {OldestLoss: 30 * time.Second, AnyAge: true}}); got != row.OldestLoss {
		t.Error(got)
	}
}

func TestOfferKeepsGracefulRestarts(t *testing.T) {
	graceful := promise.Promise{UpTo: promise.Pauses, Level: "strong", GracefulRestarts: true}
	got := offerFor(claimOf(graceful), Row{Class: promise.Pauses, Level: "weak"})
	if len(got) != 2 || got[0].GracefulRestarts ||
		got[1].Source() != `{UpTo: services.Pauses, Level: "weak", GracefulRestarts: true}` {
		t.Errorf("got %v", got)
	}
}
