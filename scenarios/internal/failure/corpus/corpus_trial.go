package corpus

import (
	"strings"

	"schism/scenarios/internal/cases/doubt"
	"schism/sim/printable"
)

// requireTrial takes back a pass of a case whose system fails its trial run. A mistake in the test may have turned a
// check into one that cannot fail: if LocalRead has a mistyped path, all servers agree on "404".
//
// A failure needs no trial, so the replay of a bug does not wait for one.
func requireTrial(r *Conclusion) {
	s := r.Case.Scenario
	if r.Outcome != Passed && r.Outcome != Gone || s.System.Trial == nil || s.Mutant() {
		return
	}

	_, err := s.System.Trial(s)
	if err == nil {
		if unproven := s.System.Protocol.Deployment.Unproven; unproven != nil {
			r.Caveats = append(r.Caveats, doubt.Each(doubt.Unproven, unproven())...)
		}
		return
	}

	const width = 400
	lines := printable.Fold(strings.Join(strings.Fields(err.Error()), " "), width)
	if len(lines) > 1 {
		lines[0] += " …"
	}
	r.Doubts = []doubt.Doubt{{Kind: doubt.FailedTrial, Subject: lines[0]}}
	if r.Case.Regression() {
		r.setOutcome(Weakened)
	} else {
		r.setOutcome(NoVerdict)
	}
}
