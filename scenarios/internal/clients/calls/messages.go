package calls

import "schism/sim"

// This file lets the timeline ask a [Dialect] about the messages that its client gets.

// NotificationIn returns the event of a watch in a message, or "" if it has none.
func (d *Desk) NotificationIn(m sim.Message) string {
	if r, ok := d.Dialect.(interface{ Notification(sim.Message) string }); ok {
		return r.Notification(m)
	}
	return ""
}

// IsUntaken reports whether a message is the reply of a server that has done nothing with the request.
func (d *Desk) IsUntaken(m sim.Message) bool {
	r, ok := d.Dialect.(interface{ IsUntaken(sim.Message) bool })
	return ok && r.IsUntaken(m)
}
