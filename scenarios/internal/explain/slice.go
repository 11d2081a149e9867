package explain

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/sim"
	"schism/sim/printable"
)

// MaxSliceLines is the maximum number of lines of a slice.
const MaxSliceLines = 30

// sliceLine is a line of a slice under construction.
type sliceLine struct {
	harness.SliceLine
	rank rank
	// first is the first event on the line.
	first *event
}

// slice returns the slice of the first violation of r, the report of the run that t has recorded. It may be called only
// once, since it completes the ranks and texts of the recorded events.
func (t *causalTrace) slice(r *harness.Report) *harness.Slice {
	roots := t.Roots(r)
	for seq, least := range roots { // order: each root is a different event
		if e := t.Happening(seq); e != nil && e.rank > rankNone {
			e.rank = max(e.rank, least)
		}
	}
	t.showServers(roots)
	in := t.withCauses(roots)
	s := &harness.Slice{Events: len(t.Events) - 1}
	var kept []*event
	for seq := range in {
		if in[seq] {
			s.Past++
			if e := &t.Events[seq]; e.rank > rankNone || e.wrote {
				kept = append(kept, e)
			}
		}
	}
	t.describeFaults(r)
	lines := linesOf(t.prune(kept))
	if isAbsence(r) {
		lines = foldRepeats(lines, func(k rank) bool { return k < RankPlot })
	} else {
		lines = foldRepeats(lines, func(k rank) bool { return k == rankAct })
	}
	lines, s.Left = thin(lines)
	for _, l := range lines {
		s.Lines = append(s.Lines, l.SliceLine)
	}
	return s
}

// isAbsence reports whether the first violation of r is that something did not happen, such as the election of a
// leader.
func isAbsence(r *harness.Report) bool {
	if v := r.Violation; v != nil {
		return v.ID == harness.Livelock || strings.HasPrefix(v.ID, "liveness-") || strings.HasPrefix(v.ID, "service-")
	}
	judged := r.Judged()
	return len(judged.Core) == 0 || judged.Seen == sim.StillOpen
}

// foldRepeats shows repeated lines once: of several lines that differ in numbers only, it keeps the last and counts the
// others there. It does so for the ranks that folds accepts.
//
// These are operations that the violation is not about, such as a client's regular reads. If the violation is that
// something never happened, they are all ranks below RankPlot: neither the number of failed attempts nor the servers
// that made them explain it. It does matter who led and which client got an answer, so such lines must also agree in
// their nodes.
func foldRepeats(lines []sliceLine, folds func(k rank) bool) []sliceLine {
	last := make(map[string]int)
	var kept []sliceLine
	for _, l := range slices.Backward(lines) {
		if !folds(l.rank) {
			kept = append(kept, l)
			continue
		}
		key := strings.Map(dropDigit, l.Words())
		if l.rank == RankTurn || l.Nodes[0].IsClient() {
			key = l.Who() + key
		}
		if i, ok := last[key]; ok {
			kept[i].Times++
			kept[i].Varied = kept[i].Varied || l.What != kept[i].What || l.Text != kept[i].Text
			kept[i].Nodes, kept[i].From = union(kept[i].Nodes, l.Nodes), union(kept[i].From, l.From)
			continue
		}
		last[key] = len(kept)
		l.Times = 1
		kept = append(kept, l)
	}
	slices.Reverse(kept)
	return kept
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

// describeFaults adds to the text of each fault what it did in this run: the groups of servers that it separated, and
// the number of messages that it lost.
func (t *causalTrace) describeFaults(r *harness.Report) {
	i := 0
	for _, f := range r.Applied {
		e := t.Happening(f.Seq)
		for i < len(r.Moments) && (r.Moments[i].Node != 0 || r.Moments[i].At < f.At) {
			i++
		}
		if e == nil {
			continue
		}
		if i < len(r.Moments) && strings.HasPrefix(r.Moments[i].Text, f.What.String()) {
			e.Said[0] = r.Moments[i].Text
			i++
		}
		e.Said[0] += e.target
		switch n := t.lostByFault[f.Seq]; {
		case n == 1:
			e.Said = append(e.Said, "a message is lost")
		case n > 1:
			e.Said = append(e.Said, fmt.Sprintf("%s %s lost", printable.Count(n, "message"),
				printable.Plural(n, "is", "are")))
		}
	}
}

// thin removes lines until at most [MaxSliceLines] are left, those of the lowest rank first, and among these the
// earliest. It returns the remaining lines and the number of those removed.
func thin(lines []sliceLine) ([]sliceLine, int) {
	left := max(0, len(lines)-MaxSliceLines)
	excess := left
	for r := rankNone; excess > 0; r++ {
		lines = slices.DeleteFunc(lines, func(l sliceLine) bool {
			if l.rank != r || excess == 0 {
				return false
			}
			excess--
			return true
		})
	}
	return lines, left
}
