package node

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/remark"
	"schism/sim"
)

// Dependency is one instance of a programs.Dependency in one run.
type Dependency struct {
	Name string
	// Ready matches the line with which it is ready. If Ready is nil, it is ready once other nodes can connect.
	Ready *regexp.Regexp
	// Within is the time by which it must be ready.
	Within time.Duration
	// StandsInFor names the real program, if this one only imitates it.
	StandsInFor string

	isReady bool
}

// dependency returns the state of the process as a dependency, or nil if it is none.
func (p *process) dependency() *Dependency {
	if !p.id.IsDependency() {
		return nil
	}
	return &p.run.Dependencies[p.id.Number()-1]
}

// watchRefusals turns a line such as "unsupported CONFIG SET" of a stand-in into a notice. A library may ignore the
// error and then wait for ever, so that the user would look for a mistake in the wrong place.
func (p *process) watchRefusals(line string) {
	request, isRefusal := strings.CutPrefix(line, "unsupported ")
	if d := p.dependency(); isRefusal && d != nil && d.StandsInFor != "" {
		harness.Notify(p.run.Run, remark.Refusal,
			"the stand-in for "+d.StandsInFor+" does not support "+readable(request))
	}
}

// hostName returns the name of the process's host.
func (p *process) hostName() string {
	if d := p.dependency(); d != nil {
		return d.Name
	}
	return p.id.String()
}

// awaitsDependencies reports whether a dependency has not been ready yet.
func (r *Run) awaitsDependencies() bool {
	return slices.ContainsFunc(r.Dependencies, func(d Dependency) bool { return !d.isReady })
}

// superviseDependency follows each step of a dependency. Its timer keeps running after the start, so that the checks of
// progress see time pass even if all programs wait for ever.
func (p *process) superviseDependency(ev *sim.Event) {
	d := p.dependency()
	if d == nil || p.child == nil {
		return
	}
	if !d.isReady && d.Ready == nil {
		d.isReady = slices.Contains(slices.Collect(maps.Values(p.listening)), true) // order: any listener will do
	}
	isDue := ev.Kind == sim.Timeout && ev.Timer == timerOperator
	if isDue || ev.Kind == sim.Start {
		p.out.SetTimer(timerOperator, d.Within, d.Within)
	}
	if !isDue || d.isReady {
		return
	}
	lack := "it listens on no port that other nodes can reach"
	if d.Ready != nil {
		lack = "no line matches Dependency.Ready"
	}
	p.host.Fail(sim.Violatef(NotReady, "%s (%s) is not ready within %v (Dependency.Within): %s; its log ends with: %s",
		p.id, d.Name, d.Within, lack, readable(strings.Join(p.tail.lines, " | "))))
}
