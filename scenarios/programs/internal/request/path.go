package request

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"schism/checker/model"
)

// sequence holds the values of a text that has more than one, as in JSON lines. A path treats it as a list.
type sequence []any

// ParseJSON returns the value of a JSON text, or a sequence if the text has several. Numbers keep their digits, as
// json.Number.
func ParseJSON(text []byte) (any, error) {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	var values sequence
	for {
		var value any
		err := d.Decode(&value)
		switch {
		case err == io.EOF && len(values) == 1:
			return values[0], nil
		case err == io.EOF && len(values) > 1:
			return values, nil
		case err != nil || !endsValue(text, int(d.InputOffset())):
			return nil, fmt.Errorf("want JSON, not %.60q", text)
		}
		values = append(values, value)
	}
}

// endsValue reports whether a value of a sequence may end before text[end]. Without this rule, the date 2027-10-15
// would be a sequence of three numbers.
func endsValue(text []byte, end int) bool {
	return end == len(text) || text[end-1] == '}' || text[end-1] == ']' || unicode.IsSpace(rune(text[end]))
}

// Pattern returns the regular expression in a path such as "/value=(\S+)/", or nil for a path into JSON.
// Only that of an update may lack a group.
func Pattern(shape Shape, path string) (*regexp.Regexp, error) {
	if len(path) < 2 || path[0] != '/' || path[len(path)-1] != '/' {
		return nil, nil
	}
	re, err := regexp.Compile(path[1 : len(path)-1])
	if err == nil && re.NumSubexp() == 0 && shape != Ack {
		return nil, fmt.Errorf("want a group for the value in %s", path)
	}
	return re, err
}

// Follow returns the part of a JSON value at a path, or nil if there is none. A path lists names of fields and indexes,
// joined by dots: "kvs.0.value". A name may be {key}, * stands for each element of a list, and "." is the whole value.
// The suffix ":base64" decodes the strings in the result.
func Follow(doc any, path string, r model.Request) (any, error) {
	steps := stepsOf(path, r)
	doc = follow(asSequence(doc, steps), steps)
	if strings.HasSuffix(path, ":base64") {
		return decode(doc)
	}
	return doc, nil
}

// Paths returns the paths to the scalars of doc, the reply to r, each also with the suffix ":base64". For the shape
// Single, it takes the first element of each list, and otherwise all of them. A short list within a list may
// also be a row with fixed columns.
func Paths(doc any, shape Shape, r model.Request) (paths []string) {
	const maxColumns = 8
	var walk func(doc any, steps []string)
	walk = func(doc any, steps []string) {
		switch doc := doc.(type) {
		case sequence:
			walk([]any(doc), steps)
		case []any:
			if shape == Single && len(doc) > 0 {
				walk(doc[0], append(steps, "0"))
				break
			}
			for _, element := range doc {
				walk(element, append(steps, "*"))
			}
			if isRow := slices.Contains(steps, "*") && len(doc) <= maxColumns; isRow {
				for i, element := range doc {
					walk(element, append(steps, strconv.Itoa(i)))
				}
			}
		case map[string]any:
			for _, name := range slices.Sorted(maps.Keys(doc)) {
				if name == r.Key {
					walk(doc[name], append(steps, "{key}"))
				} else {
					walk(doc[name], append(steps, name))
				}
			}
		default:
			if path := cmp.Or(strings.Join(steps, "."), "."); !slices.Contains(paths, path) {
				paths = append(paths, path, path+":base64")
			}
		}
	}
	walk(doc, nil)
	return paths
}

// asSequence returns doc as a sequence of one value if a path expects a list, and the rest of that path leads somewhere
// in doc. A reply in JSON lines that has a single line looks like any other JSON text.
func asSequence(doc any, steps []string) any {
	switch doc.(type) {
	case sequence, []any:
		return doc
	}
	if len(steps) > 0 && isIndex(steps[0]) && follow(doc, steps) == nil && follow(doc, steps[1:]) != nil {
		return sequence{doc}
	}
	return doc
}

// stepsOf returns the names and indexes of a path into the reply to r.
func stepsOf(path string, r model.Request) []string {
	steps := strings.FieldsFunc(strings.TrimSuffix(path, ":base64"), func(r rune) bool { return r == '.' })
	for i := range steps {
		steps[i] = Fill(steps[i], r, nil)
	}
	return steps
}

func follow(doc any, steps []string) any {
	lines, isSequence := doc.(sequence)
	if isSequence {
		doc = []any(lines)
	}
	if len(steps) == 0 {
		return doc
	}
	switch doc := doc.(type) {
	case map[string]any:
		return follow(doc[steps[0]], steps[1:])
	case []any:
		if i, err := strconv.Atoi(steps[0]); err == nil && i >= 0 && i < len(doc) {
			return follow(doc[i], steps[1:])
		} else if steps[0] == "*" {
			each := make([]any, len(doc))
			for i := range doc {
				each[i] = follow(doc[i], steps[1:])
			}
			// A line may hold statistics in place of an element, and an encoder may leave out an empty inner list.
			if isSequence || slices.Contains(steps[1:], "*") {
				each = slices.DeleteFunc(each, func(item any) bool { return item == nil })
			}
			return each
		}
	}
	return nil
}

// decode decodes a string, or the strings of a list, from base64.
func decode(doc any) (_ any, err error) {
	switch doc := doc.(type) {
	case string:
		b, err := base64.StdEncoding.DecodeString(doc)
		if err != nil {
			return nil, fmt.Errorf("want base64, not %.60q", doc)
		}
		return string(b), nil
	case []any:
		each := make([]any, len(doc))
		for i := range doc {
			if each[i], err = decode(doc[i]); err != nil {
				return nil, err
			}
		}
		return each, nil
	}
	return doc, nil
}
