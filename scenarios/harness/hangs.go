package harness

import (
	"strings"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// addHangs adds the blocked goroutines of whole programs to the violations that those can cause, and gives them the
// place by which hunts and known findings tell hangs apart. It asks the servers after the verdict, and so cannot fail a
// run.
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
			hangs := h.hangsBehind(violation, v)
			text, first := programio.DescribeHangs(hangs)
			violation.Detail += text
			r.hang = first
			r.hangAliases = programio.AliasesOf(hangs, first)
		}
		if r.hang.Place != "" {
			violation.Place = r.hang.Place
			violation.Source = r.hang.Source
		}
	}
}

// hangsBehind returns the hangs that may have caused a violation.
func (h *host) hangsBehind(violation *sim.Violation, v sim.View) (all []programio.Hang) {
	for _, n := range v.Servers() {
		program, ok := v.Machine(n).(programio.HangFinder)
		if !ok {
			continue
		}
		// The rerun has seen a slow server work, although it may hold a lock for the whole replay of its log.
		isSlow := strings.Contains(violation.Detail, "; "+n.String()+" is slow: ")
		for _, hang := range program.Hangs() {
			if hang.IsEndless || !isSlow {
				all = append(all, hang)
			}
		}
	}

	// Replicas can fall behind while writes succeed.
	id := violation.ID
	if all == nil || !programio.IsAboutProgress(id) || id == "liveness-converge" || id == "service-lag" {
		return all
	}
	var lastWrite sim.Time
	for _, op := range v.History() {
		if op.Outcome == sim.OK && h.clients.isWrite(op.Input) {
			lastWrite = max(lastWrite, op.Call)
		}
	}
	programio.DiscountHangs(all, len(v.Servers()), lastWrite)
	return all
}

// HangOf returns the hang that has given the first violation of r its place, or nil. It is exported for
// schism's own packages only.
func HangOf(r *Report) *programio.Hang {
	if r.hang.Place == "" || len(r.Violations) == 0 || r.Violations[0].Place != r.hang.Place {
		return nil
	}
	return &r.hang
}
