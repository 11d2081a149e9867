package harness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/internal/observe/forced"
	"schism/sim/printable"
)

// This file shortens the story of a failure whose cause is known. Its reader has no bug to find, and so needs neither
// the servers' messages nor each check that the same harm fails.

// Such a story has maxShortStory lines, unless that leaves fewer than minShortTimeline for the timeline.
const maxShortStory, minShortTimeline = 50, 5

// hasKnownCause reports whether a forced member list is to blame for the first violation.
func (r *Report) hasKnownCause() bool {
	return len(r.Violations) > 0 && forced.KnownCause(r.Violations[0]) != nil
}

// storyOfKnownCause returns a story with one timeline and one violation. causes may be nil.
func (r *Report) storyOfKnownCause(causes *Slice) string {
	short := r.withOneViolation()
	tell := func(timeline string, columns int) string {
		failure := BriefOf(short, causes.Within(columns))
		failure.Notes += r.detailsNote()
		failure.Command = r.replayCommand()
		return short.tell(storyParts{heading: r.shownName(), title: r.title(), happened: timeline,
			after: failure.String(), omitsGuide: true})
	}

	// The timeline gets the lines that are left, but for a blank one. They do not depend on the terminal's width.
	room := maxShortStory - strings.Count(tell("", 0), "\n") - 1
	return tell(r.timelineWithin(max(room, minShortTimeline)), r.Columns)
}

// detailsNote returns the line that names the parts which the short story leaves out.
func (r *Report) detailsNote() string {
	var further []string
	for _, v := range r.Violations[1:] {
		further = append(further, v.ID)
	}

	note := "details  --details adds the servers' events and the notation"
	if further != nil {
		note += "; the run also breaks " + printable.List(further)
	}
	return note + "\n"
}

// timelineWithin returns the most relevant moments in their order, in at most the given number of lines.
func (r *Report) timelineWithin(lines int) string {
	if len(r.Moments) <= lines {
		return momentLines(r.Moments)
	}

	ranks := r.rankMoments()
	order := make([]int, len(r.Moments))
	for i := range order {
		order[i] = i
	}
	seen := r.Violations[0].At
	slices.SortStableFunc(order, func(a, b int) int {
		byDistance := cmp.Compare(r.Moments[a].At.Sub(seen).Abs(), r.Moments[b].At.Sub(seen).Abs())
		return cmp.Or(cmp.Compare(ranks[a], ranks[b]), byDistance)
	})

	var shown []TimelineEvent
	for _, i := range slices.Sorted(slices.Values(order[:lines-1])) {
		shown = append(shown, r.Moments[i])
	}
	return momentLines(shown) + fmt.Sprintf("  (%d less relevant lines are left out)\n", len(r.Moments)-len(shown))
}

// momentRank orders the moments of a failure with a known cause, the most relevant first.
type momentRank int

const (
	rankCited    momentRank = iota // the forced restart, and the answers to the harmed writes
	rankTurn                       // the faults and elections up to the violation
	rankOutcome                    // the answers, the sides that a fault leaves, and later faults and leaders
	rankProgress                   // the way of an operation from its call to its commit
	rankOther
)

// rankMoments returns the rank of each element of r.Moments.
func (r *Report) rankMoments() []momentRank {
	v := r.Violations[0]
	cited := forced.KnownCause(v)

	ranks := make([]momentRank, len(r.Moments))
	var lastFault TimelineEvent
	for i, m := range r.Moments {
		if m.Kind == MomentFault {
			lastFault = m
		}
		isTurn := m.Kind == MomentFault || m.Kind == MomentLead || m.Kind == MomentStepDown
		isEnd := m.Kind == MomentAnswer || m.Kind == MomentGiveUp
		isAboutSides := m.Kind == MomentMark && m.At == lastFault.At

		switch {
		case slices.Contains(cited, m.Seq) && m.Kind != MomentAsk: // a client may call again as a write returns
			ranks[i] = rankCited
		case isTurn && m.Seq <= v.Seq:
			ranks[i] = rankTurn
		case isTurn || isEnd || isAboutSides:
			ranks[i] = rankOutcome
		case m.Op != 0:
			ranks[i] = rankProgress
		default:
			ranks[i] = rankOther
		}
	}
	return ranks
}
