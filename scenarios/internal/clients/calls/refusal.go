package calls

import "schism/sim"

// RefusalIn returns the error in a reply, as Order.Refusal has it. It returns "" if the dialect cannot tell.
func (d *Desk) RefusalIn(reply sim.Message) string {
	if r, ok := d.Dialect.(refusalReader); ok {
		return r.Refusal(reply)
	}
	return ""
}
