package promise

import (
	"slices"
	"testing"

	"schism/nemesis"
)

func TestRestartsPassNeitherForCrashesNorForPauses(t *testing.T) {
	const signal = nemesis.TakesCause
	stop := Check{Class: Crashes, Struck: signal, HasGracefulStop: true}
	promisedStop := Check{Class: Pauses, Struck: signal, HasGracefulStop: true}
	crash := Check{Class: Crashes, Struck: nemesis.TakesProcesses}
	for _, tt := range []struct {
		want   string
		checks Checked
	}{
		{"graceful restarts", Checked{stop}},
		{"graceful restarts", Checked{promisedStop}},
		{"restarts", Checked{{Class: Crashes}}},
		{"crashes", Checked{crash, {Class: DiskErrors, IsBlind: true}}},
		{"restarts", Checked{{Class: Crashes, Struck: crash.Struck, IsBlind: true}, {Class: Crashes}}},
		{"restarts", Checked{{Class: Crashes}, {Class: Crashes, Struck: crash.Struck, IsBlind: true}}},
		{"crashes", Checked{stop, crash}},
		{"graceful restarts and crashes", Checked{promisedStop, crash}},
		{"pauses and clocks, graceful restarts", Checked{{Class: Pauses, Struck: nemesis.TakesSpeed}, promisedStop}},
	} {
		t.Run(tt.want, func(t *testing.T) {
			for i := range tt.checks {
				tt.checks[i].Claim = "it"
			}
			got := Checked{}.Add(tt.checks).Clauses()
			if !slices.Equal(got, []string{"checked it under " + tt.want}) {
				t.Errorf("got %q", got)
			}
		})
	}
}
