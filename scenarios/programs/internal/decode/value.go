package decode

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"schism/sim/lazyregexp"
)

// value is a decoded value of any format: nil, a bool, a number, a string, which may be binary, a list, a record or a
// dictionary.
type value any

type (
	number string
	list   []value
	// record holds the fields of a message. The printer leaves out those that do not matter.
	record []field
	// dictionary holds data by key. Unlike in a record, a zero or a key such as "timestamp" is data too.
	dictionary []field
	field      struct {
		name  string
		value value
	}
)

func numberOf[T int64 | uint64 | float64](n T) number {
	switch n := any(n).(type) {
	case int64:
		return number(strconv.FormatInt(n, 10))
	case uint64:
		return number(strconv.FormatUint(n, 10))
	}
	return number(fmt.Sprint(n))
}

// get returns the value of a field, or nil.
func (r record) get(name string) value {
	if i := slices.IndexFunc(r, func(f field) bool { return f.name == name }); i >= 0 {
		return r[i].value
	}
	return nil
}

// reader holds the bytes of a message that are not yet decoded. After the first error, all reads return zeros.
type reader struct {
	data   []byte
	err    error
	values int
	// schema is that of the sender.
	schema SchemaFunc
	// isExact is that of the [Conn], for a protocol buffer of a declared type.
	isExact bool
}

func (r *reader) fail(err error) {
	r.err = cmp.Or(r.err, err)
	r.data = nil
}

// take returns the next n bytes.
func (r *reader) take(n uint64) (b []byte) {
	if n > maxWork {
		r.fail(errFormat)
	} else if n > uint64(len(r.data)) {
		r.fail(ErrShort)
	} else {
		b = r.data[:n]
		r.data = r.data[n:]
	}
	return b
}

// uint returns a big-endian integer of n bytes.
func (r *reader) uint(n uint64) (u uint64) {
	for _, b := range r.take(n) {
		u = u<<8 | uint64(b)
	}
	return u
}

// enter counts a value at the given depth, and reports whether decoding may continue.
func (r *reader) enter(depth int) bool {
	r.values++
	if depth > maxDepth || r.values > maxValues {
		r.fail(errFormat)
	}
	return r.err == nil
}

// The bounds of the text of a message: its length, that of a string, and the number of elements of a list.
const maxFields, maxString, maxElements = 200, 40, 3

var (
	// leading matches the names of the fields that come first.
	leading = lazyregexp.New(`(?i)^(type|kind|op|term|epoch|ballot|view)$`)
	// verdict matches the names of the booleans that are shown even if they are false.
	verdict = lazyregexp.New(`(?i)^ok$|succe|grant|accept|found|^vote|promise|ack$`)
	// boilerplate matches the names of the fields that say nothing about a run.
	boilerplate = lazyregexp.New(`(?i:^(protocol_?version|jsonrpc|timestamp)$)|[a-z]edAt$|ed_at$`)
)

// message returns the message with the value v, which the given side has sent.
func (c *Conn) message(from Side, method string, v value) *Message {
	if c.isExact {
		return &Message{Method: method, Body: v}
	}
	m := &Message{Method: shorten(method, maxString), Texts: texts(nil, v)}
	if !isText(method) {
		m.Method = ""
	}
	p := printer{sender: c.names[from]}
	if r, ok := v.(record); ok {
		p.fields(r, 0)
	} else if v != nil {
		p.value(v, 0)
	}
	m.Fields = shorten(p.String(), maxFields)
	return m
}

// asError marks a reply as an error, and returns it.
func asError(m *Message) *Message {
	m.IsError = true
	return m
}

// texts appends the printable strings in v.
func texts(all []string, v value) []string {
	switch v := v.(type) {
	case string:
		if v != "" && isText(v) {
			all = append(all, v)
		}
	case list:
		for _, element := range v {
			all = texts(all, element)
		}
	case record:
		for _, f := range v {
			all = texts(all, f.value)
		}
	case dictionary:
		for _, f := range v {
			all = texts(texts(all, f.name), f.value)
		}
	}
	return all
}

// printer writes the values that matter.
type printer struct {
	strings.Builder
	sender []string
}

func (p *printer) value(v value, depth int) {
	switch v := v.(type) {
	case nil:
		p.WriteString("nil")
	case string:
		p.WriteString(quote(v))
	case record:
		p.WriteByte('{')
		p.fields(v, depth+1)
		p.WriteByte('}')
	case dictionary:
		p.WriteByte('{')
		p.elements(len(v), func(i int) { p.field(v[i], depth+1) })
		p.WriteByte('}')
	case list:
		p.WriteByte('[')
		p.elements(len(v), func(i int) { p.value(v[i], depth+1) })
		p.WriteByte(']')
	default:
		fmt.Fprint(p, v)
	}
}

// elements calls write for the first of n elements and for the last one, and counts those between them.
func (p *printer) elements(n int, write func(i int)) {
	for i := range n {
		if i >= maxElements-1 && i < n-1 || p.Len() > maxFields {
			continue
		}
		if i >= maxElements {
			fmt.Fprintf(p, " …%d more…", n-maxElements)
		}
		if i > 0 {
			p.WriteByte(' ')
		}
		write(i)
	}
}

// fields writes the fields of r that matter. Lists and records come last, since the end of a line may be cut.
func (p *printer) fields(r record, depth int) {
	order := func(f field) int {
		switch f.value.(type) {
		case list, record, dictionary:
			return 2
		}
		if leading.MatchString(f.name) {
			return 0
		}
		return 1
	}
	r = slices.DeleteFunc(slices.Clone(r), func(f field) bool { return !p.matters(f, depth, len(r)) })
	slices.SortStableFunc(r, func(a, b field) int { return order(a) - order(b) })
	for i, f := range r {
		if p.Len() > maxFields {
			return
		}
		if i > 0 {
			p.WriteByte(' ')
		}
		p.field(f, depth)
	}
}

func (p *printer) field(f field, depth int) {
	if f.name == "" || !isText(f.name) || len(f.name) > maxString {
		f.name = quote(f.name)
	}
	p.WriteString(f.name + "=")
	p.value(f.value, depth)
}

// matters reports whether f, one of n fields, is shown. A top-level zero is shown, since a candidate's last index can
// be 0.
func (p *printer) matters(f field, depth, n int) bool {
	if boilerplate.MatchString(f.name) {
		return false
	}
	switch v := f.value.(type) {
	case bool:
		return v || n <= 3 && depth == 0 || verdict.MatchString(f.name)
	case number:
		return v != "0" || depth == 0
	case string:
		host, _, _ := strings.Cut(v, ":")
		return v != "" && (depth > 0 || !slices.Contains(p.sender, host) || !origin.MatchString(f.name))
	case list:
		return len(v) > 0
	case dictionary:
		return len(v) > 0
	case record:
		return slices.ContainsFunc(v, func(f field) bool { return p.matters(f, depth+1, len(v)) })
	}
	return false
}

// origin matches the names of the fields that are left out if they name the sender.
var origin = lazyregexp.New(`(?i)^(id|addr|address|from|sender|source|(leader|candidate)_?(id)?)$`)

// quote returns a short form of a string: in quotation marks if it is text, and else its size.
func quote(s string) string {
	if !isLines(s) {
		return fmt.Sprintf("<%d bytes>", len(s))
	}
	return strconv.Quote(shorten(s, maxString))
}

// isLines reports whether s has only printable characters, tabs and line breaks.
func isLines(s string) bool { return isText(breaks.Replace(s)) }

var breaks = strings.NewReplacer("\n", "", "\r", "", "\t", "")

// isText reports whether s has only printable characters.
func isText(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r == utf8.RuneError || !unicode.IsPrint(r) })
}

// shorten cuts text after limit characters. A cut text ends with "…".
func shorten(text string, limit int) string {
	if short := fmt.Sprintf("%.*s", limit, text); short != text {
		return short + "…"
	}
	return text
}
