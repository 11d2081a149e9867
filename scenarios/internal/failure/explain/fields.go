package explain

import (
	"cmp"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"schism/sim"
	"schism/sim/printable"
)

// field is a text, a number or a flag in the memory of a machine.
type field struct {
	// path is the Go expression that selects the field, without the receiver: `cells["x"].Value`.
	path string
	text string
}

// fieldText returns the text of a field for a report. It is shortened, and quoted unless it is a single word. Of binary
// data, it returns only the size.
func fieldText(text string) string {
	isBinary := func(c rune) bool { return c == utf8.RuneError || unicode.IsControl(c) && !unicode.IsSpace(c) }
	if strings.ContainsFunc(text, isBinary) {
		return "<" + printable.Count(len(text), "byte") + ">"
	}

	const maxLength = 16
	text = Shortened(text, maxLength)
	if strings.ContainsFunc(text, notInNodeName) {
		return strconv.Quote(text)
	}
	return text
}

// maxFields is the size of the largest machine whose memory is read, and maxFieldDepth the nesting that is followed.
const maxFields, maxFieldDepth = 4000, 12

// fieldsOf returns the fields of m that do not have their zero values, in the order of their declarations and keys. It
// returns false if m is too large.
//
// The result may lack parts of the state, so a report may state the content of a field, but never that no field holds
// a value.
func fieldsOf(m sim.Machine) ([]field, bool) {
	w := &fieldWalker{}
	w.walk("", reflect.ValueOf(m))
	return w.fields, w.visited <= maxFields
}

// fieldWalker collects the fields of one machine.
type fieldWalker struct {
	fields  []field
	visited int
	// open lists the types of the values that enclose the current one. A type is not entered twice, which ends all
	// cycles, such as the pointer from a part of a server back to that server.
	open []reflect.Type
}

// walk adds the fields of v, which has the given path.
func (w *fieldWalker) walk(path string, v reflect.Value) {
	w.visited++
	if !v.IsValid() || w.visited > maxFields || len(w.open) > maxFieldDepth || slices.Contains(w.open, v.Type()) {
		return
	}
	if text, isLeaf := leafText(v); isLeaf {
		if text != "" && !v.IsZero() {
			w.fields = append(w.fields, field{strings.TrimPrefix(path, "."), text})
		}
		return
	}
	if v.Kind() == reflect.Interface {
		w.walk(path, v.Elem())
		return
	}
	if !isOwnState(v.Type()) {
		return
	}
	w.open = append(w.open, v.Type())
	w.walkParts(path, v)
	w.open = w.open[:len(w.open)-1]
}

// walkParts walks the values to which v refers, or of which it consists.
func (w *fieldWalker) walkParts(path string, v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		w.walk(path, v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			switch f := v.Type().Field(i); {
			case isPrivateToSchism(f):
			case f.Anonymous && f.Type.Kind() != reflect.Map:
				w.walk(path, v.Field(i))
			default:
				w.walk(path+"."+f.Name, v.Field(i))
			}
		}
	case reflect.Slice, reflect.Array:
		for i := 0; i < v.Len() && w.visited <= maxFields; i++ {
			w.walk(path+"["+strconv.Itoa(i)+"]", v.Index(i))
		}
	case reflect.Map:
		w.walkMap(path, v)
	}
}

// walkMap walks the entries of a map in the order of their keys. An element of a set becomes a field too.
func (w *fieldWalker) walkMap(path string, v reflect.Value) {
	if v.Len() > maxFields {
		w.visited += v.Len()
		return
	}
	type entry struct {
		key   string
		value reflect.Value
	}
	var entries []entry
	for k, value := range v.Seq2() { // order: sorted below
		key, known := keyText(k)
		if !known {
			return
		}
		entries = append(entries, entry{key, value})
	}
	slices.SortFunc(entries, func(a, b entry) int { return cmp.Compare(a.key, b.key) })
	for _, e := range entries {
		if e.value.Type().Size() == 0 {
			w.walk(path+"["+e.key+"]", reflect.ValueOf(true))
		} else {
			w.walk(path+"["+e.key+"]", e.value)
		}
	}
}

// keyText returns the key of a map as Go would write it. It returns false for a key without a stable text.
func keyText(k reflect.Value) (string, bool) {
	switch k.Kind() {
	case reflect.String:
		return strconv.Quote(k.String()), true
	case reflect.Struct:
		var parts []string
		for i := range k.NumField() {
			part, known := keyText(k.Field(i))
			if !known {
				return "", false
			}
			parts = append(parts, part)
		}
		return "{" + strings.Join(parts, " ") + "}", true
	}
	return leafText(k)
}

// leafText returns the text of a string, of bytes, of an integer or of a flag. It returns false for other values.
func leafText(v reflect.Value) (string, bool) {
	switch {
	case v.Type() == reflect.TypeFor[sim.NodeID]():
		return sim.NodeID(v.Uint()).String(), true
	case v.Kind() == reflect.String:
		return v.String(), true
	case v.Kind() == reflect.Bool:
		return strconv.FormatBool(v.Bool()), true
	case v.CanInt():
		return strconv.FormatInt(v.Int(), 10), true
	case v.CanUint() && v.Kind() != reflect.Uintptr:
		return strconv.FormatUint(v.Uint(), 10), true
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		return string(v.Bytes()), true
	}
	return "", false
}

// foreignPackages holds the packages whose structs are tools of a machine, and no part of its state.
var foreignPackages = []string{"schism/sim", "schism/scenarios/harness", "math/rand", "math/rand/v2", "time", "sync",
	"sync/atomic"}

// libraries holds the folders of the packages from which users build machines.
var libraries = []string{"schism/sim/", "schism/raft/", "schism/zab/", "schism/checker/",
	"schism/scenarios/replicated/"}

// isPrivateToSchism reports whether f is an unexported field of such a package, as the buffer of a write-ahead log is.
// A user can neither look it up, nor make it last.
func isPrivateToSchism(f reflect.StructField) bool {
	return slices.ContainsFunc(libraries, func(folder string) bool { return strings.HasPrefix(f.PkgPath+"/", folder) })
}

// isOwnState reports whether values of the type t can be part of a machine's own state. A message that the machine
// keeps, such as a pending request, is only passing through. A machine needs no lock, so a struct with one is probably
// shared with other runs, which may be changing it.
func isOwnState(t reflect.Type) bool {
	if t.Implements(reflect.TypeFor[sim.Message]()) && !t.Implements(reflect.TypeFor[sim.Machine]()) {
		return false
	}
	if t.Kind() != reflect.Struct {
		return true
	}
	for f := range t.Fields() {
		lock := f.Type
		if lock.Kind() == reflect.Pointer {
			lock = lock.Elem()
		}
		if lock.PkgPath() == "sync" {
			return false
		}
	}
	return !slices.Contains(foreignPackages, t.PkgPath())
}
