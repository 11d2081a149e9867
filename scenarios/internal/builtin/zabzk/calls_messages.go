package zabzk

import (
	"schism/sim"
	"schism/zab/zkapi"
)

// Notification returns the event of a watch in a message, or "" if it has none.
func (dialect) Notification(m sim.Message) string {
	if event, ok := m.(*zkapi.WatchEvent); ok {
		return event.String()
	}
	return ""
}
