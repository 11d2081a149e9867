package harness

import (
	"strings"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// addHangs adds the blocked goroutines of whole programs to the violations that those can cause, and gives them the
// place by which hunts and known findings tell hangs apart. It asks the servers after the verdict, and so cannot fail a
// run; see [Runner.judgeSuspect] for the servers that schism has ended before.
func (h *host) addHangs(r *Report, v sim.View) {
	wasAsked := false
	for _, violation := range r.Violations {
		if violation.ID == "hang:shutdown" { // the server has described it
			if program, ok := v.Machine(violation.Node).(interface{ HangAliases() []string }); ok {
				r.hangAliases = program.HangAliases()
			}
		}
		if !programio.MayComeFromHang(violation.ID, violation.Subkind) {
			continue
		}
		if !wasAsked {
			wasAsked = true
			lastWrite := lastSuccessfulWrite(v.History(), h.clients.isWrite)
			hangs := hangsBehind(violation, v, h.healed, lastWrite)
			text, first := programio.DescribeHangs(hangs)
			violation.Detail += text
			if first.Place == "" && programio.IsAboutProgress(violation.ID) {
				violation.Detail += logsOfStall(v, lastWrite)
			}
			r.hang = first
			r.hangAliases = programio.AliasesOf(hangs, first)
		}
		if r.hang.Place != "" {
			violation.Place = r.hang.Place
			violation.Source = r.hang.Source
		}
	}
}

// logsOfStall returns a line for each server, after a newline, on its log since the last fault and the last write
// that has succeeded.
func logsOfStall(v sim.View, lastWrite sim.Time) (text string) {
	since := lastWrite
	if faults := v.Applied(); len(faults) > 0 {
		since = max(since, faults[len(faults)-1].At)
	}
	for _, n := range v.Servers() {
		if program, ok := v.Machine(n).(programio.StallLogger); ok {
			if line := program.LogDuring(since); line != "" {
				text += "\n    " + line
			}
		}
	}
	return text
}

// hangsBehind returns the hangs that may have caused a violation.
func hangsBehind(violation *sim.Violation, v sim.View, healed, lastWrite sim.Time) (all []programio.Hang) {
	for _, n := range v.Servers() {
		program, ok := v.Machine(n).(programio.HangFinder)
		if !ok {
			continue
		}
		// The rerun has seen a slow server work, although it may hold a lock for the whole replay of its log.
		isSlow := strings.Contains(violation.Detail, "; "+n.String()+" is slow: ")
		for _, hang := range program.Hangs() {
			// The handler of a probe that waits for its own timeout is only a consequence.
			isProbe := hang.Evidence == programio.UnusualRequest && hang.HasTimer && hang.Since >= healed
			if hang.IsEndless || !isSlow && !isProbe {
				all = append(all, hang)
			}
		}
	}

	// Replicas can fall behind while writes succeed.
	id := violation.ID
	if all == nil || !programio.IsAboutProgress(id) || id == "liveness-converge" || id == "service-lag" {
		return all
	}
	programio.DiscountHangs(all, len(v.Servers()), lastWrite)
	return all
}

// lastSuccessfulWrite returns the call of the last write that has succeeded, or 0.
func lastSuccessfulWrite(history []sim.Op, isWrite func(input any) bool) (last sim.Time) {
	for _, op := range history {
		if op.Outcome == sim.OK && isWrite(op.Input) {
			last = max(last, op.Call)
		}
	}
	return last
}

// HangOf returns the hang that has given the first violation of r its place, or nil. It is exported for
// schism's own packages only.
func HangOf(r *Report) *programio.Hang {
	if r.hang.Place == "" || len(r.Violations) == 0 || r.Violations[0].Place != r.hang.Place {
		return nil
	}
	return &r.hang
}
