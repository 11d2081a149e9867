//go:build expensive

package systemtest

import (
	"slices"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/internal/observe/writegap"
	"schism/scenarios/steps"
	"schism/sim"
)

// The two sides have other runs, so their medians are compared.
func TestOutageAgreesWithAWriterThatNeverPauses(t *testing.T) {
	t.Parallel()
	const tolerance = 500 * time.Millisecond
	const seeds = 8
	for _, name := range []string{"etcd/defaults", "zookeeper/defaults"} {
		for _, fault := range []string{"crash", "isolate"} {
			t.Run(name+"/"+fault, func(t *testing.T) {
				var figures, measured []time.Duration
				s := scenarios.Must(name)
				if name == "etcd/defaults" { // the writer would otherwise wait for a write that went to the old leader
					s = s.WithSetting("forwarding", "false")
				}
				experiment := s.WithFaults("5s " + fault + " leader for 20s")
				for seed := uint64(1); seed <= seeds; seed++ {
					figures = append(figures, experiment.Run(seed, scenarios.Options{}).WriteGap.Length)
				}

				steps.Run(t, s, func(t *testing.T, c *steps.Cluster) {
					c.Must(c.Put("x", "1"))
					leader := c.Leader()
					others := slices.DeleteFunc(slices.Clone(c.Servers()),
						func(n sim.NodeID) bool { return n == leader })
					c.Fault("%s %s", fault, leader)
					begin := c.Now()
					for i := 0; c.At(others[i%len(others)]).Put("x", "2") != nil; i++ {
						c.Sleep(time.Millisecond) // a refusal takes no time
					}
					measured = append(measured, c.Now()-begin)
				}, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: seeds}))

				slices.Sort(figures)
				slices.Sort(measured)
				if (figures[seeds/2-1] - measured[len(measured)/2-1]).Abs() > tolerance {
					t.Errorf("the experiments have %v, and the writer %v", figures, measured)
				}
			})
		}
	}
}

func TestOutagesOfAllSystems(t *testing.T) {
	t.Parallel()
	const s = time.Second
	for _, name := range []string{"raft/kv/calm", "zab/zk/calm", "etcd/defaults", "zookeeper/defaults"} {
		for _, tt := range []struct {
			faults      string
			least, most time.Duration
		}{
			{"5s split {n1 n2 clients} | rest for 20s", 19 * s, 21 * s},
			{"5s crash follower for 5s", 0, s / 2},
			{"5s isolate follower for 5s", 0, s / 2},
			{"0s sites clients <-> all latency 140ms", 0, 6 * s / 10},
			{"2s crash majority forever", writegap.Never, writegap.Never},
		} {
			t.Run(name+"/"+tt.faults, func(t *testing.T) {
				var lengths []time.Duration
				for seed := uint64(1); seed <= 3; seed++ {
					r := scenarios.Must(name).WithFaults(tt.faults).Run(seed, scenarios.Options{})
					lengths = append(lengths, r.WriteGap.Length)
					if gap := r.WriteGap; tt.faults[0] == '5' && gap.From < 5*s || !gap.ShowsLeaders {
						t.Errorf("seed %d: %v", seed, gap)
					}
				}
				slices.Sort(lengths)
				if lengths[1] < tt.least || lengths[1] > tt.most {
					t.Errorf("the outages are %v, want a median from %v to %v", lengths, tt.least, tt.most)
				}
			})
		}
	}
}

func TestOutageIsThatOfTheLuckiestClient(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, scenario, faults string
		least, most            time.Duration
	}{
		{"the quorum keeps its leader", "zookeeper/defaults", threeSites + "10s split {n1 n2} | rest for 30s",
			0, 900 * time.Millisecond},
		{"no side has a quorum", "etcd/defaults", "5s split {n1 n2} | {n3 n4} | n5 for 8s",
			7 * time.Second, 11 * time.Second},
		{"the clients reach no quorum", "etcd/defaults", "5s split {n1 n2 clients} | rest for 20s",
			19 * time.Second, 22 * time.Second},
		{"the leader is only slow", "raft/kv/calm", "3s links all latency 130ms for 5s",
			260 * time.Millisecond, time.Second},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := scenarios.Must(tt.scenario).WithFaults(tt.faults)
			for seed := uint64(1); seed <= 5; seed++ {
				gap := s.Run(seed, scenarios.Options{}).WriteGap
				if gap.Length < tt.least || gap.Length > tt.most {
					t.Errorf("seed %d: %v", seed, gap)
				}
				if told := s.Run(seed, scenarios.Options{Story: true}).WriteGap; told != gap {
					t.Errorf("seed %d: a hunt has %v, and the story %v", seed, gap, told)
				}
			}
		})
	}
}
