package gotest

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"
	"unicode/utf16"

	"schism/checker"
)

const indent = "    "

// printer prints the results of one package in a format of go test. Errors of its writer are left to the caller.
type printer struct {
	w             io.Writer
	pkg           string
	verbose, json bool
	start         time.Time
}

// event is a line of go test -json.
type event struct {
	Time    time.Time
	Action  action
	Package string
	Test    string   `json:",omitempty"`
	Elapsed *float64 `json:",omitempty"`
	Output  string   `json:",omitempty"`
}

func newPrinter(w io.Writer, pkg string, o *options) *printer {
	p := &printer{w: w, pkg: pkg, verbose: o.verbose, json: o.json, start: time.Now()}
	p.emit(event{Action: "start"})
	return p
}

func (p *printer) emit(e event) {
	if e.Time, e.Package = time.Now(), p.pkg; p.json {
		line, _ := json.Marshal(e)
		fmt.Fprintf(p.w, "%s\n", escapeControls(line))
	}
}

// escapeControls writes the characters outside printable ASCII as JSON escapes. The command would otherwise replace
// some of them by escapes that JSON does not have.
func escapeControls(line []byte) []byte {
	var b []byte
	for _, r := range string(line) {
		if r < 0x7f {
			b = append(b, byte(r))
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			b = fmt.Appendf(b, `\u%04x`, unit)
		}
	}
	return b
}

func (p *printer) line(test, text string) {
	if p.json {
		p.emit(event{Action: output, Test: test, Output: text + "\n"})
	} else {
		fmt.Fprintln(p.w, text)
	}
}

func (p *printer) packageOutput(text string) {
	for line := range strings.Lines(text) {
		p.line("", strings.TrimSuffix(line, "\n"))
	}
}

func (p *printer) endPackage(result action, line string) {
	p.line("", line)
	p.emit(event{Action: result, Elapsed: new(time.Since(p.start).Round(time.Millisecond).Seconds())})
}

// test prints one run of a test, with the result and the notes for all of its runs.
func (p *printer) test(name string, result status, shown *outcome, n notes) {
	if !p.json && !p.verbose && result.verdict() == checker.Valid && len(n) == 0 {
		return
	}
	entries := parseTranscript(shown.Output+shown.Races,
		entry{action: result.action(), test: name, seconds: shown.Elapsed.Seconds()})
	if result.verdict() == checker.Unknown { // its failures are not the test's fault
		for i := range entries {
			if entries[i].action == fail {
				entries[i].action = skip
			}
		}
	}
	switch {
	case p.json:
		p.printEvents(entries[:len(entries)-1])
	case p.verbose:
		p.printProgress(entries)
		p.printResults(entries, func(entry) bool { return true }, false)
	case result.verdict() == checker.Invalid:
		p.printResults(entries, func(e entry) bool { return e.action == fail }, true)
	default:
		p.line(name, entries[len(entries)-1].line())
	}
	for _, note := range n {
		p.line(name, indent+note)
	}
	if p.json {
		p.printEvents(entries[len(entries)-1:])
	}
}

func (p *printer) printEvents(entries []entry) {
	for _, e := range entries {
		if e.action != output && !e.isResult() {
			p.emit(event{Action: e.action, Test: e.test})
		}
		if p.line(e.test, e.line()); e.isResult() {
			p.emit(event{Action: e.action, Test: e.test, Elapsed: new(e.seconds)})
		}
	}
}

// printProgress prints all but the results, as go test -v does.
func (p *printer) printProgress(entries []entry) {
	current := ""
	for _, e := range entries {
		if e.action == output && e.test != current {
			p.line(e.test, "=== NAME  "+e.test)
		}
		if !e.isResult() {
			current = e.test
			p.line(e.test, e.text)
		}
	}
}

// printResults prints the results that are wanted as a tree. withOutput adds the log of each below it, and before them
// all that the run has printed directly, as go test does without -v.
func (p *printer) printResults(entries []entry, wanted func(entry) bool, withOutput bool) {
	var started, last []string
	results, logs, children := map[string]entry{}, map[string][]string{}, map[string][]string{}
	for _, e := range entries {
		switch {
		case e.action == "run":
			started = append(started, e.test)
		case e.isResult():
			results[e.test] = e
		case e.action != output || !withOutput:
		case e.afterResult:
			last = append(last, e.text)
		case strings.HasPrefix(e.text, indent):
			logs[e.test] = append(logs[e.test], e.text)
		default:
			p.line(e.test, e.text)
		}
	}
	for _, test := range started {
		if parent := parentOf(test, results); wanted(results[test]) {
			children[parent] = append(children[parent], test)
		}
	}
	var print func(test, margin string)
	print = func(test, margin string) {
		p.line(test, margin+results[test].line())
		for _, text := range logs[test] {
			p.line(test, margin+text)
		}
		for _, sub := range children[test] {
			print(sub, margin+indent)
		}
	}
	print(started[0], "")
	for _, text := range last {
		p.line(started[0], text)
	}
}

// parentOf returns the test that has started a subtest, whose own name may have slashes.
func parentOf(test string, all map[string]entry) string {
	for i := strings.LastIndex(test, "/"); i >= 0; i = strings.LastIndex(test[:i], "/") {
		if _, ok := all[test[:i]]; ok {
			return test[:i]
		}
	}
	return ""
}
