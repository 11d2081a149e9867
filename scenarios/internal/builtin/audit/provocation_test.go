//go:build expensive

package audit

import (
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/raft"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
	"schism/zab"
)

// savers has the servers that have written a snapshot.
type savers map[sim.NodeID]bool

// Trace implements sim.Tracer.
func (s savers) Trace(r *sim.Record) {
	if r.Event == nil {
		return
	}
	for _, f := range r.Effects {
		if f.Kind == sim.EffectReplace && (f.Name == raft.SnapshotFile || f.Name == zab.SnapshotFile) {
			s[r.Node] = true
		}
	}
}

// TestServersTakeSnapshotsWhenProvoked provokes one server, in runs in which no server would take a snapshot
// otherwise.
func TestServersTakeSnapshotsWhenProvoked(t *testing.T) {
	one := sim.Server(2)
	provoked := nemesis.Entry{When: sim.Trigger{After: 3 * time.Second},
		Do: nemesis.Provoke{Target: nemesis.Nodes(one), What: harness.TakeSnapshot}}
	for _, name := range []string{"raft/kv/calm", "zab/zk/calm"} {
		for _, schedule := range []nemesis.Schedule{nil, {provoked}} {
			c := harness.DrawCase(scenarios.Must(name), 1, sim.NewSeeded(1))
			c.SnapshotEvery, c.Schedule = 1_000_000, schedule
			saved := make(savers)
			if r, err := c.Run(harness.Options{Trace: saved}); err != nil || r.Verdict != checker.Valid {
				t.Fatalf("%s: %v, %v", name, r, err)
			}
			if len(saved) != len(schedule) || saved[one] != (len(schedule) > 0) {
				t.Errorf("%s with %q: %v save snapshots", name, schedule, saved)
			}
		}
	}
}
