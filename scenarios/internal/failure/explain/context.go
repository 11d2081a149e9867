package explain

import (
	"slices"
	"strings"

	"schism/sim"
)

// maxContext is the number of messages that each rule of showContext adds.
const maxContext = 4

// showContext adds steps that changed nothing, but whose messages bear on the violation: the step that sent the fatal
// message, the other answers that its receiver has counted, and the last messages of the clients concerned. In a small
// run, such as a shrunk one, it also adds all faults and operations.
func (q *inquiry) showContext(roots map[uint64]rank) {
	end := uint64(len(q.Events))
	if last := q.Happening(q.violation.Seq); last != nil && !isAbsence(q.report) {
		end = last.Seq
		if answer := q.answerOf(last); answer != nil {
			last = answer
		}
		kind, _, _ := strings.Cut(last.input, " ")
		q.showMessages(roots, last.Seq, func(e *event) bool {
			return e.Seq == last.SentBy ||
				last.IsAnswer && e.Node == last.Node && !e.From.IsClient() && strings.HasPrefix(e.input, kind+" ")
		})
	}
	if led := q.lastChange(reignLed, end, 0); led.seq != 0 && q.lastChange(reignLed, led.seq-1, 0).seq != 0 {
		roots[led.seq] = RankTurn // the last change of leader is never routine
		q.Events[led.seq].pinned = true
	}
	q.showSmallRun(roots, end)
	q.showDisk(roots, end)
	q.showMessages(roots, end, func(e *event) bool {
		return e.Node.IsClient() && slices.Contains(q.subjects, e.Node) && (q.report.Violation != nil ||
			isAbsence(q.report)) ||
			e.From.IsClient() && slices.Contains(q.subjects, e.From) && isAbsence(q.report)
	})
}

// smallRun is the number of faults, and of operations, up to which a slice shows all.
const smallRun = 6

// showSmallRun makes the faults and the operations before the event end part of the slice, if they are few.
func (q *inquiry) showSmallRun(roots map[uint64]rank, end uint64) {
	faults := smallRun
	if q.programs.any { // their cases shrink less, and each outage takes several entries
		faults *= 3
	}
	for _, f := range q.report.Applied {
		if e := q.Happening(f.Seq); len(q.report.Applied) <= faults && f.Seq < end && e.rank > rankNone {
			roots[f.Seq] = RankPlot
			e.pinned = true
		}
	}
	for _, op := range q.report.History {
		if len(q.report.History) <= smallRun && op.ReturnSeq < end {
			roots[op.ReturnSeq] = max(roots[op.ReturnSeq], rankAct)
		}
	}
}

// showDisk adds the last compaction of the server at fault. If the violation is about its disk, it adds its last writes
// too.
func (q *inquiry) showDisk(roots map[uint64]rank, end uint64) {
	server := q.suspect()
	if server == 0 {
		return
	}
	show := func(e *event, text string) {
		e.finally = slices.Insert(e.finally, 0, text)
		e.rank = max(e.rank, rankDecision)
		e.serves = true
		roots[e.Seq] = max(roots[e.Seq], rankDecision)
	}
	if c := q.lastChange(entryCompacted, end, server); c.seq != 0 {
		show(q.Happening(c.seq), c.text)
	}
	writes := 0
	for e := q.Happening(q.Last[server]); e != nil && aboutDisk(q.violation); e = q.Happening(e.Before) {
		if e.Seq <= end && e.disk != "" && writes < maxContext-1 && !slices.Contains(e.Said, e.disk) {
			show(e, e.disk)
			writes++
		}
	}
}

// aboutDisk reports whether the text of a violation refers to durable state.
func aboutDisk(v *sim.Violation) bool {
	return strings.Contains(v.Detail, "disk") || strings.Contains(v.Detail, "durabl")
}

// showMessages makes the last accepted messages before the event end part of the slice. Of those between two nodes
// that differ only in numbers it takes one.
func (q *inquiry) showMessages(roots map[uint64]rank, end uint64, accept func(*event) bool) {
	seen := map[string]bool{}
	for seq := end - 1; seq > 0 && len(seen) < maxContext && end-seq < loopWindow; seq-- {
		e := &q.Events[seq]
		if e.Kind != sim.Receive || e.input == "" || !accept(e) {
			continue
		}
		shape := e.Node.String() + e.From.String() + strings.Map(dropDigit, e.input)
		if !seen[shape] && e.rank == rankNone {
			e.rank = rankDecision
			roots[seq] = rankDecision
		}
		seen[shape] = true
	}
}
