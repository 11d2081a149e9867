package explain

import (
	"slices"

	"schism/scenarios/harness"
	"schism/sim"
)

// memory is the place of the conflicting values in the fields of a machine, after one of its steps.
type memory struct {
	step *event
	// newer and older list the paths of the fields that hold each value. refilled lists those that have held the newer
	// value, and now hold something else.
	newer, older, refilled []string
}

// lastMemory returns the memory of the server of last after that step, or the zero value if it is not known.
func (c *conflict) lastMemory(last *event) memory {
	all := c.memories[last.Node]
	if len(all) == 0 {
		return memory{}
	}
	return all[len(all)-1]
}

// holdsNewer reports whether a field of the server of last is known to hold the newer value after that step.
func (c *conflict) holdsNewer(last *event) bool { return len(c.lastMemory(last).newer) > 0 }

// hasOlderAt returns a function that reports whether the field with the given path holds the older value in a memory.
func hasOlderAt(path string) func(memory) bool {
	return func(m memory) bool { return slices.Contains(m.older, path) }
}

// probeMemory repeats the run to fill in the memories of c, which may be nil, and the fields that restarts have reset.
// It does nothing for whole programs, nor for systems with a log that can be read, whose changes explain more.
func (q *inquiry) probeMemory(c *conflict) {
	if q.of == nil || q.programs.any || q.hasLogs || q.violation.ID == harness.Livelock {
		return
	}
	restarts := q.newRestartProbe()
	if c == nil {
		if len(restarts.next) > 0 {
			q.visitMachines(restarts.visit)
		}
		return
	}
	p := &memoryProbe{conflict: c, memories: map[sim.NodeID][]memory{}}
	isSameRun := q.visitMachines(func(e *event, m sim.Machine) {
		restarts.visit(e, m)
		p.visit(e, m)
	})
	if isSameRun && !p.isIncomplete {
		c.memories = p.memories
	}
}

// memoryProbe follows the values of a conflict through the fields of the servers that it has consulted.
type memoryProbe struct {
	fieldReader
	conflict *conflict
	// memories holds the memories of each of these servers, in order.
	memories map[sim.NodeID][]memory
}

// visit adds the memory of a server after its step e, if that can explain the conflict.
func (p *memoryProbe) visit(e *event, machine sim.Machine) {
	if p.isIncomplete || !p.conflict.concerns(e) {
		return
	}
	fields := p.read(machine)
	m := memory{step: e, newer: pathsOf(p.conflict.newer, fields), older: pathsOf(p.conflict.older, fields)}
	if all := p.memories[e.Node]; len(all) > 0 {
		previous := all[len(all)-1]
		for _, f := range fields {
			hadNewer := slices.Contains(previous.newer, f.path) || slices.Contains(previous.refilled, f.path)
			if hadNewer && !slices.Contains(m.newer, f.path) {
				m.refilled = append(m.refilled, f.path)
			}
		}
	}
	p.memories[e.Node] = append(p.memories[e.Node], m)
}

// pathsOf returns the paths of the fields that hold v, or have it as their key. v may be nil.
func pathsOf(v *value, fields []field) (paths []string) {
	for _, f := range fields {
		if v != nil && (v.isIn([]byte(f.text)) || v.isIn([]byte(f.path))) {
			paths = append(paths, f.path)
		}
	}
	return paths
}
