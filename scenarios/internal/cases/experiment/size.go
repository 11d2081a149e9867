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
		text := e.String()
		sum.lines++
		sum.bytes += len(text)
		switch {
		case len(text) > MaxLineBytes:
			return fmt.Errorf("the line %s has %d bytes in a case, more than %d", printable.Excerpt(text), len(text),
				MaxLineBytes)
		case sum.bytes > MaxBytes:
			return fmt.Errorf("the faults and operations have more than %d MiB, which no case can hold", MaxBytes>>20)
		case sum.lines > MaxLines:
			return fmt.Errorf("there are more than %d faults and operations, which no case can hold", MaxLines)
		}
	}
	*s = sum
	return nil
}

// Replace counts the line e in the place of the line old, with the errors of Add.
func (s *Size) Replace(old, e nemesis.Entry) error {
	s.lines--
	s.bytes -= len(old.String())
	return s.Add(e)
}
