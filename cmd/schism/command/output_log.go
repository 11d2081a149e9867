package command

import (
	"io"
	"strings"
	"unicode/utf8"

	"schism/sim/lazyregexp"
	"schism/sim/printable"
)

// logWidth is the number of columns of the log of ci. Its result lays out the verdict for the same width.
const logWidth = 120

// fitLog makes the outputs of a subcommand break their lines at logWidth, until end is called.
func fitLog(writers ...io.Writer) (end func()) {
	set := func(isFitted bool) {
		for _, w := range writers {
			if o, ok := w.(*output); ok {
				o.isFitted = isFitted
			}
		}
	}
	set(true)
	return func() { set(false) }
}

// wholeInLog matches the lines that scripts search for, or that end with a command or a path.
var wholeInLog = lazyregexp.New(
	`^(\S+: found: )? *(VIOLATION|(also|earlier|page|logs|replay|inspect)  |\S+; replay: )`)

// fitted returns text with its long lines broken.
func (o *output) fitted(text string) string {
	log := screen{width: logWidth, commands: o.commands, keepsCode: true}
	var b strings.Builder
	for line := range strings.Lines(printable.Text(text)) {
		content := strings.TrimSuffix(line, "\n")
		if utf8.RuneCountInString(content) <= logWidth || wholeInLog.MatchString(content) {
			b.WriteString(line)
			continue
		}
		b.WriteString(log.wrap(content) + line[len(content):])
	}
	return b.String()
}
