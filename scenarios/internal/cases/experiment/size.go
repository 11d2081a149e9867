package experiment

import (
	"fmt"

	"schism/nemesis"
	"schism/sim/printable"
)

// The bounds on a script, and on the steps of a test. They are below those of the parser, which must read the case of
// the run: that has the recovery too, and later times, which take more digits.
const (
	// MaxStepBytes bounds the text of a step, and MaxLineBytes the printed form of a line.
	MaxStepBytes = 64 << 10
	MaxLineBytes = nemesis.MaxFaultBytes - 1<<10
	// MaxBytes bounds the printed form of all lines, and MaxLines their number.
	MaxBytes = nemesis.MaxScheduleBytes / 2
	MaxLines = nemesis.MaxScheduleEntries - 1000
)

// Size is the size of the lines of a script so far. It counts their printed form, which may be longer than the text
// that the user has written.
type Size struct{ lines, bytes int }

// Add counts further lines. It returns an error, and counts none of them, if a case could not hold them.
func (s *Size) Add(lines ...nemesis.Entry) error {
	sum := *s
	for _, e := range lines {
		length := len(e.String())
		sum.lines++
		sum.bytes += length
		if err := sum.check(e, length); err != nil {
			return err
		}
	}
	*s = sum
	return nil
}

// Grow counts further bytes of the line e, which has the given length with them. It has the errors of Add.
func (s *Size) Grow(e nemesis.Entry, length, growth int) error {
	s.bytes += growth
	return s.check(e, length)
}

// check returns an error if a case could not hold the lines, or the one line e, which has the given length.
func (s *Size) check(e nemesis.Entry, length int) error {
	switch {
	case length > MaxLineBytes:
		return fmt.Errorf("the line %s has %d bytes in a case, more than %d", printable.Excerpt(e.String()), length,
			MaxLineBytes)
	case s.bytes > MaxBytes:
		return fmt.Errorf("the faults and operations have more than %d MiB, which no case can hold", MaxBytes>>20)
	case s.lines > MaxLines:
		return fmt.Errorf("there are more than %d faults and operations, which no case can hold", MaxLines)
	}
	return nil
}
