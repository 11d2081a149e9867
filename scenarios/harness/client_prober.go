package harness

import (
	"slices"

	"schism/nemesis"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// This file chooses the prober: the client that makes the probes, the final reads and all other final checks. It is the
// first one that the schedule does not crash forever.

// killsClient reports whether a schedule crashes the given client forever, or any client if that is 0.
func killsClient(schedule nemesis.Schedule, client sim.NodeID) bool {
	return slices.ContainsFunc(schedule, func(e nemesis.Entry) bool {
		fault, _ := classify.Fault(e.Do)
		crash, isForever := fault.(nemesis.CrashForever)
		return isForever && classify.IncludesClient(crash.Target, client)
	})
}

// chooseProber sets h.proberIndex.
func (h *host) chooseProber() {
	h.proberIndex = 0
	if !killsClient(h.schedule, 0) {
		return
	}

	survivor := slices.IndexFunc(h.Run.Clients, func(id sim.NodeID) bool { return !killsClient(h.schedule, id) })
	if survivor < 0 {
		h.Run.Notice(experiment.NoLivingClient)
		return
	}
	h.proberIndex = survivor
}

// prober returns the client that makes the final checks. s may be nil.
func (s *stage) prober() sim.NodeID {
	if s == nil {
		return sim.Client(1)
	}
	return sim.Client(s.proberIndex + 1)
}

// IsProber reports whether c makes the final checks. The clients of whole programs find it by a type assertion.
func (c *readyClient) IsProber() bool { return c.id == c.script.stage.prober() }

// noteProbe records the open operation if it is a probe, a final read or a part of a turn.
func (c *readyClient) noteProbe() {
	s := c.script.stage
	if s == nil || s.view == (sim.View{}) {
		return
	}

	s.listsProbes = true
	if c.scriptDone() || !c.player.Plays() && c.next >= len(c.script.Ops)-len(c.script.NotBefore) {
		s.probeCalls = append(s.probeCalls, s.view.Seq())
	}
}
