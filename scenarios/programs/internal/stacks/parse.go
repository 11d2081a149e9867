// Package stacks reads the stack traces of a program, and finds the goroutines that hold others up. It serves the
// reports of stuck servers, of shutdowns and of schism test.
//
// No stack shows who holds a lock, who has served a channel, or how long a wait has lasted. The runtime records that in
// every run, in locks.txt and waits.txt of the overlay, with return addresses from the frame pointers. These hooks pass
// no scheduling point and draw no random number, so they do not change a run. In a server, the constant simMaxHolds
// bounds the locks that are recorded at one time, and a further one has no known holder.
//
// Nor does a stack show whether its wait is normal. That is decided by a comparison with [Healthy] servers.
package stacks

import (
	"cmp"
	"path"
	"regexp"
	"strconv"
	"strings"

	"schism/scenarios/programs/internal/guest/wire"
)

// Frame is a call without the parts that differ from run to run, which are its arguments and its offset. File begins
// with the path of its module.
type Frame wire.Caller

// Place returns the line of f with the base name of its file, such as "store.go:31", or "" for the zero Frame.
func (f Frame) Place() string {
	if f.File == "" {
		return ""
	}
	return path.Base(f.File) + ":" + strconv.Itoa(f.Line)
}

// Compare orders frames by their files and lines.
func Compare(a, b Frame) int { return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line)) }

// Goroutine is a stack in a report of the Go runtime.
type Goroutine struct {
	Number int64
	// State is "running", or the runtime's reason for the wait, such as "chan receive".
	State string
	// Frames begins with the innermost call.
	Frames []Frame
	// Creator is its go statement, which the goroutine Parent has run. Each is zero if the report lacks it.
	Creator Frame
	Parent  int64
}

var (
	// headerPattern matches the first line of a stack. A fatal error adds addresses to it, and pprof.Do adds labels:
	//
	//	goroutine 7 gp=0xc000012345 m=nil [chan receive, 2 minutes] {method: PUT}:
	headerPattern  = regexp.MustCompile(`(?m)^goroutine (\d+) (?:gp=[^[\n]*)?\[([^],\n]*).*\](?: \{.*\})?:$`)
	framePattern   = regexp.MustCompile(`^(\S+)\(.*\)$`)
	creatorPattern = regexp.MustCompile(`^created by (\S+)(?: in goroutine (\d+))?`)
	// accessPattern matches the head and the stack of an access in a report of the race detector:
	//
	//	Previous write at 0x00c000012345 by goroutine 7:
	//	  main.add()
	//	      example.org/sum/main.go:4 +0x2e
	accessPattern = regexp.MustCompile(`(?im)^(?:previous )?(?:atomic )?(read|write) (?:at|by) .*:\n((?:.+\n?)*)`)
)

// IsHeader reports whether a line without its newline is the first one of a goroutine's stack.
func IsHeader(line string) bool {
	return strings.HasPrefix(line, "goroutine ") && headerPattern.MatchString(line) // the prefix is for speed
}

// Parse returns the goroutines in a report of the Go runtime. Their order is that of the report, and depends on the
// garbage collector.
func Parse(report string) (all []*Goroutine) {
	for text := range strings.SplitSeq(report, "\n\n") {
		header := headerPattern.FindStringSubmatch(text)
		if header == nil {
			continue
		}

		g := &Goroutine{State: header[2]}
		g.Number, _ = strconv.ParseInt(header[1], 10, 64)
		for _, f := range pairsOf(text) {
			if m := creatorPattern.FindStringSubmatch(f.Function); m != nil {
				g.Creator = f
				g.Creator.Function = m[1]
				g.Parent, _ = strconv.ParseInt(m[2], 10, 64)
			} else if m := framePattern.FindStringSubmatch(f.Function); m != nil {
				f.Function = m[1]
				g.Frames = append(g.Frames, f)
			}
		}
		all = append(all, g)
	}
	return all
}

// pairsOf returns a frame for each indented line that begins with a file and a number. Its Function is the whole line
// before that one.
func pairsOf(text string) (frames []Frame) {
	previous := ""
	for line := range strings.Lines(text) {
		trimmed := strings.TrimSpace(line)
		place, _, _ := strings.Cut(trimmed, " ")
		colon := strings.LastIndexByte(place, ':')
		if colon > 0 && (line[0] == '\t' || line[0] == ' ') {
			number, err := strconv.Atoi(place[colon+1:])
			if err == nil {
				frames = append(frames, Frame{Function: previous, File: place[:colon], Line: number})
			}
		}
		previous = trimmed
	}
	return frames
}

// IsIn reports whether g is in a function whose name ends with one of the given texts.
func (g *Goroutine) IsIn(suffixes ...string) bool {
	for _, f := range g.Frames {
		for _, suffix := range suffixes {
			if strings.HasSuffix(f.Function, suffix) {
				return true
			}
		}
	}
	return false
}

// IsDelayed reports whether the simulation holds g up, with a lag, a stall or a hold.
func (g *Goroutine) IsDelayed() bool {
	return g.IsIn("(*Kernel).delay", "(*Kernel).stall", "(*Kernel).holdBack")
}

// IsSuspended reports whether g would be running on a real machine, although it waits in the kernel.
func (g *Goroutine) IsSuspended() bool { return g.IsIn("(*Kernel).suspend", "(*Kernel).exit") }

// Access is one of the two accesses of a data race.
type Access struct {
	// Kind is "read" or "write".
	Kind   string
	Frames []Frame
}

// ParseRaces returns the accesses of each race in the output of the race detector, the later one first. A report that
// was cut short may have fewer than two.
func ParseRaces(output string) (races [][]Access) {
	for _, report := range strings.Split(output, "WARNING: DATA RACE")[1:] {
		var accesses []Access
		for _, m := range accessPattern.FindAllStringSubmatch(report, 2) {
			a := Access{Kind: strings.ToLower(m[1]), Frames: pairsOf(m[2])}
			for i, f := range a.Frames {
				a.Frames[i].Function = strings.TrimSuffix(f.Function, "()")
			}
			accesses = append(accesses, a)
		}
		races = append(races, accesses)
	}
	return races
}
