package node

import (
	"fmt"
	"slices"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/faults/interruptions"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs/internal/guest/wire"
)

// evidence holds the parts of a process that only shrinking and explanations use.
type evidence struct {
	observation *programio.Observation
	// caller is that of the next operation on a file in a traced step.
	caller string
	// latest holds the fields of the condition that are about the latest step.
	latest programio.Condition
	// printed holds the lines for TakeLog.
	printed []string
	// lastStack is that of the goroutine that has ended the process.
	lastStack stack
}

// TakeCondition implements [programio.Program].
func (p *process) TakeCondition() programio.Condition {
	c := p.latest
	c.Stalls = slices.Clone(p.stalled)
	p.latest = programio.Condition{}
	if c.HasStarted {
		c.Files = p.volume.Files()
	}
	if p.lastStack != nil {
		c.EndedIn = p.lastStack.brief(p.program.Binary.SourceLines)
	}
	return c
}

// noteLosses reports the effects of faults on the disk to the process that starts.
func (p *process) noteLosses() {
	p.latest.HasStarted = true
	for _, l := range p.volume.Losses {
		effect := l.Effect()
		p.narrate(l.Cause, effect)
		if l.Cause == programio.PowerLoss {
			p.latest.Undone = append(p.latest.Undone, programio.Loss{Effect: effect, Changes: l.Changes})
		}
	}
	p.volume.Losses = nil
}

// noted handles a Note record, whose A is the duration of a lag, or 0.
func (p *process) noted(r wire.Record) {
	decision := string(r.Data)
	p.out.Decide(r.S, decision)
	if r.A != 0 && p.out.Tracing() {
		lag := programio.Lag{Reason: r.S, Decision: decision, Duration: time.Duration(r.A)}
		p.latest.Lags = append(p.latest.Lags, lag)
	}
}

// noteRead handles a FirstRead record.
func (p *process) noteRead(r wire.Record) {
	p.out.Decide(programio.Reads, r.S)
	if p.out.Tracing() {
		read := programio.FileChange{Op: programio.Read, Name: r.S, Inode: r.A, Caller: p.takeCaller()}
		p.latest.Reads = append(p.latest.Reads, read)
	}
}

// noteDiskError keeps the failed call of a DiskError record, if the step is traced.
func (p *process) noteDiskError(r wire.Record) {
	if p.out.Tracing() {
		failure := programio.Failure{Call: r.S, Error: string(r.Data), Caller: p.takeCaller()}
		p.latest.Failures = append(p.latest.Failures, failure)
	}
}

// takeCaller returns the caller that the kernel has reported for the current record, or "".
func (e *evidence) takeCaller() (caller string) {
	caller, e.caller = e.caller, ""
	return caller
}

// maxPrinted bounds the lines that TakeLog returns. Most tracers never call it.
const maxPrinted = 200

// TakeLog implements [programio.Program].
func (e *evidence) TakeLog() (lines []string) {
	for _, line := range e.printed {
		lines = append(lines, readable(line))
	}
	e.printed = nil
	return lines
}

// Observe implements [programio.Program].
func (e *evidence) Observe(o *programio.Observation) { e.observation = o }

// ListInterruptions sets r.Listed to the interruptions in the case of the run, or to nil if the run draws them.
func (r *Run) ListInterruptions() {
	if r.Interruptions == nil {
		return
	}
	r.Listed = []interruptions.Interruption{}
	for _, line := range r.Interruptions {
		i, err := interruptions.Parse(line)
		if err != nil {
			harness.Refuse(err)
		}
		if !slices.Contains(r.Servers, i.Node) {
			harness.Refuse(fmt.Errorf("interruption %q: the case has no server %s", line, i.Node))
		}
		r.Listed = append(r.Listed, i)
	}
}

// selectInterruptions adds the records that decide the switches and delays of this incarnation to the first frame.
func (p *process) selectInterruptions() {
	rules := wire.SchedulingRules{MaxPollers: int64(p.run.MaxPollers), HidesLayout: p.run.HidesLayout}
	rules.ReportsChanges = p.run.Setting(recorded.ReadBack) == "true" && !p.id.IsClient()
	if p.observation != nil && p.observation.MaxChanges > 0 && !p.id.IsClient() {
		rules.ReportsChanges = true
	}
	switch {
	case p.id.IsClient(): // no report shows the goroutines of a client, so they stay drawn
	case p.run.Listed != nil:
		rules.Mode = wire.Listed
	case p.observation != nil:
		rules.Mode = wire.Reported
	}
	p.in.Add(rules.Record())
	for _, i := range p.run.Listed {
		if i.Node == p.id && i.Incarnation == p.incarnation() {
			p.in.Add(wire.Interrupt{Point: i.Point, Delay: int64(i.Delay)}.Record())
		}
	}
}

func (p *process) incarnation() int { return int(p.host.View().Incarnation(p.id)) }

// askForPoints adds the record Observe to the frame, if this step is observed or traced.
func (p *process) askForPoints() {
	switch o, seq := p.observation, p.host.View().Seq(); {
	case o != nil && o.From <= seq && seq <= o.To && len(o.Points) < o.MaxPoints:
		p.in.Add(wire.Record{Op: wire.Observe, A: int64(o.MaxPoints - len(o.Points))})
	case p.out.Tracing() && !p.id.IsClient():
		p.in.Add(wire.Record{Op: wire.Observe, C: 1})
	}
}

// observed handles an Observed record.
func (p *process) observed(r wire.Record) {
	if r.C == 0 {
		point := wire.PointOf(r)
		p.observation.Points = append(p.observation.Points, programio.Point{Seq: p.host.View().Seq(), Node: p.id,
			Goroutine: point.Goroutine, Place: point.Place, Call: point.Call, From: point.From})
		return
	}

	var s stack
	for call := range wire.Frame(r.Data).Records() {
		s = append(s, frame{Function: string(call.Data), File: call.S, Line: int(call.A)})
	}
	linesOf := p.program.Binary.SourceLines
	p.caller = s[max(0, s.ownFrame(linesOf)):].brief(linesOf)
}

// changing handles a Changing record.
func (p *process) changing(c wire.FileChange) {
	p.nextCall = c.Call
	if o := p.observation; o != nil && len(o.Changes) < o.MaxChanges && len(c.Lines) > 0 {
		o.Changes = append(o.Changes, programio.ChangingCall{At: p.host.View().Now(), Node: p.id,
			Incarnation: p.incarnation(), Call: c.Call, Lines: c.Lines})
	}
}

// interrupted handles an Interruption record.
func (p *process) interrupted(i wire.Interrupt) {
	o := p.observation
	if o == nil {
		return
	}
	o.Interruptions = append(o.Interruptions, programio.Interruption{
		Seq: p.host.View().Seq(), PointsBefore: len(o.Points),
		Interruption: interruptions.Interruption{Node: p.id, Incarnation: p.incarnation(), Point: i.Point,
			Delay: time.Duration(i.Delay), Timer: i.Timer, At: time.Duration(p.now), Goroutine: i.Goroutine,
			Place: i.Place, Creator: i.Creator},
	})
}
