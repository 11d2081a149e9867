package harness

import (
	"slices"
	"strings"
	"testing"

	"schism/sim"
)

func TestFaultKind(t *testing.T) {
	for text, want := range map[string]string{
		"heal":                             "heal",
		"crash leader":                     "crash",
		"crash n3 losing 50% tearing 10%":  "crash losing",
		"crash n3 midway losing 50%":       "crash midway",
		"links n1 -> all spacing 20ms":     "links spacing",
		"split leader+1 | rest":            "split leader",
		"split {n1 n2} | {n3}":             "split",
		"links * loss 20% latency 1ms..2s": "links loss",
		"links n1 -> all queue 16":         "links queue",
		"reset links all":                  "reset links",
		"reset channels n1 -> n2":          "reset channels",
		"rule drop * from * to n1 count 3": "rule drop",
		"disk leader sync-error 5%":        "disk sync-error",
		"disk all lying":                   "disk lying",
		"blackhole n1 -> n2":               "blackhole",
		"blackhole n1 -> n2 off":           "blackhole off",
		"clear rules":                      "clear rules",
	} {
		if got := FaultKind(text); got != want {
			t.Errorf("%q is a fault of kind %q, want %q", text, got, want)
		}
	}
}

func TestHitIsListedIfItMissedOrFoundNoLeader(t *testing.T) {
	for _, tt := range []struct {
		name, faults           string
		server                 sim.Machine
		isLeaderless, isListed bool
	}{
		{"a leader", "1s crash leader", claiming{leads: true}, false, false},
		{"between two leaders", "1s crash leader", claiming{}, true, true},
		{"a system without leaders", "1s crash leader", idleMachine{}, false, false},
		{"a server that is down", "1s crash n1\n2s crash n1", idleMachine{}, false, true},
	} {
		s := rigScenario()
		s.Clients = 0
		s.System = System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return tt.server }}
		hits := NewRunner(s).RunWith(sim.NewSeeded(1), rigSchedule(t, tt.faults), Options{Coverage: true}).Hits
		last := hits[len(hits)-1]
		rigWant(t, tt.name+": is leaderless", last.leaderless, tt.isLeaderless)
		rigWant(t, tt.name+": is listed", last.entry != "", tt.isListed)
	}
}

func TestCoverageHasTheColumnsThatAreDeclaredOrMet(t *testing.T) {
	const leaders, declared = "no leader, one leader, two leaders, ", "operation, write"
	for met, want := range map[string]string{
		"write":       declared,
		"snapshot":    "snapshot, " + declared,
		"no leader":   leaders + declared,
		"one leader":  leaders + declared,
		"two leaders": leaders + declared,
	} {
		all := []*Scenario{rigScenario()}
		c := NewCoverage(all)
		c.Rows = []CoverageRow{{Times: 1, In: make([]int, len(c.States))}}
		c.Rows[0].In[slices.Index(c.States, met)] = 1
		rigWant(t, met, strings.Join(c.Table(all).States, ", "), want)
	}
}
