package explain

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/internal/observe/record"
	"schism/sim"
)

// The servers that are busy during a stall are often the healthy ones: they repeat their votes, and wait for a server
// that does nothing. That server leaves no error and no repeated step, so this file looks for its last activity.

// firstSilent is the number of silent servers that rank above the repeated steps of a stall.
const firstSilent = 2

// recordRequestToPeer sets e.toPeer for the step of a server.
func (t *causalTrace) recordRequestToPeer(e *event, r *sim.Record) {
	for _, f := range r.Effects {
		if f.Msg == nil {
			continue
		}
		if to := t.receiverOf(r, f); to != 0 && to != r.Node && !to.IsClient() {
			e.toPeer = cmp.Or(e.toPeer, requestIn(f.Msg))
		}
	}
}

// endpoint matches the name of an HTTP request such as "GET /ping". A longer path, or that of a PUT, often has a key.
var endpoint = regexp.MustCompile(`^(GET|HEAD|POST) /[\w-]+([ ?]|$)`)

// requestIn describes a message. It returns "" for a heartbeat, and for the reply of a program. Only the name makes a
// heartbeat, since the fields may hold a client's data. Bytes that no decoder has recognized may be anything.
func requestIn(message sim.Message) string {
	s, isSegment := message.(programio.Segment)
	if !isSegment {
		if heartbeatWords.MatchString(message.Kind()) {
			return ""
		}
		return message.Kind()
	}

	if isUndecoded(s) {
		return "data"
	}
	for _, m := range s.Messages() {
		name := cmp.Or(endpoint.FindString(m.String()), m.Method)
		if m.Request == nil && !heartbeatWords.MatchString(name) {
			return m.String()
		}
	}
	return ""
}

// isUndecoded reports whether a segment has bytes, but no decoded message.
func isUndecoded(s programio.Segment) bool { return len(s.Bytes()) > 0 && len(s.Messages()) == 0 }

// hasEffect reports whether the step of a server changes its files, its log or its role, or sends a peer a request.
func (e *event) hasEffect() bool {
	return e.Kind == sim.Start || e.Wrote || e.toPeer != "" || e.outcomes&(didLearn|didAppend|didCommit|didTurn) != 0
}

// lastActivities returns the last activity of each server that could work at the end of a stall. A server is silent if
// none of its steps has had an effect in the second half of that stall, and its activity then gets a remark. The
// suspect and a leader come first, and then the server that has been silent for the longest time.
func (q *inquiry) lastActivities() (silent, busy []*event) {
	end := q.Happening(min(q.violation.Seq, uint64(len(q.Events)-1)))
	havePeers := slices.ContainsFunc(q.Events, func(e event) bool { return e.toPeer != "" })
	if !q.isWaitingInVain() || !q.hasStalled() || q.blockage != nil || end == nil || !havePeers {
		return nil, nil
	}

	now := q.SituationAt(end.Seq)
	since := max(q.Events[now.Seq].At, q.haltedAt())
	middle := since.Add(end.At.Sub(since) / 2)
	lines := map[*event]string{}
	for _, n := range slices.Sorted(maps.Keys(q.states)) {
		last := q.lastStepOf(n, func(e *event) bool { return e.Seq <= end.Seq })
		if last == nil || last.Kind == sim.Crashed || q.isHeldBack(n, now) {
			continue
		}
		// A server that has never asked its peers may be passive by design, and says less than a complaint.
		if q.hasComplaint && q.lastStepOf(n, func(e *event) bool { return e.toPeer != "" }) == nil {
			continue
		}
		if e, line := q.lastActivity(last, middle); e != nil && e.At < middle {
			silent = append(silent, e)
			lines[e] = line
		} else if e != nil && e.program != nil { // the repeated steps of a machine show its decisions already
			busy = append(busy, q.Happening(e.program.head))
		}
	}

	// The followers of a leader that is not silent rightly do nothing but reply.
	suspect := q.suspect()
	if q.hasBusyLeader(silent, now) {
		silent = slices.DeleteFunc(silent, func(e *event) bool { return e.Node != suspect })
	}
	isExpected := func(e *event) bool { return e.Node == suspect || e.Leads }
	slices.SortFunc(silent, func(a, b *event) int {
		return cmp.Or(cmp.Compare(sim.Bit(isExpected(b)), sim.Bit(isExpected(a))), cmp.Compare(a.Seq, b.Seq))
	})
	for i, e := range silent {
		silent[i] = q.showSilence(e, lines[e])
	}
	return silent, slices.DeleteFunc(busy, func(e *event) bool { return e.input+e.outcomeText() == "" })
}

// isWaitingInVain reports whether the violation is a stall in which time passes while the servers run.
func (q *inquiry) isWaitingInVain() bool {
	id := q.violation.ID
	return isStall(id) && id != harness.Livelock && id != harness.LivenessDown
}

// lastStepOf returns the last accepted event of the node n, or nil.
func (t *causalTrace) lastStepOf(n sim.NodeID, accept func(*event) bool) *event {
	e := t.Happening(t.Last[n])
	for e != nil && !accept(e) {
		e = t.Happening(e.Before)
	}
	return e
}

// isHeldBack reports whether a fault explains the silence of the server n: it is paused, or can hear no peer.
func (t *causalTrace) isHeldBack(n sim.NodeID, now record.Situation) bool {
	for peer := range t.states { // order: any peer will do
		if peer != n && !slices.Contains(now.Cut, sim.Touch{From: peer, To: n}) {
			return slices.Contains(now.Paused, n)
		}
	}
	return true
}

// hasBusyLeader reports whether a server leads, can work, and has none of the given steps.
func (t *causalTrace) hasBusyLeader(silent []*event, now record.Situation) bool {
	for n, s := range t.states { // order: any leader will do
		isSilent := slices.ContainsFunc(silent, func(e *event) bool { return e.Node == n })
		if s.Leads && !s.IsDown && !isSilent && !t.isHeldBack(n, now) {
			return true
		}
	}
	return false
}

// lastActivity returns the last step up to e at which its server has had an effect or has logged some news, and that
// line or "". A line is no news if it follows a client's request, if it is an error that any outage causes, or if the
// server still logs such lines from the time `middle` on, as with a periodic status.
func (t *causalTrace) lastActivity(e *event, middle sim.Time) (*event, string) {
	isRoutine := map[string]bool{}
	for ; e != nil; e = t.Happening(e.Before) {
		if e.program != nil && !e.From.IsClient() {
			for _, line := range slices.Backward(e.program.printed) {
				shape := strings.Map(dropDigit, line)
				isRoutineError := errorWords.MatchString(line) && routineWords.MatchString(line)
				if e.At >= middle || isRoutineError {
					isRoutine[shape] = true
				} else if !isRoutine[shape] {
					return e, line
				}
			}
		}
		if e.hasEffect() {
			return e, ""
		}
	}
	return nil, ""
}

// showSilence returns the step that shows e, the last activity of a silent server, with a line of its log or "".
func (t *causalTrace) showSilence(e *event, line string) *event {
	shown := e
	sends := "sends its peers no message"
	if e.program != nil { // a decoder may take a request for the reply to an earlier message
		shown = t.Happening(e.program.head)
		sends = "is not seen to send its peers a request"
	}

	shown.quote(line)
	if e.toPeer != "" {
		shown.finally = append(shown.finally, Shortened("sends "+e.toPeer, MaxSliceCall))
	}
	shown.remark("after this, %s is silent: it writes no file, and %s other than heartbeats", e.Node, sends)
	return shown
}
