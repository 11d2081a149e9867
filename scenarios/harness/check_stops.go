package harness

import (
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// A whole program may take long to exit after SIGTERM, and so be stopping long after the heal. The run then waits for
// it, and so do the probes and the final reads. The restart that follows is a late one; see lateRestarts.

// stopPoll is the time between two looks of a waiting client at the servers.
const stopPoll = 250 * time.Millisecond

// stillStopping is the reason why a run cannot end during a stop.
const stillStopping = "a server has not exited since SIGTERM"

// stopRules holds the facts about the stops of a run. It is zero if the run waits for none.
type stopRules struct {
	areAwaited bool
	// areIdle is the value of recorded.IdleAtStops.
	areIdle bool
	// length is the time that stops may add to the run.
	length time.Duration
}

// stopRules returns the rules for the stops of a run.
func (h *host) stopRules() stopRules {
	if h.takes&nemesis.TakesCause == 0 || !h.system.isWholeProgram() {
		return stopRules{}
	}

	rules := stopRules{areAwaited: true, areIdle: h.Run.Setting(recorded.IdleAtStops) == "true"}
	switch {
	case h.scenario.Whole:
	case h.system.Protocol.Deployment.StopsWithin > 0:
		// The servers may stop one after the other, and a fault that does not end is waited for as long as one of them.
		each := h.system.Protocol.Deployment.StopsWithin + classify.GracePeriod
		rules.length = time.Duration(len(h.Run.Servers)+1) * each
	default:
		rules.length = classify.GracePeriod
	}
	return rules
}

// isPending reports whether the run has to wait for a stop.
func (r *stopRules) isPending(v sim.View) bool { return r.areAwaited && classify.HasStoppingServer(v) }

// stopsCheck keeps a run going during a stop. The program itself reports a stop that takes too long.
type stopsCheck struct{ checkBase }

func startStops(h *host, _ *Options) check {
	if !h.stage.stops.areAwaited {
		return nil
	}
	return &stopsCheck{checkBase{h}}
}

func (*stopsCheck) pending(v sim.View) string {
	if classify.HasStoppingServer(v) {
		return stillStopping
	}
	return ""
}

// judge leaves a run without a verdict if it has ended before Program.StopsWithin was decided.
func (c *stopsCheck) judge(f finished) []Judgement {
	if c.pending(f.view) == "" || c.host.system.Protocol.Deployment.StopsWithin == 0 {
		return nil
	}
	return judgements(checker.NotTold("shutdown", stillStopping+", but the run ended before that was due"))
}
