//go:build expensive && nightly

package command

import "testing"

func TestSingleBugsOfTheChainAreOneFinding(t *testing.T) {
	testFindingsOfTheChain(t,
		chainHunt{"retry", "small dense few-copies", "1 finding"},
		chainHunt{"counter", "swarm blackout", "1 finding"},
		chainHunt{"local", "calm swarm split-2-3", "1 finding"})
}
