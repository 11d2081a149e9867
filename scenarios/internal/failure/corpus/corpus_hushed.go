package corpus

import (
	"context"
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/programio"
)

// LacksWrites reports whether a run has hushed a write to a file, which may be the fix of its failure.
func LacksWrites(r *harness.Report) bool { return slices.Contains(r.Notices, programio.HushedWrite) }

// concludePlainly concludes from the plain build, since the run of the result hushed lacks writes. If the failure is
// still there, it returns hushed, whose new log lines the user has come to read.
func (v *Review) concludePlainly(ctx context.Context, hushed *CaseResult) (*CaseResult, error) {
	plain := *v
	plain.isPlain = true
	r, err := plain.Check(ctx)
	if err == nil && plain.stillFails() {
		// The hushed run may pass by chance, and must not overrule the plain one.
		if err := v.conclude(ctx, hushed); err != nil || v.stillFails() {
			return hushed, err
		}
	}

	*v = plain
	return r, err
}

func (v *Review) stillFails() bool {
	return v.Outcome == Open || v.Outcome == Known || v.Outcome == Planted
}
