package gotest

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/stacks"
	"schism/sim/lazyregexp"
)

// A report shows at most maxFrames frames of a goroutine, and maxHolders holders of its lock.
const maxFrames, maxHolders = 8, 4

// The ranks of goroutines, in the order of their interest. They decide which of several leaks a case names.
const (
	rankTest = iota
	rankLock
	rankSend
	rankOther
)

// goroutine is a stack in a report of the Go runtime.
type goroutine struct {
	number int64
	state  string
	rank   int
	// frames holds those outside the standard library, and allFrames all. The innermost is first.
	frames, allFrames []frame
	// creator is the place of its go statement, or "" in the standard library.
	creator string
	// isIdle is set for a test that waits only for other tests.
	isIdle bool
	// holders lists the first holders of the lock for which it waits, and otherReaders counts the rest.
	holders      []holder
	otherReaders int
}

// holder is a goroutine that holds a lock.
type holder struct {
	wire.Holder
	// stack is nil if it has ended.
	stack *goroutine
}

type frame struct {
	function string
	location
}

func (f frame) isInTestFile() bool { return strings.HasSuffix(f.file, "_test.go") }

// goroutines begins with the most interesting goroutine.
type goroutines []*goroutine

// waitsForTests matches the functions in which a test waits only for other tests.
var waitsForTests = lazyregexp.New(`^(testing\.\(\*[TF]\)\.(Run|Parallel|Fuzz)|testing/synctest\.Test)$`)

// parseStacks reads a report of the Go runtime.
func (s *suite) parseStacks(report string) (all goroutines) {
	for _, parsed := range stacks.Parse(report) {
		g := &goroutine{number: parsed.Number, state: stateOf(parsed)}
		g.rank = rankOf(g.state, parsed.Frames)
		for _, call := range parsed.Frames {
			g.isIdle = g.isIdle || parsed.State != "running" && waitsForTests.MatchString(call.Function)
			f := frame{path.Base(call.Function), location{call.Place(), call.File}}
			g.allFrames = append(g.allFrames, f)
			if !s.isStandard(call.File) {
				g.frames = append(g.frames, f)
			}
		}
		if !s.isStandard(parsed.Creator.File) {
			g.creator = parsed.Creator.Place()
		}
		all = append(all, g)
	}
	// The runtime prints goroutines in an order that depends on the garbage collector.
	slices.SortFunc(all, func(a, b *goroutine) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.number, b.number))
	})
	return all
}

// raceLocations returns a line for each of the race detector's reports, without repetitions, and at least an unknown
// one. Of the two accesses it takes the earlier line, since their order differs from seed to seed.
func (s *suite) raceLocations(reports string) (all []location) {
	for _, race := range stacks.ParseRaces(reports) {
		var first stacks.Frame
		for _, access := range race {
			i := slices.IndexFunc(access.Frames, func(f stacks.Frame) bool {
				return strings.HasSuffix(f.File, ".go") && !s.isStandard(f.File)
			})
			if i >= 0 && (first.File == "" || stacks.Compare(access.Frames[i], first) < 0) {
				first = access.Frames[i]
			}
		}
		at := location{first.Place(), first.File}
		if !slices.Contains(all, at) {
			all = append(all, at)
		}
	}
	if all == nil {
		return []location{{}}
	}
	return all
}

// isStandard caches [build.Binary.IsStandard], which looks at the disk.
func (s *suite) isStandard(file string) bool {
	known, ok := s.standardFiles.Load(file)
	if !ok {
		known = s.binary.IsStandard(file)
		s.standardFiles.Store(file, known)
	}
	return known.(bool)
}

// stateOf corrects the states that the kernel borrows.
func stateOf(g *stacks.Goroutine) string {
	switch {
	case g.IsDelayed():
		return "delayed"
	case g.IsSuspended():
		return "running"
	}
	return strings.TrimSuffix(g.State, " (leaked)")
}

func rankOf(state string, frames []stacks.Frame) int {
	switch {
	case slices.ContainsFunc(frames, func(f stacks.Frame) bool { return strings.HasPrefix(f.Function, "testing.") }):
		return rankTest
	case strings.Contains(state, "Mutex") || state == "running":
		return rankLock
	case strings.HasPrefix(state, "chan send"):
		return rankSend
	}
	return rankOther
}

// of returns the goroutine with a number, or nil.
func (s goroutines) of(number int64) *goroutine {
	if i := slices.IndexFunc(s, func(g *goroutine) bool { return g.number == number }); i >= 0 {
		return s[i]
	}
	return nil
}

// addHolders gives each goroutine that waits for a lock the holders of that.
func (s goroutines) addHolders(waiters []wire.Waiter) {
	byNumber := map[int64]*goroutine{}
	for _, g := range s {
		byNumber[g.number] = g
	}
	for _, w := range waiters {
		g := byNumber[w.Goroutine]
		if g == nil {
			continue
		}
		for _, h := range w.Holders[:min(len(w.Holders), maxHolders)] {
			g.holders = append(g.holders, holder{h, byNumber[h.Goroutine]})
		}
		g.otherReaders = len(w.Holders) - len(g.holders)
	}
}

// ofProgram leaves out the goroutines that are only in the standard library, and idle tests.
func (s goroutines) ofProgram() goroutines {
	return slices.DeleteFunc(slices.Clone(s), func(g *goroutine) bool { return g.frames == nil || g.isIdle })
}

// innermost returns the first line of the program, if there is one.
func (s goroutines) innermost() location {
	if own := s.ofProgram(); len(own) > 0 {
		return own[0].location()
	}
	return location{}
}

// shownFrames returns the frames of the program, or all if it has none.
func (g *goroutine) shownFrames() []frame {
	if g.frames == nil {
		return g.allFrames
	}
	return g.frames
}

// location returns the line at which g waits.
func (g *goroutine) location() location {
	if frames := g.shownFrames(); len(frames) > 0 {
		return frames[0].location
	}
	return location{place: "an unknown place"}
}

func (g *goroutine) place() string { return g.location().place }

// outermost returns the line that the test function of g has reached, if there is one. It prefers a test file, since a
// runner such as testify's suite calls all tests from one line. g may be nil.
func (g *goroutine) outermost() location {
	if g == nil || g.frames == nil {
		return location{}
	}
	for _, f := range slices.Backward(g.frames) {
		if f.isInTestFile() {
			return f.location
		}
	}
	return g.frames[len(g.frames)-1].location
}

// innermostInTest is outermost for the innermost line in a test file, if there is one.
func (g *goroutine) innermostInTest() location {
	if g == nil {
		return location{}
	}
	if i := slices.IndexFunc(g.frames, frame.isInTestFile); i >= 0 {
		return g.frames[i].location
	}
	return g.outermost()
}

// describeLeaks returns the stacks of leaked goroutines, with the places at which they were started.
func describeLeaks(leaks []leaked) []string {
	var all goroutines
	for _, l := range leaks {
		all = append(all, l.goroutine)
	}
	return all.lines(true)
}
