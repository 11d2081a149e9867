package inflight

import (
	"slices"
	"strings"
)

// Bounds of an excerpt: the bytes that it keeps, and the lines that it shows.
const (
	maxOutput = 256 << 10
	maxLines  = 20
)

// excerpt collects the output of a process, and shows the part that explains its end.
type excerpt struct{ tail []byte }

// Write implements io.Writer.
func (e *excerpt) Write(p []byte) (int, error) {
	e.tail = append(e.tail, p...)
	e.tail = e.tail[max(0, len(e.tail)-maxOutput):]
	return len(p), nil
}

// String returns the message of the Go runtime and the innermost calls of the goroutine that failed, or else the last
// lines.
func (e *excerpt) String() string {
	if len(e.tail) == 0 {
		return ""
	}
	lines := strings.Split(strings.TrimRight(string(e.tail), "\n"), "\n")
	fatal := slices.IndexFunc(lines, func(line string) bool {
		return strings.HasPrefix(line, "fatal error: ") || strings.HasPrefix(line, "panic: ")
	})
	if fatal < 0 {
		return strings.Join(lines[max(0, len(lines)-maxLines):], "\n") + "\n"
	}
	lines = lines[fatal:]
	if stack := slices.IndexFunc(lines, func(l string) bool { return strings.HasPrefix(l, "goroutine ") }); stack > 0 {
		lines = append(lines[:1], lines[stack:]...)
	}
	return strings.Join(lines[:min(len(lines), maxLines)], "\n") + "\n"
}
