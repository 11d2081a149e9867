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

// Failure returns the code with which the client has failed a request, or "" if the output has none.
func (dialect) Failure(output any) string {
	if out, ok := output.(*zkapi.Output); ok {
		return out.Code.String()
	}
	return ""
}
