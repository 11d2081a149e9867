package lesson

import (
	"fmt"
	"testing"
	"time"

	"schism/sim"
)

func TestOnlyContradictingCommitsAreAConflict(t *testing.T) {
	for _, protocol := range []string{"raft", "zab"} {
		cut := blue(protocol, 5).with(split(2200, 1, 5), ask(2300, 1, "put color green"))
		deleted := cut.with(ask(3000, 2, "delete color"))
		for _, tt := range []struct {
			name string
			run  Experiment
			want string
		}{
			{"the minority is only behind", deleted, "[]"},
			{"both sides commit", deleted.on(halfIsEnough), "[{green [0 4]} {deleted [1 2 3]}]"},
			{"both commit the same value", cut.with(ask(3000, 2, "put color green")).on(halfIsEnough), "[]"},
			{"one server has missed both writes", deleted.with(fault(2100, "crash n3")).on(halfIsEnough),
				"[{green [0 4]} {deleted [1 3]}]"},
		} {
			f, err := tt.run.film()
			if err != nil {
				t.Fatal(err)
			}
			if got := f.Conflict.At(sim.Time(2200 * time.Millisecond)); len(got) > 0 {
				t.Errorf("%s, %s: conflict %v before the writes", protocol, tt.name, got)
			}
			if got := fmt.Sprint(f.Conflict.At(f.End)); got != tt.want {
				t.Errorf("%s, %s: conflict %s, want %s", protocol, tt.name, got, tt.want)
			}
		}
	}
}
