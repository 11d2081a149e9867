package explain

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/record"
	"schism/sim/printable"
)

// lossesBy describes the messages that a fault has lost, "" if there are none: "3 messages are lost (Ack, Ping)".
func (t *causalTrace) lossesBy(fault uint64) string {
	var kinds []string
	total := 0
	for _, o := range t.Outages[fault] {
		for kind, n := range o.Lost { // order: sorted below
			kinds = append(kinds, kind)
			total = total + n
		}
	}
	if total == 0 {
		return ""
	}
	slices.Sort(kinds)
	return fmt.Sprintf("%s %s lost (%s)", printable.Count(total, "message"), printable.Plural(total, "is", "are"),
		strings.Join(slices.Compact(kinds), ", "))
}

// faultsUpTo returns the faults that have happened up to the event seq, without those that only undo others. It must
// be called after describeFaults.
func (q *inquiry) faultsUpTo(seq uint64) (faults []*event) {
	for _, f := range q.report.Applied {
		if e := q.Happening(f.Seq); e != nil && e.breaks && e.rank > rankNone && e.Seq <= seq {
			faults = append(faults, e)
		}
	}
	return faults
}

// describeFaults adds to the text of each fault its effects in this run: the groups of servers that it separated, and
// the messages that it lost. Other losses are shown at the step that sent the message.
func (t *causalTrace) describeFaults(r *harness.Report) {
	texts := map[uint64]string{}
	for _, m := range r.Moments {
		if m.Kind == harness.MomentFault {
			texts[m.Seq] = m.Text
		}
	}
	for _, f := range r.Applied {
		e := t.Happening(f.Seq)
		if e == nil {
			continue
		}
		if text, happened := texts[f.Seq]; happened {
			e.Said[0] = text
		} else if e.violation == "" {
			e.rank = rankNone // its trigger came after its time limit
		}
		if e.target != "" { // the timeline may have named the server already
			e.Said[0] = strings.TrimSuffix(e.Said[0], " ("+e.Hit[0].String()+")") + e.target
		}
		if lost := t.lossesBy(f.Seq); lost != "" {
			e.Said = append(e.Said, lost)
		}
	}

	lastDropped := map[string]record.Loss{}
	for _, l := range t.Losses {
		if l.IsDropped() {
			lastDropped[l.Kind] = l
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(lastDropped)) {
		d := loss(lastDropped[kind])
		if e := t.Happening(d.SentBy); e != nil && e.Node != 0 {
			e.addLoss(d)
		}
	}
}

// faultsBefore returns the faults that have hit a server by its name since its step before start, the latest first.
func (t *causalTrace) faultsBefore(start *event) (faults []*event) {
	for _, seq := range slices.Backward(start.Faults) {
		if f := &t.Events[seq]; f.breaks && slices.Contains(namedNodes(f.Said[0]+f.target), start.Node) {
			faults = append(faults, f)
		}
	}
	return faults
}
