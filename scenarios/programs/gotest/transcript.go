package gotest

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
	"schism/sim/lazyregexp"
)

// action is the kind of an event of go test -json.
type action string

const (
	start  action = "run"
	output action = "output"
	pass   action = "pass"
	fail   action = "fail"
	skip   action = "skip"
)

// outputType is the kind of a line of output under go test -json. It is "" for an ordinary line.
type outputType string

const (
	frameLine      outputType = "frame"
	errorBegun     outputType = "error"
	errorContinued outputType = "error-continue"
)

// marker begins the lines with which the package testing frames the output under -test.v=test2json.
const marker = "\x16"

// errorBegin and errorEnd then enclose each message of Error and Fatal.
const errorBegin, errorEnd = "\x0f", "\x0e"

// entry is a line of output, or the start, pause, continuation, attribute or result of a test.
type entry struct {
	action action
	test   string
	// text has no newline, and is empty for a result. seconds is the duration in a result.
	text    string
	seconds float64
	// outputType is set for the lines of an error.
	outputType outputType
	// key and value are those of an attribute.
	key, value string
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
	framingLine = lazyregexp.New(`^=== (RUN|PAUSE|CONT|NAME|ATTR) +(\S*)`)
	resultLine  = lazyregexp.New(`^ *--- (PASS|FAIL|SKIP): `)
	// An escape precedes the three marks and itself in the log of a test. Each replacer must know the pair of escapes,
	// or it would take the second for the escape of a mark.
	spellMarkers = strings.NewReplacer("\x1b\x1b", "\x1b\x1b", "\x1b\x16", `\x16`)
	dropEscaped  = strings.NewReplacer("\x1b\x1b", "", "\x1b\x0f", "", "\x1b\x0e", "")
	unescape     = strings.NewReplacer("\x1b\x1b", "\x1b", "\x1b\x0f", "\x0f", "\x1b\x0e", "\x0e",
		errorBegin, "", errorEnd, "")
	unframedLine = lazyregexp.New(`([^\n])` + marker)
)

// transcriber merges the events of a run with its output. The frames in the output only assign its lines to tests.
type transcriber struct {
	entries []entry
	// main gets the output outside of any test, and open holds the tests that have started and not ended.
	main *subtest
	open map[string]*subtest
	// current is the name in the latest frame. afterResult is set if that was the result of a test.
	current     string
	afterResult bool
	// isInError is set if the latest line has begun or continued an error, and has not ended it.
	isInError bool
}

// transcript returns the entries of a run.
func transcript(o *outcome) []entry {
	t := transcriber{main: o.tests.main(), open: map[string]*subtest{}}
	offset := 0
	for _, e := range o.Events {
		test := o.tests.all[e.Test]
		added, ok := entryOf(e.TestEvent, test.name)
		if !ok && e.Message == "" {
			continue
		}
		t.addOutput(o.Output[offset:e.Offset])
		offset = e.Offset
		if e.Message != "" {
			t.addMessage(test.name, e)
			continue
		}
		t.entries = append(t.entries, added)
		if added.action == start {
			t.open[test.name] = test
		} else if added.isResult() {
			delete(t.open, test.name)
		}
		if added.isResult() && t.current == test.name {
			t.current = test.parent.name
		}
	}
	t.addOutput(o.Output[offset:])
	return t.entries
}

// entryOf returns the entry for an event of a test. ok is false if go test has none.
func entryOf(e wire.TestEvent, test string) (_ entry, ok bool) {
	result := entry{test: test, seconds: time.Duration(e.Duration).Seconds()}
	switch e.Kind {
	case wire.TestStarted:
		return startOf(test), true
	case wire.TestPaused:
		return entry{action: "pause", test: test, text: "=== PAUSE " + test}, true
	case wire.TestContinued:
		return entry{action: "cont", test: test, text: "=== CONT  " + test}, true
	case wire.TestAttribute:
		key, value, _ := strings.Cut(e.Text, " ")
		return entry{action: "attr", test: test, text: "=== ATTR  " + test + " " + e.Text, key: key, value: value}, true
	case wire.TestPassed:
		result.action = pass
	case wire.TestSkipped:
		result.action = skip
	case wire.TestFailed:
		result.action = fail
	}
	return result, result.isResult()
}

func startOf(test string) entry { return entry{action: start, test: test, text: "=== RUN   " + test} }

// addMessage adds the message of a failure as the package testing would print it.
func (t *transcriber) addMessage(test string, e solo.Event) {
	margin := indent + e.Text + ": "
	kind := errorBegun
	for line := range strings.Lines(e.Message) {
		text := margin + strings.TrimSuffix(line, "\n")
		t.entries = append(t.entries, entry{action: output, test: test, text: text, outputType: kind})
		margin = indent + indent
		kind = errorContinued
	}
}

func (t *transcriber) addOutput(text string) {
	for line := range strings.Lines(breakBeforeMarkers(spellMarkers.Replace(text))) {
		kind := t.followErrors(line)
		line, framed := strings.CutPrefix(strings.TrimSuffix(unescape.Replace(line), "\n"), marker)
		switch frame := framingLine.FindStringSubmatch(line); {
		case framed && frame != nil:
			t.current = frame[2]
			t.afterResult = t.afterResult && frame[2] == "" // no test follows
		case framed && resultLine.MatchString(line):
			t.afterResult = true
		case !framed || line != "PASS" && line != "FAIL":
			owner := cmp.Or(t.open[t.current], t.main)
			afterResult := t.afterResult && !strings.HasPrefix(line, indent)
			t.entries = append(t.entries, entry{action: output, test: owner.name, text: line, outputType: kind,
				afterResult: afterResult})
		}
	}
}

// followErrors returns the type of the next line, which still has its escapes.
func (t *transcriber) followErrors(line string) (kind outputType) {
	line = dropEscaped.Replace(line)
	begin := strings.LastIndex(line, errorBegin)
	end := strings.LastIndex(line, errorEnd)
	switch {
	case begin >= 0:
		kind = errorBegun
	case t.isInError:
		kind = errorContinued
	}
	t.isInError = kind != "" && end <= begin
	return kind
}

// ownOutput returns the output of the test of f, without that of its subtests.
func ownOutput(f *finding) string {
	var b strings.Builder
	for _, e := range transcript(f.run) {
		if e.action == output && e.test == f.test.name {
			b.WriteString(e.text + "\n")
		}
	}
	return b.String()
}

// breakBeforeMarkers ends each line that a marker interrupts. That is rare, and the expression is slow on long logs.
func breakBeforeMarkers(text string) string {
	if strings.Count(text, marker) == strings.Count("\n"+text, "\n"+marker) {
		return text
	}
	return unframedLine.ReplaceAllString(text, "$1\n"+marker)
}
