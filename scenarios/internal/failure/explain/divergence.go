package explain

import (
	"fmt"
	"maps"
	"slices"

	"schism/scenarios/harness"
	"schism/sim"
)

// stateProbe is a tracer that takes the contents of the servers' states after certain events.
type stateProbe struct {
	system *harness.System
	states map[uint64]map[string]string
}

// Trace implements [sim.Tracer].
func (p *stateProbe) Trace(r *sim.Record) {
	if _, wanted := p.states[r.Seq]; wanted && r.Machine != nil && p.system.Contents != nil {
		p.states[r.Seq] = maps.Clone(p.system.Contents(r.Machine))
	}
}

// showDivergence adds the first difference to the clues of two states that should be equal. It runs the case again,
// since the step that made the earlier state is known only now.
func (q *inquiry) showDivergence() {
	c := q.of
	other := q.sameApplied()
	v := q.violation
	if c == nil || other.seq == 0 || q.Words.system.Contents == nil {
		return
	}
	runner := c.Runner()
	probe := &stateProbe{runner.Host.System(), map[uint64]map[string]string{other.seq: nil, v.Seq: nil}}
	_, err := runner.RunCase(c, harness.Options{Trace: probe, Repeats: true})
	if err != nil || probe.states[v.Seq] == nil {
		return
	}
	key, differ := firstDifference(probe.states[other.seq], probe.states[v.Seq])
	for i := range q.clues {
		c := &q.clues[i]
		state, probed := probe.states[c.Seq]
		if !probed {
			continue
		}
		c.text = q.lastChange(entryApplied, c.Seq, c.Node).text
		switch value, has := state[key]; {
		case !differ && c.Seq == v.Seq:
			c.text += "; System.Contents shows no difference at this position"
		case !differ:
		case has:
			c.text += fmt.Sprintf("; then %s is %s", key, Shortened(value, maxSliceText))
		default:
			c.text += "; then it has no " + key
		}
	}
	q.differing = key
}

// firstDifference returns the least key that a and b do not map to the same value.
func firstDifference(a, b map[string]string) (key string, found bool) {
	keys := slices.Concat(slices.Sorted(maps.Keys(a)), slices.Sorted(maps.Keys(b)))
	slices.Sort(keys)
	for _, key := range keys {
		x, inA := a[key]
		if y, inB := b[key]; x != y || inA != inB {
			return key, true
		}
	}
	return "", false
}
