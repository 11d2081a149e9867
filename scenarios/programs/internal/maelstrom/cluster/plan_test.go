package cluster

import (
	"regexp"
	"testing"
	"time"

	"schism/nemesis"
	"schism/sim"
)

func TestPlanHasOnlyTheFaultsThatWereAskedFor(t *testing.T) {
	servers := []sim.NodeID{sim.Server(1), sim.Server(2), sim.Server(3)}
	const links = `reset links {n1 n2 n3}.*|links {n1 n2 n3}.* `
	for name, faults := range map[string]string{
		"partition": `heal|split ({n1} \| {n2 n3}|{n1 n\d} \| {n\d})|ring {n\d n\d n\d}`,
		"delay":     links + `latency \S+`,
		"reorder":   links + `reorder \S+ within \S+`,
		"duplicate": links + `duplicate \S+ within \S+`,
		"loss":      links + `loss \S+`,
		"pause":     `pause n\d|resume all`,
	} {
		test := &Test{Nemeses: []string{name}, Limit: 5 * time.Second}
		allowed := regexp.MustCompile("^(" + faults + ")$")
		for seed := range uint64(20) {
			s := test.plan(sim.NewSeeded(seed), servers, nil)
			if last := len(s) - 1; last < 1 || s[last] != at(test.Limit, nemesis.Recover{}) {
				t.Fatalf("%s, seed %d: want a fault, and a recovery at the limit:\n%v", name, seed, s)
			}
			for _, e := range s[:len(s)-1] {
				if !allowed.MatchString(e.Do.String()) || e.When.After >= test.Limit {
					t.Errorf("%s, seed %d: %v", name, seed, e)
				}
			}
		}
	}
	if s := (&Test{Limit: time.Minute}).plan(sim.NewSeeded(1), servers, nil); s != nil {
		t.Errorf("without a nemesis, got\n%v", s)
	}
}
