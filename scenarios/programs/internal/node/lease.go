package node

import (
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/lease"
	"schism/scenarios/programs/internal/decode"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// watchLease passes a line of the log to the checks of the lease.
func (p *process) watchLease(line string) {
	m := p.run.Lease
	if m == nil {
		return
	}
	if slices.Contains(m.Grantors, p.id) && p.program.Patterns.Show.MatchString(line) {
		m.Remark(p.host.View(), p.id, readable(line))
	}
	marks, violation := m.Read(p.host.View(), p.id, line, readable)
	for _, mark := range marks {
		p.out.Mark(mark)
	}
	switch {
	case m.Holds != nil && slices.Contains(marks, lease.MarkHolds):
		p.narrate("takes the lease", readable(line))
		if m.HasChangedHands() {
			harness.TurnOn(p.run.Run, lease.HandoverOff)
		}
	case m.Acts != nil && slices.Contains(marks, lease.MarkActs):
		p.out.Decide("acts", readable(line))
	case len(marks) > 0:
		p.out.Decide("log", readable(line))
	}
	if len(marks) > 0 && m.CanOverlap() {
		harness.TurnOn(p.run.Run, lease.OverlapOff)
	}
	if violation != nil {
		p.host.Fail(violation)
	}
}

// markRequest marks a step in which the holder writes to a grantor. Several writes in one step are one request.
func (p *process) markRequest(to sim.NodeID) {
	if p.run.Lease == nil || !p.run.Lease.IsMarkedRequest(p.host.View(), p.id, to) {
		return
	}
	isMark := func(f sim.Effect) bool { return f.Kind == sim.EffectMark && f.Name == lease.MarkRequest }
	if !slices.ContainsFunc(p.out.List(), isMark) {
		p.out.Mark(lease.MarkRequest)
	}
}

// noteDelivery passes a segment that has arrived to the checks of the lease.
func (p *process) noteDelivery(from sim.NodeID, s *segment) {
	v := p.host.View()
	p.run.Lease.Delivered(from, p.id, v.Now())
	if s.op == wire.Bytes && !s.isIncomplete() {
		p.run.Lease.Requested(v, from, p.id, s.sent, func() string { return describeRequest(s.Bytes()) })
	}
}

// describeRequest describes data for the text of a violation. That text must not depend on whether the run is traced,
// so it cannot use the decoder of the connection.
func describeRequest(data []byte) string {
	decoder := decode.NewConn([2][]string{}, func() decode.Format { return nil })
	return shorten(piece{write: data, messages: decoder.Write(decode.Dialer, data)}.texts()[0], maxLine)
}

// noteHolderExit counts the exit r if it is the error of a holder, and the test does not expect it. It returns an
// addition to the reason of the exit, or "".
func (p *process) noteHolderExit(r wire.Record) string {
	m := p.run.Lease
	v := p.host.View()
	isError := r.A == wire.Signaled || r.A != wire.Panicked && r.B != 0
	if m == nil || !isError || p.terminating || p.announcedExit || p.program.MayExit || !m.HasHeld(v, p.id) {
		return ""
	}
	m.HolderFailed(v.Now())
	if !m.KeepsFailing() {
		return ""
	}
	return " (holders keep exiting without a fault)"
}

// mayHaveLostLease reports whether the process is a worker that has held the lease, or that has met a fault while it
// waited for the lease. Most workers exit then, and leave the rest to their supervisor.
func (p *process) mayHaveLostLease() bool {
	if p.run.Lease == nil || p.id.IsClient() || p.run.Lease.KeepsFailing() {
		return false
	}
	v := p.host.View()
	lastFault := v.Timeliness(p.id).Healthy
	return p.run.Lease.HasHeld(v, p.id) || lastFault > p.installed.backoff.started
}
