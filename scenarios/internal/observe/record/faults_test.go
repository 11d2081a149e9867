package record

import (
	"testing"

	"schism/nemesis"
	"schism/sim"
)

// wrappedFault hides the type of a fault, as the harness does.
type wrappedFault struct{ nemesis.Fault }

func TestOnlyACrashExplainsWhyAServerIsDown(t *testing.T) {
	n1 := sim.Touch{From: sim.Server(1)}
	for _, tt := range []struct {
		fault string
		want  bool
	}{
		{"stall goroutine n1 starting 4s at 25% for 160ms", false},
		{"stall goroutine n1 at a.go:1 across restarts for 1ms then crash", false},
		{"disk n1 write-error 100%", false},
		{"crash n1", true},
	} {
		t.Run(tt.fault, func(t *testing.T) {
			f, err := nemesis.ParseFault(tt.fault)
			if err != nil {
				t.Fatal(err)
			}
			r := &sim.Record{StepInfo: &sim.StepInfo{Action: wrappedFault{f}}}
			if got := new(Faults).mayBegin(r, n1); got != tt.want {
				t.Errorf("got %v, want %v", got, tt.want)
			}
		})
	}
}
