package smalljson

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// Unmarshal reads JSON into the zero value to which pointer points. It supports booleans, integers, strings, structs,
// pointers and slices, and calls none of their methods. It skips null, and members that have no field.
//
// Unlike encoding/json, it refuses an object with a repeated name, which JSON.stringify never writes.
func Unmarshal(text []byte, pointer any) error {
	// JavaScript can write half a surrogate pair, which is invalid UTF-8.
	d := jsontext.NewDecoder(bytes.NewReader(text), jsontext.AllowInvalidUTF8(true))
	if err := decode(d, reflect.ValueOf(pointer).Elem(), false); err != nil {
		return err
	}
	if _, err := d.ReadToken(); err != io.EOF {
		return errors.New("more text follows the JSON value")
	}
	return nil
}

// decode reads the next value into v. isQuoted is set if a number stands in a string.
func decode(d *jsontext.Decoder, v reflect.Value, isQuoted bool) error {
	if v.Kind() == reflect.Pointer && d.PeekKind() != 'n' {
		v.Set(reflect.New(v.Type().Elem()))
		return decode(d, v.Elem(), isQuoted)
	}
	token, err := d.ReadToken()
	if err != nil {
		return err
	}
	kind := token.Kind()
	isNumber := kind == '0' && !isQuoted || kind == '"' && isQuoted

	switch {
	case kind == 'n':
		return nil
	case kind == '{' && v.Kind() == reflect.Struct:
		return decodeMembers(d, v)
	case kind == '[' && v.Kind() == reflect.Slice:
		return decodeElements(d, v)
	case kind == '"' && v.Kind() == reflect.String:
		v.SetString(token.String())
		return nil
	case (kind == 't' || kind == 'f') && v.Kind() == reflect.Bool:
		v.SetBool(token.Bool())
		return nil
	case isNumber && setInteger(v, token.String()):
		return nil
	}
	return fmt.Errorf("want a value of the kind %v at %q in the JSON", v.Kind(), d.StackPointer())
}

// setInteger stores a decimal number in v, and reports whether v is an integer that can hold it.
func setInteger(v reflect.Value, text string) bool {
	switch {
	case v.CanInt():
		n, err := strconv.ParseInt(text, 10, v.Type().Bits())
		v.SetInt(n)
		return err == nil
	case v.CanUint():
		n, err := strconv.ParseUint(text, 10, v.Type().Bits())
		v.SetUint(n)
		return err == nil
	}
	return false
}

// decodeElements reads the rest of an array into a slice.
func decodeElements(d *jsontext.Decoder, v reflect.Value) error {
	v.Set(reflect.MakeSlice(v.Type(), 0, 0))
	for i := 0; d.PeekKind() != ']'; i++ {
		v.Grow(1)
		v.SetLen(i + 1)
		if err := decode(d, v.Index(i), false); err != nil {
			return err
		}
	}
	_, err := d.ReadToken()
	return err
}

// decodeMembers reads the rest of an object into a struct. As in encoding/json, the case of a name does not matter.
func decodeMembers(d *jsontext.Decoder, v reflect.Value) error {
	fields, err := fieldsOf(v.Type())
	if err != nil {
		return err
	}
	for {
		token, err := d.ReadToken()
		if err != nil || token.Kind() == '}' {
			return err
		}

		name := token.String()
		if i := slices.IndexFunc(fields, func(f field) bool { return strings.EqualFold(f.name, name) }); i >= 0 {
			err = decode(d, v.FieldByIndex(fields[i].index), fields[i].option == "string")
		} else {
			err = d.SkipValue()
		}
		if err != nil {
			return err
		}
	}
}
