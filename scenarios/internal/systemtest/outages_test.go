package systemtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/checker"
	"schism/raft/kvapi"
	"schism/scenarios"
	"schism/scenarios/internal/observe/writegap"
	"schism/scenarios/steps"
	"schism/sim"
)

const threeSites = "0s sites {n1 n2} <-> {n3 n4} latency 1ms..2ms; 0s sites n5 <-> rest latency 15ms..20ms; "

func TestUnprintedRunsFollowNoPhases(t *testing.T) {
	t.Parallel()
	s := scenarios.Must("zookeeper/defaults").WithFaults(threeSites + "2s split {n1 n2} | rest for 4s")
	want := s.Run(1, scenarios.Options{})
	if !want.WriteGap.ShowsLeaders {
		t.Fatalf("an experiment does not follow its leaders: %v", want.WriteGap)
	}

	for _, tt := range []struct {
		name    string
		options scenarios.Options
		follows bool
	}{
		{"no phases", scenarios.Options{NoPhases: true}, false},
		{"repeats", scenarios.Options{Repeats: true}, false},
		{"repeats with a story", scenarios.Options{Repeats: true, Story: true}, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got := s.Run(1, tt.options)
			if got.Digest != want.Digest || got.WriteGap.Length != want.WriteGap.Length {
				t.Errorf("the run has changed: its outage is %v, want %v", got.WriteGap, want.WriteGap)
			}
			if got.WriteGap.ShowsLeaders != tt.follows {
				t.Errorf("the run follows its leaders: %t, want %t", got.WriteGap.ShowsLeaders, tt.follows)
			}
		})
	}
}

func TestStrandedWaitsAreOnlyReported(t *testing.T) {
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
		{"the clients reach no quorum", "etcd/defaults", "5s split {n1 n2 clients} | rest for 20s",
			19 * time.Second, 22 * time.Second, false},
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

// outageIn applies the manual's definition to a history whose writes are all of the workload.
func outageIn(writes []sim.Op, firstFault sim.Time, isScript bool) (longest time.Duration) {
	for _, w := range writes {
		end := sim.Never
		if isScript {
			end = w.Return
		}
		for _, other := range writes {
			if other.Outcome == sim.OK && other.ReturnSeq > w.CallSeq {
				end = min(end, other.Return)
			}
		}
		longest = max(longest, end.Sub(max(w.Call, firstFault)))
	}
	return longest
}

func TestOutageFollowsFromTheHistory(t *testing.T) {
	t.Parallel()
	faults := []string{"crash leader", "crash follower", "isolate leader", "pause leader", "crash majority",
		"split {n1 n2 clients} | rest", "links all loss 30%", "links all latency 80ms"}
	rapid.Check(t, func(t *rapid.T) {
		first := time.Duration(rapid.IntRange(1, 3000).Draw(t, "first")) * time.Millisecond
		script := fmt.Sprintf("%v crash n1 for 1s", first)
		for _, fault := range rapid.SliceOfN(rapid.SampledFrom(faults), 0, 2).Draw(t, "faults") {
			script += fmt.Sprintf("; +500ms %s for %dms", fault, rapid.IntRange(100, 4000).Draw(t, "length"))
		}
		calls := rapid.SliceOfN(rapid.IntRange(1, 6000), 0, 2).Draw(t, "calls")
		for i, at := range calls {
			script += fmt.Sprintf("; %dms call put x %d", at, i)
		}

		r := scenarios.Must("raft/kv/calm").WithFaults(script).Run(rapid.Uint64().Draw(t, "seed"), scenarios.Options{})
		writes := slices.DeleteFunc(slices.Clone(r.History), func(op sim.Op) bool {
			return !op.Input.(*kvapi.Op).Writes() || strings.Contains(fmt.Sprint(op.Input), "probe")
		})
		if want := outageIn(writes, sim.Time(first), len(calls) > 0); r.WriteGap.Length != want {
			t.Errorf("%s: got %v, want %v", script, r.WriteGap, want)
		}
	})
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

func TestOutageHasTheTimeWithoutALeaderBesideIt(t *testing.T) {
	t.Parallel()
	for faults, want := range map[string]time.Duration{
		"4s crash majority for 6s":                       6 * time.Second,
		"4s rule drop * with entries from * to * for 6s": 0,
	} {
		gap := scenarios.Must("etcd/defaults").WithFaults(faults).Run(1, scenarios.Options{}).WriteGap
		if gap.Length < 5*time.Second || (gap.NoLeader-want).Abs() > 2*time.Second {
			t.Errorf("%s: %v", faults, gap)
		}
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
