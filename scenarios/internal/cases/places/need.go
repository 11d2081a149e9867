package places

import (
	"fmt"
	"slices"

	"schism/nemesis"
	"schism/scenarios/internal/cases/sites"
	"schism/sim"
)

// Need is a stall that hit in the recorded run. It has missed if it now hits neither its statement nor, if that is
// gone, another line of its function.
type Need struct {
	// Index is the position of its entry in the schedule.
	Index int
	// Stall has the places of today's build, even if the entry draws its place or names no caller.
	Stall sim.Stall
	// IsTentative is set if the stall was drawn, and the shrinker has not tried the run without it. A run may have
	// dozens of such stalls, and its failure may need none of them.
	IsTentative bool
	// Others lists the lines at which the bug may be now, if the code around the statement has changed.
	Others []sites.Line

	// at and from are the statements of the stall. from is nil if it names no caller.
	at, from *statement
	// namesCaller is set if the fault itself has selected the caller, and the case has not merely observed it.
	namesCaller bool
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
		namesCaller := stall.From != ""
		stall.From = h.stall.From
		n := Need{Index: i, Stall: s.aim(stall), IsTentative: h.isTentative, Others: at.today.Neighbours, at: at,
			from: s.at(stall.From), namesCaller: namesCaller}
		if n.from != nil {
			n.Others = slices.Concat(n.Others, n.from.today.Neighbours)
		}
		needs = append(needs, n)
	}
	return needs
}

// Orphans returns the needed stalls that a resolved schedule lacks, since the user has edited it.
func (s Set) Orphans(schedule nemesis.Schedule) (entries []nemesis.Entry) {
	recorded := s.Recorded(schedule)
	for _, h := range s.hits {
		if h.indexIn(recorded) < 0 && !h.isTentative {
			entries = append(entries, h.entry)
		}
	}
	return entries
}

// indexIn returns the position of the entry of h in a recorded schedule, or -1. The user may have edited its time or
// its pass, so an entry with the same places will do.
func (h hit) indexIn(schedule nemesis.Schedule) int {
	isSame := func(e nemesis.Entry) bool { return e.When == h.entry.When && e.String() == h.entry.String() }
	if i := slices.IndexFunc(schedule, isSame); i >= 0 {
		return i
	}
	planned, _ := StallOf(h.entry)
	return slices.IndexFunc(schedule, func(e nemesis.Entry) bool {
		stall, _ := StallOf(e)
		return stall.At == h.stall.At && (stall.From == h.stall.From || stall.From == planned.From)
	})
}

// IsGone reports whether the statement of n, or that of its caller, has no line in today's build.
func (n Need) IsGone() bool { return n.at.isGone() || n.from.isGone() }

func (t *statement) isGone() bool { return t != nil && t.today.Place == "" }

// IsExtracted reports whether the statement of n has moved out of a function that still exists, so that it has another
// caller now.
func (n Need) IsExtracted() bool { return n.at.today.IsExtracted }

// isReworded reports whether no line has the text of the statement any more.
func (t *statement) isReworded() bool { return t != nil && t.today.Statement != t.anchor.Statement }

// isReplacedBy reports whether the statement is reworded, and the given place is another line of its function.
func (t *statement) isReplacedBy(place string) bool {
	isAtPlace := func(l sites.Line) bool { return l.Place == place }
	return t.isReworded() && slices.ContainsFunc(t.today.Neighbours, isAtPlace)
}

// IsMetIn reports whether a run with the given schedule has met n. Its entry may have been aimed at one of n.Others.
// Such a run can find the bug, but it meets the need only if the statement itself is gone.
func (n Need) IsMetIn(schedule nemesis.Schedule, r *sim.Result) bool {
	planned, _ := StallOf(schedule[n.Index])
	isDrawn := planned.At == "" // such a stall may now select any place
	return slices.ContainsFunc(StallsBy(schedule[n.Index], r), func(s sim.Stalled) bool {
		isFromCaller := s.From == n.Stall.From || n.Stall.From == "" || n.IsExtracted()
		if s.At == n.Stall.At && !isFromCaller && planned.From == "" { // any caller may have taken this stall
			return !isDrawn && n.from.isReplacedBy(s.From)
		}
		// A fault that names no caller aims at the statement itself. If its only call has been removed, the other lines
		// of the former caller do not test that statement.
		if s.At != n.Stall.At && !n.namesCaller && !n.at.isReworded() {
			return false
		}
		if s.At != n.Stall.At || !isFromCaller {
			return !isDrawn && (n.at.isReworded() || n.from.isReworded())
		}
		// A file of another package may have the same name, and a scheduling point in the same line.
		return s.Files[0] == "" || s.Files[0] == n.at.today.File
	})
}

// Missed returns the sentence for a need that no run has met.
func (n Need) Missed() string {
	subject := n.at.String()
	if n.from != nil {
		subject += ", called " + n.from.String() + ","
	}

	reason := "no run has stalled there; the statement is now at " + n.Stall.At
	for _, t := range []*statement{n.from, n.at} {
		switch {
		case !t.isGone():
		case t.today.HasFunction:
			reason = "the statement in " + t.anchor.Function + " is gone, and no run has stalled at another line there"
		default:
			reason = "the function " + t.anchor.Function + " is gone"
		}
	}
	return fmt.Sprintf("the stall %s has missed: %s", subject, reason)
}

// String returns "in put at `f.Sync()`".
func (t *statement) String() string {
	return fmt.Sprintf("in %s at `%s`", t.anchor.Function, t.anchor.Statement)
}
