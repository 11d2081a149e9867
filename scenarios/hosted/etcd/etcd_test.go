//go:build expensive && linux

package etcd

import (
	"flag"
	"fmt"
	"slices"
	"syscall"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

func table(t testing.TB) scenarios.Table {
	t.Helper()
	all, err := Config{}.Table()
	if err != nil {
		t.Fatal(err)
	}
	return all
}

var (
	first = flag.Int("schism.first", 1, "the first seed of TestRunsAreValidAndRepeat")
	runs  = flag.Int("schism.runs", 2, "its number of seeds, which take the scenarios in turn")
)

// repeatEvery is the distance between the seeds that are run a second time. The build tag nightly lowers it.
var repeatEvery = 4

func TestRunsAreValidAndRepeat(t *testing.T) {
	all := table(t)
	for seed := *first; seed < *first+*runs; seed++ {
		s := all[seed%len(all)]
		t.Run(fmt.Sprint(s.Name, "/", seed), func(t *testing.T) {
			r := s.Run(uint64(seed), scenarios.Options{Story: true})
			if r.Known != nil {
				t.Log("known:", r.Known.Reason)
			} else if r.Verdict != checker.Valid {
				t.Error(r.Story())
			}
			if (seed-*first)%repeatEvery != 0 {
				return
			}

			t.Setenv("GOGC", "30")
			if again := s.Run(uint64(seed), scenarios.Options{}); again.Digest != r.Digest {
				t.Errorf("digest %s, then %s", r.Digest, again.Digest)
			}
		})
	}
}

// The marks come from etcd's log, whose wording a new release may change.
func TestScenariosReachTheirMarks(t *testing.T) {
	for _, s := range table(t) {
		missing := slices.Clone(s.Want)
		for seed := uint64(1); seed <= 20 && len(missing) > 0; seed++ {
			r := s.Run(seed, scenarios.Options{})
			missing = slices.DeleteFunc(missing, func(mark string) bool {
				return slices.ContainsFunc(r.Reached, func(m sim.Reached) bool { return m.Mark == mark })
			})
		}
		if len(missing) > 0 {
			t.Errorf("%s does not reach %v", s.Name, missing)
		}
	}
}

func TestOnlyTheMajorityAcknowledgesWrites(t *testing.T) {
	r := table(t).Must("etcd/split-2-3").Run(1, scenarios.Options{Story: true})
	if majority, minority := r.CutAcked[0], r.CutAcked[1]; r.Verdict != checker.Valid || majority == 0 || minority > 0 {
		t.Error(r.Story())
	}
}

func BenchmarkSwarmOfThree(b *testing.B) {
	s := table(b).Must("etcd/swarm")
	s.System.Sizes = three
	cpu := func() float64 {
		var self, children syscall.Rusage
		_, _ = syscall.Getrusage(syscall.RUSAGE_SELF, &self), syscall.Getrusage(syscall.RUSAGE_CHILDREN, &children)
		return float64(self.Utime.Nano()+self.Stime.Nano()+children.Utime.Nano()+children.Stime.Nano()) / 1e9
	}
	before, virtual := cpu(), 0.0
	for seed := uint64(1); b.Loop(); seed++ {
		virtual += s.Run(seed, scenarios.Options{}).Virtual.Seconds()
	}
	b.ReportMetric((cpu()-before)/float64(b.N), "cpu-s/op")
	b.ReportMetric(virtual/(cpu()-before), "virtual-s/cpu-s")
}
