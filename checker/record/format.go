package record

import (
	"bufio"
	"bytes"
	"cmp"
	"io"
	"slices"
	"strings"

	"schism/sim/lazyregexp"
)

var (
	// dataStart matches the beginning of EDN or JSON up to the first key, whose first character shows which it is. The
	// first map may have a tag and stand in lists, or in a form such as (def h [...]).
	dataStart = lazyregexp.New(`^[ \t,]*(?:\((?:[\w./*?!^:-]+\s+|"[^"]*"\s*)+)*(?:'?[\[(]` + blanks + `)*` +
		`(?:#[\w.:/-]+\s*)*\{` + blanks + `([":}])`)
	// operationField matches a field that only operations have.
	operationField = lazyregexp.New(`(?i)[":]call"?[\s:]|[":]type"?[\s:]+"?(?:invoke|ok|fail|info)\b`)
	// commentStart matches the beginning of a line that is a comment.
	commentStart = lazyregexp.New(`^\s*(?:;|//|#[\s#{])`)
	// loggerLine matches a line of Jepsen's logger.
	loggerLine = lazyregexp.New(`\b(?:INFO|WARN)\b.*\bjepsen\.[a-z]`)
)

const (
	// blanks is a pattern for white space and comments.
	blanks = `(?:[\s,\x{a0}]|(?:;|//|# )[^\r\n]*[\r\n])*`
	// lookahead is the number of bytes from the beginning of a line in which a format must show.
	lookahead = 16 << 10
	// byteOrderMark is what some editors put before a text in UTF-8.
	byteOrderMark = "\ufeff"
)

// readEntries calls add for each entry of a file; the entry is valid during the call only. It returns the number of
// operations that it left out.
func readEntries(r io.Reader, add func(*entry) error) (skipped int, err error) {
	f := &file{add: add, mapper: newMapper(Fields{})}
	err = f.readFile(r)
	return f.skipped, err
}

// file reads the entries of a file.
type file struct {
	scanner
	add    func(*entry) error
	entry  entry
	mapper *mapper
	// survey, if not nil, sees each map before it is mapped.
	survey *survey
	// current is the map that is being read.
	current value
	// labelled is set if text may stand before each entry, as in the output of a logger. unwrapped is set if the last
	// map held the history as one of its fields.
	labelled, unwrapped bool
}

// readFile reads the file r. The first line that belongs to a format decides the format of the file.
func (f *file) readFile(r io.Reader) error {
	text := bufio.NewReaderSize(r, window)
	head, err := text.Peek(len(byteOrderMark))
	if err != nil && err != io.EOF { // such an error belongs to no line
		return err
	}
	if string(head) == byteOrderMark { // it would become part of the first word, such as the name of a column
		_, _ = text.Discard(len(head))
	}

	f.from = text
	f.buffer = make([]byte, window)
	f.line = 1
	return f.readAny()
}

// readAny skips the title, and reads the rest in its format.
func (f *file) readAny() error {
	title := ""
	logged := false
	for len(f.peek(1)) > 0 {
		f.beginEntry()
		head := f.peek(lookahead)
		line := head
		if end := bytes.IndexAny(head, "\r\n"); end >= 0 {
			line = head[:end]
		}
		if len(bytes.TrimSpace(line)) > 0 && !commentStart.Match(line) {
			if read := f.recognize(head, line, logged); read != nil {
				return read()
			}
			title = cmp.Or(title, string(bytes.TrimSpace(line)))
			logged = logged || loggerLine.Match(line)
		}
		if err := f.skipLine(); err != nil {
			return err
		}
		if logged {
			f.skipped = 0 // the settings of a test contain templates of operations
		}
	}
	switch {
	case f.err != io.EOF:
		return f.err
	case title == "" || title == "[]" || logged:
		return nil
	}
	if strings.Count(title, ",")+strings.Count(title, ";")+strings.Count(title, "\t") > 2 {
		return wrong(1, "want a history, not %s; if these are columns, name them, as in %s", quote(title),
			flagFor("client=NAME,call=NAME,return=NAME"))
	}
	return wrong(1, "want a history in EDN, JSON or CSV, or a Jepsen log, not %s", quote(title))
}

// recognize returns the reader of the format that begins with line, or nil. head is the text from the beginning of the
// line on. After lines of Jepsen's logger, most maps are settings or results.
func (f *file) recognize(head, line []byte, logged bool) func() error {
	if _, ok := splitLogLine(line); ok {
		return f.readLog
	}
	if separator, ok := f.tableHeader(line); ok {
		return func() error { return f.readTable(separator) }
	}
	operation := operationField.Match(line)
	if logged && (!operation || line[0] == ' ' || !bytes.Contains(line, []byte("process"))) {
		return nil
	}
	start := dataStart.FindSubmatch(head)
	if brace := bytes.IndexByte(line, '{'); start == nil && !logged && brace >= 0 && operationField.Match(head) {
		label := bytes.TrimRight(line[:brace], "[( ")
		start = dataStart.FindSubmatch(head[len(label):])
		if start == nil || !operation && bytes.ContainsRune(line, '}') {
			return nil
		}
		f.rest = f.rest[len(label):]
		f.labelled = true
	}
	if start == nil {
		return nil
	}
	f.json = start[1][0] != ':'
	f.unwrap = f.readWrapped
	return func() error { return f.readData(0, 0) }
}

// readData reads entries of EDN or JSON up to the bracket end, or to the end of the file if that is 0.
func (f *file) readData(end byte, depth int) error {
	begun := f.line
	for {
		f.beginEntry()
		c, err := f.significant(depth)
		switch {
		case err == io.EOF && end == 0, err == nil && c == end:
			return nil
		case err != nil:
			return f.within(err, "the list", begun)
		case f.labelled && end == 0 && c != '{':
			f.token = f.token[:0]
			err = f.collect(&endsLabel)
		case c == '`' || c == '\'': // the end of a block of Markdown, or a quoted list
		case c == '[' || c == '(':
			err = f.readData(closing(c), depth+1)
		default:
			err = f.readEntry(c, end == ')')
		}
		if err != nil {
			return err
		}
	}
}

// readEntry reads the entry that begins with c. In a Clojure form, symbols and texts are no entries.
func (f *file) readEntry(c byte, inForm bool) error {
	v, err := f.value(c, 0)
	if err != nil || f.unwrapped || inForm && (v.kind == kindSymbol || v.kind == kindText) {
		f.unwrapped = false
		return err
	}
	return f.addMap(v, false)
}

// addMap passes on the entry with the fields of v.
func (f *file) addMap(v value, untyped bool) error {
	f.current = v
	if f.survey != nil {
		f.survey.observe(&f.current)
	}
	f.mapper.apply(&f.current)
	if err := f.entry.parse(&f.current, f.mapper.Fields); err != nil {
		return err
	}
	f.entry.untyped = untyped
	return f.add(&f.entry)
}

// readWrapped is scanner.unwrap. It reads the entries in {"history": [...]} one by one, so that their sum may exceed
// the bounds of an entry.
func (f *file) readWrapped(before []value) (bool, error) {
	outer := value{kind: kindMap, items: before}
	if !slices.Contains([]string{"history", "operations", "ops", "events"}, before[len(before)-1].word()) ||
		outer.field("process", "client", "call", "f") != nil || f.entry.all != nil {
		return false, nil
	}
	f.unwrap = nil
	f.arena = nil // the items before stay valid
	err := f.readData(']', 1)
	f.unwrapped = true
	return true, err
}
