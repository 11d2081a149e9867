package command

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"os"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/term"

	"schism/scenarios/harness"
	"schism/sim/printable"
)

// output is stdout or stderr. All text goes through it, so that no control character of a case, of an argument or of a
// hosted system reaches a terminal.
type output struct {
	to io.Writer
	// rest holds the last bytes of the previous write if they are an incomplete character, or a \r that a \n may
	// follow.
	rest []byte
	// inCI is set if a runner searches the text for commands. Then rest holds an incomplete line.
	inCI bool
	// commands holds the beginnings of the commands in the text, for [forPeople].
	commands []string
	// isFitted is set if long lines are broken; see [fitLog]. Then, too, rest holds an incomplete line.
	isFitted bool
	// pace is that of the lines of progress on stderr.
	pace pace
	// err is the first error of a write. After it, nothing more is written.
	err error
}

// newOutput returns the output that writes to w.
func newOutput(w io.Writer) *output {
	return &output{to: w, inCI: os.Getenv("GITHUB_ACTIONS") != "" || os.Getenv("TF_BUILD") != ""}
}

// toRunner returns the writer for commands that are meant for the runner, which stdout would escape.
func toRunner(stdout io.Writer) io.Writer {
	if o, ok := stdout.(*output); ok {
		return &output{to: o.to}
	}
	return stdout
}

// Write implements io.Writer.
func (o *output) Write(p []byte) (int, error) {
	text := append(o.rest, p...)
	whole := len(text)
	for i := max(0, whole-utf8.UTFMax+1); i < len(text); i++ {
		if utf8.RuneStart(text[i]) && !utf8.FullRune(text[i:]) || i == len(text)-1 && text[i] == '\r' {
			whole = i
			break
		}
	}
	if o.inCI || o.isFitted {
		whole = bytes.LastIndexByte(text, '\n') + 1
	}
	o.print(text[:whole])
	o.rest = append([]byte(nil), text[whole:]...)
	if o.err != nil {
		return 0, o.err
	}
	return len(p), nil
}

// print writes text, unless an earlier write failed.
func (o *output) print(text []byte) {
	escape := printable.Text
	if o.inCI {
		escape = printable.Log
	}
	if o.isFitted { // this comes first, since a broken line may begin with a command for the runner
		text = []byte(o.fitted(string(text)))
	}
	if o.err == nil && len(text) > 0 {
		_, o.err = io.WriteString(o.to, escape(string(text)))
	}
}

// end writes the rest, and returns the first error of all writes.
func (o *output) end() error {
	o.print(o.rest)
	o.rest = nil
	return o.err
}

// terminal returns the file of stderr, false if that is not a terminal.
func terminal(stderr io.Writer) (*os.File, bool) {
	f, ok := unescaped(stderr).(*os.File)
	return f, ok && term.IsTerminal(int(f.Fd()))
}

// lateError is an error, such as a full disk, after a subcommand has found a violation or was interrupted. It is
// printed, but code remains the exit code.
type lateError struct {
	error
	code exitCode
}

// afterVerdict returns the error of a subcommand that has reached a verdict, which is nil or an exitCode, and has then
// written its results with the given errors.
func afterVerdict(verdict error, errs ...error) error {
	err := cmp.Or(errs...)
	if code, _ := verdict.(exitCode); err != nil && (code == exitViolation || code == exitInterrupted) {
		return lateError{err, code}
	}
	return cmp.Or(err, verdict)
}

// exit ends the command, whose verb returned err, and returns the exit code. A write to stdout that failed is an error,
// whatever the verb returned.
func (p *program) exit(err error, args []string, stdout, stderr *output) int {
	failed := stdout.end()
	if code, isCode := errors.AsType[exitCode](err); err == nil || isCode {
		if failed == nil {
			return int(code)
		}
		err = afterVerdict(code, failed)
	}

	text, code := refusal(err, args), exitUsage
	if late, isLate := errors.AsType[lateError](err); isLate {
		code = late.code
	}
	if differs, ok := errors.AsType[*harness.Unrepeatable](err); ok && failed == nil {
		io.WriteString(stdout, differs.Text)
		stdout.end()
		text, code = differs.Run+": the system is not deterministic", exitStale
	}
	io.WriteString(stderr, p.name+": "+text+"\n")
	stderr.end()
	return int(code)
}

// refusal returns the text of err, in which long arguments are cut short.
func refusal(err error, args []string) string {
	text := err.Error()
	for _, arg := range args {
		flag, value, _ := strings.Cut(arg, "=")
		for _, long := range []string{arg, value, flag} {
			if utf8.RuneCountInString(long) > printable.MaxExcerpt {
				text = strings.ReplaceAll(text, strconv.Quote(long), printable.Excerpt(long))
				text = strings.ReplaceAll(text, long, printable.Excerpt(long))
			}
		}
	}
	return text
}
