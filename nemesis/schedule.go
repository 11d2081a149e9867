package nemesis

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/sim"
)

// Entry is one line of a schedule: a fault and when it happens.
type Entry struct {
	// When is an instant, or a time after a mark or a state. Marks and states that are to be printed have names of one
	// word, without braces and bars, that do not end in # and a number.
	When sim.Trigger
	Do   Fault
	// IsWritten marks the lines of scenarios.Scripted. It is exported for schism's own packages only.
	IsWritten bool `json:"-"`
	// Until, if not 0, is the end of a range that begins at When.After. It is exported for schism's own packages only.
	Until time.Duration `json:"-"`
}

// The marks that the default client of a scenario records if a fault waits for them.
const (
	// MarkFewCopies means that a write was just acknowledged whose value is safe on too few servers, as far as their
	// messages and files show. [Minority] then includes these servers.
	MarkFewCopies = "few-copies"
	// MarkTurn begins a turn, once the run has recovered from all other faults. The faults that wait for it should take
	// servers down, as in "0s after closing-turn#2 crash n2". The client reads from the others, writes if the system
	// promises to serve without these servers, and lets all nodes recover before the next turn.
	MarkTurn = "closing-turn"
)

// String returns "400ms heal", "30ms after leader-elected#2 crash leader", without the number if it is 0, or
// "0s when write-pending#7 on n3 since 2s crash n3", without the server if it is any and the time if it is 0.
func (e Entry) String() string {
	if e.Until > 0 && !(IsInstant(e) && isSplitAny(e.Do)) {
		return e.When.After.String() + ".." + e.Until.String() + " " + e.Do.String()
	}
	return e.When.After.String() + condition(e.When) + " " + e.Do.String()
}

// condition returns the mark or the state that w waits for, " after leader-elected#2"; "" if w does not wait.
func condition(w sim.Trigger) string {
	var s string
	switch {
	case w.Mark != "":
		s = " after " + w.Mark
	case w.State != "":
		s = " when " + w.State
	default:
		return ""
	}
	if w.Nth > 0 {
		s += "#" + strconv.Itoa(w.Nth)
	}
	if w.State != "" && w.On != 0 {
		s += " on " + watchedName(w.On)
	}
	if w.Since > 0 {
		s += " since " + w.Since.String()
	}
	return s
}

// Happened returns the text of a fault that was applied, with the mark or the state that it waited for: "when
// write-pending#7 on n3: crash n3". A time limit as in "before 20s crash n3" is left out: it has served its purpose.
// A drift is shown as a percentage.
func Happened(when sim.Trigger, do sim.Action) string {
	text := driftInPercent(do.String())
	if !when.Waits() {
		return text
	}
	if limited, ok := strings.CutPrefix(text, "before "); ok {
		_, text, _ = strings.Cut(limited, " ")
	}
	return condition(when)[1:] + ": " + text
}

// Plainer returns entries to try in the place of e, the plainest first: upon an earlier passing of what it waits for,
// or with a plainer fault. There is an end, as for those of faults.
func (e Entry) Plainer() []Entry {
	var list []Entry
	tried := e.When.Nth
	for _, nth := range [...]int{0, 1, e.When.Nth / 2, e.When.Nth - 1} {
		if e.When.Waits() && nth >= 0 && nth < e.When.Nth && nth != tried {
			p := e
			p.When.Nth = nth
			tried = nth
			list = append(list, p)
		}
	}
	for _, f := range e.Do.Plainer() {
		list = append(list, Entry{When: e.When, Do: f})
	}
	return list
}

// Schedule is what happens to a run. Entries happen when they say. Those of one instant keep their order only in a
// written schedule; see [sim.Config].AsWritten. In a plan, let faults whose order matters be a millisecond apart.
type Schedule []Entry

// String returns the entries, each on a line of its own that ends in a newline.
func (s Schedule) String() string {
	var b strings.Builder
	for _, e := range s {
		b.WriteString(e.String())
		b.WriteByte('\n')
	}
	return b.String()
}

// Planned returns s as the world takes it.
func (s Schedule) Planned() []sim.Planned {
	if len(s) == 0 {
		return nil
	}
	planned := make([]sim.Planned, len(s))
	for i, e := range s {
		planned[i] = sim.Planned{When: e.When, Do: e.Do}
	}
	return planned
}

// Sort puts what waits first, as it stands, then the instants in order.
func (s Schedule) Sort() {
	slices.SortStableFunc(s, func(a, b Entry) int { return cmp.Compare(a.place(), b.place()) })
}

// place is where e comes in a sorted schedule.
func (e *Entry) place() time.Duration {
	if e.When.Waits() {
		return -1
	}
	return max(0, e.When.After)
}

// MaxScheduleBytes and MaxScheduleEntries bound the schedules that are parsed.
const (
	MaxScheduleBytes   = 32 << 20
	MaxScheduleEntries = 500_000
)

// ParseSchedule reads what [Schedule.String] writes, and what people write. It leaves out empty lines and comments,
// which begin with a # at the beginning of a word. Upper and lower case do not matter, nor do the kinds of spaces; a
// duration can be "1500 ms" or "2min", and a node "N2" or "node 2". The error names the line and the column; see
// [SyntaxError].
//
// A line that begins with a relative time, "+1s heal", happens that long after the line before it.
//
// ParseSchedule accepts all names, since it has no run to check them against; see [Names.ParseSchedule].
func ParseSchedule(text string) (Schedule, error) {
	s, err := parseSchedule(text, nil)
	if err != nil {
		return nil, fmt.Errorf("nemesis: %w", err)
	}
	return s, nil
}
