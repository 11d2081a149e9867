package harness

import (
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/sim"
)

// Halt is the last progress before a violation of liveness. The checks wait for up to a minute before they report such
// a violation, so its cause is usually near the halt, and far from the end of the run. Halt is exported for schism's
// own packages only.
type Halt struct {
	// Server is the server that has stopped storing values while the others went on. It is 0 if all writes have
	// stopped.
	Server sim.NodeID
	// At is the time at which Server last stored a recent value, or else at which the last write succeeded. It is 0 if
	// that has never happened.
	At sim.Time
}

// HaltOf returns the halt of a run. It returns nil if the first violation is not one of liveness, or if the writes of
// the run do not show a halt. HaltOf is exported for schism's own packages only.
func HaltOf(r *Report) *Halt { return r.halt }

// findHalt returns the halt of the run that has just ended with the report r, or nil.
func (h *host) findHalt(r *Report) *Halt {
	if id := r.ID(); !strings.HasPrefix(id, "liveness-") && id != checker.ConvergenceCheck {
		return nil
	}
	var lastSuccess sim.Time
	for _, op := range r.History {
		if op.Outcome == sim.OK && h.clients.isWrite(op.Input) {
			lastSuccess = max(lastSuccess, op.Return)
		}
	}
	// Until the heal, a fault is reason enough for a server to lack the last value.
	if lastSuccess >= h.healed && h.stage.copies != nil {
		for _, n := range workingServers(h.stage.view) {
			// A leader may lack the last acknowledged value, and still store later ones that it cannot commit.
			if at, stopped := h.stage.copies.StoppedStoring(n); stopped && at < lastSuccess {
				return &Halt{Server: n, At: at}
			}
		}
	}
	isLaterWrite := func(op sim.Op) bool { return op.Call > lastSuccess && h.clients.isWrite(op.Input) }
	if slices.ContainsFunc(r.History, isLaterWrite) {
		return &Halt{At: lastSuccess}
	}
	return nil
}

// hastyWait returns the time without progress after which a system counts as stuck under Options.Hasty. A whole
// program needs more than a second of it, since a shorter wait of a goroutine gives the violation no place.
func (h *host) hastyWait() time.Duration {
	wait := max(h.bounds.Leader, h.bounds.Answer)
	if h.scenario.System.isWholeProgram() {
		return max(wait, hastyWindow)
	}
	return wait
}
