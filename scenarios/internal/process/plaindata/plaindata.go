// Package plaindata decides whether two systems are certain to behave alike, so that two tests can share the result of
// a case.
//
// Equal plain data behaves alike. A function need not, even if it is the same one, since it may read a variable that a
// test has changed. So a function counts only if schism has made it from plain data, and has declared that by [Made].
package plaindata

import (
	"crypto/sha256"
	"fmt"
	"go/token"
	"io"
	"reflect"
	"slices"
	"strings"
	"sync"
)

// Key identifies plain data. Values with equal keys behave alike.
type Key [sha256.Size]byte

// KeyOf returns the key of the given values. It returns false if they have a function, or a value with methods, that
// schism has not made from plain data.
func KeyOf(values []any) (Key, bool) {
	sum := sha256.New()
	isPlain := true
	w := walker{text: sum, opaque: func(part reflect.Value) {
		name, isOwn := origins.Load(part)
		isPlain = isPlain && isOwn
		fmt.Fprint(sum, name)
	}}

	for _, v := range values {
		w.walk(reflect.ValueOf(v))
	}
	return Key(sum.Sum(nil)), isPlain
}

// Made declares that schism has made result from the inputs alone. It has no effect unless these are plain data.
func Made(result any, inputs []any) {
	key, isPlain := KeyOf(inputs)
	if !isPlain {
		return
	}

	count := 0
	w := walker{text: io.Discard, opaque: func(part reflect.Value) {
		count++
		origins.LoadOrStore(part, origin{key, count}) // a part that the inputs had keeps its origin
	}}
	w.walk(reflect.ValueOf(result))
}

// origins maps each opaque part that [Made] has seen to its origin. A reflect.Value holds the address of its closure,
// so the map also keeps a later function from getting that address.
var origins sync.Map

// origin identifies an opaque part by the inputs of its maker, and its position in the result.
type origin struct {
	inputs   Key
	position int
}

// walker writes the plain parts of a value to text, and calls opaque for each other part.
type walker struct {
	text   io.Writer
	opaque func(reflect.Value)
}

func (w walker) walk(v reflect.Value) {
	if !v.IsValid() || v.IsZero() {
		fmt.Fprint(w.text, "0;")
		return
	}

	fmt.Fprintf(w.text, "%v{", v.Type())
	defer fmt.Fprint(w.text, "}")
	switch kind := v.Kind(); {
	case isOpaque(v.Type()):
		w.opaque(reflect.ValueOf(v.Interface()))
	case kind == reflect.Pointer || kind == reflect.Interface:
		fmt.Fprint(w.text, v.Elem().Type())
		w.walk(v.Elem())
	case kind == reflect.Slice || kind == reflect.Array:
		for _, element := range v.Seq2() {
			w.walk(element)
		}
	case kind == reflect.Map:
		w.walkMap(v)
	case kind == reflect.Struct:
		w.walkStruct(v)
	default:
		fmt.Fprintf(w.text, "%#v", v)
	}
}

func (w walker) walkMap(v reflect.Value) {
	byText := func(a, b reflect.Value) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) }
	for _, key := range slices.SortedFunc(v.Seq(), byText) {
		w.walk(key)
		w.walk(v.MapIndex(key))
	}
}

// walkStruct reads the fields through their addresses in a copy, which lets it read the unexported ones.
func (w walker) walkStruct(v reflect.Value) {
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	for _, field := range copied.Fields() {
		w.walk(reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem())
	}
}

// isOpaque reports whether the contents of a value of the type t do not show its behaviour.
func isOpaque(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Func, reflect.Chan, reflect.UnsafePointer:
		return true
	case reflect.Interface: // only its own package can implement an unexported method
		return !slices.ContainsFunc(slices.Collect(t.Methods()), func(m reflect.Method) bool { return !m.IsExported() })
	case reflect.Pointer: // schism's private values may hold caches and locks, and users cannot change them
		return !token.IsExported(t.Elem().Name()) || strings.Contains(t.Elem().PkgPath(), "/internal/")
	}
	return false
}
