package gotest

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// action is the kind of an event of go test -json.
type action string

const (
	output action = "output"
	pass   action = "pass"
	fail   action = "fail"
	skip   action = "skip"
)

// marker begins the lines with which the package testing frames the output under -test.v=test2json.
const marker = "\x16"

// entry is a line of output, or the start, pause, continuation or result of a test.
type entry struct {
	action action
	test   string
	// text has no newline, and is empty for a result. seconds is the duration in a result.
	text    string
	seconds float64
	// afterResult is set for output that has followed the result of the test, such as the diff of an example.
	afterResult bool
}

func (e entry) isResult() bool { return e.action == pass || e.action == fail || e.action == skip }

// line returns the line that go test prints for e.
func (e entry) line() string {
	if !e.isResult() {
		return e.text
	}
	return "--- " + strings.ToUpper(string(e.action)) + ": " + e.test + " (" +
		strconv.FormatFloat(e.seconds, 'f', 2, 64) + "s)"
}

var (
	statusLine = regexp.MustCompile(`^=== (RUN|PAUSE|CONT|NAME) +(.*)$`)
	resultLine = regexp.MustCompile(`^ *--- (PASS|FAIL|SKIP): (.+) \(([\d.]+)s\)$`)
	// Since Go 1.27, ^O and ^N enclose errors, and an escape precedes these characters in the test's own output.
	unescape = strings.NewReplacer("\x1b\x1b", "\x1b", "\x1b\x16", `\x16`, "\x1b\x0f", "\x0f", "\x1b\x0e", "\x0e",
		"\x0f", "", "\x0e", "")
	unframedLine = regexp.MustCompile(`([^\n])` + marker)
)

// parseTranscript reads the output of a run of one test, and gives that the result last. The transcript ends with it,
// and begins with its start. Output outside of any test, as that of TestMain, counts as the test's own. A subtest that
// has not ended gets the same result.
func parseTranscript(text string, last entry) []entry {
	entries := []entry{{action: "run", test: last.test, text: "=== RUN   " + last.test}}
	current, ended := last.test, false
	var open []string
	for line := range strings.Lines(unframedLine.ReplaceAllString(unescape.Replace(text), "$1\n"+marker)) {
		line, framed := strings.CutPrefix(strings.TrimSuffix(line, "\n"), marker)
		status, result := statusLine.FindStringSubmatch(line), resultLine.FindStringSubmatch(line)
		switch {
		case framed && status != nil:
			if current = status[2]; current == "" {
				current = last.test
			}
			if status[1] == "RUN" && current != last.test {
				open = append(open, current)
			}
			if status[1] != "NAME" && (status[1] != "RUN" || current != last.test) {
				entries = append(entries, entry{action: action(strings.ToLower(status[1])), test: current, text: line})
			}
		case framed && result != nil:
			e := entry{action: action(strings.ToLower(result[1])), test: result[2]}
			if e.seconds, _ = strconv.ParseFloat(result[3], 64); e.test == last.test {
				last.seconds, ended = e.seconds, true
			} else {
				entries, open = append(entries, e), slices.DeleteFunc(open, func(t string) bool { return t == e.test })
			}
			current = last.test
		case !framed || line != "PASS" && line != "FAIL":
			entries = append(entries, entry{action: output, test: current, text: line, afterResult: ended})
		}
	}
	for _, test := range slices.Backward(open) {
		entries = append(entries, entry{action: last.action, test: test})
	}
	return append(entries, last)
}
