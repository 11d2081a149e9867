package harness

import (
	"strings"

	"schism/scenarios/internal/cases/pagename"
	"schism/sim"
)

// This file chooses the operations that a timeline shows.

// maxShownOps is the size of the largest handwritten workload whose timeline shows every operation.
const maxShownOps = 30

// maxShownMoments is the length up to which such a timeline keeps its middle.
const maxShownMoments = 10 * maxShownOps

// isShortAndHandwritten reports whether c is a file or a link of the teaching page that has few operations and records
// no failure. Its author wants to see their answers, whereas the story of a failure shows its causes.
func (c *Case) isShortAndHandwritten() bool {
	if c == nil || c.Scenario == nil || c.Guard != nil || (c.Expect != "" && c.Expect != Clean) {
		return false
	}
	if _, isOfPage := pagename.Parse(c.Scenario.Name); !isOfPage && !c.isOfFile {
		return false
	}

	count := 0
	for _, ops := range c.Workload {
		count += len(ops)
	}
	return count > 0 && count <= maxShownOps
}

// showsOwn reports whether an operation is shown as a part of such a workload. The probes and their sequel are not.
func (t *opTale) showsOwn(o *openOp) bool {
	if strings.Contains(o.text, " probe.") {
		t.prober = o.client
	}
	return t.showsAll && o.client != t.prober
}

// errorResult begins the Protocol.WriteResult of a write that a store has answered with an error, such as NodeExists.
const errorResult = "the result is "

// placeholder is a write with an error that the timeline shows until its side has a successful one.
type placeholder struct {
	isSet bool
	// moment is the index of its moment, and op the number of its operation.
	moment, op int
}

// admits reports whether the timeline shows an answer to a write of the client, which must then be the next moment.
func (c *narrator) admits(on Side, said sim.Outcome, client sim.NodeID, result string) bool {
	if c.ops.every {
		return true
	}

	p := &c.placeholders[on]
	o := c.openOf(client)
	switch {
	case said != sim.OK:
	case strings.HasPrefix(result, errorResult) && o != nil && !c.ops.told[o.number]:
		if p.isSet || c.told[on][said] > 0 {
			return false
		}
		*p = placeholder{isSet: true, moment: len(c.moments), op: o.number}
		return true
	case p.isSet:
		c.moments[p.moment].Text = ""
		delete(c.ops.told, p.op)
		p.isSet = false
	}
	c.told[on][said]++
	return c.told[on][said] <= toldPerCut
}
