package stacks

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs/internal/guest/wire"
)

func format(all ...*Goroutine) (report string) {
	for _, g := range all {
		report += fmt.Sprintf("goroutine %d gp=0x1 [%s, 2 minutes]:\n", g.Number, g.State)
		for _, f := range g.Frames {
			report += fmt.Sprintf("%s({0x1, 0x2?}, ...)\n\t%s:%d +0x1f\n", f.Function, f.File, f.Line)
		}
		if c := g.Creator; c.File != "" {
			report += fmt.Sprintf("created by %s in goroutine %d\n\t%s:%d\n", c.Function, g.Parent, c.File, c.Line)
		}
		report += "\n"
	}
	return report
}

func TestParseReadsWhatTheRuntimeWrites(t *testing.T) {
	frames := rapid.Custom(func(t *rapid.T) Frame {
		functions := []string{"main.main", "a.b/c.(*T[...]).M.func1", "panic"}
		return Frame{Function: rapid.SampledFrom(functions).Draw(t, "function"),
			File: rapid.StringMatching(`[a-z/@.:]+\.go`).Draw(t, "file"), Line: rapid.IntMin(1).Draw(t, "line")}
	})
	goroutines := rapid.Custom(func(t *rapid.T) *Goroutine {
		return &Goroutine{Number: rapid.Int64Min(1).Draw(t, "number"), State: "chan send (nil chan)", Parent: 7,
			Frames: rapid.SliceOfN(frames, 1, 4).Draw(t, "frames"), Creator: frames.Draw(t, "creator")}
	})
	for seed := range 100 {
		want := rapid.SliceOfN(goroutines, 1, 3).Example(seed)
		if diff := cmp.Diff(want, Parse("panic: a\n\n"+format(want...))); diff != "" {
			t.Fatal(diff)
		}
	}
}

const race = "WARNING: DATA RACE\nRead at 0x01 by goroutine 7:\n  m.get()\n      m/a.go:4 +0x2e\n\n" +
	"Previous atomic write at 0x01 by main goroutine:\n  m.put()\n      m/b.go:9 +0x2e\n\n" +
	"Goroutine 7 (running) created at:\n  m.main()\n      m/c.go:1 +0x2e\n==================\n"

func TestParseRaces(t *testing.T) {
	const one = "[{read [{m.get m/a.go 4}]} {write [{m.put m/b.go 9}]}]"
	if got := fmt.Sprint(ParseRaces(race + race)); got != "["+one+" "+one+"]" {
		t.Error(got)
	}
}

func goroutineAt(number, parent int64, state, callee string) *Goroutine {
	own := Frame{"m.f", "m/a.go", int(number)}
	frames := []Frame{{callee, "std/b.go", 1}, own}
	if parent == mainGoroutine {
		frames = append(frames, Frame{"m.loop", "m/a.go", 99})
	}
	return &Goroutine{number, state, frames, own, parent}
}

func lockedOut(number int64, holders ...int64) wire.Waiter {
	w := wire.Waiter{Goroutine: number, ForLock: true, IsLong: true}
	for _, h := range holders {
		w.Holders = append(w.Holders, wire.Holder{Goroutine: h, Call: wire.Caller{Function: "m.f", File: "m/t.go"}})
	}
	return w
}

func serverOf(report string, waiters ...wire.Waiter) *Server {
	return &Server{Goroutines: wire.Goroutines{Stacks: report, Waiters: waiters}, Now: 9 * wire.LongWait,
		IsStandard: func(file string) bool { return strings.HasPrefix(file, "std/") }}
}

func TestRoots(t *testing.T) {
	const locks, writes = "sync.Mutex.Lock", "poll.(*pollDesc).waitWrite"
	report := format(goroutineAt(2, 1, locks, locks), goroutineAt(3, 9, locks, locks), goroutineAt(4, 9, locks, locks),
		goroutineAt(5, 1, "IO wait", writes), goroutineAt(6, 9, "IO wait", writes),
		goroutineAt(7, 9, "IO wait", "kernel.(*Kernel).stall"))
	healthy := healthyWith(idleAt(100, "m.loop"))
	long := func(number int64) wire.Waiter { return wire.Waiter{Goroutine: number, IsLong: true} }
	short, moving := lockedOut(2, 6), lockedOut(2, 6)
	short.IsLong = false
	moving.Holders[0].Since = 9 * wire.LongWait
	for _, tt := range []struct {
		name      string
		hasFaults bool
		waiters   []wire.Waiter
		want      string
	}{
		{"a cycle from one line", false, []wire.Waiter{lockedOut(2, 3), lockedOut(3, 4), lockedOut(4, 3)}, "a.go:3"},
		{"and from the other", false, []wire.Waiter{lockedOut(2, 4), lockedOut(3, 4), lockedOut(4, 3)}, "a.go:3"},
		{"a cycle through a later reader", false, []wire.Waiter{lockedOut(3, 6, 4), lockedOut(4, 3)}, "a.go:3"},
		{"a short wait", false, []wire.Waiter{short, long(6)}, ""},
		{"a queue that moves", false, []wire.Waiter{moving}, "harmless"},
		{"a stalled holder", true, []wire.Waiter{lockedOut(2, 7), long(7)}, ""},
		{"a full socket", false, []wire.Waiter{long(5), long(6)}, "a.go:5"},
		{"a send to an isolated server", true, []wire.Waiter{long(5)}, "harmless"},
		{"calls behind that send", true, []wire.Waiter{lockedOut(3, 6), long(6)}, "harmless"},
		{"a loop behind that send", true, []wire.Waiter{lockedOut(2, 6), lockedOut(3, 6), long(6)}, "a.go:6"},
	} {
		s := serverOf(report, tt.waiters...)
		s.HasFaults = tt.hasFaults
		got := ""
		for _, r := range s.Roots(healthy) {
			if r.Remark == programio.Harmless {
				got += "harmless"
			} else if r.Evidence.GivesPlace() {
				got += r.At.Place()
			}
		}
		if got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func FuzzReports(f *testing.F) {
	f.Add(race)
	f.Add(format(goroutineAt(2, 1, "sync.Mutex.Lock", "f"), goroutineAt(3, 1, "chan send", "g")))
	f.Fuzz(func(t *testing.T, report string) {
		for _, accesses := range ParseRaces(report) {
			if len(accesses) > 2 {
				t.Errorf("a race has the accesses %v", accesses)
			}
		}
		s := serverOf(report, lockedOut(2, 3), lockedOut(3, 4), lockedOut(4, 3), lockedOut(5, 6))
		for _, r := range s.Roots(healthyWith(idleAt(100, "m.loop"))) {
			if r.At.File == "" || len(r.Lines) == 0 {
				t.Errorf("got the root %+v", r)
			}
		}
	})
}
