package explain

import (
	"slices"
	"strings"

	"schism/sim"
	"schism/sim/printable"
)

// restartProbe compares the fields of machines before and after their restarts, and sets event.forgotten.
type restartProbe struct {
	// next maps the last step of an incarnation to the start of the next one. before maps that start to the fields
	// after that step.
	next   map[uint64]uint64
	before map[uint64][]field
}

// newRestartProbe returns a probe for the last restarts of the run.
func (q *inquiry) newRestartProbe() *restartProbe {
	const maxRestarts = 12
	p := &restartProbe{next: map[uint64]uint64{}, before: map[uint64][]field{}}
	for _, start := range q.newTrail().latest(maxRestarts, (*event).isRestart) {
		last := q.Happening(start.Before)
		if last.Kind == sim.Crashed {
			last = q.Happening(last.Before)
		}
		if last != nil {
			p.next[last.Seq] = start.Seq
		}
	}
	return p
}

// isRestart reports whether e is a start of a node that has run before.
func (e *event) isRestart() bool { return e.Kind == sim.Start && e.Before != 0 }

// visit reads the machine m after its step e, if that step begins or ends an incarnation.
func (p *restartProbe) visit(e *event, m sim.Machine) {
	start := p.next[e.Seq]
	if start == 0 && p.before[e.Seq] == nil {
		return
	}
	fields, isWhole := fieldsOf(m)
	if !isWhole {
		return
	}
	e.forgotten = forgotten(p.before[e.Seq], fields)
	if start != 0 {
		p.before[start] = fields
	}
}

// forgotten lists the fields that a restart has changed, with their former values: "seq=3". Of a map or a slice it
// names only the first such element, and no value if all of that element is gone. The other fields come first, since
// most collections are empty after a restart by design.
func forgotten(before, after []field) []string {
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
		text := f.path + "=" + fieldText(f.text)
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
	return "; its memory no longer has " + Shortened(printable.List(named), maxSliceText)
}
