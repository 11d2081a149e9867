package hashicorpraft

import (
	"strings"
	"testing"

	"schism/scenarios"
	"schism/sim"
)

func TestKnownFindingNeedsItsCause(t *testing.T) {
	marks := map[string]string{"abstains": markAbstains, "rejects": markRejects, "leads": sim.MarkLeaderElected}
	for story, want := range map[string]bool{
		"n1 leads, n2 abstains, n2 rejects":           true,
		"n2 abstains, n1 leads, n2 rejects":           true,
		"n2 abstains, n2 rejects, n1 leads":           false, // the cluster has got over it
		"n1 leads, n2 abstains, n3 rejects":           false,
		"n2 abstains, n2 leads, n1 leads, n2 rejects": false,
	} {
		r := &scenarios.Report{Result: new(sim.Result)}
		for event := range strings.SplitSeq(story, ", ") {
			name, verb, _ := strings.Cut(event, " ")
			node, _ := sim.ParseNodeID(name)
			r.Reached = append(r.Reached, sim.Reached{Mark: marks[verb], Node: node})
		}
		if abstainerBlocks(r, nil) != want {
			t.Errorf("%s: want %t", story, want)
		}
	}
}
