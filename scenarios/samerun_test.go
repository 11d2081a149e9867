package scenarios_test

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/examples/gossip"
	"schism/scenarios/examples/paxos"
	"schism/scenarios/tool/recording"
	"schism/sim"
)

// course describes a run without its digest, which some options leave out.
func course(r *scenarios.Report) string {
	var b strings.Builder
	fmt.Fprintln(&b, r.ID(), r.Events, r.Delivered, r.Dropped, r.End)
	for _, op := range r.History {
		fmt.Fprintln(&b, op.Client, op.CallSeq, op.ReturnSeq, op.Return, op.Outcome, op.Input)
	}
	for _, f := range r.Applied {
		fmt.Fprintln(&b, f.Seq, f.At, f.What)
	}
	for _, m := range r.Reached {
		fmt.Fprintln(&b, m)
	}
	return b.String()
}

// withKinds returns a short swarm of s with the given kinds of fault, in which the first always occurs if it can.
func withKinds(s *scenarios.Scenario, kinds ...nemesis.Kind) *scenarios.Scenario {
	short := *s
	short.HealAt, short.Settle, short.Swarm = 6*time.Second, 2*time.Second, nil
	swarm := func(kinds []nemesis.Kind) nemesis.Plan {
		config := s.System.Protocol.Faults(kinds)
		config.Until = short.HealAt
		return nemesis.Swarm(config)
	}
	short.Plan = nemesis.Merge(swarm(kinds[1:]), func(c sim.Chooser, servers,
		clients []sim.NodeID) (s nemesis.Schedule) {
		for try := 0; try < 20 && s.Takes() == 0; try++ {
			s = swarm(kinds[:1])(c, servers, clients)
		}
		return s
	})
	return &short
}

// TestObservingDoesNotChangeARun compares each way to make and to observe a run with the plain run, for kinds of
// fault together with random others, in built-in and hosted systems.
func TestObservingDoesNotChangeARun(t *testing.T) { testObserving(t, true) }

// testObserving tests either a sample, in which the systems take turns with every other kind, or all the rest.
func testObserving(t *testing.T, sample bool) {
	var kinds []nemesis.Kind
	for k := nemesis.Kind(0); !strings.Contains(k.String(), "?"); k++ {
		kinds = append(kinds, k)
	}
	others := rapid.SliceOfN(rapid.SampledFrom(nemesis.Survivable()), 4, 8)
	table := scenarios.Table(slices.Concat(scenarios.All, paxos.Table, gossip.Table))
	for turn, name := range []string{"etcd/swarm", "zab/zk/swarm", "paxos/swarm", "gossip/swarm"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for i, kind := range kinds {
				if (i%8 == 2*turn) != sample {
					continue
				}
				seed := seedsFlag.First*1000 + uint64(i)
				checkSameRun(t, withKinds(table.Must(name), slices.Insert(others.Example(int(seed)), 0, kind)...), seed)
			}
			// Only a queue that is often full shows whether its victims depend on the messages.
			crowded := withKinds(table.Must(name), nemesis.KindDelay, nemesis.KindCrash)
			crowded.Network.Queue = 2
			for seed := range uint64(5) {
				if (seed == 0) == sample {
					checkSameRun(t, crowded, seed)
				}
			}
		})
	}
}

func checkSameRun(t *testing.T, s *scenarios.Scenario, seed uint64) {
	t.Helper()
	plain := s.Run(seed, scenarios.Options{})
	want := course(plain)
	compare := func(way string, r *scenarios.Report, digest bool) {
		if got := course(r); got != want || digest && r.Digest != plain.Digest {
			t.Fatalf("seed %d with %s has the digest %s, not %s\n%s%s", seed, way, r.Digest, plain.Digest,
				plain.Schedule, cmp.Diff(want, got))
		}
	}
	runner := scenarios.NewRunner(s)
	runner.Run(seed+1, scenarios.Options{})
	compare("a reused world", runner.Run(seed, scenarios.Options{}), true)
	compare("no digest", runner.Run(seed, scenarios.Options{NoDigest: true}), false)
	compare("coverage", runner.Run(seed, scenarios.Options{Coverage: true}), true)
	compare("a trace", runner.Run(seed, scenarios.Options{Trace: sim.NewTextTrace(io.Discard)}), true)
	c := scenarios.DrawCase(s, seed, sim.NewSeeded(seed))
	r, err := c.Run(scenarios.Options{Story: true, EveryOperation: true})
	if err != nil {
		t.Fatal(err)
	}
	compare("a case and its story", r, true)
	if film, err := recording.Of(c, scenarios.Options{}); err != nil || film.Digest != plain.Digest.String() {
		t.Fatalf("seed %d has another digest when it is recorded: %v", seed, err)
	}
}
