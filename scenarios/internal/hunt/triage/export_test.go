package triage

import (
	"context"
	"time"

	"schism/scenarios/internal/hunt/result"
)

// StillFails is newStillFails.
func (t *Triage) StillFails(ctx context.Context) func(*result.Check, *result.Failure) bool {
	return t.newStillFails(ctx)
}

// PretendRunTime makes each run of a failure seem to take the time d.
func (t *Triage) PretendRunTime(l result.Located, d time.Duration) { t.settle(l).runTime = d }
