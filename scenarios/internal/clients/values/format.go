package values

import (
	"encoding"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// maxDepth bounds the nesting of a text, which a cyclic value would not.
const maxDepth = 32

// punctuation lists the characters that end a word.
const punctuation = `{}[]():"`

// Format returns a value on one line, without addresses and in a fixed order:
//
//	{Do:transfer Accounts:[a "b c"] Limits:{a:1} Note:int(7)}
//
// A struct shows the fields that are not zero, a pointer shows its target, and an interface within the value also
// shows the type. Cases store these texts, so [Codec.Parse] must always be able to read them.
func Format(value any) string {
	if value == nil {
		return "nil"
	}
	return new(printer).format(settable(reflect.ValueOf(value)))
}

// printer prints one value.
type printer struct {
	// path lists the pointers, slices and maps that lead to the current part.
	path []reflect.Value
	// types, if not nil, collects the types that interfaces hold, by name.
	types map[string]reflect.Type
	// hasPointers is set if the value has a pointer that is not nil.
	hasPointers bool
}

// format returns the text of v, which must be settable.
func (p *printer) format(v reflect.Value) string {
	if m, ok := v.Addr().Interface().(encoding.TextMarshaler); ok && v.Type() == timeType {
		text, _ := m.MarshalText()
		return word(string(text))
	}

	switch v.Kind() {
	case reflect.Bool:
		return strconv.FormatBool(v.Bool())
	case reflect.String:
		return word(v.String())
	case reflect.Struct:
		return p.formatStruct(v)
	case reflect.Array:
		return p.formatList(v)
	case reflect.Pointer, reflect.Interface, reflect.Slice, reflect.Map:
		return p.formatReference(v)
	}

	switch {
	case v.CanInt():
		return strconv.FormatInt(v.Int(), 10)
	case v.CanUint():
		return strconv.FormatUint(v.Uint(), 10)
	case v.CanFloat():
		return strconv.FormatFloat(v.Float(), 'g', -1, v.Type().Bits())
	}
	return v.Kind().String()
}

func (p *printer) formatReference(v reflect.Value) string {
	isCycle := v.Kind() == reflect.Pointer && slices.ContainsFunc(p.path, func(outer reflect.Value) bool {
		return outer.Kind() == reflect.Pointer && outer.Equal(v)
	})
	switch {
	case v.IsNil():
		return "nil"
	case isCycle || len(p.path) >= maxDepth:
		return "..."
	}
	p.path = append(p.path, v)
	defer func() { p.path = p.path[:len(p.path)-1] }()

	switch v.Kind() {
	case reflect.Pointer:
		p.hasPointers = true
		return p.format(v.Elem())
	case reflect.Interface:
		t := v.Elem().Type()
		if p.types != nil {
			p.types[nameOf(t)] = t
		}
		return word(nameOf(t)) + "(" + p.format(settable(v.Elem())) + ")"
	case reflect.Map:
		var entries []string
		for entry := v.MapRange(); entry.Next(); {
			entries = append(entries, p.format(settable(entry.Key()))+":"+p.format(settable(entry.Value())))
		}
		slices.Sort(entries)
		return "{" + strings.Join(entries, " ") + "}"
	}

	if isBytes(v.Type()) {
		return word(string(v.Bytes()))
	}
	return p.formatList(v)
}

func (p *printer) formatList(v reflect.Value) string {
	var elements []string
	for i := range v.Len() {
		elements = append(elements, p.format(v.Index(i)))
	}
	return "[" + strings.Join(elements, " ") + "]"
}

func (p *printer) formatStruct(v reflect.Value) string {
	var fields []string
	for i := range v.NumField() {
		if f := field(v, i); !f.IsZero() {
			fields = append(fields, fmt.Sprintf("%s:%s", v.Type().Field(i).Name, p.format(f)))
		}
	}
	return "{" + strings.Join(fields, " ") + "}"
}

func isBytes(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8
}

// nameOf returns the name of a type without its package, so that a case survives a move of the type.
func nameOf(t reflect.Type) string {
	switch {
	case t.Name() != "":
		return t.Name()
	case t.Kind() == reflect.Pointer:
		return "*" + nameOf(t.Elem())
	}
	return t.String()
}

// word returns text as one token. It has quotes if a parser, also that of a schedule, could take it for anything else.
func word(text string) string {
	needsQuotes := strings.ContainsFunc(text, func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("._-+/*=", r)
	})
	if needsQuotes || text == "" || text == "nil" {
		return strconv.Quote(text)
	}
	return text
}

// HasPointers reports whether value contains a pointer, for which package fmt might print an address.
func HasPointers(value any) bool {
	var p printer
	p.format(reflect.ValueOf(&value).Elem())
	return p.hasPointers
}
