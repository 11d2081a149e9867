package explain

import (
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/sim"
)

// MaxSliceLines is the maximum number of lines of a slice that has to leave out steps.
const MaxSliceLines = 30

// sliceLine is a line of a slice under construction.
type sliceLine struct {
	harness.SliceLine
	rank rank
	// first is the first event on the line.
	first *event
	// score is the relevance to the violation. related is set if the line is about the same data, and pinned if it
	// shows evidence.
	score           int
	related, pinned bool
}

// slice returns the events that led to the violation. It may be called only once for a trace, since it completes the
// ranks and texts of the recorded events.
func (q *inquiry) slice() *harness.Slice {
	t, r := q.causalTrace, q.report
	t.describeFaults(r)
	roots := t.Roots(r)
	q.pin(roots)
	for seq, least := range roots { // order: each root is a different event
		if e := t.Happening(seq); e != nil && e.rank > rankNone {
			e.rank = max(e.rank, least)
		}
	}
	t.showServers(roots)
	for _, g := range q.guesses {
		if g.show != nil {
			g.show(q, roots)
		}
	}
	in := t.withCauses(roots)
	whole := q.wholeLines(in) // before pruning, which changes the events
	s := &harness.Slice{Headline: q.headline(), Events: len(t.Events) - 1,
		Overwritten: q.damage.isOverwritten, NeedsLoss: q.needsLoss}
	if t.programs.any {
		s.Width = programWidth
		s.Undecoded = t.isMostlyUndecoded()
	}
	var kept []*event
	for seq := range in {
		if in[seq] {
			s.Past++
			if e := &t.Events[seq]; e.rank > rankNone || e.Wrote {
				kept = append(kept, e)
			}
		}
	}
	lines := foldRepeats(linesOf(withoutRepeatedContents(t.prune(kept))), isPolling)
	q.score(lines)
	if isAbsence(r) {
		lines = foldRepeats(lines, func(l sliceLine) bool { return l.rank < RankPlot })
	} else if len(lines) > MaxSliceLines {
		lines = foldRepeats(lines, func(l sliceLine) bool { return l.rank == rankAct || l.rank == rankDecision })
	}
	if len(lines) > MaxSliceLines {
		lines = joinTimeouts(foldCommits(lines))
	}
	if len(lines) > MaxSliceLines {
		lines, s.Left = withoutRoutine(lines)
	}
	lines, left := t.thinWithCrashes(lines)
	s.Left += left
	s.Cause = q.withAccount(q.cause())
	if whole != nil {
		lines = whole
		s.Left = 0
	}
	lines, s.Loop = showOnce(lines, q.repeating)
	for _, l := range lines {
		if l.Words() != "" { // the step at which a client finds that it has waited too long does nothing
			s.Lines = append(s.Lines, l.SliceLine)
		}
	}
	return s
}

// isAbsence reports whether the first violation of r is that something did not happen, such as the election of a
// leader.
func isAbsence(r *harness.Report) bool {
	if harness.BrokenRuleOf(r) != nil {
		return false
	}
	if v := r.Violation; v != nil {
		return isStall(v.ID)
	}
	judged := r.Judged()
	return len(judged.Core) == 0 || judged.Seen == sim.StillOpen
}

// foldRepeats shows repeated lines once: of several lines with the same nodes and senders that differ in numbers only,
// it keeps the last and counts the others there. It does so for the lines that folds accepts, unless they are pinned.
func foldRepeats(lines []sliceLine, folds func(sliceLine) bool) []sliceLine {
	last := make(map[string]int)
	var kept []sliceLine
	for _, l := range slices.Backward(lines) {
		if l.pinned || !folds(l) {
			kept = append(kept, l)
			continue
		}
		key := l.Who() + harness.Names(l.From) + strings.Map(dropDigit, l.Words())
		if i, ok := last[key]; ok {
			kept[i].Times += max(1, l.Times)
			kept[i].Varied = kept[i].Varied || l.Varied || l.What != kept[i].What || l.Text != kept[i].Text
			kept[i].Since = l.Since
			continue
		}
		last[key] = len(kept)
		l.Times = max(1, l.Times)
		kept = append(kept, l)
	}
	slices.Reverse(kept)
	return kept
}

// foldCommits is foldRepeats for commits with no other line between them, such as those of the checkpoints that a
// leader writes for a lease twice a second. Other commits keep their lines, since it matters whether an entry was
// committed before or after a fault.
func foldCommits(lines []sliceLine) (folded []sliceLine) {
	isCommit := func(l sliceLine) bool { return l.first.outcomes == didCommit && l.rank < RankTurn && !l.pinned }
	begin := 0
	for i, l := range lines {
		if !isCommit(l) || i == len(lines)-1 {
			folded = append(folded, foldRepeats(lines[begin:i+1], isCommit)...)
			begin = i + 1
		}
	}
	return folded
}

// joinTimeouts joins consecutive lines on which different servers make the same decision after a timeout, as all
// followers do when their leader falls silent. A line that stands for repetitions stays apart, since its count would
// not hold for the other servers.
func joinTimeouts(lines []sliceLine) (joined []sliceLine) {
	isTimeout := func(l *sliceLine) bool {
		e := l.first
		isDecision := e.Kind == sim.Timeout && e.outcomes == didDecide && !e.Node.IsClient()
		return isDecision && l.rank < RankTurn && !l.pinned && l.Times <= 1
	}
	for _, l := range lines {
		if len(joined) > 0 {
			last := &joined[len(joined)-1]
			nodes := union(last.Nodes, l.Nodes)
			areOthers := len(nodes) == len(last.Nodes)+len(l.Nodes)
			if isTimeout(last) && isTimeout(&l) && areOthers && last.Words() == l.Words() {
				last.Nodes = nodes
				last.Steps = slices.Concat(last.Steps, l.Steps)
				last.Until = max(last.Until, l.Until)
				last.score = max(last.score, l.score)
				continue
			}
		}
		joined = append(joined, l)
	}
	return joined
}

// dropDigit removes digits in a call of [strings.Map].
func dropDigit(c rune) rune {
	if c >= '0' && c <= '9' {
		return -1
	}
	return c
}

// union returns the nodes of both lists, sorted and without duplicates.
func union(a, b []sim.NodeID) []sim.NodeID {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

// Happening returns the event with number seq, nil if there is none.
func (t *causalTrace) Happening(seq uint64) *event {
	if seq == 0 || seq >= uint64(len(t.Events)) {
		return nil
	}
	return &t.Events[seq]
}
