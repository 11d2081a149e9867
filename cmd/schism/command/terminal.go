package command

import (
	"io"
	"os"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/term"

	"schism/sim/printable"
)

// printForPeople prints text. On a terminal it wraps and colours the text; files and pipes get it as it is.
func printForPeople(stdout io.Writer, text string) error {
	f, ok := terminal(stdout)
	if !ok {
		_, err := io.WriteString(stdout, text)
		return err
	}
	s := screen{width: columns(stdout), colour: os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb"}
	_, err := io.WriteString(f, s.render(text))
	return err
}

// columns returns the width of stdout if that is a terminal, or else 0.
func columns(stdout io.Writer) (width int) {
	if f, ok := terminal(stdout); ok {
		width, _, _ = term.GetSize(int(f.Fd()))
	}
	return width
}

// screen describes a terminal. Its width is 0 if it is not known.
type screen struct {
	width  int
	colour bool
}

// render returns text as it is shown. It escapes control characters first, so that only its own reach the terminal.
func (s screen) render(text string) string {
	var b strings.Builder
	for line := range strings.Lines(printable.Text(text)) {
		content, ended := strings.CutSuffix(line, "\n")
		if !commandLine.MatchString(content) {
			content = wrap(content, s.width)
		}
		if s.colour {
			for _, h := range highlights {
				content = h.pattern.ReplaceAllString(content, "${1}\x1b["+h.style+"m${2}\x1b[0m")
			}
		}
		if b.WriteString(content); ended {
			b.WriteByte('\n')
		}
	}
	return b.String()
}

// commandLine matches a line with a command, which must stay in one piece to be pasted.
var commandLine = regexp.MustCompile(`^(again|replay|see|as a diagram|all events|to change it|to show one) +\S`)

// highlights lists the parts of lines that get a style. The second group of a pattern is the part.
var highlights = []struct {
	pattern *regexp.Regexp
	style   string
}{
	{regexp.MustCompile(`^(verdict )(VALID)`), "1;32"},
	{regexp.MustCompile(`^(verdict )(INVALID)`), "1;31"},
	{regexp.MustCompile(`^(verdict )(UNKNOWN)`), "1;33"},
	{regexp.MustCompile(`^()(VIOLATION \S+)`), "1;31"},
	{regexp.MustCompile(`^(  )(t=[0-9.]+s)`), "2"},
}

// firstColumn matches the start of a line up to its main text: the indentation, and a label that two spaces follow.
var firstColumn = regexp.MustCompile(`^ *(?:\S+(?: \S+){0,2}  +)?`)

// leastWidth is the width below which lines are left to the terminal.
const leastWidth = 40

// wrap breaks a line at spaces so that it fits a width, unless a word does not. The further lines begin below its main
// text, or with a small indentation if that would take more than half of the width.
func wrap(line string, width int) string {
	if width < leastWidth || utf8.RuneCountInString(line) <= width {
		return line
	}
	head := firstColumn.FindString(line)
	column := utf8.RuneCountInString(head)
	indent := column
	if indent < 4 || indent > width/2 {
		indent = 4
	}
	var b strings.Builder
	b.WriteString(head)
	for i, word := range strings.Split(line[len(head):], " ") {
		switch size := utf8.RuneCountInString(word); {
		case i == 0:
			column += size
		case column+1+size > width && word != "":
			b.WriteString("\n" + strings.Repeat(" ", indent))
			column = indent + size
		case column < width:
			b.WriteByte(' ')
			column += 1 + size
		}
		b.WriteString(word)
	}
	return b.String()
}
