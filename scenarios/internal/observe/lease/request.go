package lease

import (
	"fmt"
	"slices"

	"schism/sim"
)

// This file follows the requests of workers to the grantors, so that a plan can hold one back, and a report can show
// it.

// The marks by which a plan holds back a request. Marks are part of the digest, so a run has these only if its schedule
// waits for one of them; see [Monitor.Plan].
const (
	// MarkRequest is a step in which the latest holder sends data to a grantor.
	MarkRequest = "holder-request"
	// MarkOvertaken is a step in which a worker takes a lock, while its predecessor cannot reach a grantor.
	MarkOvertaken = "holder-overtaken"
)

// maxLateRequests is the number of late requests that a report shows between two tenures.
const maxLateRequests = 2

// lateRequest is a request that was in flight while another worker took a lock. Its Line is its arrival.
type lateRequest struct {
	Line
	sender sim.NodeID
	sent   sim.Time
}

// IsMarkedRequest reports whether data that one node now sends to another gets the mark MarkRequest.
func (m *Monitor) IsMarkedRequest(v sim.View, from, to sim.NodeID) bool {
	return m.marksRequests && slices.Contains(m.Grantors, to) && from == m.Holder(v)
}

// overtakes reports whether the predecessor of the new holder h is another worker, and cannot reach a grantor.
func (m *Monitor) overtakes(v sim.View, h holder) bool {
	predecessor := m.lastHolder(h.lock).node
	isOutOfReach := func(g sim.NodeID) bool {
		v.NoteRead(predecessor, g) // a fault may wait for the mark
		return v.LinkCondition(predecessor, g) == sim.Broken
	}
	return predecessor != 0 && predecessor != h.node && slices.ContainsFunc(m.Grantors, isOutOfReach)
}

// Requested records the arrival of a request that was sent at the given time. It calls describe only for a late one.
func (m *Monitor) Requested(v sim.View, from, to sim.NodeID, sent sim.Time, describe func() string) {
	// Each change of the holder overtakes a few requests of the other candidates by milliseconds.
	isDelayed := v.Now().Sub(sent) > m.Duration/20
	if !isDelayed || from.IsClient() || !slices.Contains(m.Grantors, to) {
		return
	}
	if len(m.Tenures) > 0 && m.Tenures[len(m.Tenures)-1].At > sent {
		arrival := Line{Node: to, At: v.Now(), Seq: v.Seq(), Text: describe()}
		m.lateRequests = append(m.lateRequests, lateRequest{Line: arrival, sender: from, sent: sent})
	}
}

// addLateRequests adds to a violation the first requests that other workers have sent before the tenure t, and that
// have arrived between t and next. Such a request may have removed or replaced the lock of t.
func (m *Monitor) addLateRequests(v *sim.Violation, t, next *Tenure) {
	shown := 0
	for _, r := range m.lateRequests {
		if r.sender != t.Node && r.sent < t.At && t.Seq < r.Seq && r.Seq < next.Seq && shown < maxLateRequests {
			shown++
			v.Detail += fmt.Sprintf("\n    a request that %s sent at %v reaches %s only at %v: %s",
				r.sender, rounded(r.sent), m.Host, rounded(r.At), r.Text)
			v.Cite(r.fact("gets a late request of " + r.sender.String()))
		}
	}
}
