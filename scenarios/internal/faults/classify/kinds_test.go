package classify

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
)

// workDelays has the result of WorkDelayOf for the faults in the table below, unless that is 0.
var workDelays = map[string]time.Duration{"slow n2 5ms..50ms": 50 * time.Millisecond,
	"drag n2 1ms..5ms": 5 * time.Millisecond, "disk n1 sync 10ms..1s": time.Second,
	"disk n1 sync 1s blocking": time.Second}

func TestEveryFaultHasItsClassAndKinds(t *testing.T) {
	listed := map[reflect.Type]bool{}
	for _, tt := range []struct {
		class  Class
		kinds  Kinds
		cue    Cue
		length time.Duration
		faults string
	}{
		{NoFaults, 0, AtOnce, 0, "heal; recover; core {n1 n2}; mend n1 -> n3; reset links all; release n1 -> all; " +
			"clear rules; restart n3; resume all; unslow n2; undrag n2; reset disk n1; repair n1; undrift n1; thaw n1"},
		{NoFaults, 0, AtOnce, 0, "call put x 1; end; deliver Ack #1 from n1 to n2"},
		{NoFaults, 0, AtOnce, 0, "state n1 log 1"},
		{NoFaults, 0, AtOnce, 0, "sites {n1 n2} <-> rest latency 15ms..20ms"},
		{Network, NetworkFault, AtOnce, 0, "drop Ack #1 from n1 to n2"},
		{Network, Delay, AtOnce, 0, "hold Ack #1 from n1 to n2"},
		{Network, NetworkFault, AtOnce, 0, "split {n1} | {n2}; split {n1} | rest; split leader+1 | rest; " +
			"isolate leaders; deafen leader; mute leader; bridge all; ring all; cut n1 -> n3; links all loss 20%; " +
			"reset channels n1 -> n2; blackhole n1 -> n2; half-open n1 -> n2; firewall n1 -> n2; " +
			"rule drop * from n1 to *; rule truncate * from n1 to n2"},
		{Network, Delay, AtOnce, 0, "links all latency 1ms..2s; links all reorder 10% within 20ms; hold n1 -> all"},
		{Network, Delay, AtOnce, 2 * time.Second, "clog n1 -> all for 2s; rule delay * by 1s from * to * for 2s"},
		{Network, Duplicates | Delay, AtOnce, 0, "rule duplicate * by 1s from * to *"},
		{Pauses, Delay, AtOnce, 0, "pause leader; slow n2 5ms..50ms; drag n2 1ms..5ms; disk n1 sync 10ms..1s; " +
			"stall disk n1; disk n1 sync 1s blocking"},
		{Pauses, Delay, AtLine, 5 * time.Second, "stall goroutine n2 starting 4s at 25% for 1s"},
		{Pauses, Delay, AtLine, time.Second, "stall goroutine n2 at store.go:31 for 1s"},
		{Pauses, WrongClock, AtOnce, 0, "jump n1 by -5s; coarsen n1 16ms; drift n1 -500ppm; freeze n1"},
		{Pauses, WrongClock, AtOnce, 5 * time.Second, "slew n1 by 300ms over 5s"},
		{Pauses, Provocation, AtOnce, 0, "provoke n2 snapshot"},
		{Crashes, Crash, AtOnce, 0, "crash n3; crash leader forever; before 2s crash n1"},
		{Crashes, Crash, AtOnce, 3 * time.Second, "crash 2 followers for 3s"},
		{Crashes, Crash, AtWrite, 0, "crash n3 midway"},
		{Crashes, Crash | Delay, AtLine, time.Second, "stall goroutine n2 at store.go:31 for 1s then crash"},
		{PowerLosses, PowerLoss | Crash, AtOnce, 0, "crash n3 losing 50%"},
		{DiskErrors, DiskError | PowerLoss, AtDiskError, 0, "disk n1 sync-error 5%"}, // it may drop unsynced writes
		{DiskErrors, DiskError, AtDiskError, 0, "disk n1 write-error 1%; disk n1 capacity 4000"},
		{DiskErrors, DiskError, AtDiskError, 20 * time.Second, "fill disk n1 4000 in 20s"},
		{DiskErrors, Damage, AtDiskError, 0, "disk n1 lying"},
		{DiskErrors, Damage, AtOnce, 0, "wipe n3; replace n3; restore n3 disk as of 10s; lose n3 file raft-*; " +
			"rot n1 bits 3; break n1 sectors 2; misdirect n1 sectors 2; restart n1 with members=n1"},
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
			if cue, length := CueOf(fault), LengthOf(fault); cue != tt.cue || length != tt.length {
				t.Errorf("%s has the cue %d and the length %v, want %d and %v", text, cue, length, tt.cue, tt.length)
			}
			if delay := WorkDelayOf(fault); delay != workDelays[text] {
				t.Errorf("%s delays work by %v, want %v", text, delay, workDelays[text])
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
		if got := TakesSource(AssumptionOf(c)); got != want[i] {
			t.Errorf("%v: got %q, want %q", c, got, want[i])
		}
	}
}
