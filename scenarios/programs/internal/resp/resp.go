// Package resp writes commands and reads replies in the Redis protocol, version 2 and 3. The specification of both is
// at redis.io/docs/latest/develop/reference/protocol-spec.
package resp

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// Kind is the type of a value: its first byte.
type Kind byte

// The kinds of version 2.
const (
	Simple  Kind = '+'
	Error   Kind = '-'
	Integer Kind = ':'
	Bulk    Kind = '$'
	Array   Kind = '*'
)

// The kinds that version 3 adds.
const (
	Null      Kind = '_'
	Boolean   Kind = '#'
	Double    Kind = ','
	BigNumber Kind = '('
	BulkError Kind = '!'
	Verbatim  Kind = '='
	Map       Kind = '%'
	Set       Kind = '~'
	// Push is data that the server sends on its own. It is no reply to a command.
	Push Kind = '>'
	// attribute is a map with remarks on the value that follows it. It is no value itself.
	attribute Kind = '|'
)

// The first bytes of the values of each version.
const (
	version2 = "+-:$*"
	version3 = version2 + "_#,(!=%~>|"
)

// Value is a reply, or a command, which is an array of bulk strings.
type Value struct {
	Kind Kind
	// Null is set for the kind Null, and for a bulk string or an array of length -1.
	Null bool
	// Text is "t" or "f" for a Boolean. The text of a Verbatim string is without the name of its format.
	Text string
	// Items lists the elements of an aggregate. In a Map, each key is followed by its value.
	Items []Value
}

// ErrIncomplete is the error for data that ends within a value.
var ErrIncomplete = errors.New("the value is incomplete")

// maxDepth bounds the nesting of aggregates.
const maxDepth = 16

// longValue is the number of bytes above which a second pass costs less than needless copies.
const longValue = 16 << 10

// AppendCommand appends a command with its arguments to b.
func AppendCommand(b []byte, words ...string) []byte {
	b = fmt.Appendf(b, "*%d\r\n", len(words))
	for _, word := range words {
		b = fmt.Appendf(b, "$%d\r\n%s\r\n", len(word), word)
	}
	return b
}

// Parse returns the first value in data, and the data after it. It accepts only version 2, which a server must use
// until its client selects another with the command HELLO.
func Parse(data []byte) (v Value, rest []byte, err error) { return parse(data, version2) }

// ParseVersion3 is like [Parse], but accepts both versions. It skips attributes.
func ParseVersion3(data []byte) (v Value, rest []byte, err error) { return parse(data, version3) }

func parse(data []byte, kinds string) (Value, []byte, error) {
	// Callers try again whenever a segment arrives, so the strings of a long list are copied only once it is complete.
	if len(data) > longValue && kinds == version2 {
		skimmer := parser{rest: data, kinds: kinds, skims: true}
		if _, err := skimmer.value(maxDepth); err != nil {
			return Value{}, nil, err
		}
	}

	p := parser{rest: data, kinds: kinds}
	v, err := p.value(maxDepth)
	if err != nil {
		return Value{}, nil, err
	}
	return v, p.rest, nil
}

// parser holds the data that is not yet parsed.
type parser struct {
	rest []byte
	// kinds lists the first bytes of the values that are accepted.
	kinds string
	// skims leaves bulk strings empty. It is for version 2, in which their content cannot be an error.
	skims bool
}

// value parses the next value, in which aggregates may be nested up to the given depth.
func (p *parser) value(depth int) (Value, error) {
	for {
		v, err := p.valueOrAttribute(depth)
		if err != nil || v.Kind != attribute {
			return v, err
		}
	}
}

func (p *parser) valueOrAttribute(depth int) (Value, error) {
	kind, header, err := p.line(p.kinds)
	if err != nil {
		return Value{}, err
	}
	v := Value{Kind: kind}
	// Version 3 can stream a string or an aggregate whose length is not known in advance.
	streamed := header == "?" && p.kinds == version3
	switch {
	case kind == Null && header != "", kind == Boolean && header != "t" && header != "f":
		err = fmt.Errorf("want a value of the Redis protocol, not %.40q", string(rune(kind))+header)
	case kind == Null, header == "-1" && (kind == Bulk || kind == Array):
		v.Null = true
	case kind == Bulk && streamed:
		v.Text, err = p.streamedText()
	case kind == Bulk || kind == BulkError:
		v.Text, err = p.text(header)
	case kind == Verbatim:
		v.Text, err = p.verbatimText(header)
	case !kind.isAggregate():
		v.Text = header
	case depth == 0:
		err = fmt.Errorf("arrays are nested more than %d deep", maxDepth)
	case streamed && (kind == Array || kind == Set || kind == Map):
		v.Items, err = p.streamedItems(kind, depth-1)
	default:
		v.Items, err = p.items(kind, header, depth-1)
	}
	return v, err
}

func (k Kind) isAggregate() bool { return k == Array || k == Set || k == Push || k.hasPairs() }

func (k Kind) hasPairs() bool { return k == Map || k == attribute }

// line parses a line that begins with one of the given bytes. It returns that byte and the remainder of the line.
func (p *parser) line(kinds string) (Kind, string, error) {
	if len(p.rest) > 0 && strings.IndexByte(kinds, p.rest[0]) < 0 {
		return 0, "", fmt.Errorf("want a value of the Redis protocol, not %.40q", p.rest)
	}
	line, rest, complete := bytes.Cut(p.rest, []byte("\r\n"))
	if !complete {
		return 0, "", ErrIncomplete
	}
	p.rest = rest
	return Kind(line[0]), string(line[1:]), nil
}

func parseLength(header string) (int, error) {
	n, err := strconv.Atoi(header)
	if err != nil || n < 0 {
		return 0, fmt.Errorf("want a length, not %.40q", header)
	}
	return n, nil
}

// text parses a string of the length that header gives, and the end of its line.
func (p *parser) text(header string) (string, error) {
	n, err := parseLength(header)
	switch {
	case err != nil:
		return "", err
	case n > len(p.rest)-2:
		return "", ErrIncomplete
	case string(p.rest[n:n+2]) != "\r\n":
		return "", fmt.Errorf("a string is longer than its length, %d", n)
	}
	text := p.rest[:n]
	p.rest = p.rest[n+2:]
	if p.skims {
		return "", nil
	}
	return string(text), nil
}

// verbatimText parses a string that begins with its format, such as "txt:", and returns the text after the format.
func (p *parser) verbatimText(header string) (string, error) {
	const colon = len("txt")
	text, err := p.text(header)
	if err != nil {
		return "", err
	}
	if len(text) <= colon || text[colon] != ':' {
		return "", fmt.Errorf("want a format and a colon, not %.40q", text)
	}
	return text[colon+1:], nil
}

// streamedText parses the parts of a string up to the line ";0". Each part follows a line with ";" and its length.
func (p *parser) streamedText() (string, error) {
	var text strings.Builder
	for {
		_, header, err := p.line(";")
		if err != nil || header == "0" {
			return text.String(), err
		}
		part, err := p.text(header)
		if err != nil {
			return "", err
		}
		text.WriteString(part)
	}
}

// items parses as many elements or pairs as header gives.
func (p *parser) items(kind Kind, header string, depth int) ([]Value, error) {
	n, err := parseLength(header)
	if err != nil {
		return nil, err
	}
	var items []Value
	for ; n > 0 && err == nil; n-- {
		items, err = p.appendElement(items, kind, depth)
	}
	return items, err
}

// streamedItems parses elements or pairs up to the line ".".
func (p *parser) streamedItems(kind Kind, depth int) (items []Value, err error) {
	for !bytes.HasPrefix(p.rest, []byte(".")) {
		items, err = p.appendElement(items, kind, depth)
		if err != nil {
			return nil, err
		}
	}
	_, _, err = p.line(".")
	return items, err
}

// appendElement parses the next element of an aggregate, which is a key and a value if the aggregate has pairs.
func (p *parser) appendElement(items []Value, kind Kind, depth int) ([]Value, error) {
	if kind.hasPairs() {
		key, err := p.value(depth)
		if err != nil {
			return nil, err
		}
		items = append(items, key)
	}
	item, err := p.value(depth)
	return append(items, item), err
}

// String returns v on one line: "+OK", "-ERR no leader", ":1", "text", "(nil)" or "[a b]".
func (v Value) String() string {
	switch {
	case v.Null:
		return "(nil)"
	case v.Kind == Array:
		return fmt.Sprint(v.Items)
	case v.Kind.isAggregate():
		return string(rune(v.Kind)) + fmt.Sprint(v.Items)
	case v.Kind == Bulk:
		return v.Text
	}
	return string(rune(v.Kind)) + v.Text
}
