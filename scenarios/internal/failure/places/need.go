package places

import (
	"fmt"
	"slices"

	"schism/nemesis"
	"schism/scenarios/internal/sites"
	"schism/sim"
)

// Need is a stall that hit in the recorded run. It has missed if it now hits neither its statement nor, if that is
// gone, another line of its function.
type Need struct {
	// Index is the position of its entry in the schedule.
	Index int
	// Stall has the places of today's build, even if the entry draws its place.
	Stall sim.Stall
	// Others lists the lines that may stand in for a statement that is gone, the nearest first.
	Others []sites.Line

	at statement
}

// Needs returns the needs among the entries of a resolved schedule.
func (s Set) Needs(schedule nemesis.Schedule) (needs []Need) {
	recorded := s.Recorded(schedule)
	for _, h := range s.hits {
		i := h.indexIn(recorded)
		at := s.at(h.stall.At)
		if i < 0 || at == nil {
			continue
		}

		stall, _ := StallOf(recorded[i])
		if stall.At == "" {
			stall = h.stall
		}
		n := Need{Index: i, Stall: s.aim(stall), Others: at.today.Neighbours, at: *at}
		if from := s.at(stall.From); from != nil {
			n.Others = slices.Concat(n.Others, from.today.Neighbours)
		}
		needs = append(needs, n)
	}
	return needs
}

// indexIn returns the position of the entry of h in a recorded schedule, or -1. The user may have edited its time or
// its pass, so an entry with the same places will do.
func (h hit) indexIn(schedule nemesis.Schedule) int {
	isSame := func(e nemesis.Entry) bool { return e.When == h.entry.When && e.String() == h.entry.String() }
	if i := slices.IndexFunc(schedule, isSame); i >= 0 {
		return i
	}
	return slices.IndexFunc(schedule, func(e nemesis.Entry) bool {
		stall, _ := StallOf(e)
		return stall.At == h.stall.At && stall.From == h.stall.From
	})
}

// IsGone reports whether the statement of n has no line in today's build.
func (n Need) IsGone() bool { return n.at.today.Place == "" }

// IsMetIn reports whether a run with the given schedule has met n. Its entry may have been aimed at one of n.Others.
func (n Need) IsMetIn(schedule nemesis.Schedule, r *sim.Result) bool {
	planned, _ := StallOf(schedule[n.Index])
	return slices.ContainsFunc(StallsBy(schedule[n.Index], r), func(s sim.Stalled) bool {
		if s.At != n.Stall.At {
			return s.At == planned.At // a drawn stall may now select any line
		}
		// A file of another package may have the same name, and a scheduling point in the same line.
		return s.Files[0] == "" || s.Files[0] == n.at.today.File
	})
}

// Missed returns the sentence for a need that no run has met.
func (n Need) Missed() string {
	reason := "no run has stalled at that statement, which is now at " + n.Stall.At
	switch {
	case !n.at.today.HasFunction:
		reason = "that function is gone"
	case n.IsGone():
		reason = "that statement is gone, and no run has stalled at another line of its function"
	}
	return fmt.Sprintf("the stall in %s at `%s` has missed: %s", n.at.anchor.Function, n.at.anchor.Statement, reason)
}
