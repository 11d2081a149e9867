package harness

import "schism/sim"

// Account is the explanation that a system has for a violation of its own. It replaces the steps that schism would
// infer from the events. It is exported for schism's own packages only.
type Account struct {
	// Headline, if not "", replaces that of the violation.
	Headline string
	// Remark, if not "", becomes a further line of the violation's detail.
	Remark string
	// Steps lists the steps up to the violation, in order.
	Steps []CauseStep
}

// SetAccount sets a function that gets the first violation of the run r at its end. That returns nil for a violation
// that it cannot explain. SetAccount is exported for schism's own packages only.
func SetAccount(r *Run, account func(v *sim.Violation) *Account) { r.account = account }

// AccountOf returns the account of the first violation of r, or nil. It is exported for schism's own packages only.
func AccountOf(r *Report) *Account { return r.account }

// addAccount sets the result of AccountOf. A violation that the run has continued past has got its remark in the first
// run.
func (run *Run) addAccount(r *Report) {
	if run.account == nil || len(r.Violations) == 0 || r.isKept() {
		return
	}
	r.account = run.account(r.Violations[0])
	if r.account != nil && r.account.Remark != "" {
		r.Violations[0].Detail += "\n    " + r.account.Remark
	}
}

// RefuseDrawing leaves the run r without a verdict, for a mistake in the way in which its test draws operations. A case
// has stored its operations, so it still runs. RefuseDrawing is exported for schism's own packages only.
func RefuseDrawing(r *Run, reason error) {
	if r.refusal == nil && !r.replays {
		r.refusal = reason
	}
}
