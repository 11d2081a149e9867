package stacks

import (
	"fmt"
	"strings"
	"testing"

	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs/internal/guest/wire"
)

// idleAt returns a goroutine that receives at a line, which is also its number. The innermost function comes first.
func idleAt(line int, functions ...string) *Goroutine {
	g := &Goroutine{Number: int64(line), State: "chan receive"}
	for _, function := range functions {
		g.Frames = append(g.Frames, Frame{function, "m/a.go", 99})
	}
	g.Frames[0].Line = line
	return g
}

// waitingServer returns a server in which all goroutines have long waited.
func waitingServer(all ...*Goroutine) *Server {
	s := serverOf(format(all...))
	for _, g := range all {
		s.Waiters = append(s.Waiters, wire.Waiter{Goroutine: g.Number, IsLong: true})
	}
	return s
}

func samplesWith(all ...*Goroutine) *Samples {
	s := new(Samples)
	s.Add(waitingServer(all...), 10)
	return s
}

func healthyWith(all ...*Goroutine) *Healthy {
	return NewHealthy([]*Samples{samplesWith(all...)}, true)
}

// shownLines returns the lines of the roots that a report may show. That of a missing loop is negative.
func shownLines(s *Server, h *Healthy) string {
	var lines []int
	for _, r := range s.Roots(h) {
		if r.Evidence == programio.MissingLoop {
			lines = append(lines, -r.At.Line)
		} else if r.Evidence != programio.NoEvidence {
			lines = append(lines, r.At.Line)
		}
	}
	return strings.Trim(fmt.Sprint(lines), "[]")
}

func TestComparisonWithHealthyServers(t *testing.T) {
	apply := idleAt(10, "m.apply", "m.spawn.func1")
	tick := idleAt(20, "m.tick", "m.spawn.func1")
	lead := idleAt(30, "m.lead")
	request := idleAt(2, "m.serve")
	request.Creator = Frame{"net/http.(*Server).Serve", "std/server.go", 1}
	healthy := NewHealthy([]*Samples{samplesWith(apply, tick, lead), samplesWith(apply, tick)}, true)

	for _, tt := range []struct {
		name string
		all  []*Goroutine
		want string
	}{
		{"a leader", []*Goroutine{apply, tick, lead}, ""},
		{"a follower", []*Goroutine{apply, tick}, ""},
		{"other inlining", []*Goroutine{apply, idleAt(20, "m.tick", "m.main.spawn.func4")}, ""},
		{"a missing loop behind a wrapper", []*Goroutine{apply}, "-20"},
		{"a loop comes before a job and a request",
			[]*Goroutine{request, idleAt(3, "m.dial"), apply, idleAt(21, "m.tick", "m.spawn.func1")}, "21 3 2"},
		{"a usual line comes last", []*Goroutine{apply, tick, idleAt(30, "m.lead", "m.again"), request}, "2 30"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := shownLines(waitingServer(tt.all...), healthy); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestCallInFlightIsNeitherNormalNorUnusual(t *testing.T) {
	call := idleAt(5, "m.call")
	inFlight := serverOf(format(call), wire.Waiter{Goroutine: 5, StaysSince: 9 * wire.LongWait})
	samples := samplesWith()
	samples.Add(inFlight, 1)
	healthy := NewHealthy([]*Samples{samples}, true)
	short := shownLines(inFlight, healthy)
	long := shownLines(waitingServer(call), healthy)
	if short != "" || long != "5" {
		t.Errorf("got %q for a short wait, and %q for a long one", short, long)
	}

	samples.Add(inFlight, 10)
	if got := shownLines(waitingServer(call), NewHealthy([]*Samples{samples}, true)); got != "" {
		t.Errorf("got %q for a line with frequent short waits", got)
	}
}

func TestIdleHolderIsNamedByItsLock(t *testing.T) {
	holder := idleAt(6, "m.f")
	s := serverOf(format(holder, goroutineAt(3, 9, "sync.Mutex.Lock", "Lock")), lockedOut(3, 6),
		wire.Waiter{Goroutine: 6, IsLong: true})
	roots := s.Roots(healthyWith(holder))
	if len(roots) != 1 || roots[0].At.File != "m/t.go" || roots[0].Aliases[0].Place() != "a.go:6" {
		t.Errorf("got %+v", roots)
	}
}

func TestLoneSenderIsAHangOnlyIfTheHealthyRunRulesOutIdleness(t *testing.T) {
	sender := func(line int) *Goroutine {
		g := idleAt(line, "m.feed")
		g.State = "chan send"
		return g
	}
	for _, tt := range []struct {
		name    string
		healthy *Goroutine
		since   int64
		// remark is "" for a hang, and "-" for a wait that is not shown.
		remark string
	}{
		{"a loop that normally receives", idleAt(4, "m.feed"), 0, ""},
		{"a generator at another line", sender(4), 0, "unlike in a run without faults"},
		{"a bucket that fills slowly", idleAt(4, "m.feed"), 9 * wire.LongWait,
			"unlike in a shorter run without faults"},
		{"a leak", sender(5), 0, "-"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := waitingServer(sender(5))
			s.Waiters[0].Since = tt.since
			r := s.Roots(healthyWith(tt.healthy))[0]

			isHang := tt.remark == ""
			if r.Evidence.GivesPlace() != isHang || (r.Aliases != nil) != isHang ||
				r.Remark != strings.Trim(tt.remark, "-") {
				t.Errorf("got %+v", r)
			}
		})
	}
}
