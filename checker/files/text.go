package files

import (
	"fmt"
	"strings"

	"schism/sim/printable"
)

// The bounds of a verdict for people: the lines of a list, and the bytes of an operation. JSON has everything.
const (
	shownLines = 12
	shownBytes = 200
)

// clip returns text without its middle if it is too long to be read.
func clip(text string) string {
	if len(text) <= shownBytes {
		return text
	}
	return strings.ToValidUTF8(text[:shownBytes*3/4]+" … "+text[len(text)-shownBytes/5:], "")
}

// String returns the verdict for people, in whole lines.
func (f *Result) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s: %s\n", f.File, f.Verdict, f.Reason)
	hidden := max(0, len(f.Core)-shownLines)
	if hidden > 0 {
		fmt.Fprintf(&b, "    (%s)\n", printable.Count(hidden, "earlier operation"))
	}
	for _, op := range f.Core[hidden:] {
		pointer := " "
		if op.Blocked {
			pointer = ">"
		}
		fmt.Fprintf(&b, "  %s line %d  %s  %s\n", pointer, op.Line, clip(op.Client), clip(op.Operation))
	}
	f.writeOrder(&b)
	for i := range f.Anomalies {
		f.Anomalies[i].write(&b)
	}
	if f.Staleness != nil {
		fmt.Fprintf(&b, "  %s\n", f.Staleness)
	}
	if len(f.Faults) > 0 {
		b.WriteString("  before that:\n")
	}
	for _, fault := range f.Faults {
		fmt.Fprintf(&b, "    %s\n", clip(fault))
	}
	if f.Weaker != "" {
		fmt.Fprintf(&b, "  the history is valid at the weaker --level %s\n", f.Weaker)
	}
	f.writeReading(&b)
	if c := f.Counts; c != (Counts{}) {
		fmt.Fprintf(&b, "  model %s: %d ok, %d failed, %d unknown, %d taken as faults, %d skipped\n", f.Model, c.OK,
			c.Failed, c.Unknown, c.Faults, c.Skipped)
	}
	return b.String()
}

// writeReading writes the guessed items, the ignored fields and the errors with their meanings.
func (f *Result) writeReading(b *strings.Builder) {
	if f.Guessed != "" {
		fmt.Fprintf(b, "  guessed fields: %s\n", f.Guessed)
	}
	if len(f.Ignored) > 0 {
		fmt.Fprintf(b, "  ignored fields: %s; if one affects the outcome of an operation, describe it in --fields\n",
			clip(strings.Join(f.Ignored, ", ")))
	}
	for i, e := range f.ErrorTexts {
		if i == shownLines {
			fmt.Fprintf(b, "  (%s; --json lists them)\n", printable.Count(len(f.ErrorTexts)-i, "further error"))
			break
		}
		fmt.Fprintf(b, "  error %q means %s: %s, first in line %d\n", clip(e.Text), e.Meaning,
			printable.Count(e.Count, "operation"), e.Line)
	}
}

// writeOrder writes the heading of Order and its last lines.
func (f *Result) writeOrder(b *strings.Builder) {
	lines := strings.FieldsFunc(f.Order, func(r rune) bool { return r == '\n' })
	hidden := len(lines) - shownLines - 2
	for i, line := range lines {
		if i == 0 || i > hidden {
			b.WriteString("  " + clip(line) + "\n")
		} else if i == hidden {
			fmt.Fprintf(b, "      (%s)\n", printable.Count(hidden, "earlier operation"))
		}
	}
}

// write writes the anomaly for people.
func (a *Anomaly) write(b *strings.Builder) {
	fmt.Fprintf(b, "  %s\n", a.Name)
	for i, op := range a.Core {
		fmt.Fprintf(b, "    T%d  line %d  %s  %s\n", i+1, op.Line, clip(op.Client), clip(op.Operation))
	}
	for _, why := range a.Why {
		fmt.Fprintf(b, "    %s\n", why)
	}
}
