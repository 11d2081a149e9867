package printable

import (
	"fmt"
	"strconv"
	"strings"
)

// Answer returns the output of an operation as text, on one line. An input with a method Answer words it, because some
// outputs mean little alone: an empty reply is "ok" after a write, and "not found" after a read. If the input has no
// such method, an output with a method AnswerTo does the same.
func Answer(input, output any) string {
	if in, ok := input.(interface{ Answer(output any) string }); ok {
		return Line(in.Answer(output))
	}
	if out, ok := output.(interface{ AnswerTo(input any) string }); ok {
		return Line(out.AnswerTo(input))
	}
	return Line(output)
}

// Line returns a value as fmt.Sprint does, but with \n and \r in the place of line breaks. It is for operations,
// answers and states, which may hold any text of a user, and must not break the line of a report.
func Line(value any) string {
	text := strings.ReplaceAll(fmt.Sprint(value), "\n", `\n`)
	return strings.ReplaceAll(text, "\r", `\r`)
}

// Word returns a key or a value as it stands in a sentence: in Go's quotes if it would not be read as one word.
func Word(value string) string {
	quoted := strconv.Quote(value)
	if value == "" || strings.Contains(value, " ") || quoted != `"`+value+`"` {
		return quoted
	}
	return value
}
