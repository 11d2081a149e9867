package nemesis

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/sim"
)

// StallGoroutine stops one goroutine in each of the servers, which must be whole programs, when it next reaches a
// place. It is a failpoint that needs no change of the program. [Recover] ends it, and so does the end of the process
// unless it has the option "across restarts".
//
//	stall goroutine n2 at store.go:31 from apply.go:7 pass 3 for 1s then crash
//
// The fault has these options:
//   - "from apply.go:7" stops the goroutine only if the call came from that line.
//   - "pass 3" stops a goroutine only when the place is reached for the third time.
//   - "across restarts" keeps the stall prepared in the later processes of the server, until it has happened. Each of
//     them counts the passes from its start. At the time 0s, such a stall precedes the first start of the servers.
//   - "then crash" crashes the process before the goroutine continues.
//   - "draw 7", instead of "at store.go:31", picks a random place with the seed 7. The shrinker writes the picked place
//     into the case.
//   - "new 7 after 500ms", instead of "at store.go:31", picks the seventh of the places that the process passes in the
//     second 500 ms after the fault, but not in the first. The shrinker writes that place into the case too.
//
// A slow start stalls many goroutines, and has none of those options:
//
//	stall goroutine n2 starting 4s at 25% draw 7 for 160ms
//
// For 4 s after each start of n2, a goroutine stops at 25 % of the places that the process passes for the first time,
// each time for 10 to 160 ms. The optional "draw 7" selects other places. The fault lasts until [Recover], and at the
// time 0s it precedes the first start. The shrinker replaces it by the single stalls that a failure needs.
//
// The checks of availability treat a server as faulty while one of its goroutines is stalled.
type StallGoroutine struct {
	Target Target
	Stall  sim.Stall
}

// stallGoroutine reads what follows "stall goroutine".
func (p *parser) stallGoroutine() Fault {
	g := StallGoroutine{Target: p.target()}
	if slices.ContainsFunc(p.words, func(w word) bool { return strings.EqualFold(w.text, "starting") }) {
		g.Stall = p.slowStart()
		return g
	}

	s := &g.Stall
	choice := "" // the option that selects the place
	fromColumn := 0
	optional := []string{"at", "draw", "new", "from", "pass", "across", "then", wordFor}
	seen := p.options(nil, optional, func(w string) {
		switch w {
		case "at":
			p.choose(&choice, w)
			s.At = p.place()
		case "draw":
			p.choose(&choice, w)
			s.Draw = p.number(math.MaxInt32)
		case "new":
			p.choose(&choice, w)
			s.Draw = p.number(math.MaxInt32)
			s.NewAfter = p.lengthAfter("after")
		case "from":
			fromColumn = p.last.column
			s.From = p.place()
		case "pass":
			s.Pass = p.number(math.MaxInt32)
		case "across":
			p.expect("restarts")
			s.AcrossRestarts = true
		case "then":
			p.expect("crash")
			s.Crash = true
		case wordFor:
			s.For = p.length()
		}
	})

	switch {
	case choice == "":
		p.expect("at")
	case !slices.Contains(seen, wordFor):
		p.expect(wordFor)
	case fromColumn > 0 && choice != "at":
		p.failAt(fromColumn, `"from" contradicts %q`, choice)
	}
	return g
}

// slowStart reads the options of a stall that has the word "starting".
func (p *parser) slowStart() (s sim.Stall) {
	p.options([]string{"starting", "at", wordFor}, []string{"draw"}, func(w string) {
		switch w {
		case "starting":
			s.Starting = p.length()
			if s.Starting == 0 {
				p.fail("want a time above 0 for which each start is slow")
			}
		case "at":
			s.Share = p.ratio()
			if s.Share == 0 {
				p.fail("want a share of the places above 0")
			}
		case "draw":
			s.Draw = p.number(math.MaxInt32)
		case wordFor:
			s.For = p.length()
		}
	})
	return s
}

// place reads a file without its directory, and a line.
func (p *parser) place() string {
	const want = "a place such as store.go:31"
	w := p.plain(want)
	file, line, _ := strings.Cut(w, ":")
	if n, _ := strconv.Atoi(line); file == "" || strings.Contains(file, "/") || n < 1 || strconv.Itoa(n) != line {
		p.want(want, w)
	}
	return w
}

// Apply implements [Fault].
func (g StallGoroutine) Apply(f sim.Faults) {
	if c, ok := f.(sim.Control); ok {
		each(f, g.Target, func(n sim.NodeID) { c.Stall(n, g.Stall) })
	}
}

// String returns "stall goroutine n2 at store.go:31 from apply.go:7 pass 3 for 1s then crash", without the parts that
// are not set, or "stall goroutine n2 draw 4711 for 1s".
func (g StallGoroutine) String() string {
	s := g.Stall
	text := "stall goroutine " + g.Target.String()
	switch {
	case s.Starting > 0:
		text += " starting " + s.Starting.String() + " at " + s.Share.String()
		if s.Draw > 0 {
			text += " draw " + strconv.Itoa(s.Draw)
		}
		return text + " for " + s.For.String()
	case s.At == "" && s.NewAfter > 0:
		text += " new " + strconv.Itoa(s.Draw) + " after " + s.NewAfter.String()
	case s.At == "":
		text += " draw " + strconv.Itoa(s.Draw)
	case s.From == "":
		text += " at " + s.At
	default:
		text += " at " + s.At + " from " + s.From
	}
	if s.Pass > 0 {
		text += " pass " + strconv.Itoa(s.Pass)
	}
	if s.AcrossRestarts {
		text += " across restarts"
	}
	if text += " for " + s.For.String(); s.Crash {
		text += " then crash"
	}
	return text
}

// Takes implements [Fault].
func (g StallGoroutine) Takes() Takes {
	if g.Stall.Crash {
		return TakesSpeed | TakesProcesses
	}
	return TakesSpeed
}

// Plainer implements [Fault]: without one of the options, at an earlier pass, shorter, or in fewer servers.
func (g StallGoroutine) Plainer() []Fault {
	with := func(change func(s *sim.Stall)) Fault {
		plain := g
		change(&plain.Stall)
		return plain
	}
	var list []Fault
	if g.Stall.Crash {
		list = append(list, with(func(s *sim.Stall) { s.Crash = false }))
	}
	if g.Stall.AcrossRestarts {
		list = append(list, with(func(s *sim.Stall) { s.AcrossRestarts = false }))
	}
	if g.Stall.From != "" {
		list = append(list, with(func(s *sim.Stall) { s.From = "" }))
	}
	if g.Stall.Pass > 0 {
		list = append(list, with(func(s *sim.Stall) { s.Pass = 0 }))
	}
	if half := g.Stall.Pass / 2; half > 1 {
		list = append(list, with(func(s *sim.Stall) { s.Pass = half }))
	}
	list = append(list, shorter(g.Stall.Starting, func(d time.Duration) Fault {
		return with(func(s *sim.Stall) { s.Starting = d })
	})...)
	list = append(list, shorter(g.Stall.For, func(d time.Duration) Fault {
		return with(func(s *sim.Stall) { s.For = d })
	})...)
	return append(list, fewer(g.Target, func(t Target) Fault { return StallGoroutine{t, g.Stall} })...)
}
