package node

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"schism/scenarios/programs/internal/stacks"
	"schism/sim/lazyregexp"
)

// maxFrames is the number of frames in a violation.
const maxFrames = 12

// stack is a stack trace without the parts that differ from run to run: arguments, offsets and goroutine numbers.
type stack []frame

type frame = stacks.Frame

var (
	// machinery matches the functions of the runtime and the kernel. messenger matches those that end a program on
	// behalf of their caller.
	machinery = lazyregexp.New(`^(runtime\.|internal/|panic$)`)
	messenger = lazyregexp.New(`^(os|log|log/slog|sync|syscall)\.|/(zap|zapcore|logrus|zerolog|klog|glog)[./]|` +
		`(?i)\.(panic|fatal|must|check|assert)(f|ln)?(\[\.\.\.\])?$`)
	// fatalCall matches the functions of loggers that print a message and then end the program.
	fatalCall = lazyregexp.New(`(?i)\.(fatal|panic)(f|ln|w|s|depth)?$|/zerolog\.\(\*Event\)\.msg$`)
	// dispatcher matches the places at which the standard library calls a handler of the program. At the outer end of a
	// stack they explain nothing.
	dispatcher = lazyregexp.New(`^(net/http|net/rpc|reflect|sync)/`)
)

// parseStack returns the stack of the running goroutine in a report of the Go runtime.
func parseStack(report string) stack {
	for _, g := range stacks.Parse(report) {
		if !strings.HasPrefix(g.State, "running") {
			continue
		}
		frames := g.Frames
		for i, f := range g.Frames {
			if f.Function == "panic" { // the frames so far are deferred calls that have panicked again
				frames = g.Frames[i:]
			}
		}
		if s := withoutMachinery(frames); s != nil {
			return s
		}
	}
	return nil
}

func withoutMachinery(frames []frame) (s stack) {
	for _, f := range frames {
		if !machinery.MatchString(f.Function) {
			s = append(s, f)
		}
	}
	return s
}

// culprit returns the function that has decided to end the program.
func (s stack) culprit() string {
	if f, found := s.deciding(); found {
		return path.Base(f.Function)
	}
	return "main.main"
}

// place returns the file and the line at which the program has decided to end, such as "store.go:31", or "".
func (s stack) place() string {
	if f, found := s.outsideLogger().deciding(); found {
		return f.Place()
	}
	return ""
}

// ownPlace is place for the innermost frame in the user's own modules, if there is one. linesOf is as for source.
func (s stack) ownPlace(linesOf func(file string) []string) string {
	if i := s.ownFrame(linesOf); i >= 0 {
		return s[i].Place()
	}
	return cmp.Or(s.place(), "an unknown line")
}

// ownFrame returns the index of the innermost frame in the user's own modules, or -1.
func (s stack) ownFrame(linesOf func(file string) []string) int {
	return slices.IndexFunc(s, func(f frame) bool {
		return !strings.Contains(f.File, "@") && linesOf(f.File) != nil
	})
}

// isStandard reports whether a file is neither in a library nor in the user's own modules. linesOf is as for source.
func isStandard(file string, linesOf func(file string) []string) bool {
	return !strings.Contains(file, "@") && linesOf(file) == nil
}

// brief returns the innermost calls outside the standard library on one line: "main.save (main.go:44) from main.fold
// (main.go:66)". A package of a library has only its innermost call. If all are in libraries, the user's own innermost
// call follows. linesOf is as for source.
func (s stack) brief(linesOf func(file string) []string) string {
	const maxCalls = 3
	s = s.outsideLogger()
	own := s.ownFrame(linesOf)
	var calls []string
	for i, f := range s {
		isWithinLibrary := i > 0 && strings.Contains(f.File, "@") && path.Dir(f.File) == path.Dir(s[i-1].File)
		if i == own || !isStandard(f.File, linesOf) && !isWithinLibrary && len(calls) < maxCalls {
			calls = append(calls, path.Base(f.Function)+" ("+f.Place()+")")
		}
	}
	return strings.Join(calls, " from ")
}

// source returns sim.Violation.Source for the result of place. linesOf returns the lines of a file, or nil.
func (s stack) source(linesOf func(file string) []string) string {
	f, _ := s.outsideLogger().deciding()
	return sourceAt(f, linesOf)
}

// sourceAt returns sim.Violation.Source for the line of f.
func sourceAt(f frame, linesOf func(file string) []string) string {
	lines := linesOf(f.File)
	if f.Line < 1 || f.Line > len(lines) {
		return ""
	}
	return distinctText(lines, f.Line)
}

// distinctText returns the shortest text that ends with the line of the given number, and with no other line of the
// file. For example, a function may have many lines "log.Fatal(err)", which differ only in the calls before them.
func distinctText(lines []string, number int) (text string) {
	const maxLines = 8
	endingAt := func(last, length int) string {
		return strings.Join(strings.Fields(strings.Join(lines[max(0, last-length):last], " ")), " ")
	}
	var rivals []int
	for other := 1; other <= len(lines); other++ {
		if other != number {
			rivals = append(rivals, other)
		}
	}
	for length := 1; length <= maxLines; length++ {
		text = endingAt(number, length)
		rivals = slices.DeleteFunc(rivals, func(other int) bool { return endingAt(other, length) != text })
		if len(rivals) == 0 {
			break
		}
	}
	return text
}

// outsideLogger returns the frames that have led to the call of a logger's Fatal or Panic, or s if there is no such
// call. Many loggers exit through a hook, such as `var exit = func() { os.Exit(1) }`, which is then the culprit of
// every exit. The ID keeps the name of the hook, since known findings and saved cases hold it.
func (s stack) outsideLogger() stack {
	for i, f := range slices.Backward(s) {
		if fatalCall.MatchString(f.Function) && i+1 < len(s) {
			return s[i+1:]
		}
	}
	return s
}

// deciding returns the innermost frame that is not that of a messenger.
func (s stack) deciding() (frame, bool) {
	for _, f := range s {
		if !messenger.MatchString(f.Function) {
			return f, true
		}
	}
	return frame{}, false
}

func (s stack) String() string {
	var b strings.Builder
	for len(s) > 1 && dispatcher.MatchString(s[len(s)-1].File) {
		s = s[:len(s)-1]
	}
	for _, f := range s[:min(len(s), maxFrames)] {
		b.WriteString("\n    at " + path.Base(f.Function) + " (" + f.File + ":" + strconv.Itoa(f.Line) + ")")
	}
	return b.String()
}
