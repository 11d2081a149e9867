package record

import (
	"encoding/csv"
	"errors"
	"io"
	"slices"
	"strings"

	"schism/sim/lazyregexp"
)

// tableHeader returns the separator of the columns if line is the header of a history in CSV.
func (f *file) tableHeader(line []byte) (separator rune, ok bool) {
	for _, separator := range ",;\t|" {
		var e entry
		for column := range strings.SplitSeq(string(line), string(separator)) {
			name := f.mapper.column(strings.Trim(column, "\" \u00a0"))
			if slot := e.slot(strings.ToLower(name)); slot != nil {
				*slot = &value{}
			}
		}
		if e.clientName() != nil && (e.call != nil || e.kind != nil || e.op != nil) {
			return separator, true
		}
	}
	return 0, false
}

// readTable reads CSV whose columns are the fields of lines of JSON, or those of Jepsen's events.
func (f *file) readTable(separator rune) error {
	r := csv.NewReader(newlines{&f.cursor})
	r.Comma = separator
	r.FieldsPerRecord = -1
	r.TrimLeadingSpace = separator != '\t'
	title := f.line - 1
	cells := &scanner{}
	var header []string
	next := f.line // the line after the last row, if no empty lines precede the next one
	for {
		f.beginEntry()
		row, err := r.Read()
		if syntax, ok := errors.AsType[*csv.ParseError](err); ok {
			if syntax.StartLine < syntax.Line {
				return unclosedQuote(title + syntax.StartLine)
			}
			return wrong(title+syntax.Line, "want CSV: %v", syntax.Err)
		} else if err == io.EOF {
			return nil
		} else if f.used > maxEntry {
			return wrong(next, "the row has more than %d MB; perhaps a quote in it is not closed", maxEntry>>20)
		} else if err != nil {
			return err
		}
		line, _ := r.FieldPos(0)
		last, _ := r.FieldPos(len(row) - 1)
		f.line = title + line
		next = title + last + strings.Count(row[len(row)-1], "\n") + 1
		for i := range row {
			row[i] = strings.TrimSpace(row[i])
		}
		if header == nil {
			if header = row; len(header) > maxColumns {
				return wrong(f.line, "want at most %d columns, not %d", maxColumns, len(header))
			}
		}
		if slices.Equal(row, header) || strings.Join(row, "") == "" || strings.HasPrefix(row[0], "```") {
			continue
		}
		if strings.HasPrefix(row[0], "#") && !cellError.MatchString(row[0]) || strings.HasPrefix(row[0], "//") {
			if len(row) == len(header) {
				f.skipped++
			}
			continue
		}
		if err := f.addRow(header, row, cells); err != nil {
			return err
		}
	}
}

// cellError matches the errors that a spreadsheet shows in a cell, such as #REF! and #N/A. They begin no comment.
var cellError = lazyregexp.New(`^#([A-Z/0]+[!?]|N/A)$`)

// maxColumns is the largest number of columns in a table.
const maxColumns = 1000

// unclosedQuote returns the error for a cell in quotes that runs on into later lines, and ends wrongly there.
func unclosedQuote(line int) error {
	return wrong(line, "want CSV: a quote in this row is not closed; write a quote inside a cell twice")
}

// addRow passes on the entry of a row. Missing cells at its end are empty.
func (f *file) addRow(header, row []string, cells *scanner) error {
	if len(row) > len(header) && strings.Join(row[len(header):], "") != "" {
		return wrong(f.line, "the row has %d cells and the header %d; put cells with a separator in quotes", len(row),
			len(header))
	}
	row = append(row, make([]string, len(header))...)
	v := value{kind: kindMap, line: f.line}
	for i, column := range header {
		v.items = append(v.items, value{kind: kindText, text: column}, cells.cell(row[i], f.line))
	}
	return f.addMap(v, true)
}

// cell returns the value of a cell: a collection in JSON or EDN, or a scalar.
func (s *scanner) cell(text string, line int) value {
	if strings.IndexAny(text, "[{#") == 0 {
		s.reset([]byte(text), line)
		s.json = strings.Contains(text, `":`)
		if v, err := s.next(0); err == nil && len(s.rest) == 0 {
			return *v.clone()
		}
	}
	return scalar(text, line)
}

// newlines turns each lone carriage return into a line feed, which package csv requires.
type newlines struct{ from *cursor }

// Read implements io.Reader.
func (r newlines) Read(p []byte) (int, error) {
	n, err := r.from.Read(p)
	for i, c := range p[:n] {
		if c == '\r' && (i+1 < n && p[i+1] != '\n' || i+1 == n && !r.from.followed("\n")) {
			p[i] = '\n'
		}
	}
	return n, err
}
