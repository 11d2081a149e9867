package experiment

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/cases/casetext"
	"schism/scenarios/internal/cases/scheduletext"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

const (
	// MaxLength is the latest time at which a fault of a script may end.
	MaxLength = 30 * time.Minute
	// RecoverAfter is the time from the end of the last fault to the recovery.
	RecoverAfter = 5 * time.Second
	// triggerWait is the least time for which a fault without the word "before" waits for its mark or state.
	triggerWait = 10 * time.Second
)

// example is a script that every scenario can run.
const example = "2s crash n1; 5s restart n1"

// Script is a schedule that a user has written. It has at least one entry, and need not undo its faults.
type Script nemesis.Schedule

// Parse is [scheduletext.Parse] for a script. The text may have any line ends.
func Parse(text string, names *nemesis.Names) (Script, error) {
	if len(text) > nemesis.MaxScheduleBytes {
		return nil, fmt.Errorf("the faults have more than %d bytes", nemesis.MaxScheduleBytes)
	}

	schedule, err := scheduletext.Parse(casetext.Plain(text), names)
	script := Script(schedule)
	switch {
	case err != nil:
		return nil, err
	case len(script) == 0:
		return nil, errors.New("there is no fault; for example: " + example)
	case script.End() > MaxLength:
		return nil, fmt.Errorf("the faults last until %v, and must end within %v; for example: %s", script.End(),
			MaxLength, example)
	}

	if err := new(Size).Add(script...); err != nil {
		return nil, err
	}

	// The checks would ignore the servers outside a core, although the recovery lets one of them lead.
	if core := script.find(isCore); core != nil {
		return nil, fmt.Errorf("these faults cannot have %q, since all nodes recover after them; to keep a server "+
			"down, write for example: 2s crash n1 forever", core)
	}
	return script, nil
}

func isCore(f nemesis.Fault) bool {
	_, is := f.(nemesis.Core)
	return is
}

// find returns the first fault that matches, or nil.
func (s Script) find(matches func(nemesis.Fault) bool) nemesis.Fault {
	for _, e := range s {
		if fault, _ := classify.Fault(e.Do); matches(fault) {
			return fault
		}
	}
	return nil
}

// ClientCrash returns the first fault that crashes a client, or nil.
func (s Script) ClientCrash() nemesis.Fault {
	return s.find(func(f nemesis.Fault) bool {
		var target nemesis.Target
		switch f := f.(type) {
		case nemesis.Crash:
			target = f.Target
		case nemesis.CrashMidway:
			target = f.Target
		case nemesis.CrashForever:
			target = f.Target
		}
		return classify.IncludesClient(target, 0)
	})
}

// String returns the script on one line, as Parse reads it.
func (s Script) String() string { return s.joined(nemesis.Entry.String) }

// joined returns the script on one line, with each entry as spell returns it.
func (s Script) joined(spell func(nemesis.Entry) string) string {
	lines := make([]string, len(s))
	for i, e := range s {
		lines[i] = spell(e)
	}
	return strings.Join(lines, "; ")
}

// asInTimeline spells the fault of an entry as a timeline does.
func asInTimeline(e nemesis.Entry) string {
	return strings.TrimSuffix(e.String(), e.Do.String()) + nemesis.Happened(sim.Trigger{}, e.Do)
}

// Range returns the line whose time is a range, if there is one.
func (s Script) Range() (nemesis.Entry, bool) {
	if i := slices.IndexFunc(s, func(e nemesis.Entry) bool { return e.Until > 0 }); i >= 0 {
		return s[i], true
	}
	return nemesis.Entry{}, false
}

// WithLine returns the text of s with the given line in place of the one with a range. All runs of a sweep must recover
// at the same time. So if the time of that line would decide the recovery, the text has a recovery of its own.
func (s Script) WithLine(line string) string {
	lines := make([]string, len(s))
	var end time.Duration
	for i, e := range s {
		lines[i] = e.String()
		if e.Until > 0 {
			lines[i] = line
		}
		if e.Until == 0 || nemesis.IsInstant(e) || classify.DurationOf(e.Do) > 0 {
			end = max(end, endOf(e))
		}
	}
	if end < s.End() {
		lines = append(lines, nemesis.Entry{When: sim.Trigger{After: s.Recovery()}, Do: nemesis.Recover{}}.String())
	}
	return strings.Join(lines, "; ")
}

// End returns the time at which the last fault has happened, and has run out if it does so by itself.
func (s Script) End() (end time.Duration) {
	for _, e := range s {
		end = max(end, endOf(e))
	}
	return end
}

// endOf returns the result of [Script.End] for one entry.
func endOf(e nemesis.Entry) time.Duration {
	fault, expiry := classify.WithoutExpiry(e.Do)
	switch {
	case nemesis.IsInstant(e):
		return e.When.After + classify.LengthOf(fault)
	case !e.When.Waits():
		return max(e.When.After, e.Until) + classify.LengthOf(fault)
	case expiry != sim.Never:
		return time.Duration(expiry) + classify.LengthOf(fault)
	}
	return e.When.Since + triggerWait + e.When.After + classify.LengthOf(fault)
}

// LongestDelay returns the longest time for which the script's properties of links may keep a datagram in flight.
func (s Script) LongestDelay() (longest time.Duration) {
	for _, e := range s {
		fault, _ := classify.Fault(e.Do)
		if f, ok := fault.(nemesis.SetLinks); ok {
			longest = max(longest, f.Link.Max+f.Link.TailMax+f.Link.ReorderMax+f.Link.DuplicateMax)
		}
	}
	return longest
}

// Recovery returns the time at which all nodes recover.
func (s Script) Recovery() time.Duration { return s.End() + RecoverAfter }

// Schedule returns the faults of a run: those of the script, and the recovery. A fault that waits for a mark or a state
// expires at the recovery, since nothing would undo it later. Only a turn ends with a recovery of its own.
func (s Script) Schedule() nemesis.Schedule {
	at := s.Recovery()
	var all nemesis.Schedule
	for _, e := range s {
		if e.Until > 0 { // see harness.errSwept
			continue
		}
		_, expires := e.Do.(nemesis.Before)
		if e.When.Waits() && !expires && e.When.Mark != nemesis.MarkTurn {
			e.Do = nemesis.Before{At: at - classify.DurationOf(e.Do), Do: e.Do}
		}
		all = append(all, e)
	}
	all = append(all, nemesis.Entry{When: sim.Trigger{After: at}, Do: nemesis.Recover{}})
	all.Sort()
	return all
}
