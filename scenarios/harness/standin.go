package harness

import (
	"slices"

	"schism/sim"
)

// standIn returns the [sim.Config].StandIn of a run that draws its leaders. One fault gets one server, however often it
// asks: "leader" and "followers" must not overlap.
func (h *host) standIn(c sim.Chooser) func(sim.View) sim.NodeID {
	var drawn sim.NodeID
	var at uint64
	return func(v sim.View) sim.NodeID {
		if drawn != 0 && at == v.Seq() {
			return drawn
		}
		running := slices.DeleteFunc(slices.Clone(v.Servers()), func(n sim.NodeID) bool { return !v.Up(n) })
		if len(running) == 0 {
			return 0
		}
		h.Run.Notice(h.Run.drawsLeaders)
		drawn, at = running[c.Index(sim.Key{Decision: sim.DecideUser}, len(running))], v.Seq()
		return drawn
	}
}
