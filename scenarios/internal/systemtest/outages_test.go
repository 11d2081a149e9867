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

// longestWait applies the manual's rule for a script to its writes.
func longestWait(writes []sim.Op, firstFault sim.Time) (longest time.Duration) {
	for _, w := range writes {
		end := w.Return
		for _, other := range writes {
			if other.Outcome == sim.OK && other.ReturnSeq > w.CallSeq {
				end = min(end, other.Return)
			}
		}
		longest = max(longest, end.Sub(max(w.Call, firstFault)))
	}
	return longest
}

// longestBetweenSuccesses applies the manual's definition to the writes of a workload.
func longestBetweenSuccesses(writes []sim.Op, firstFault, until sim.Time) (longest time.Duration) {
	times := []sim.Time{firstFault}
	for _, w := range writes {
		if w.Outcome == sim.OK && w.Return > firstFault {
			times = append(times, w.Return)
		}
	}
	slices.Sort(times)
	for i := 1; i < len(times) && times[i-1] <= until; i++ {
		longest = max(longest, times[i].Sub(times[i-1]))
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

		s := scenarios.Must("raft/kv/calm").WithFaults(script)
		r := s.Run(rapid.Uint64().Draw(t, "seed"), scenarios.Options{})
		writes := slices.DeleteFunc(slices.Clone(r.History), func(op sim.Op) bool {
			return !op.Input.(*kvapi.Op).Writes() || len(calls) > 0 && strings.Contains(fmt.Sprint(op.Input), "probe")
		})
		want := longestWait(writes, sim.Time(first))
		if len(calls) == 0 {
			want = longestBetweenSuccesses(writes, sim.Time(first), sim.Time(s.HealAt+2*time.Second))
		}
		if want = max(want, r.WriteGap.NoLeader); r.WriteGap.Length != want {
			t.Errorf("%s: got %v, want %v", script, r.WriteGap, want)
		}
	})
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
func TestClientAtAMissingServerDoesNotEndAnOutage(t *testing.T) {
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
