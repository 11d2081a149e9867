package classify

import (
	"reflect"
	"strings"
	"testing"

	"schism/nemesis"
)

func TestEveryFaultHasItsClassAndKinds(t *testing.T) {
	listed := map[reflect.Type]bool{}
	for _, tt := range []struct {
		class  Class
		kinds  Kinds
		faults string
	}{
		{NoFaults, 0, "heal; recover; core {n1 n2}; mend n1 -> n3; reset links all; release n1 -> all; clear rules; " +
			"restart n3; resume all; unslow n2; undrag n2; reset disk n1; repair n1; undrift n1; thaw n1"},
		{Network, NetworkFault, "split {n1} | {n2}; split {n1} | rest; split leader+1 | rest; isolate leaders; " +
			"deafen leader; mute leader; bridge all; ring all; cut n1 -> n3; links all loss 20%; " +
			"reset channels n1 -> n2; blackhole n1 -> n2; half-open n1 -> n2; firewall n1 -> n2; " +
			"rule drop * from n1 to *; rule truncate * from n1 to n2"},
		{Network, Delay, "links all latency 1ms..2s; links all reorder 10% within 20ms; clog n1 -> all for 2s; " +
			"hold n1 -> all; rule delay * by 1s from * to *"},
		{Network, Duplicates | Delay, "rule duplicate * by 1s from * to *"},
		{Pauses, Delay, "pause leader; slow n2 5ms..50ms; drag n2 1ms..5ms; disk n1 sync 10ms..1s; stall disk n1; " +
			"stall goroutine n2 at store.go:31 for 1s"},
		{Pauses, WrongClock, "jump n1 by -5s; slew n1 by 300ms over 5s; coarsen n1 16ms; drift n1 -500ppm; freeze n1"},
		{Pauses, Provocation, "provoke n2 snapshot"},
		{Crashes, Crash, "crash n3; crash leader forever; crash n3 midway; before 2s crash n1"},
		{Crashes, Crash | Delay, "stall goroutine n2 at store.go:31 for 1s then crash"},
		{PowerLosses, PowerLoss | Crash, "crash n3 losing 50%"},
		{DiskErrors, DiskError | PowerLoss, "disk n1 sync-error 5%"}, // it may drop the unsynced writes
		{DiskErrors, DiskError, "disk n1 write-error 1%; fill disk n1 4000 in 20s"},
		{DiskErrors, Damage, "disk n1 lying; wipe n3; replace n3; restore n3 disk as of 10s; lose n3 file raft-*; " +
			"rot n1 bits 3; break n1 sectors 2; misdirect n1 sectors 2"},
	} {
		for text := range strings.SplitSeq(tt.faults, "; ") {
			fault, err := nemesis.ParseFault(text)
			if err != nil {
				t.Fatal(err)
			}
			listed[reflect.TypeOf(fault)] = true
			takes := fault.Takes()
			if class, kinds := ClassOf(takes, false), KindsOf(takes); class != tt.class || kinds != tt.kinds {
				t.Errorf("%s has the class %v and the kinds %b, want %v and %b", text, class, kinds, tt.class, tt.kinds)
			}
			want := tt.class
			if tt.kinds == Provocation {
				want = Crashes
			}
			if got := ClassOf(takes, true); got != want {
				t.Errorf("in a whole program, %s has the class %v, want %v", text, got, want)
			}
		}
	}
	for _, example := range nemesis.Examples() {
		if fault, _ := nemesis.ParseFault(example.Text); !listed[reflect.TypeOf(fault)] {
			t.Errorf("the table lacks a fault like %q", example.Text)
		}
	}
}

func TestEachAssumptionIsInOneRow(t *testing.T) {
	for bit := nemesis.Takes(1); !strings.Contains(bit.String(), "?"); bit <<= 1 {
		rows := 0
		for _, row := range assumptions {
			if row.takes&bit != 0 {
				rows++
			}
		}
		if rows != 1 {
			t.Errorf("%v is in %d rows", bit, rows)
		}
	}
}

func TestAssumptionsLeaveOutClasses(t *testing.T) {
	const timing = nemesis.TakesSpeed | nemesis.TakesDiskSpeed | nemesis.TakesWall | nemesis.TakesRate |
		nemesis.TakesRunning
	for assumes, want := range map[nemesis.Takes]string{
		0:                      "",
		nemesis.TakesSpeed:     "",
		timing:                 "pauses-and-clocks",
		nemesis.TakesProcesses: "crashes power-losses",
		nemesis.TakesUnsynced:  "power-losses",
		Pauses.Above():         "crashes power-losses disk-errors",
		NoFaults.Above():       "network pauses-and-clocks crashes power-losses disk-errors",
	} {
		var left []string
		for _, c := range Classes() {
			if c.IsAssumedAway(assumes) {
				left = append(left, c.Word())
			}
		}
		if got := strings.Join(left, " "); got != want {
			t.Errorf("assuming %v leaves out %q, want %q", assumes, got, want)
		}
	}
}

func TestOnlyListedClassesAreValid(t *testing.T) {
	for c, want := range map[Class]bool{0: false, NoFaults: true, DiskErrors: true, DiskErrors + 1: false} {
		if got := c.IsValid(); got != want {
			t.Errorf("%v is valid: %t, want %t", c, got, want)
		}
	}
}

func TestClassesNameTheirAssumptions(t *testing.T) {
	want := []string{"", "", "", "nemesis.TakesProcesses", "nemesis.TakesUnsynced", "nemesis.TakesDiskSuccess"}
	for i, c := range Classes() {
		if got := c.Assumption(); got != want[i] {
			t.Errorf("%v: got %q, want %q", c, got, want[i])
		}
	}
}
