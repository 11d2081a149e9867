package harness

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"schism/nemesis"
	"schism/sim"
)

// parseOperation parses one line of a workload. If parse refuses the line, it gets it again without a trailing comment
// and with the pause in Go's spelling. The line is tried unchanged first, since a system may use # in its operations.
func parseOperation[O any](line string, parse func(string) (O, error)) (O, error) {
	op, err := parse(line)
	if err != nil {
		return parse(withGoPause(withoutComment(line)))
	}
	return op, nil
}

// commented matches a line up to the first # that begins a word outside of quotes.
var commented = regexp.MustCompile(`^((?:[^"]|"(?:[^"\\]|\\.)*")*?)[\s\pZ]+#`)

// withoutComment returns the line without its trailing comment.
func withoutComment(line string) string {
	if m := commented.FindStringSubmatch(line); m != nil {
		return m[1]
	}
	return line
}

// withGoPause rewrites the pause at the beginning of a line, such as "300 ms" or "2min", as time.Duration prints it.
// Pauses have the same spellings as the times in a schedule.
func withGoPause(line string) string {
	first, afterFirst := cutWord(line)
	second, afterSecond := cutWord(afterFirst)
	for _, try := range []struct{ pause, rest string }{{first + " " + second, afterSecond}, {first, afterFirst}} {
		if s, err := nemesis.ParseSchedule(try.pause + " heal"); err == nil && len(s) == 1 {
			return strings.TrimSpace(s[0].When.After.String() + " " + try.rest)
		}
	}
	return line
}

// workloadError is an error in one line of a workload.
type workloadError struct {
	client sim.NodeID
	// index is the position of the line among those of the client, from 0.
	index int
	err   error
}

func (e *workloadError) Error() string { return "workload: " + e.err.Error() }

func (e *workloadError) Unwrap() error { return e.err }

// checkClients returns an error if w has more than n clients.
func (w Workload) checkClients(n int) error {
	if len(w) <= n {
		return nil
	}
	last := sim.Client(len(w))
	return &workloadError{last, 0, fmt.Errorf("no client %s: the scenario has %d", last, n)}
}

// locate adds a line number to an error in w. text is the source of w; if w has changed since, or has no source, locate
// returns err.
func (w Workload) locate(err error, text string) error {
	e, ok := errors.AsType[*workloadError](err)
	if source, _ := ParseWorkload(text); !ok || source.String() != w.String() {
		return err
	}
	left := e.index
	for i, line := range strings.Split(text, "\n") {
		if client, _ := cutWord(line); !strings.EqualFold(client, e.client.String()) {
			continue
		}
		if left == 0 {
			return fmt.Errorf("line %d: %w", i+1, err)
		}
		left--
	}
	return err
}
