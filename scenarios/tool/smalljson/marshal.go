package smalljson

import (
	"encoding"
	"encoding/json/jsontext"
	"math"
	"reflect"
	"strconv"
)

// Marshal returns v as JSON. It supports booleans, numbers, strings, structs, pointers, interfaces, arrays, slices of
// all but bytes, and the method MarshalText on a value. v must not contain a cycle.
//
// Unlike encoding/json, it does not escape <, so its result must not be put into HTML.
func Marshal(v any) ([]byte, error) {
	e := encoder{fields: map[reflect.Type][]field{}}
	e.value(reflect.ValueOf(v))
	if e.err != nil {
		return nil, e.err
	}
	return e.text, nil
}

// encoder collects the text of a value. The text is useless once err is set.
type encoder struct {
	text []byte
	err  error
	// fields caches the results of fieldsOf, since a film has thousands of structs of a few types.
	fields map[reflect.Type][]field
}

func (e *encoder) value(v reflect.Value) {
	kind := v.Kind()
	isReference := kind == reflect.Pointer || kind == reflect.Interface
	canBeNil := isReference || kind == reflect.Slice

	switch {
	case e.err != nil:
	case !v.IsValid() || canBeNil && v.IsNil():
		e.write("null")
	case isReference:
		e.value(v.Elem())
	case v.Type().NumMethod() > 0 && e.custom(v):
	case kind == reflect.Bool:
		e.text = strconv.AppendBool(e.text, v.Bool())
	case v.CanInt():
		e.text = strconv.AppendInt(e.text, v.Int(), 10)
	case v.CanUint():
		e.text = strconv.AppendUint(e.text, v.Uint(), 10)
	case v.CanFloat() && math.Abs(v.Float()) <= math.MaxFloat64: // JSON has neither infinity nor NaN
		e.text = strconv.AppendFloat(e.text, v.Float(), 'f', -1, v.Type().Bits())
	case kind == reflect.String:
		e.quote(v.String())
	case kind == reflect.Array, kind == reflect.Slice && v.Type().Elem().Kind() != reflect.Uint8:
		e.list(v)
	case kind == reflect.Struct:
		e.object(v)
	default:
		e.err = unsupported(v.Type())
	}
}

// custom handles a value whose methods define its form, and reports whether v is one.
func (e *encoder) custom(v reflect.Value) bool {
	switch m := v.Interface().(type) {
	case interface{ MarshalJSON() ([]byte, error) }:
		e.err = unsupported(v.Type())
	case encoding.TextMarshaler:
		var text []byte
		text, e.err = m.MarshalText()
		e.quote(string(text))
	default:
		return false
	}
	return true
}

func (e *encoder) list(v reflect.Value) {
	e.write("[")
	for i := range v.Len() {
		e.value(v.Index(i))
		e.write(",")
	}
	e.close("]")
}

func (e *encoder) object(v reflect.Value) {
	fields, isCached := e.fields[v.Type()]
	if !isCached {
		fields, e.err = fieldsOf(v.Type())
		e.fields[v.Type()] = fields
	}

	e.write("{")
	for _, f := range fields {
		member := v.FieldByIndex(f.index)
		if f.option == "string" {
			member = reflect.ValueOf(strconv.FormatUint(member.Uint(), 10))
		}
		if f.option != "omitempty" || !isEmpty(member) {
			e.member(f.name, member)
		}
	}
	e.close("}")
}

func (e *encoder) member(name string, v reflect.Value) {
	e.quote(name)
	e.write(":")
	e.value(v)
	e.write(",")
}

func (e *encoder) quote(s string) {
	e.text, _ = jsontext.AppendQuote(e.text, s) // the error reports invalid UTF-8, which has become U+FFFD
}

func (e *encoder) write(s string) {
	e.text = append(e.text, s...)
}

// close ends an array or an object. The bracket replaces the comma that follows the last element.
func (e *encoder) close(bracket string) {
	if last := len(e.text) - 1; e.text[last] == ',' {
		e.text = e.text[:last]
	}
	e.write(bracket)
}

// isEmpty reports whether omitempty leaves v out.
func isEmpty(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Array, reflect.Slice:
		return v.Len() == 0
	case reflect.Struct:
		return false
	}
	return v.IsZero()
}
