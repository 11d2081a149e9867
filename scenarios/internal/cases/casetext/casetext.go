// Package casetext reads the text of a saved case, for scenarios of machines, whole programs and schism test alike.
// People keep cases in Git and edit them, so it undoes what editors do to a text, and refuses the result of a merge
// that has not been completed. It does not know what a case contains, and leaves files and their encodings to package
// casefiles.
package casetext

import (
	"bytes"
	"fmt"
	"iter"
	"strings"
	"unicode/utf8"

	"github.com/rogpeppe/go-internal/txtar"
)

// MaxBytes is the size of the longest case.
const MaxBytes = 256 << 20

// LineError is a mistake in a line of a case.
type LineError struct {
	// Line counts from 1.
	Line   int
	Reason string
}

// Error returns the line and the reason.
func (e *LineError) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Reason) }

// Parse reads the archive of a case, whatever editor has saved it. The result has \n at the ends of lines, and as many
// lines as data. An error is a [*LineError].
//
// If respell is not nil, it gets each line, and returns the line that takes its place.
func Parse(data []byte, respell func(line string) string) (*txtar.Archive, error) {
	lines := strings.Split(Plain(string(data)), "\n")
	conflict := 0
	for i, line := range lines {
		switch trimmed := strings.TrimRight(line, " \t"); {
		case strings.HasPrefix(line, "<<<<<<<"):
			conflict = i + 1
		case strings.HasPrefix(line, ">>>>>>>") && conflict > 0:
			return nil, &LineError{conflict, "a merge has left a conflict here"}
		case trimmed == "-- --": // the library would panic
			return nil, &LineError{i + 1, "a file of the archive has no name"}
		case strings.HasPrefix(trimmed, "-- ") && strings.HasSuffix(trimmed, " --"):
			lines[i] = trimmed
		}
		if respell != nil {
			lines[i] = respell(lines[i])
		}
	}
	return txtar.Parse([]byte(strings.Join(lines, "\n"))), nil
}

// Prose returns free text, such as a story, as the content of a file in an archive. Such text quotes values, logs and
// panics. If [Parse] could take one of its lines for the start of a file or for a conflict, that line gets a backslash
// before it. Prose leaves its own results unchanged, so a case that is read and saved again stays the same.
func Prose(text string) []byte {
	var b bytes.Buffer
	for line := range strings.Lines(withNewlines(text)) {
		// A caller of Parse may accept any white space in and around the line that starts a file.
		words := strings.Fields(line)
		startsFile := len(words) >= 2 && words[0] == "--" && words[len(words)-1] == "--"
		if startsFile || strings.HasPrefix(line, "<<<<<<<") || strings.HasPrefix(line, ">>>>>>>") {
			b.WriteByte('\\')
		}
		b.WriteString(line)
	}
	return b.Bytes()
}

// Plain returns text without a byte order mark, and with \n at the ends of lines.
func Plain(text string) string { return withNewlines(strings.TrimPrefix(text, "\ufeff")) }

// WithEncoding returns err, the error of parsing data, with a remark on the encoding if that is a likely cause. Such a
// file is not refused for its encoding alone, since the damage may lie in a comment.
func WithEncoding(err error, data []byte) error {
	if utf8.Valid(data) && bytes.IndexByte(data, 0) < 0 {
		return err
	}
	return fmt.Errorf("%w; the encoding of the file is not UTF-8, so save it as UTF-8", err)
}

// withNewlines returns text with \n at the ends of all lines.
func withNewlines(text string) string {
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
}

// Lines yields the lines of a part of a case with their numbers, which count from 1. It trims each line, and skips
// empty ones and comments.
func Lines(text string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		number := 0
		for line := range strings.Lines(text) {
			number++
			line = strings.TrimSpace(line)
			if line != "" && line[0] != '#' && !yield(number, line) {
				return
			}
		}
	}
}
