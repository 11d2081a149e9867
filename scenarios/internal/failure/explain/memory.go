package explain

import (
	"slices"
	"strconv"
	"strings"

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

// memoryProbe is a tracer that reads the fields of machines. Which values and steps matter is known only at the end of
// a run, so the probe watches a repetition.
type memoryProbe struct {
	*causalTrace
	// conflict may be nil. Then the probe looks only at restarts.
	conflict *conflict
	// memories holds the memories of each server that the conflict has consulted, in order.
	memories map[sim.NodeID][]memory
	// restarts maps the last step before a restart to that restart, and before maps the restart to the fields after
	// that step.
	restarts map[uint64]uint64
	before   map[uint64][]field
	// read counts the fields that were read for memories. isIncomplete is set once a memory is missing.
	read         int
	isIncomplete bool
}

// A probe reads up to maxProbed fields to follow values, and looks at the last maxProbedRestarts restarts.
const maxProbed, maxProbedRestarts = 300_000, 12

// probeMemory repeats the run to fill in the memories of c, which may be nil, and the fields that restarts have reset.
// It does nothing for whole programs, nor for systems with a log that can be read, whose changes say more.
func (q *inquiry) probeMemory(c *conflict) {
	if q.of == nil || q.programs.any || q.hasLogs || q.violation.ID == harness.Livelock {
		return
	}
	p := &memoryProbe{causalTrace: q.causalTrace, conflict: c, memories: map[sim.NodeID][]memory{},
		restarts: map[uint64]uint64{}, before: map[uint64][]field{}}
	for _, start := range q.newTrail().latest(maxProbedRestarts, (*event).isRestart) {
		last := q.Happening(start.Before)
		if last.kind == sim.Crashed {
			last = q.Happening(last.Before)
		}
		if last != nil {
			p.restarts[last.seq] = start.seq
		}
	}
	if c == nil && len(p.restarts) == 0 {
		return
	}
	r, err := q.of.Run(harness.Options{Trace: p, Repeats: true, Budget: harness.QuickBudget})
	if err == nil && r.Digest == q.report.Digest && c != nil && !p.isIncomplete {
		c.memories = p.memories
	}
}

// isRestart reports whether e is a start of a node that has run before.
func (e *event) isRestart() bool { return e.kind == sim.Start && e.Before != 0 }

// Trace implements [sim.Tracer].
func (p *memoryProbe) Trace(r *sim.Record) {
	e := p.Happening(r.Seq)
	if r.Lost != "" || r.Action != nil || r.Machine == nil || e == nil || e.Node != r.Node || e.kind == sim.Crashed {
		return
	}
	follows := p.conflict != nil && !p.isIncomplete && p.conflict.concerns(e)
	if !follows && p.restarts[e.seq] == 0 && p.before[e.seq] == nil {
		return
	}
	fields, isWhole := fieldsOf(r.Machine)
	if follows {
		p.read += len(fields)
		p.isIncomplete = !isWhole || p.read > maxProbed
		p.remember(e, fields)
	}
	if !isWhole {
		return
	}
	e.forgotten = forgotten(p.before[e.seq], fields)
	if start := p.restarts[e.seq]; start != 0 {
		p.before[start] = fields
	}
}

// remember adds the memory of a server after its step e.
func (p *memoryProbe) remember(e *event, fields []field) {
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

// forgotten lists the fields that a restart has changed, with their former values: "seq=3". Of a map or a slice it
// names only the first such element, and no value if all of that element is gone. The other fields come first, since
// most collections are empty after a restart by design.
func forgotten(before, after []field) []string {
	const maxValue = 16
	kept := map[field]bool{}
	elements := map[string]bool{}
	for _, f := range after {
		kept[f] = true
		elements[elementOf(f.path)] = true
	}
	var plain, inCollections []string
	isNamed := map[string]bool{}
	for _, f := range before {
		collection, _, isElement := strings.Cut(f.path, "[")
		if kept[f] || isNamed[collection] {
			continue
		}
		isNamed[collection] = true
		text := f.path + "=" + quoteUnlessWord(Shortened(f.text, maxValue))
		switch {
		case !isElement:
			plain = append(plain, text)
		case elements[elementOf(f.path)]:
			inCollections = append(inCollections, text)
		default:
			inCollections = append(inCollections, elementOf(f.path))
		}
	}
	return append(plain, inCollections...)
}

// elementOf returns a path up to its first index: `cells["x"]` for `cells["x"].Value`.
func elementOf(path string) string {
	if before, _, found := strings.Cut(path, "]"); found {
		return before + "]"
	}
	return path
}

// quoteUnlessWord returns text in quotes, unless it has only letters and digits.
func quoteUnlessWord(text string) string {
	if strings.ContainsFunc(text, notInNodeName) {
		return strconv.Quote(text)
	}
	return text
}

// describeForgotten returns a remark on the fields that the restart e has changed, or "". It is also "" if the step
// names a loss already.
func (e *event) describeForgotten() string {
	const maxLength = 90
	if len(e.forgotten) == 0 || len(e.remarks)+len(e.undone) > 0 {
		return ""
	}
	named := slices.Clone(e.forgotten)
	for len(named) > 1 && len(strings.Join(named, ", ")) > maxLength {
		named = named[:len(named)-1]
	}
	if len(named) < len(e.forgotten) {
		named = append(named, "more")
	}
	return "; its memory no longer has " + Shortened(enumerate(named), maxSliceText)
}
