package programs

import (
	"fmt"
	"testing"

	"schism/checker/model"
	"schism/sim"
)

// longTrial returns a trial with n updates and n reads. The servers n1 and n2 overwrite most values before a read, and
// n3 answers each request with an error.
func longTrial(t *testing.T, n int) *trial {
	tr := recordedTrial(t, "kv", "", func(values []string) string { return values[len(values)-1] })
	tr.servers = []sim.NodeID{sim.Server(1), sim.Server(2), sim.Server(3)}
	for i := range n {
		key := fmt.Sprint("k", i/4)
		tr.record(model.Request{Do: "write", Key: key, Value: fmt.Sprint("2.", i, marker)}, "")
		tr.record(model.Request{Do: "read", Key: key}, fmt.Sprint("2.", i/4*4, marker))
		for j := len(tr.Attempts) - 2; j < len(tr.Attempts); j++ {
			a := &tr.Attempts[j]
			a.Server = tr.servers[i%3]
			if a.Server == sim.Server(3) {
				a.Outcome = sim.Unknown
				a.Output = nil
				a.Reply = "500 not the leader"
			}
		}
	}
	return tr
}

// Each look at an attempt parses its operation, so the allocations count the work.
func TestWorkOfATrialGrowsInProportionToItsOperations(t *testing.T) {
	work := func(n int) float64 {
		tr := longTrial(t, n)
		return testing.AllocsPerRun(1, func() { tr.clientProblems() })
	}
	if short, long := work(60), work(240); long > 5*short {
		t.Errorf("four times as many operations take %.0f times as many allocations", long/short)
	}
}
