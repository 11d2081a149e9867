//go:build expensive

package audit

import (
	"testing"

	"schism/raft/kvapi"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
)

// TestTheWitnessSeesEveryRevision: the witness has the events of every revision, even of those that are compacted
// before the end of the run.
func TestTheWitnessSeesEveryRevision(t *testing.T) {
	for seed := range uint64(5) {
		r := harness.NewRunner(scenarios.Must("etcd/figure-8"))
		r.Run(seed+1, harness.Options{})
		before := r.Host.Run.Reuse.(*raftkv.RaftKV).Witness.Told()[0].Response.Events[0]
		r.Run(seed, harness.Options{})
		w := &r.Host.Run.Reuse.(*raftkv.RaftKV).Witness
		next := kvapi.FirstRevision + 1
		if w.Events[0] == before {
			t.Errorf("seed %d: the events of the run before are still there", seed)
		}
		for _, e := range w.Told()[0].Response.Events {
			switch at := e.KV.ModRevision; at {
			case next - 1: // another event of the same revision
			case next:
				next++
			default:
				t.Fatalf("seed %d: r%d comes when r%d is next", seed, at, next)
			}
		}
		if next <= kvapi.FirstRevision+10 || next != w.Seen+1 {
			t.Errorf("seed %d: events are seen up to r%d, and the last revision is r%d", seed, next-1, w.Seen)
		}
	}
}

// TestTheWitnessPlacesWhatHasNoAnswer judges a run in which dozens of operations got no answer. The checker takes their
// order from the revisions that the witness recorded; a search for the order would exceed the budget.
func TestTheWitnessPlacesWhatHasNoAnswer(t *testing.T) {
	r := scenarios.Must("etcd/figure-8").Run(204462318931686, harness.Options{})
	if _, _, unknown := r.Outcomes(); r.ID() != harness.Clean || unknown < 40 {
		t.Errorf("the result is %s, with %d operations without an answer: %s", r.ID(), unknown, r.Reasons())
	}
}
