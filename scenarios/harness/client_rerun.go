package harness

import (
	"slices"

	"schism/sim"
)

// The checks of progress call the methods in this file during a rerun, to tell a slow recovery from a stuck server.

// WasServed reports whether the server that c has asked last has completed an operation of the same kind as the last
// one of c, read or write, between two times.
func (c *readyClient) WasServed(from, to sim.Time) bool {
	if c.script.stage == nil {
		return false
	}
	history := c.script.stage.view.History()
	return slices.ContainsFunc(history, func(op sim.Op) bool {
		a, isAnswered := op.Output.(*answered)
		return isAnswered && c.service.isInput(op.Input) && from <= op.Return && op.Return <= to &&
			a.server == c.servers[c.server] && c.service.reads(op.Input) == c.wasRead
	})
}

// Persist makes c call its open operation again until it succeeds, and then call succeeded. A repeated write may take
// effect twice, which does no harm because the history of a rerun is not judged.
func (c *readyClient) Persist(succeeded func()) { c.succeeded = succeeded }

// KeepWriting is like Persist, but c follows its open write with new probes, at each server in turn. So neither a value
// that the system rightly refuses nor a server that owes no answer can keep it from succeeding.
func (c *readyClient) KeepWriting(succeeded func()) {
	c.Persist(succeeded)
	c.roams = true
}

// roam chooses the next server and the next write for KeepWriting.
func (c *readyClient) roam() {
	c.server = c.roamed % len(c.servers)
	c.roamed++
	if c.script.stage == nil {
		return
	}
	if probe, ok := c.service.writeOf(c.script.stage.nextProbeValue()); ok {
		c.repeated = &Request[any]{Op: probe}
	}
}

// prepareRepeat ends the open operation of a client that persists, and sets the timer for the next call of it.
func (c *readyClient) prepareRepeat(out *sim.Effects) {
	c.repeated = c.open
	if c.roams {
		c.roam()
	}
	c.open = nil
	c.born++ // the next request needs a number of its own
	c.hangUp(out)
	out.StopTimer(timerPatience)
	out.StopTimer(timerGiveUp)
	out.SetTimer(timerPause, c.service.Patience, c.service.Patience)
}

// WriteAndRead returns a write and a read, as far as the service has them, with which a rerun examines a server. It
// prefers the latest ones that have not succeeded, since a server may have a lock for each key.
func (c *readyClient) WriteAndRead() (ops []any) {
	const unique = "probe.0"
	var candidates []any
	for _, op := range slices.Backward(c.script.stage.view.History()) {
		if op.Outcome != sim.OK && c.service.isInput(op.Input) {
			candidates = append(candidates, op.Input)
		}
	}
	if write, ok := c.service.writeOf(unique); ok {
		candidates = append(candidates, write)
	}
	for try := 0; try < 8*probes && c.service.hasOp; try++ {
		candidates = append(candidates, c.service.sampleOp(try, unique))
	}

	for _, reads := range []bool{false, true} {
		if i := slices.IndexFunc(candidates, func(op any) bool { return c.service.reads(op) == reads }); i >= 0 {
			ops = append(ops, candidates[i])
		}
	}
	return ops
}
