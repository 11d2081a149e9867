package experiment

import (
	"strings"
	"time"
)

// This file makes a workload last until after the faults of a script. A generator that can draw any number of
// operations draws more of them. All other workloads keep their operations, and get longer pauses.

const (
	// aftermath is the time for which clients continue after a fault.
	aftermath = 2 * time.Second
	// leastPause and maxOps bound the operations that are added for each client, and so the work of the judges.
	leastPause = 500 * time.Millisecond
	maxOps     = 1000
)

// Span returns the time for which clients should call operations. It is 0 for a nil script.
func (s Script) Span() time.Duration {
	if s == nil {
		return 0
	}
	return s.Recovery() + aftermath
}

// Ops returns the number of operations that a client draws in place of usual. span is the value of [recorded.Span], or
// "", and pause is the mean pause before an operation.
func Ops(span string, usual int, pause time.Duration) int {
	if span == "" {
		return usual
	}

	length, _ := time.ParseDuration(span) // the harness has printed it
	needed := int(length / max(pause, leastPause))
	// The pauses are random, so without a reserve half of the clients would finish too early.
	reserve := needed / 8
	return max(usual, min(needed+reserve, maxOps))
}

// Stretch lengthens the pauses of a workload if all its clients could finish before the faults have ended, and reports
// whether it did. Each element of work has the lines of one client, such as "20ms put x 1". All pauses grow by the same
// factor, so that operations which were written to follow each other still do.
func (s Script) Stretch(work [][]string) bool {
	var longest time.Duration
	for _, lines := range work {
		var sum time.Duration
		for _, line := range lines {
			pause, _ := cutPause(line)
			sum += pause
		}
		longest = max(longest, sum)
	}
	if longest < time.Microsecond || longest >= s.End()+aftermath {
		return false
	}

	for _, lines := range work {
		for i, line := range lines {
			if pause, operation := cutPause(line); pause > 0 {
				// In nanoseconds, the product could overflow.
				milliseconds := pause.Microseconds() * s.Span().Milliseconds() / longest.Microseconds()
				lines[i] = (time.Duration(milliseconds) * time.Millisecond).String() + " " + operation
			}
		}
	}
	return true
}

// cutPause divides a line into its pause and its operation. The pause is 0 if the line has none.
func cutPause(line string) (time.Duration, string) {
	word, operation, found := strings.Cut(line, " ")
	pause, err := time.ParseDuration(word)
	if !found || err != nil {
		return 0, line
	}
	return pause, operation
}
