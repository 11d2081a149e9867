package calls

import "schism/sim"

// RefusalIn returns the error in a reply, as Order.Refusal has it. It returns "" if the dialect cannot tell.
func (d *Desk) RefusalIn(reply sim.Message) string {
	if r, ok := d.Dialect.(refusalReader); ok {
		return r.Refusal(reply)
	}
	return ""
}

// Unjudgeable is the error for a well-formed call that no run can have, since its verdict could be wrong. Earlier
// releases have accepted such calls, so a saved case with one must still open.
type Unjudgeable struct{ Reason error }

// Error returns the text of the reason.
func (u Unjudgeable) Error() string { return u.Reason.Error() }

// FailureIn returns the reason why the client itself has failed a request, from the output of that request. It returns
// "" if the output has none.
func (d *Desk) FailureIn(output any) string {
	if r, ok := d.Dialect.(interface{ Failure(output any) string }); ok {
		return r.Failure(output)
	}
	return ""
}
