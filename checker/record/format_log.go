package record

import (
	"bytes"
	"io"
	"strings"

	"schism/sim/lazyregexp"
)

// logOperation matches the process, the type and the function of an operation in a Jepsen log. Jepsen's log pattern
// puts a time zone in braces before it. A process with a name must begin the line or the message.
var logOperation = lazyregexp.New(
	`^(?:(?:(?:[^{"]|\{\w+\})*?\s)??(-?\d+|:[\w-]+)|(?:.*jepsen\.(?:util|print):? )?"?(\w[\w.-]*)"?)` +
		`\s+:((?i)invoke|ok|fail|info)\s+:(\S+)\s*`)

// logLine is an operation in a Jepsen log.
type logLine struct {
	process, kind, do string
	// rest holds the value, and perhaps an error after it.
	rest []byte
}

// splitLogLine returns the operation in a line of a log, false if there is none.
func splitLogLine(line []byte) (logLine, bool) {
	if !bytes.Contains(line, []byte(`"`)) { // text that was copied from a web page
		line = bytes.ReplaceAll(line, []byte("\u00a0"), []byte(" "))
	}
	m := logOperation.FindSubmatch(line[:min(len(line), 512)])
	if m == nil || string(m[1]) == ":type" { // a part of a map
		return logLine{}, false
	}
	process := strings.TrimPrefix(string(m[1]), ":") + string(m[2])
	return logLine{process, string(m[3]), string(m[4]), line[len(m[0]):]}, true
}

// readLog reads jepsen.log, history.txt or Jepsen's console output. Lines about other things are left out.
func (f *file) readLog() error {
	values := &scanner{}
	for {
		f.beginEntry()
		number := f.line
		line, err := f.readLine()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		l, ok := splitLogLine(line)
		legacy := bytes.Contains(line, []byte("jepsen.util - "))
		switch {
		case ok && !commentStart.Match(line):
			values.reset(l.rest, number)
			err = f.addLogLine(l, values, legacy)
		case !ok && legacy:
			err = wrong(number, "want an operation such as \"4 :invoke :read nil\", not %s", quote(string(line)))
		case ok || bytes.Contains(line, []byte("jepsen.util: ")) || bytes.Contains(line, []byte("\t:invoke\t")):
			f.skipped++
		}
		if err != nil {
			return err
		}
	}
}

// addLogLine passes on the entry of a line, whose rest is the input of values.
func (f *file) addLogLine(l logLine, values *scanner, legacy bool) error {
	line := values.line
	text := func(s string) *value { return &value{kind: kindText, text: s, line: line} }
	v, err := values.next(0)
	if isNemesis(l.process) && err != nil {
		v = *text(string(l.rest))
	} else if err != nil && err != io.EOF {
		return err
	}
	f.entry = entry{all: &v, line: line, process: text(l.process), kind: text(l.kind), do: text(l.do), value: &v,
		legacy: legacy && len(values.rest) == 0}
	f.entry.kind.kind = kindKeyword
	if rest := bytes.TrimSpace(values.rest); len(rest) > 0 {
		f.entry.failure = text(strings.TrimPrefix(string(rest), ":"))
	}
	return f.add(&f.entry)
}
