package command

import (
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"golang.org/x/term"

	"schism/sim/lazyregexp"
	"schism/sim/printable"
)

// forPeople returns the writer for text that people read, as opposed to JSON, traces and files. On a terminal it wraps
// and colours the text, so each write must consist of whole lines. Files and pipes get the text as it is.
func forPeople(stdout io.Writer) io.Writer {
	f, ok := terminal(stdout)
	if !ok {
		return stdout
	}
	s := screen{to: f, width: columns(stdout), colour: os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb"}
	if o, ok := stdout.(*output); ok {
		s.commands = o.commands
	}
	return s
}

// printForPeople prints text through [forPeople].
func printForPeople(stdout io.Writer, text string) error {
	_, err := io.WriteString(forPeople(stdout), text)
	return err
}

// columns returns the width of stdout if that is a terminal, or else 0.
func columns(stdout io.Writer) (width int) {
	if s, ok := stdout.(screen); ok {
		return s.width
	}
	if f, ok := terminal(stdout); ok {
		width, _, _ = term.GetSize(int(f.Fd()))
	}
	return width
}

// screen describes a terminal. Its width is 0 if it is not known.
type screen struct {
	to     io.Writer
	width  int
	colour bool
	// commands holds the beginnings of commands. A command extends to the end of its line, and is never broken.
	commands []string
	// keepsCode treats Go code like a command, since a user may paste it.
	keepsCode bool
}

// Write implements io.Writer.
func (s screen) Write(p []byte) (int, error) {
	if _, err := io.WriteString(s.to, s.render(string(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}

// render returns text as it is shown. It escapes control characters first, so that only its own reach the terminal.
func (s screen) render(text string) string {
	var b strings.Builder
	for line := range strings.Lines(s.rejoined(printable.Text(text))) {
		content, ended := strings.CutSuffix(line, "\n")
		content = s.wrap(content)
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

// causeLine matches the first line of a rule, a step or the passing run in a report, and captures its indentation.
var causeLine = lazyregexp.New(`^( *)  (rule: |\d\. at |the run passes )`)

// rejoined undoes the breaks in the steps of a report that was laid out for a wider screen. Otherwise, long and short
// lines would alternate.
func (s screen) rejoined(text string) string {
	var lines []string
	for line := range strings.Lines(text) {
		last := len(lines) - 1
		if last < 0 || !s.continuesWideStep(lines[last], line) {
			lines = append(lines, line)
			continue
		}
		lines[last] = strings.TrimSuffix(lines[last], "\n") + " " + strings.TrimLeft(line, " ")
	}
	return strings.Join(lines, "")
}

// continuesWideStep reports whether the line next continues a step that is too wide for the screen.
func (s screen) continuesWideStep(step, next string) bool {
	const longWord = 50 // a report may break such a word in the middle
	m := causeLine.FindStringSubmatch(step)
	if m == nil || s.width == 0 || utf8.RuneCountInString(step) <= s.width+len("\n") {
		return false
	}
	indent := len(next) - len(strings.TrimLeft(next, " "))
	return indent == len(m[1]+"  1. ") && len(step)-strings.LastIndex(step, " ") < longWord
}

// commandLine matches the label of a command, which must stay in one piece to be pasted.
var commandLine = lazyregexp.New(
	`^ *(again|replay|inspect|test|as a diagram|all events|to change it) +\S`)

// goCode matches the beginning of a statement, a field or an element of a list in advice.
var goCode = lazyregexp.New(`\b(system|table|cluster)(\.\w+)* \|?= |^(\w+\.\w+)?\{|` +
	`\b[A-Z]\w+: (&?programs\.|services\.|map\[|\[\]|["\x60].*,( //|$))`)

// highlights lists the parts of lines that get a style. The second group of a pattern is the part.
var highlights = []struct {
	pattern *lazyregexp.Regexp
	style   string
}{
	{lazyregexp.New(`^(verdict )(VALID)`), "1;32"},
	{lazyregexp.New(`^(verdict )(INVALID)`), "1;31"},
	{lazyregexp.New(`^(verdict )(UNKNOWN)`), "1;33"},
	{lazyregexp.New(`^()(REGRESSION:|VIOLATION(?::| \S+))`), "1;31"},
	{lazyregexp.New(`^(  )(t=[0-9.]+s)`), "2"},
}

// firstColumn matches the start of a line up to its main text: the indentation, and the number of a step or a label
// that two spaces follow.
var firstColumn = lazyregexp.New(`^ +\d+\. |^ *(?:notation |\S+(?: \S+){0,2}  +)?`)

// leastWidth is the width below which lines are left to the terminal.
const leastWidth = 40

// lastColumn matches a short last column, such as the digest after a verdict.
var lastColumn = lazyregexp.New(`   (\S.{0,30})$`)

// wrap breaks a line at spaces so that it fits the screen, unless a word or a command does not. The further lines begin
// below its main text, or with a small indentation if that would take more than half of the width.
func (s screen) wrap(line string) string {
	if s.width < leastWidth || utf8.RuneCountInString(line) <= s.width || commandLine.MatchString(line) {
		return line
	}
	head := firstColumn.FindString(line)
	indent := utf8.RuneCountInString(head)
	if indent < 4 || indent > s.width/2 {
		indent = 4
	}
	text := line[len(head):]
	whole := len(text) // the text from here on stays in one piece
	if m := lastColumn.FindStringSubmatch(text); m != nil {
		whole -= len(m[1])
	}
	for _, command := range s.commands {
		if i := strings.Index(" "+text, " "+command+" "); i >= 0 {
			whole = min(whole, i)
		}
	}
	if at := goCode.FindStringIndex(text); at != nil && s.keepsCode {
		whole = min(whole, at[0])
	}
	words := strings.Split(text[:whole], " ")
	words[len(words)-1] += text[whole:]
	return fill(head, words, indent, s.width)
}

// fill returns head and the words, in lines that fit a width. All lines but the first are indented.
func fill(head string, words []string, indent, width int) string {
	text, column := head, utf8.RuneCountInString(head)
	for i, word := range words {
		switch size := utf8.RuneCountInString(word); {
		case i == 0:
			column += size
		case column+1+size > width && word != "":
			text = strings.TrimRight(text, " ") + "\n" + strings.Repeat(" ", indent)
			column = indent + size
		case column < width:
			text += " "
			column += 1 + size
		}
		text += word
	}
	return text
}
