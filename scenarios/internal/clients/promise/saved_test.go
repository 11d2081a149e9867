package promise

import (
	"testing"
	"time"
)

func TestSavedLossNeedsARecoveredUpdateThatALaterCrashLoses(t *testing.T) {
	// Unless a case says otherwise, a single server crashes at 5 s and at 10 s.
	const (
		shown = "0.9 write x a; 6 read x -> a; "
		added = "0.9 add x 5; 6 read x -> 5; "
	)
	for _, tt := range []struct {
		name, model, outages, history string
		seconds                       int
	}{
		{"a register", "kv", "", shown + "11 read x", 9},
		{"a list", "log", "", "0.9 append x a; 1.9 append x b; 6 read x -> [a,b]; 11 read x -> [a]", 8},
		{"a cluster", "kv", "5 10", shown + "11 read x", 0},
		{"one crash", "kv", "alone 5", shown + "11 read x", 0},
		{"a read before the first crash", "kv", "", "0.9 write x a; 2 read x -> a; 11 read x", 0},
		{"a read across a crash", "kv", "alone 5 10 15", shown + "11-16 read x", 0},
		{"a read without an answer", "kv", "", shown + "11 read x -> failed", 0},
		{"an update instead of a read", "kv", "", shown + "11 write x b", 0},
		{"the last read of an incarnation", "kv", "", shown + "7 read x; 11 read x", 0},
		{"a new value", "kv", "", shown + "11 read x -> b", 0},
		{"an empty register", "kv", "", "0.9 delete x; 6 read x; 11 read x", 0},
		{"a deletion", "kv", "", shown + "7 delete x; 11 read x", 0},
		{"a deletion of another key", "kv", "", shown + "7 delete y; 11 read x", 9},
		{"a later deletion", "kv", "", shown + "11 read x; 12 delete x", 9},
		{"a failed deletion", "kv", "", shown + "7 delete x -> failed; 11 read x", 9},
		{"a refused write", "kv", "", "0.9 cas x b a -> no; 6 read x -> a; 11 read x", 0},
		{"an unacknowledged write", "kv", "", "0.9 write x a -> ?; 6 read x -> a; 11 read x", 0},
		{"a write after the first crash", "kv", "", "5.5 write x a; 6 read x -> a; 11 read x", 0},
		{"the oldest of two losses", "kv", "", shown + "2.9 write y b; 7 read y -> b; 11 read x; 12 read y", 9},
		{"a value that returns", "kv", "", shown + "11 read x; 12 read x -> a", 0},
		{"an element that returns", "set", "", "0.9 add x a; 6 read x -> [a]; 11 read x; 12 read x -> [a]", 0},
		{"the value in another key", "kv", "", shown + "11 read x; 12 read y -> a", 9},
		{"the value in the answer of an update", "kv", "", shown + "11 read x; 12 cas x b c -> a", 9},
		{"a counter", "counter", "", added + "11 read x -> 0", 9},
		{"the newest additions", "counter", "", "0.9 add x 5; 1.9 add x 2; 6 read x -> 7; 11 read x -> 5", 8},
		{"more than the additions", "counter", "", "0 read x; 0.9 add x 5; 6 read x -> 9; 11 read x -> 0", 9},
		{"an unsaved addition", "counter", "", "0.9 add x 5; 5.5 add x 2; 6 read x -> 7; 11 read x -> 5", 0},
		{"an addition after the read", "counter", "", added + "7 add x 6; 11 read x -> 0", 9},
		{"a subtraction", "counter", "", added + "7 add x -5; 11 read x -> 0", 0},
		{"a sum that returns", "counter", "", added + "11 read x -> 0; 12 read x -> 5", 0},
		{"a new addition", "counter", "", added + "11 read x -> 0; 12 add x 5; 13 read x -> 5", 9},
		{"an open addition", "counter", "", added + "8 add x 5 -> ?; 11 read x -> 0; 13 read x -> 5", 9},
		{"a failed addition", "counter", "", added + "11 read x -> 0; 12 add x 5 -> failed; 13 read x -> 5", 0},
		{"an addition to another key", "counter", "", added + "11 read x -> 0; 12 add y 5; 13 read x -> 5", 0},
		{"a later addition", "counter", "", added + "11 read x -> 0; 13 read x -> 5; 14 add x 5", 0},
		{"a failed read of a negative sum", "counter", "", added + "11 read x -> -3; 12 read x -> failed", 9},
	} {
		if tt.outages == "" {
			tt.outages = "alone 5 10"
		}
		o := outagesOf(tt.outages)
		want := time.Duration(tt.seconds) * time.Second
		if got := o.OldestSavedLoss(tt.model, historyOf(t, tt.history)).Age; got != want {
			t.Errorf("%s: the age is %v, want %v", tt.name, got, want)
		}
	}
}

func TestPowerLossMayLoseARecoveredUpdate(t *testing.T) {
	o := outagesOf("alone 5 10")
	o.Struck = PowerLosses
	if got := o.OldestSavedLoss("kv", historyOf(t, "1 write x a; 6 read x -> a; 11 read x")); got.Age != 0 {
		t.Error(got)
	}
}
