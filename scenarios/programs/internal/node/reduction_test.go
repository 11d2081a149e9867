package node

import (
	"strings"
	"testing"

	"schism/scenarios/internal/clients/maintenance"
	"schism/sim"
)

func TestClusterIsReducedUntilTheRequestIsUndone(t *testing.T) {
	requests := map[string]maintenance.Request{
		"down": {Name: "down", IsUndone: true}, "up": {Name: "up", Undoes: "down"}, "other": {Name: "other"}}
	senders := map[string]sim.NodeID{"down": sim.Client(1), "up": sim.Client(2), "other": sim.Client(3)}
	// Each step is a request and its result. "open" leaves it in flight, and a later step may end it. "late" succeeds
	// after an attempt with an unknown outcome.
	for steps, want := range map[string]bool{
		"other open":                  false,
		"up open":                     false,
		"down open":                   true,
		"down ok":                     true,
		"down refused":                false,
		"down ok, down refused":       true,
		"down ok, other ok":           true,
		"down ok, up ok":              false,
		"down ok, up unknown":         true,
		"down ok, up unknown, up ok":  false,
		"down unknown, up ok":         true,
		"down late, up ok":            true,
		"down open, up open, down ok": true,
		"up open, down ok, up ok":     true,

		"down open, up open, down ok, up ok":        true,
		"down open, up open, down ok, up ok, up ok": false,
	} {
		m := &Maintenance{open: map[sim.NodeID]*flight{}, reductions: map[string]reduction{}}
		for step := range strings.SplitSeq(steps, ", ") {
			name, result, _ := strings.Cut(step, " ")
			f := m.open[senders[name]]
			if f == nil {
				f = &flight{Order: maintenance.Order{Request: requests[name]}}
				m.beginReduction(f)
				m.open[senders[name]] = f
			}
			if result != "open" {
				f.isInDoubt = result == "unknown" || result == "late"
				m.endReduction(f, result == "ok" || result == "late")
				delete(m.open, senders[name])
			}
		}
		if got := m.isReduced(); got != want {
			t.Errorf("%s: reduced: %t", steps, got)
		}
	}
}
