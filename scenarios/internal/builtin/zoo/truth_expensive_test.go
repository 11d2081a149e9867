//go:build expensive

package zoo

import (
	"slices"
	"testing"

	"schism/scenarios/examples/gossip"
	"schism/scenarios/examples/paxos"
)

// auditedMutants is the size of the sample of TestLinesAreTrueForManyMutants. The build tag nightly raises it.
var auditedMutants = 20

func TestLinesAreTrueForManyMutants(t *testing.T) {
	checked := auditMutants(t, auditedMutants)
	for _, m := range failingMutants() {
		if m.bug == "a duplicated vote is counted twice" { // few other reports mention a duplicate
			audit(t, m.scenario, m.seed, checked)
		}
	}

	for _, c := range claims {
		if checked[c.pattern.String()] == 0 {
			t.Errorf("no line matches %s", c.pattern)
		}
	}
}

func TestStoriesOfHostedSystemsAreTrue(t *testing.T) {
	for i, s := range slices.Concat(paxos.Table, gossip.Table) {
		t.Run(s.Name, func(t *testing.T) { audit(t, s, uint64(i+1), map[string]int{}) })
	}
}
