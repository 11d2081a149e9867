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
	"runtime"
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
	var parts []reflect.Value
	w := walker{text: sum, opaque: func(part reflect.Value) { parts = append(parts, part) }}
	for _, v := range values {
		w.walk(reflect.ValueOf(v))
	}

	// Most systems have a function of the user's, and no declaration could make them plain.
	undeclared := slices.DeleteFunc(slices.Clone(parts), isDeclared)
	if slices.ContainsFunc(undeclared, isForeign) {
		return Key{}, false
	}
	if len(undeclared) > 0 {
		declareLate()
	}

	for _, part := range parts {
		name, isOwn := origins.Load(part)
		if !isOwn {
			return Key{}, false
		}
		fmt.Fprint(sum, name)
	}
	return Key(sum.Sum(nil)), true
}

// Late takes a function that calls [Made], and runs it once a key depends on it. So a process that needs no such key
// does not pay for it. Call Late once, while packages are initialized. Its calls must have no functions as inputs.
func Late(declare func()) { declareLate = sync.OnceFunc(declare) }

var declareLate = func() {}

func isDeclared(part reflect.Value) bool {
	_, ok := origins.Load(part)
	return ok
}

// isForeign reports whether a part is a function whose code is not schism's. The examples and the external test
// packages are users of schism too.
func isForeign(part reflect.Value) bool {
	if part.Kind() != reflect.Func {
		return false
	}
	name := runtime.FuncForPC(part.Pointer()).Name()
	isUsers := strings.Contains(name, "/examples/") || strings.Contains(name, "_test.")
	return isUsers || !strings.HasPrefix(name, "schism/")
}

// Made declares that schism has made result from the inputs alone. It has no effect unless these are plain data.
func Made(result any, inputs []any) {
	key, isPlain := KeyOf(inputs)
	if !isPlain {
		return
	}

	count := 0
	w := walker{opaque: func(part reflect.Value) {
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
	// text is nil if only the opaque parts matter.
	text   io.Writer
	opaque func(reflect.Value)
}

func (w walker) printf(format string, values ...any) {
	if w.text != nil {
		fmt.Fprintf(w.text, format, values...)
	}
}

func (w walker) walk(v reflect.Value) {
	if !v.IsValid() || v.IsZero() {
		w.printf("0;")
		return
	}

	w.printf("%v{", v.Type())
	defer w.printf("}")
	switch kind := v.Kind(); {
	case isOpaque(v.Type()):
		w.opaque(reflect.ValueOf(v.Interface()))
	case kind == reflect.Pointer || kind == reflect.Interface:
		w.printf("%v", v.Elem().Type())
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
		w.printf("%#v", v)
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
	for i := range copied.NumField() { // Fields would also describe each, which takes longer than the walk
		field := copied.Field(i)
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
