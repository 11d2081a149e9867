package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/sim"
)

// The score of a line is the sum of the points for its rank and of these. Routine elections and unrelated operations
// get the fewest.
const (
	// pointsSubject is for a step or a fault of a node that the violation is about.
	pointsSubject = 20
	// pointsTopic is the maximum for a line that shares rare words with the violation, such as a key or a lease.
	pointsTopic = 45
	// pointsRecent is for the last line, or for the line at which progress has halted. It is halved at the distance
	// halfRecent.
	pointsRecent, halfRecent = 50, 12
	// pointsFault replaces the points for the rank of a fault. It counts twice if the fault lost messages.
	pointsFault = 12
)

// rankPoints holds the points of each rank.
var rankPoints = [...]int{rankStep: 10, rankAct: 12, rankDecision: 8, RankTurn: 30, RankPlot: 100}

// maxFaults is the number of faults that compete with other lines when space is short.
const maxFaults = 10

// score rates the relevance of each line to the violation.
func (q *inquiry) score(lines []sliceLine) {
	topics, frequency := q.topics(), map[string]int{}
	shared := make([][]string, len(lines))
	for i := range lines {
		shared[i] = slices.DeleteFunc(wordsOf(lines[i].Words()), func(w string) bool { return !topics[w] })
		for _, w := range shared[i] {
			frequency[w]++
		}
	}
	focus := q.focus(lines)
	suspect := q.suspect()
	isSubject := func(n sim.NodeID) bool { return n == suspect || slices.Contains(q.subjects, n) }
	for i := range lines {
		l, topic := &lines[i], 0
		for _, w := range shared[i] {
			topic += pointsTopic * MaxSliceLines / (MaxSliceLines + 2*frequency[w])
		}
		nodes, points := l.Nodes, rankPoints[l.rank]
		if nodes == nil {
			nodes, points = namedNodes(l.Text), pointsFault*len(l.first.Said)
		}
		if slices.ContainsFunc(nodes, isSubject) {
			points += pointsSubject
		}
		l.related = topic > 0
		l.score = points + min(topic, pointsTopic) + pointsRecent*halfRecent/(halfRecent+max(focus-i, i-focus))
	}
}

// topics returns the words that identify the data of the violation: those of its text and of its step that are
// arguments of operations, or long numbers such as sessions.
func (q *inquiry) topics() map[string]bool {
	arguments := map[string]bool{}
	for _, op := range q.report.History {
		_, rest, _ := strings.Cut(fmt.Sprint(op.Input), " ")
		for _, w := range wordsOf(rest) {
			arguments[w] = true
		}
	}
	text := q.violation.Detail + " " + q.differing
	if e := q.Happening(q.violation.Seq); e != nil && !isAbsence(q.report) {
		text += " " + e.input + " " + e.outcomeText()
	}
	topics := map[string]bool{}
	for _, w := range wordsOf(text) {
		_, node := sim.ParseNodeID(w)
		common := node || slices.Contains(commonWords, w) || len(w) < 3 && strings.Map(dropDigit, w) == ""
		topics[w] = !common && (arguments[w] || strings.HasPrefix(w, "0x"))
	}
	return topics
}

// commonWords occur in operations, and also in unrelated sentences.
var commonWords = []string{"a", "at", "by", "else", "from", "of", "on", "then", "to", "with"}

// wordsOf returns the distinct words of a text.
func wordsOf(text string) []string {
	all := strings.FieldsFunc(text, func(c rune) bool { return strings.ContainsRune(" ,;:(){}[]<=>\"`", c) })
	slices.Sort(all)
	return slices.Compact(all)
}

// keepLast is the number of lines at the end that stay even if they are routine.
const keepLast = 8

// withoutRoutine removes the operations and the replication that have no known bearing on the violation, and are not
// among the last lines. It returns the remaining lines and the number of those removed.
func withoutRoutine(lines []sliceLine) (kept []sliceLine, left int) {
	for i, l := range lines {
		if l.pinned || l.related || l.rank > rankAct || l.first.outcomes&didLose != 0 || i >= len(lines)-keepLast {
			kept = append(kept, l)
		}
	}
	return kept, len(lines) - len(kept)
}

// thin removes the lines with the lowest scores until at most [MaxSliceLines] are left, but no pinned line. Of equal
// ones it removes the earliest. It returns the remaining lines and the number of those removed.
func thin(lines []sliceLine) (kept []sliceLine, left int) {
	var order, spare []int // indexes of the lines, the first to keep first
	for i := range slices.Backward(lines) {
		order = append(order, i)
	}
	slices.SortStableFunc(order, func(i, j int) int {
		return cmp.Or(cmp.Compare(sim.Bit(lines[j].pinned), sim.Bit(lines[i].pinned)), lines[j].score-lines[i].score)
	})
	var chosen []int
	faults, pinned := 0, 0
	for _, i := range order {
		switch l := &lines[i]; {
		case l.pinned:
			pinned++
		case l.Nodes == nil:
			if faults++; faults > maxFaults {
				spare = append(spare, i)
				continue
			}
		}
		chosen = append(chosen, i)
	}
	chosen = append(chosen, spare...)[:min(len(lines), max(MaxSliceLines, pinned))]
	slices.Sort(chosen)
	for _, i := range chosen {
		kept = append(kept, lines[i])
	}
	return kept, len(lines) - len(kept)
}

// thinWithCrashes is like thin, but also keeps the crash before each start of a program that it keeps. Otherwise a
// server would start again for no visible reason.
func (t *causalTrace) thinWithCrashes(lines []sliceLine) (kept []sliceLine, left int) {
	chosen, _ := thin(lines)
	isShown := map[uint64]bool{}
	for _, l := range chosen {
		isShown[l.Seq] = true
		for _, seq := range l.Steps {
			if e := t.Happening(seq); e != nil && e.program != nil && e.Kind == sim.Start {
				isShown[t.CrashBefore(e.Node, seq)] = true
			}
		}
	}
	for _, l := range lines {
		if isShown[l.Seq] {
			kept = append(kept, l)
		}
	}
	return kept, len(lines) - len(kept)
}
