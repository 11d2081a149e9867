package node

import (
	"strings"

	"schism/scenarios/programs/internal/stacks"
	"schism/sim/lazyregexp"
)

// tailLines is the number of log lines in the report of an exit.
const tailLines = 3

// A stack trace of debug.Stack, of the verb %+v in pkg/errors, or of zap has two lines for each frame:
//
//	goroutine 7 [running]:
//	main.(*store).open(0xc000012345, {0x0, 0x0})
//		/src/store.go:31 +0x5e
//
// Only debug.Stack prints the header, the arguments and the offset. Package log may put a time before the header.
var (
	traceFunction = lazyregexp.New(`^(created by .*|\S+(\(.*\))?)$`)
	tracePlace    = lazyregexp.New(`^\t.+\.(go|s):\d+( \+0x[0-9a-f]+)?$`)
)

// tail holds the last lines of a log that may explain an exit. Empty lines and stack traces are left out, since they
// follow the error, and would push it out.
type tail struct {
	lines []string
	// before is the value of lines before the last line was added. That line is known to be the function of a frame
	// only when its place follows. canUndo is set until another line arrives.
	before  []string
	canUndo bool
}

// add appends a line of the log.
func (t *tail) add(line string) {
	canUndo := t.canUndo
	t.canUndo = false
	switch {
	case strings.TrimSpace(line) == "", stacks.IsHeader(strings.TrimLeft(line, "0123456789/:. ")):
	case line[0] == '\t' && canUndo && tracePlace.MatchString(line) && traceFunction.MatchString(t.last()):
		t.lines = t.before
	default:
		t.before = t.lines
		t.canUndo = true
		t.lines = append(t.lines[max(0, len(t.lines)+1-tailLines):], line)
	}
}

// last returns the last line, which must exist.
func (t *tail) last() string { return t.lines[len(t.lines)-1] }
