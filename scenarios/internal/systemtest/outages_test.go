package systemtest

import (
	"slices"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/steps"
	"schism/sim"
)

const threeSites = "0s sites {n1 n2} <-> {n3 n4} latency 1ms..2ms; 0s sites n5 <-> rest latency 15ms..20ms; "

func TestOnlyStrandedWaitsAreNoOutage(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, scenario, faults string
		least, most            time.Duration
		isStranded             bool
	}{
		{"the quorum keeps its leader", "zookeeper/defaults", threeSites + "10s split {n1 n2} | rest for 30s",
			0, 900 * time.Millisecond, true},
		{"no side has a quorum", "etcd/defaults", "5s split {n1 n2} | {n3 n4} | n5 for 8s",
			7 * time.Second, 11 * time.Second, false},
		{"the leader is only slow", "raft/kv/calm", "3s links all latency 130ms for 5s",
			260 * time.Millisecond, time.Second, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := scenarios.Must(tt.scenario).WithFaults(tt.faults)
			hasStranded := false
			for seed := uint64(1); seed <= 5; seed++ {
				gap := s.Run(seed, scenarios.Options{}).WriteGap
				if gap.Length < tt.least || gap.Length > tt.most {
					t.Errorf("seed %d: %v", seed, gap)
				}
				if told := s.Run(seed, scenarios.Options{Story: true}).WriteGap; told != gap {
					t.Errorf("seed %d: a hunt has %v, and the story %v", seed, gap, told)
				}
				hasStranded = hasStranded || gap.Stranded > time.Second
			}
			if hasStranded != tt.isStranded {
				t.Errorf("a client is stranded: %t", hasStranded)
			}
		})
	}
}

// The two sides have other runs, so their medians are compared. The clients of an experiment pause between their
// operations, and so notice the beginning and the end of an outage late.
func TestOutageAgreesWithAWriterThatNeverPauses(t *testing.T) {
	t.Parallel()
	const tolerance = 500 * time.Millisecond
	for _, name := range []string{"etcd/defaults", "zookeeper/defaults"} {
		for _, fault := range []string{"crash", "isolate"} {
			t.Run(name+"/"+fault, func(t *testing.T) {
				var figures, measured []time.Duration
				s := scenarios.Must(name)
				if name == "etcd/defaults" { // the writer would otherwise wait for a write that went to the old leader
					s = s.WithSetting("forwarding", "false")
				}
				experiment := s.WithFaults("5s " + fault + " leader for 20s")
				for seed := uint64(1); seed <= 20; seed++ {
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
				}, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 20}))

				slices.Sort(figures)
				slices.Sort(measured)
				if (figures[9] - measured[len(measured)/2-1]).Abs() > tolerance {
					t.Errorf("the experiments have %v, and the writer %v", figures, measured)
				}
			})
		}
	}
}

func TestSitesOutlastTheRecoveryAndItsDeadlines(t *testing.T) {
	t.Parallel()
	s := scenarios.Must("etcd/defaults").WithFaults("0s sites all latency 200ms; 8s links all loss 50%; 10s recover")
	for seed := uint64(1); seed <= 5; seed++ {
		r := s.Run(seed, scenarios.Options{Story: true})
		phases := r.JSON().Phases
		last := phases[len(phases)-1]
		isMissed := func(o checker.Obligations) bool { return o.Missed > 0 }
		if r.Verdict != checker.Valid || slices.ContainsFunc(r.Obligations, isMissed) ||
			last.Median < 400*time.Millisecond {
			t.Errorf("seed %d: %v, with %v; the last phase is %v", seed, r.Verdict, r.Obligations, last)
		}
	}
}

// The leader keeps its quorum by heartbeats, but commits nothing. A client that tries the missing follower meanwhile
// must not divide that outage into short ones.
func TestStrandedClientDoesNotEndAnOutage(t *testing.T) {
	t.Parallel()
	for _, fault := range []string{"crash", "isolate"} {
		t.Run(fault, func(t *testing.T) {
			s := scenarios.Must("etcd/defaults").WithFaults("4s " + fault + " follower for 25s; " +
				"5s rule drop * with entries from * to * for 20s")
			for seed := uint64(1); seed <= 5; seed++ {
				if gap := s.Run(seed, scenarios.Options{}).WriteGap; gap.To-gap.From < 18*time.Second {
					t.Errorf("seed %d: %v", seed, gap)
				}
			}
		})
	}
}

func TestSitesCombineWithFaultsOfTheirLinks(t *testing.T) {
	t.Parallel()
	const sites = "1s sites all latency 40ms; "
	for _, tt := range []struct {
		name, faults string
		// roundTrip is that between two servers from 6 s to 9 s.
		roundTrip time.Duration
	}{
		{"a fault ends", "0s links all loss 1% for 2s; " + sites, 80 * time.Millisecond},
		{"a fault lasts", "0s links all loss 1%; " + sites, 80 * time.Millisecond},
		{"one of two faults ends", "0s links all loss 1%; 0s links all loss 2% for 2s; " + sites,
			80 * time.Millisecond},
		{"a latency ends", "0s links all latency 5ms for 2s; " + sites, 80 * time.Millisecond},
		{"a latency lasts", "0s links all latency 15ms; " + sites, 30 * time.Millisecond},
		{"a later latency ends", sites + "2s links all latency 5ms for 2s; ", 80 * time.Millisecond},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := scenarios.Must("etcd/defaults").WithFaults(tt.faults + "6s pause follower for 3s")
			phases := s.Run(1, scenarios.Options{Story: true}).JSON().Phases
			var median time.Duration
			for _, phase := range phases {
				if phase.From == 6*time.Second {
					median = phase.Median
				}
			}
			if median < tt.roundTrip || median > 5*tt.roundTrip/2 {
				t.Errorf("a write takes %v, want one or two round trips of %v: %v", median, tt.roundTrip, phases)
			}
		})
	}
}
