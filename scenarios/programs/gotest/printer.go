package gotest

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"
	"unicode/utf16"

	"schism/sim/lazyregexp"
)

const indent = "    "

// printer prints the results of one package in a format of go test. Errors of its writer are left to the caller.
type printer struct {
	w             io.Writer
	pkg           string
	verbose, json bool
	start         time.Time
	// isReplay also shows the output of a test that passes.
	isReplay bool
}

// event is a line of go test -json.
type event struct {
	Time    time.Time
	Action  action
	Package string
	Test    string   `json:",omitempty"`
	Elapsed *float64 `json:",omitempty"`
	Output  string   `json:",omitempty"`
	// OutputType tells frames and errors from other output.
	OutputType outputType `json:",omitempty"`
	// FailedBuild is the ImportPath of the build events that explain the failure of a package.
	FailedBuild string `json:",omitempty"`
	// Key and Value are those of an attribute.
	Key   string `json:",omitempty"`
	Value string `json:",omitempty"`
}

// buildEvent is a line of go test -json about a build.
type buildEvent struct {
	ImportPath string
	Action     action
	Output     string `json:",omitempty"`
}

func newPrinter(w io.Writer, pkg string, o *options) *printer {
	p := &printer{w: w, pkg: pkg, verbose: o.verbose, json: o.json, isReplay: o.isReplay, start: time.Now()}
	p.emit(event{Action: "start"})
	return p
}

func (p *printer) emit(e event) {
	e.Time = time.Now()
	e.Package = p.pkg
	if p.json {
		p.write(e)
	}
}

func (p *printer) write(event any) {
	line, _ := json.Marshal(event)
	fmt.Fprintf(p.w, "%s\n", escapeControls(line))
}

func (p *printer) elapsed() *float64 {
	return new(time.Since(p.start).Round(time.Millisecond).Seconds())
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

// line prints a line of a test, or of the package if test is "". The result of the package is a frame, as in test2json.
func (p *printer) line(test, text string) {
	var kind outputType
	if test == "" && (text == "PASS" || text == "FAIL" || strings.HasPrefix(text, "FAIL\t")) {
		kind = frameLine
	}
	p.typedLine(test, text, kind)
}

func (p *printer) typedLine(test, text string, kind outputType) {
	if p.json {
		p.emit(event{Action: output, Test: test, Output: text + "\n", OutputType: kind})
	} else {
		fmt.Fprintln(p.w, readable(text))
	}
}

var (
	// colour matches the sequences that set the colour or the style of a terminal's text.
	colour = lazyregexp.New(`\x1b\[[\d;:]*m`)
	// margin matches the indentation of a line, with the place of its message and the sign of a diff.
	margin     = lazyregexp.New(`^\s*(\S+\.go:\d+: )?[\s\p{Zs}]*[-+]?[\s\p{Zs}]*`)
	otherSpace = lazyregexp.New(`[^\P{Zs} ]`)
)

// readable returns a line of a test's output without colours, and with plain spaces in its margin, where go-cmp may
// have no-break spaces. The command would spell both out, as it does with all that could act on a terminal. Such a
// space within a value stays, since it may be the very difference that the test reports.
func readable(line string) string {
	return margin.ReplaceAllStringFunc(colour.ReplaceAllString(line, ""), func(text string) string {
		return otherSpace.ReplaceAllString(text, " ")
	})
}

func (p *printer) packageOutput(text string) {
	for line := range strings.Lines(text) {
		p.line("", strings.TrimSuffix(line, "\n"))
	}
}

func (p *printer) endPackage(result action, line string) {
	p.line("", line)
	p.emit(event{Action: result, Elapsed: p.elapsed()})
}

// failBuild reports a package that cannot be built.
func (p *printer) failBuild(messages string) {
	last := "FAIL\t" + p.pkg + " [build failed]"
	if !p.json {
		p.packageOutput(messages)
		p.endPackage(fail, last)
		return
	}
	id := p.pkg + " [" + p.pkg + ".test]"
	for line := range strings.Lines(messages) {
		p.write(buildEvent{ImportPath: id, Action: "build-output", Output: strings.TrimSuffix(line, "\n") + "\n"})
	}
	p.write(buildEvent{ImportPath: id, Action: "build-fail"})
	p.line("", last)
	p.emit(event{Action: fail, Elapsed: p.elapsed(), FailedBuild: id})
}

// test prints the result of a top-level test.
func (p *printer) test(v *verdict) {
	if !p.json && !p.verbose && !v.isNotable() {
		if p.isReplay && v.status == passed {
			p.replayedPass(v)
		}
		return
	}
	p.entries(v, compose(v))
}

// replayedPass prints a test as -v does, if it has any output. The user may have added that to examine this one run.
func (p *printer) replayedPass(v *verdict) {
	entries := compose(v)
	if slices.ContainsFunc(entries, func(e entry) bool { return e.action == output }) {
		verbose := *p
		verbose.verbose = true
		verbose.entries(v, entries)
	}
}

// entries prints the result of a top-level test with the given entries.
func (p *printer) entries(v *verdict, entries []entry) {
	switch {
	case p.json:
		p.printEvents(v, entries)
	case p.verbose:
		p.printProgress(entries)
		p.printResults(v, entries)
	default:
		p.printResults(v, entries)
	}
}

// isNotable reports whether v is printed without -v.
func (v *verdict) isNotable() bool {
	return v.status > known || len(v.notes) > 0 || slices.ContainsFunc(v.subtests, (*verdict).isNotable)
}

func (p *printer) printEvents(top *verdict, entries []entry) {
	verdicts := top.byName()
	for _, e := range entries {
		switch {
		case e.isResult():
			for _, note := range verdicts[e.test].notes {
				p.line(e.test, indent+note)
			}
			p.typedLine(e.test, e.line(), frameLine)
			p.emit(event{Action: e.action, Test: e.test, Elapsed: new(math.Round(e.seconds*100) / 100)})
		case e.action == output:
			p.typedLine(e.test, e.text, e.outputType)
		default:
			p.emit(event{Action: e.action, Test: e.test, Key: e.key, Value: e.value})
			p.typedLine(e.test, e.text, frameLine)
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

// printResults prints the results as a tree, each with its notes. Without -v it prints only the notable ones, and adds
// the log of each that has not passed. Before them comes all that the tests have printed directly, as under go test.
func (p *printer) printResults(top *verdict, entries []entry) {
	results := map[string]entry{}
	logs := map[string][]string{}
	last := map[string][]string{}
	verdicts := top.byName()
	for _, e := range entries {
		switch {
		case e.isResult():
			results[e.test] = e
		case e.action != output || p.verbose || top.status <= known:
		case !top.hasReport() || verdicts[e.test] != nil && verdicts[e.test].repeats:
		case e.afterResult:
			last[e.test] = append(last[e.test], e.text)
		case strings.HasPrefix(e.text, indent):
			logs[e.test] = append(logs[e.test], e.text)
		default:
			p.line(e.test, e.text)
		}
	}
	var print func(v *verdict, margin string)
	print = func(v *verdict, margin string) {
		if !p.verbose && !v.isNotable() {
			return
		}
		p.line(v.name, margin+results[v.name].line())
		for _, text := range logs[v.name] {
			p.line(v.name, margin+text)
		}
		for _, sub := range v.subtests {
			print(sub, margin+indent)
		}
		for _, text := range last[v.name] {
			p.line(v.name, text)
		}
		for _, note := range v.notes {
			p.line(v.name, margin+indent+note)
		}
	}
	print(top, "")
}
