package raftkv

import (
	"schism/raft/kvapi"
	"schism/sim"
)

// Notification returns the events in a message, or the end of its watch by a compaction. Otherwise it returns "".
func (dialect) Notification(m sim.Message) string {
	if r, ok := m.(*kvapi.WatchResponse); ok && (len(r.Events) > 0 || r.Compacted != 0) {
		return r.String()
	}
	return ""
}

// IsUntaken reports whether a message is the reply of a server that has done nothing with the request.
func (dialect) IsUntaken(m sim.Message) bool {
	r, ok := m.(*kvapi.Response)
	return ok && r.Out.Code.Untaken()
}
