package corpus

import (
	"context"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/remark"
)

// LacksWrites reports whether a run has hushed a write to a file, which may be the fix of its failure.
func LacksWrites(r *harness.Report) bool { return remark.Has(harness.NoticesIn(r), remark.HushedWrite) }

// concludePlainly concludes from the plain build, since the run of the result hushed lacks writes. If the failure is
// still there, it returns hushed, whose new log lines the user has come to read.
func (v *Review) concludePlainly(ctx context.Context, hushed *Conclusion) (*Conclusion, error) {
	plain := *v
	plain.isPlain = true
	r, err := plain.Check(ctx)
	if err == nil && r.stillFails() {
		// The hushed run may pass by chance, and must not overrule the plain one.
		if err := v.conclude(ctx, hushed); err != nil || hushed.stillFails() {
			return hushed, err
		}
	}
	return r, err
}
