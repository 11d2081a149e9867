package explain

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// A slice quotes up to maxQuoted lines of the servers' logs: up to maxQuotedOfStep of a single step, and up to
// maxQuotedAlike that differ only in numbers.
const maxQuoted, maxQuotedOfStep, maxQuotedAlike = 40, 2, 8

// Without log patterns, the world sees neither terms nor leaders, and often cannot decode the messages. But most
// servers log their elections and recoveries, and these expressions match such lines. They only select what a report
// quotes, so a wrong match costs a line, and never changes a verdict.
var (
	takeoverWords = regexp.MustCompile(
		`(?i)(\b(became|becom(es?|ing)|entering|am|now)|->|candidate to) (the |a )?(leader|primary|master)\b|` +
			`\b(won|leads)( |$)`)
	roleWords     = regexp.MustCompile(`(?i)\b(leader|primary|master|vote[ds]?|elected|election)\b`)
	recoveryWords = regexp.MustCompile(
		`(?i)candidate|follower|quorum|ballot|\b(term|epoch|view)\b|snapshot|restor|recover|truncat|discard|conflict`)
)

// The weights of the subjects of a quote.
const (
	weightRecovery = 2
	weightRole     = 3
	weightTurn     = 5
	weightValue    = 8
)

// quote is a line that a server has printed in a step. If its text is empty, the step speaks for itself: the server
// stops, starts, or replaces or removes a file, as for a snapshot.
type quote struct {
	step *event
	text string
	// weight is greater for a line with a more telling subject.
	weight int
	// distance is the time to the nearest clue.
	distance time.Duration
}

// shape returns a text that is equal for quotes that differ only in numbers. For a step that only replaces or removes a
// file, it has just the file, since some servers replace the same file for each request.
func (q quote) shape() string {
	text := cmp.Or(q.text, q.step.outcomeText())
	if q.text == "" && q.step.outcomes&didTurn == 0 {
		ops := q.step.program.ops
		text = ops[slices.IndexFunc(ops, replaces)].String()
	}
	return strings.Map(dropDigit, text)
}

// replaces reports whether op replaces or removes a file.
func replaces(op fileOp) bool { return op.Op == programio.Rename || op.Op == programio.Remove }

// lacksLeaders reports whether the run is of a cluster of programs whose leaders it does not know.
func (t *causalTrace) lacksLeaders() bool {
	return t.programs.any && len(t.states) > 1 && t.lastChange(reignLed, uint64(len(t.Events)), 0).seq == 0
}

// loggedTakeover returns a step at which a server has logged that it leads: the first one after the event since, or
// else the last one before it. The step that has sent the deciding message, which is mostly a vote, comes with it. The
// result is nil if the run has had a single leader.
func (t *trail) loggedTakeover(since uint64) []*event {
	if !t.lacksLeaders() {
		return nil
	}
	all := t.latest(len(t.Events), func(e *event) bool {
		return slices.ContainsFunc(e.program.printed, takeoverWords.MatchString)
	})
	if len(all) < 2 {
		return nil
	}
	won := all[0]
	for _, e := range all {
		if e.Seq > since {
			won = e
		}
	}
	won.quote(won.program.printed[slices.IndexFunc(won.program.printed, takeoverWords.MatchString)])
	vote := t.Happening(t.Events[won.program.head].SentBy)
	if vote == nil || vote.program == nil || vote.Node == won.Node || vote.Node.IsClient() {
		return []*event{won}
	}
	return []*event{won, t.Happening(vote.program.head)}
}

// quote adds a line of the log to the outcomes of e, unless it is among them.
func (e *event) quote(line string) {
	text := Shortened(logPrefix+line, maxSliceText)
	if line != "" && !slices.Contains(e.Said, text) && !slices.Contains(e.finally, text) {
		e.finally = append(e.finally, text)
	}
}

// showLogs adds lines of the servers' logs to their steps, in a cluster whose leaders the run does not know.
func (q *inquiry) showLogs(roots map[uint64]rank) {
	if !q.lacksLeaders() {
		return
	}
	chosen := chooseQuotes(q.quotes())
	if !slices.ContainsFunc(chosen, func(line quote) bool { return line.text != "" }) {
		return // the servers are silent, so their messages must tell the story
	}
	for _, line := range chosen {
		e := line.step
		e.quote(line.text)
		e.addOutcome(didDecide)
		e.pinned = true
		roots[e.Seq] = max(roots[e.Seq], rankDecision)
	}
}

// logPrefix begins the outcome for a line of a log.
const logPrefix = programio.Log + " -> "

// quotes returns the lines before the violation that may be worth showing, in order.
func (q *inquiry) quotes() (all []quote) {
	var landmarks []sim.Time
	end := uint64(0)
	for _, c := range q.clues {
		landmarks = append(landmarks, c.At)
		end = max(end, c.Seq)
	}
	if isAbsence(q.report) {
		end = uint64(len(q.Events) - 1)
		landmarks = append(landmarks, q.Events[end].At)
	}
	if q.halt != nil {
		landmarks = append(landmarks, q.halt.At)
	}
	values := q.values()
	for seq := range end + 1 {
		e := &q.Events[seq]
		if e.program == nil || e.Node.IsClient() || q.isFirstStart(e) {
			continue
		}
		distance := time.Duration(sim.Never)
		for _, t := range landmarks {
			distance = min(distance, e.At.Sub(t).Abs())
		}
		for _, text := range e.program.printed {
			if weight := weightOf(text, values); weight > 0 {
				all = append(all, quote{e, text, weight, distance})
			}
		}
		if e.outcomes&didTurn != 0 {
			all = append(all, quote{e, "", weightTurn, distance})
		} else if slices.ContainsFunc(e.program.ops, replaces) {
			all = append(all, quote{e, "", weightRecovery, distance})
		}
	}
	return all
}

// isFirstStart reports whether e belongs to the task in which a program starts for the first time.
func (t *causalTrace) isFirstStart(e *event) bool { return t.Events[e.program.head].Before == 0 }

// weightOf rates the subject of a line. values are those that the violation is about.
func weightOf(text string, values []*value) int {
	switch {
	case slices.ContainsFunc(values, func(v *value) bool { return v.isIn([]byte(text)) }):
		return weightValue
	case takeoverWords.MatchString(text):
		return weightValue
	case roleWords.MatchString(text):
		return weightRole
	case recoveryWords.MatchString(text):
		return weightRecovery
	}
	return 0
}

// chooseQuotes returns the most telling lines, in order. A line is the less telling, the more lines that differ from it
// only in numbers are nearer to the violation's steps. So a server that campaigns fifty times does not crowd out the
// single line in which it wins.
func chooseQuotes(all []quote) (chosen []quote) {
	order := make([]int, len(all))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(all[i].distance, all[j].distance) })
	shapeOf := func(i int) string { return all[i].shape() }
	total := map[string]int{}
	for i := range all {
		total[shapeOf(i)]++
	}
	seen := map[string]int{}
	nth := make([]int, len(all))
	cost := make([]time.Duration, len(all))
	for _, i := range order {
		seen[shapeOf(i)]++
		nth[i] = seen[shapeOf(i)]
		repetition := time.Duration(nth[i]) * time.Second
		if total[shapeOf(i)] > maxQuoted/3 { // it is routine
			repetition *= 2
		}
		cost[i] = (repetition + min(all[i].distance, 4*time.Second)/2) / time.Duration(all[i].weight)
	}
	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(cost[i], cost[j]) })
	ofStep := map[*event]int{}
	order = slices.DeleteFunc(order, func(i int) bool {
		ofStep[all[i].step]++
		return ofStep[all[i].step] > maxQuotedOfStep || nth[i] > maxQuotedAlike
	})
	for _, i := range slices.Sorted(slices.Values(order[:min(len(order), maxQuoted)])) {
		chosen = append(chosen, all[i])
	}
	return chosen
}

// withoutEchoes removes the lines of the log that only repeat the reason of an exit, which programs often print several
// times. exit is the outcome for that exit, or nil.
func withoutEchoes(said, exit []string) []string {
	if exit == nil {
		return said
	}
	reason := strings.TrimPrefix(strings.TrimPrefix(exit[0], stops), "panic: ")
	return slices.DeleteFunc(said, func(text string) bool {
		return strings.HasPrefix(text, logPrefix) && strings.HasSuffix(text, reason)
	})
}
