// Package scheduletext reads the schedules that users write: in --faults, in case files, in links and in reports.
//
// It adds one rule to the notation of package nemesis: a semicolon also ends a line, except in a comment or in an
// operand of a call. The engine of the teaching page imports this package, and must stay small. So it uses no regular
// expressions.
package scheduletext

import (
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"schism/nemesis"
)

// Parse reads a schedule. If names is not nil, it refuses the faults that cannot happen in that run.
func Parse(text string, names *nemesis.Names) (nemesis.Schedule, error) {
	if len(text) > nemesis.MaxScheduleBytes {
		return nil, fmt.Errorf("schedule of %d bytes, more than %d", len(text), nemesis.MaxScheduleBytes)
	}

	lines, origins := splitLines(text)
	schedule, err := names.ParseSchedule(strings.Join(lines, "\n"))
	if syntax, ok := errors.AsType[*nemesis.SyntaxError](err); ok {
		from := origins[syntax.Line-1]
		syntax.Line = from.line
		syntax.Column += from.skipped
	}
	return schedule, err
}

// ParseStored is [Parse] for a text that schism may have printed. A semicolon in such a text can be a part of a name
// or a value, as in "2s lose n1 file a;b". check returns an error if a run cannot have a schedule.
//
// If both readings are valid, the lines stay whole in a text from an earlier release, for which isOlder is set, and in
// a text that is exactly the printed form of as many faults.
func ParseStored(text string, names *nemesis.Names, isOlder bool,
	check func(nemesis.Schedule) error) (nemesis.Schedule, error) {
	split, err := Parse(text, names)
	if err == nil {
		err = check(split)
	}
	if !strings.Contains(text, ";") {
		return split, err
	}

	whole, wholeErr := names.ParseSchedule(text)
	if wholeErr != nil || check(whole) != nil {
		return split, err
	}
	isPrinted := len(whole) == len(split) && strings.TrimSpace(whole.String()) == strings.TrimSpace(text)
	if err != nil || isOlder || isPrinted {
		return whole, nil
	}
	return split, nil
}

// origin is the place of a line of a schedule in the user's text: the number of the line there, and the number of
// characters before it.
type origin struct{ line, skipped int }

// splitLines divides text at newlines and semicolons. A comment stays whole, at the end of its line.
func splitLines(text string) (lines []string, origins []origin) {
	text = strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n")
	for i, line := range strings.Split(text, "\n") {
		skipped := 0
		for _, part := range splitLine(line) {
			lines = append(lines, part)
			origins = append(origins, origin{i + 1, skipped})
			skipped += utf8.RuneCountInString(part) + 1
		}
	}
	return lines, origins
}

// splitLine divides one line at its semicolons.
func splitLine(line string) (parts []string) {
	begin := 0
	hasOperands := false
	for at := 0; at < len(line) && !beginsComment(line, at); at++ {
		switch c := line[at]; {
		case c == ';':
			parts = append(parts, line[begin:at])
			begin = at + 1
		case hasOperands && (c == '"' || c == '{'):
			at += max(0, operandLength(line[at:])-1)
		case beginsCall(line[at:]):
			hasOperands = true
		}
	}
	return append(parts, line[begin:])
}

// beginsComment reports whether a comment begins at line[at]. The # in "leader-elected#2" or "leader-elected #2" begins
// none.
func beginsComment(line string, at int) bool {
	if line[at] != '#' {
		return false
	}
	before, _ := utf8.DecodeLastRuneInString(line[:at])
	beginsWord := at == 0 || unicode.IsSpace(before) || before == ';' || before == '\ufeff'
	isNumber := at+1 < len(line) && '0' <= line[at+1] && line[at+1] <= '9'
	return beginsWord && !isNumber
}

// beginsCall reports whether text begins with the word "call" between spaces.
func beginsCall(text string) bool {
	const word = "call"
	isSpace := func(at int) bool { return at < len(text) && strings.IndexByte(" \t\f", text[at]) >= 0 }
	return isSpace(0) && isSpace(len(word)+1) && strings.EqualFold(text[1:len(word)+1], word)
}

// maxNesting is the depth of the deepest transaction. It keeps the search for the ends of unclosed braces short.
const maxNesting = 256

// operandLength returns the length of the quoted text, or of the braces of a transaction, with which text begins. It
// returns 0 for braces that never close. A quoted text that never ends takes the rest of the line.
func operandLength(text string) int {
	isQuoted := text[0] == '"'
	depth := 1
	for at := 1; at < len(text) && depth <= maxNesting; at++ {
		switch c := text[at]; {
		case isQuoted && c == '\\':
			at++
		case isQuoted && c == '"', !isQuoted && c == '}' && depth == 1:
			return at + 1
		case !isQuoted && c == '"':
			at += operandLength(text[at:]) - 1
		case !isQuoted && c == '{':
			depth++
		case !isQuoted && c == '}':
			depth--
		}
	}
	if isQuoted {
		return len(text)
	}
	return 0
}
