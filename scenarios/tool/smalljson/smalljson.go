// Package smalljson converts between JSON and plain Go values, in the engine of the teaching page. Every student
// downloads that engine, and encoding/json would add about 200 KB to it, after compression.
//
// The values and texts mean the same as in encoding/json, but fewer types are supported. Any other type or option is an
// error. Of the options in the tag of a field, omitempty is supported, and string for a uint64.
//
// This package serves schism's other packages, and is not stable API.
package smalljson

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"
)

// field is a field of a struct, or of a struct that it embeds, as a member of a JSON object.
type field struct {
	name  string
	index []int // for reflect.Value.FieldByIndex
	// option is "", "omitempty" or "string".
	option string
}

// fieldsOf returns the members of the JSON object for a struct type.
func fieldsOf(t reflect.Type) ([]field, error) {
	var fields []field
	for i := range t.NumField() {
		f := t.Field(i)
		tag := f.Tag.Get("json")
		name, option, _ := strings.Cut(tag, ",")
		isQuotedNumber := option == "string" && f.Type.Kind() == reflect.Uint64

		switch {
		case tag == "-" || !f.IsExported() && !f.Anonymous:
		case f.Anonymous && name == "" && f.Type.Kind() == reflect.Struct:
			embedded, err := fieldsOf(f.Type)
			if err != nil {
				return nil, err
			}
			for _, e := range embedded {
				fields = append(fields, field{e.name, append([]int{i}, e.index...), e.option})
			}
		case f.Anonymous && name == "", option != "" && option != "omitempty" && !isQuotedNumber:
			return nil, fmt.Errorf("smalljson does not support the field %s of %v", f.Name, t)
		default:
			fields = append(fields, field{cmp.Or(name, f.Name), []int{i}, option})
		}
	}

	// For such fields, encoding/json has rules of precedence.
	seen := map[string]bool{}
	for _, f := range fields {
		if seen[f.name] {
			return nil, fmt.Errorf("smalljson does not support two fields with the name %s in %v", f.name, t)
		}
		seen[f.name] = true
	}
	return fields, nil
}

// unsupported returns the error for a type that this package cannot convert.
func unsupported(t reflect.Type) error {
	return fmt.Errorf("smalljson does not support the type %v", t)
}
