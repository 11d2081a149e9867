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

// shownLines returns the lines of the waits that a report may show, in their order. That of an ended loop is negative.
func shownLines(s *Samples, h *Healthy) string {
	var waits []programio.Wait
	for _, share := range s.Grown(h) {
		waits = append(waits, share.Wait)
	}
	var lines []string
	for _, w := range programio.SortWaits(waits) {
		_, line, _ := strings.Cut(w.Place, ":")
		if w.Role == programio.EndedLoop {
			line = "-" + line
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, " ")
}

// inLibrary moves the n innermost calls of g to a library.
func inLibrary(g *Goroutine, n int) *Goroutine {
	for i := range n {
		g.Frames[i].File = "lib@v1/b.go"
	}
	return g
}

func TestComparisonWithHealthyServers(t *testing.T) {
	apply := idleAt(10, "m.apply", "m.spawn.func1")
	tick := idleAt(20, "m.tick", "m.spawn.func1")
	lead := idleAt(30, "m.lead")
	request := idleAt(2, "m.serve")
	request.Creator = Frame{"net/http.(*Server).Serve", "std/server.go", 1}
	run := inLibrary(idleAt(40, "lib.run"), 1)
	healthy := NewHealthy([]*Samples{samplesWith(apply, tick, lead, run), samplesWith(apply, tick, run)}, true)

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
		{"a usual line", []*Goroutine{apply, tick, idleAt(30, "m.lead", "m.again"), request}, "2"},
		{"a missing loop before a request", []*Goroutine{apply, request}, "-20 2"},
		{"no missing loop beside a cause", []*Goroutine{apply, idleAt(mainGoroutine, "m.main")}, "1"},
		{"a call into a library", []*Goroutine{apply, tick, inLibrary(idleAt(7, "lib.Call", "m.lead"), 1)}, "99"},
		{"a job of a library", []*Goroutine{apply, tick, inLibrary(idleAt(7, "lib.redial"), 1)}, ""},
		{"a loop of a library", []*Goroutine{apply, tick, inLibrary(idleAt(7, "lib.run"), 1)}, "7"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := shownLines(samplesWith(tt.all...), healthy); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestShortWaitsAddUp(t *testing.T) {
	inFlight := serverOf(format(idleAt(5, "m.call")), wire.Waiter{Goroutine: 5})
	calling := func(n int) *Samples {
		s := samplesWith()
		s.Add(inFlight, n)
		return s
	}
	for _, tt := range []struct {
		name           string
		usual, stalled int
		// want holds the share, the usual share, and whether the line is unusual.
		want string
	}{
		{"a call in flight", 0, 1, ""},
		{"a call that has become slow", 1, 10, "50 9 true"},
		{"a call that is always slow", 10, 12, ""},
		{"a call that has become slower", 10, 90, "90 50 false"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got := ""
			for _, s := range calling(tt.stalled).Grown(NewHealthy([]*Samples{calling(tt.usual)}, true)) {
				if s.Role != programio.EndedLoop {
					got += fmt.Sprint(s.Share, s.UsualShare, s.IsUnusual)
				}
			}
			if got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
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
		isHang  bool
	}{
		{"a loop that normally receives", idleAt(4, "m.feed"), 0, true},
		{"a generator at another line", sender(4), 0, false},
		{"a bucket that fills slowly", idleAt(4, "m.feed"), 9 * wire.LongWait, false},
		{"a leak", sender(5), 0, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := waitingServer(sender(5))
			s.Waiters[0].Since = tt.since
			r := s.Roots(healthyWith(tt.healthy))[0]

			if r.Evidence.GivesPlace() != tt.isHang || (r.Aliases != nil) != tt.isHang {
				t.Errorf("got %+v", r)
			}
		})
	}
}
