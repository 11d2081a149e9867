//go:build expensive

package audit

import (
	"fmt"
	"strings"
	"testing"

	"schism/nemesis"
	"schism/raft/kvapi"
	"schism/scenarios/harness"
	"schism/sim"
)

// faultAudit requires that at most 10 % of the faults come after the last operation of the clients. Probes after the
// heal do not count as operations, and recoveries do not count as faults.
type faultAudit struct{ faults, late int }

func (a *faultAudit) add(r *harness.Report) {
	last := lastCall(r.History)
	for _, f := range r.Applied {
		if !breaks(f) {
			continue
		}
		a.faults++
		if f.At > last {
			a.late++
		}
	}
}

func (a *faultAudit) judge(t *testing.T) {
	const lateMax = 10 // percent
	if 100*a.late > lateMax*a.faults {
		t.Errorf("%d of %d faults come when all clients are done", a.late, a.faults)
	}
}

// lastCall returns the time of the last call that is no probe.
func lastCall(history []sim.Op) sim.Time {
	last := sim.Time(0)
	for i := range history {
		input := fmt.Sprint(history[i].Input)
		if !strings.Contains(input, "probe.") && !strings.HasPrefix(input, kvapi.HashKV.String()) {
			last = max(last, history[i].Call)
		}
	}
	return last
}

// breaks reports whether an applied fault does harm, and does not undo another one.
func breaks(f sim.AppliedFault) bool {
	switch do := f.What.(type) {
	case nemesis.Before:
		return f.At < sim.Time(do.At) && breaks(sim.AppliedFault{At: f.At, What: do.Do})
	case nemesis.Recover, nemesis.Heal, nemesis.Restart, nemesis.Mend, nemesis.Resume, nemesis.Thaw, nemesis.ResetDisk,
		nemesis.ResetLinks, nemesis.ClearRules, nemesis.Unslow, nemesis.Undrift, nemesis.Release:
		return false
	}
	return true
}
