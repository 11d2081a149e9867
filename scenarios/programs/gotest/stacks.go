package gotest

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"schism/sim/printable"
)

// A report shows at most maxGroups groups of goroutines, with maxFrames frames each.
const maxGroups, maxFrames = 12, 8

// The ranks of goroutines, in the order of their interest for a deadlock.
const (
	rankTest = iota
	rankLock
	rankSend
	rankOther
)

// group holds the goroutines that have the same state and the same frames outside the standard library.
type group struct {
	numbers []string
	state   string
	frames  []frame
	rank    int
}

type frame struct{ function, place string }

// stacks holds groups, the most interesting first.
type stacks []*group

var (
	headerPattern = regexp.MustCompile(`(?m)^goroutine (\d+) .*?\[([^,\]]*)`)
	framePattern  = regexp.MustCompile(`(?m)^(\S+)\(.*\)\n\t(\S+):(\d+)`)
	// waitsForTests matches the stack of a test that waits only for other tests.
	waitsForTests = regexp.MustCompile(`(?m)^testing\.\(\*[TF]\)\.(Run|Parallel|Fuzz)\(|^testing/synctest\.Test\(`)
)

// parseStacks reads a report of the Go runtime. It leaves out the goroutines that are only in the standard library.
func (s *suite) parseStacks(report string) (all stacks) {
	for text := range strings.SplitSeq(report, "\n\n") {
		header := headerPattern.FindStringSubmatch(text)
		if header == nil || header[2] != "running" && waitsForTests.MatchString(text) {
			continue
		}
		g := &group{numbers: []string{header[1]}, state: stateOf(header[2], text)}
		for _, m := range framePattern.FindAllStringSubmatch(text, -1) {
			if !s.binary.IsStandard(m[2]) {
				g.frames = append(g.frames, frame{path.Base(m[1]), path.Base(m[2]) + ":" + m[3]})
			}
		}
		g.rank = rankOf(g.state, text)
		alike := func(h *group) bool { return h.state == g.state && slices.Equal(h.frames, g.frames) }
		if i := slices.IndexFunc(all, alike); i >= 0 {
			all[i].numbers = append(all[i].numbers, header[1])
		} else if g.frames != nil {
			all = append(all, g)
		}
	}
	// The runtime prints goroutines in an order that depends on the garbage collector.
	byNumber := func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }
	for _, g := range all {
		slices.SortFunc(g.numbers, byNumber)
	}
	slices.SortFunc(all, func(a, b *group) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), byNumber(a.numbers[0], b.numbers[0]))
	})
	return all
}

// stateOf corrects the states that the scheduler and the kernel borrow.
func stateOf(state, text string) string {
	switch {
	case state == "preempted" || strings.HasPrefix(state, "synctest.Wait") && !strings.Contains(text, "synctest.Wait("):
		return "runnable"
	case strings.Contains(text, "(*Kernel).delay(") || strings.Contains(text, "(*Kernel).stall("):
		return "delayed"
	case strings.Contains(text, "(*Kernel).suspend(") || strings.Contains(text, "(*Kernel).exit("):
		return "running"
	}
	return state
}

func rankOf(state, text string) int {
	switch {
	case strings.Contains(text, "\ntesting."):
		return rankTest
	case strings.Contains(state, "Mutex") || state == "running":
		return rankLock
	case strings.HasPrefix(state, "chan send"):
		return rankSend
	}
	return rankOther
}

// innermost returns " at a.go:7" for the first frame, or "".
func (s stacks) innermost() string {
	if len(s) == 0 {
		return ""
	}
	return " at " + s[0].frames[0].place
}

// testPlace returns " at a_test.go:7" for the line that the test's own function has reached, or "".
func (s stacks) testPlace() string {
	if len(s) == 0 || s[0].rank != rankTest {
		return ""
	}
	return " at " + s[0].frames[len(s[0].frames)-1].place
}

func (s stacks) lines() (lines []string) {
	for _, g := range s[:min(len(s), maxGroups)] {
		who := "goroutine " + g.numbers[0]
		if len(g.numbers) > 1 {
			who += fmt.Sprintf(" and %d more", len(g.numbers)-1)
		}
		lines = append(lines, who+" ["+g.state+"]:")
		for i, f := range g.frames {
			if i < maxFrames-1 || i == len(g.frames)-1 {
				lines = append(lines, "    "+f.place+" "+f.function)
			} else if i == maxFrames-1 {
				lines = append(lines, "    ...")
			}
		}
	}
	if len(s) > maxGroups {
		lines = append(lines, "and "+printable.Count(len(s)-maxGroups, "other stack")+", which -v shows")
	}
	return lines
}
