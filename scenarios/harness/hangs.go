package harness

import (
	"strings"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// addHangs adds the blocked goroutines of whole programs to the violations that those can cause, and gives them the
// place by which hunts and known findings tell hangs apart. It asks the servers after the verdict, and so cannot fail a
// run.
func addHangs(r *Report, v sim.View) {
	wasAsked := false
	for _, violation := range r.Violations {
		if !programio.MayComeFromHang(violation.ID, violation.Subkind) {
			continue
		}
		if !wasAsked {
			wasAsked = true
			text, first := programio.DescribeHangs(hangsOf(v, violation))
			violation.Detail += text
			r.hang = first
		}
		if r.hang.Place != "" {
			violation.Place = r.hang.Place
			violation.Source = r.hang.Source
		}
	}
}

// hangsOf leaves out a server that the violation calls slow. The rerun has seen it work, even if it holds a lock for
// the whole replay of its log.
func hangsOf(v sim.View, violation *sim.Violation) (all []programio.Hang) {
	for _, n := range v.Servers() {
		isSlow := strings.Contains(violation.Detail, "; "+n.String()+" is slow: ")
		if program, ok := v.Machine(n).(programio.HangFinder); ok && !isSlow {
			all = append(all, program.Hangs()...)
		}
	}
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
