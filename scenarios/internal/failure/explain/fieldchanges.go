package explain

import (
	"slices"

	"schism/scenarios/internal/observe/copies"
	"schism/sim"
	"schism/sim/printable"
)

// fieldChange is a field after a step that has changed it. before is its former text, or "" if it had none.
type fieldChange struct {
	field
	before string
}

// changeProbe finds the fields that each step of a server changes.
type changeProbe struct {
	fieldReader
	// restless holds the paths of the fields that have changed after the time quiet.
	quiet    sim.Time
	restless map[string]bool
	// texts holds the fields of each server after its last step, by path.
	texts map[sim.NodeID]map[string]string
	// changes holds the changes of each step, by event number.
	changes map[uint64][]fieldChange
}

// lastingChanges returns the changes of fields up to the step end, by event number, or nil if they cannot be read. It
// leaves out the fields that still change long after the last update and the last fault, such as a count of heartbeats.
func (q *inquiry) lastingChanges(end *event) map[uint64][]fieldChange {
	busy := q.Events[q.SituationAt(end.Seq).Seq].At
	for _, op := range q.report.History {
		if !isRead(copies.Parse(op.Input)) {
			busy = max(busy, op.Call)
		}
	}
	p := &changeProbe{quiet: busy.Add(end.At.Sub(busy) / 2), restless: map[string]bool{},
		texts: map[sim.NodeID]map[string]string{}, changes: map[uint64][]fieldChange{}}
	isSameRun := q.visitMachines(func(e *event, m sim.Machine) {
		if q.isServerStep(e) && e.Seq <= end.Seq && !p.isIncomplete {
			p.visit(e, m)
		}
	})
	if !isSameRun || p.isIncomplete {
		return nil
	}
	for seq, changes := range p.changes { // order: each step has its own list
		p.changes[seq] = slices.DeleteFunc(changes, func(c fieldChange) bool { return p.restless[c.path] })
	}
	return p.changes
}

// visit records the changes that the step e has made to the machine m.
func (p *changeProbe) visit(e *event, m sim.Machine) {
	texts := map[string]string{}
	for _, f := range p.read(m) {
		texts[f.path] = f.text
		if before := p.texts[e.Node][f.path]; before != f.text {
			p.changes[e.Seq] = append(p.changes[e.Seq], fieldChange{f, before})
			p.restless[f.path] = p.restless[f.path] || e.At > p.quiet
		}
	}
	p.texts[e.Node] = texts
}

// remarkOnChanges names the first of the fields that the step e has changed.
func (e *event) remarkOnChanges(changes []fieldChange) {
	const maxNamed = 2
	var texts []string
	for _, c := range changes[:min(len(changes), maxNamed)] {
		text := c.path + " to " + fieldText(c.text)
		if c.before != "" {
			text += " (from " + fieldText(c.before) + ")"
		}
		texts = append(texts, text)
	}
	if texts != nil {
		e.remark("this sets %s", Shortened(printable.List(texts), maxSliceText))
	}
}
