// Package fields lists the fields of a test's operations, so that a saved case can notice a new one.
//
// A case stores each operation as text, and a parser leaves a missing field at zero. If the operation {Amount:2} later
// gains a field Add, the stored one may do nothing at all, and its case would pass with any bug.
package fields

import (
	"reflect"
	"slices"
	"strings"
	"time"
)

// root begins the paths of the operation's own fields.
const root = "op"

// Of returns the paths of the structs and fields in an operation of the type t, such as "op", "op.Range" and
// "op.Range.End". held lists the types that its interfaces hold, whose paths begin with their own names.
func Of(t reflect.Type, held ...reflect.Type) []string {
	paths := pathsIn(t, root, nil)
	for _, h := range held {
		name := strings.Join(strings.Fields(h.String()), "")
		paths = append(paths, pathsIn(h, name[strings.LastIndex(name, ".")+1:], nil)...)
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// pathsIn is Of for the part with the given path. outer lists the types that contain it, since a type may contain
// itself.
func pathsIn(t reflect.Type, path string, outer []reflect.Type) (paths []string) {
	if slices.Contains(outer, t) || !isOfUser(t) {
		return nil
	}
	outer = append(slices.Clip(outer), t)

	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array:
		return pathsIn(t.Elem(), path, outer)
	case reflect.Map:
		return append(pathsIn(t.Key(), path, outer), pathsIn(t.Elem(), path, outer)...)
	case reflect.Struct:
		paths = []string{path}
		for field := range t.Fields() {
			inner := path + "." + field.Name
			paths = append(append(paths, inner), pathsIn(field.Type, inner, outer)...)
		}
	}
	return paths
}

// isOfUser reports whether a new field of t would be an edit of the test. An upgrade of schism or of Go is none.
func isOfUser(t reflect.Type) bool {
	isOwn := strings.HasPrefix(t.PkgPath(), "schism/") && !strings.HasSuffix(t.PkgPath(), "_test")
	return !isOwn && t != reflect.TypeFor[time.Time]()
}

// Gained returns the paths of the fields that have been added to a struct of an earlier result of [Of]. A new type of
// operation is no such field, since it leaves the meaning of the stored ones as it is.
func Gained(saved, now []string) (paths []string) {
	for _, path := range now {
		dot := strings.LastIndex(path, ".")
		if dot >= 0 && slices.Contains(saved, path[:dot]) && !slices.Contains(saved, path) {
			paths = append(paths, path)
		}
	}
	return paths
}

// Name returns the name of the field with the given path.
func Name(path string) string { return path[strings.LastIndex(path, ".")+1:] }

// IsNamed reports whether the text of stored operations gives a value to the field with the given path, as in
// "{Amount:0}", and as often as to any other field of its struct. all is a result of [Of]. If it has another field of
// that name, the text may mean that one, and the result is false.
func IsNamed(path string, all []string, text string) bool {
	values := func(field string) int {
		name := Name(field)
		isNamesake := func(other string) bool { return other != field && strings.HasSuffix(other, "."+name) }
		if slices.ContainsFunc(all, isNamesake) {
			return 0
		}
		return strings.Count(text, "{"+name+":") + strings.Count(text, " "+name+":")
	}

	own := values(path)
	prefix := strings.TrimSuffix(path, Name(path))
	isMoreFrequent := func(other string) bool { return other == prefix+Name(other) && values(other) > own }
	return own > 0 && !slices.ContainsFunc(all, isMoreFrequent)
}
