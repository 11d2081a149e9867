package contents

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// maxTextDepth ends the text of a value with cycles.
const maxTextDepth = 10

// Text is like [fmt.Sprint], but prints the target of each pointer in place of its address.
func Text(v any) string { return text(reflect.ValueOf(v), maxTextDepth) }

func text(v reflect.Value, depth int) string {
	switch {
	case !v.IsValid():
		return "<nil>"
	case depth == 0:
		return "…"
	case v.CanInterface():
		switch v.Interface().(type) {
		case fmt.Stringer, error:
			return fmt.Sprint(v)
		}
	}

	var parts []string
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return text(v.Elem(), depth-1)
	case reflect.Func, reflect.Chan:
		return v.Kind().String()
	case reflect.Struct:
		for i := range v.NumField() {
			parts = append(parts, text(v.Field(i), depth-1))
		}
		return "{" + strings.Join(parts, " ") + "}"
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			parts = append(parts, text(v.Index(i), depth-1))
		}
		return fmt.Sprint(parts)
	case reflect.Map:
		// order: the entries are sorted.
		for entry := v.MapRange(); entry.Next(); {
			parts = append(parts, text(entry.Key(), depth-1)+":"+text(entry.Value(), depth-1))
		}
		slices.Sort(parts)
		return "map" + fmt.Sprint(parts)
	}
	return fmt.Sprint(v)
}
