package harness

import (
	"slices"
	"testing"
	"time"

	"schism/sim"
)

func TestStandstillLastsFromTheFirstWaitingCallToTheNextAnswer(t *testing.T) {
	first := rigOp(0, "get x", sim.OK)
	last := rigOp(9, "get x", sim.OK)
	early := sim.Op{Call: 0, Return: 10 * rigSecond, Outcome: sim.OK}
	for _, tt := range []struct {
		name    string
		history []sim.Op
		least   time.Duration
		want    []Standstill
	}{
		{"a failure between two answers", []sim.Op{first, rigOp(5, "get x", sim.Failed), last}, 5 * time.Second,
			[]Standstill{{From: 5 * rigSecond, To: 10 * rigSecond}}},
		{"clients were idle", []sim.Op{first, last}, 5 * time.Second, nil},
		{"no call between the answers", []sim.Op{first, early, rigOp(10, "get x", sim.Failed)}, 0, nil},
	} {
		if got := Standstills(tt.history, tt.least); !slices.Equal(got, tt.want) {
			t.Errorf("%s: the standstills are %v, want %v", tt.name, got, tt.want)
		}
	}
}
