package overlap

import (
	"slices"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/sim"
)

// claimant takes a step each second, syncs at 3 s and 5 s, and leads from the given time on.
type claimant struct{ from, now time.Duration }

func (c *claimant) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	c.now = time.Duration(now)
	if (c.now == 3*time.Second || c.now == 5*time.Second) && ev.Kind == sim.Timeout {
		out.Sync(1)
	}
	out.SetTimer(1, time.Second, time.Second)
}

func (c *claimant) Reign() (sim.Reign, bool) { return 1, c.now >= c.from }

// In each run, n1 leads from 2 s on, n2 from 4 s, and n3 from 6 s. All crash at 10 s.
func TestOverlapIsThatOfOnePairOfHealthyServers(t *testing.T) {
	const s = time.Second
	for _, tt := range []struct {
		name, faults string
		bound, want  time.Duration
	}{
		{"no bound", "", 0, 6 * s},
		{"at the bound", "", 6 * s, 6 * s},
		{"beyond the bound", "", 2 * s, 3 * s},
		{"partition", "1s isolate n1", 0, 6 * s},
		{"two pairs in a row", "7s crash n1", 0, 4 * s},
		{"pause", "1s crash n3;5s pause n1;8s resume n1", 0, 2 * s},
		{"faulty disk", "1s crash n3;1s disk n1 sync-error 100%", s, 0},
		{"idle faulty disk", "1s crash n3;1s disk n1 write-error 100%", 0, 6 * s},
		{"slow sync", "1s crash n3;4s disk n1 sync 2s", 0, 3 * s},
		{"no event during a sync", "1s crash n3;4s disk all sync 500ms", 0, 4500 * time.Millisecond},
	} {
		t.Run(tt.name, func(t *testing.T) {
			schedule, err := nemesis.ParseSchedule(strings.ReplaceAll(tt.faults+";10s crash all", ";", "\n"))
			if err != nil {
				t.Fatal(err)
			}
			m := Monitor{Bound: tt.bound}
			r := sim.NewWorld(sim.Config{Servers: 3, Chooser: sim.NewSeeded(1), Limit: sim.Time(time.Minute),
				NewServer: func(n sim.NodeID) sim.Machine { return &claimant{from: 2 * s * time.Duration(n)} },
				Faults:    schedule.Planned(), Observers: []sim.Observer{&m}}).Run()

			isViolated := tt.bound > 0 && tt.want > tt.bound
			if m.Longest != tt.want || isViolated != (r.Violation != nil) {
				t.Errorf("got %v and the violation %v, want %v", m.Longest, r.Violation, tt.want)
			}
		})
	}
}

func TestRecordDoesNotDependOnTheOrderOfRuns(t *testing.T) {
	want := Record{2, "a", 5}
	runs := []Record{{0, "a", 0}, {1, "a", 1}, {2, "b", 5}, want, {2, "a", 6}}
	for range 2 {
		var got Record
		for _, r := range runs {
			got.Add(r)
		}
		if got != want {
			t.Errorf("%v: got %v, want %v", runs, got, want)
		}
		slices.Reverse(runs)
	}
}
