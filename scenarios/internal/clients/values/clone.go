// Package values copies, prints and parses Go values of a user's types, including their unexported fields. It does for
// operations and replies what the encoding of a real network would do, so that the user need not write one.
package values

import (
	"reflect"
	"time"
)

var (
	errorType = reflect.TypeFor[error]()
	timeType  = reflect.TypeFor[time.Time]()
)

// IsFlat reports whether an assignment copies the whole of each value of the type t.
func IsFlat(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Interface:
		return false
	case reflect.Array:
		return IsFlat(t.Elem())
	case reflect.Struct:
		for i := range t.NumField() {
			if !IsFlat(t.Field(i).Type) {
				return false
			}
		}
	}
	return true
}

// ClonerOf returns a function that copies values of the type t as [Clone] does. It is faster if t is flat.
func ClonerOf(t reflect.Type) func(any) any {
	if IsFlat(t) {
		return func(value any) any { return value }
	}
	return Clone
}

// IsSameVariable reports whether a and b are one map, or pointers to one variable that can change.
func IsSameVariable(a, b any) bool {
	x, y := reflect.ValueOf(a), reflect.ValueOf(b)
	canChange := x.Kind() == reflect.Map || x.Kind() == reflect.Pointer && x.Type().Elem().Size() > 0
	return canChange && x.Kind() == y.Kind() && !x.IsNil() && x.UnsafePointer() == y.UnsafePointer()
}

// Clone returns a deep copy of value. Errors and times are not copied, since callers compare them with ==.
func Clone(value any) any {
	cloner{}.detach(reflect.ValueOf(&value).Elem())
	return value
}

// cloner maps the pointers that it has copied to their copies, so that it ends on a cyclic value.
type cloner map[any]reflect.Value

// detach replaces everything that v refers to by a copy. v must be settable.
func (c cloner) detach(v reflect.Value) {
	t := v.Type()
	if v.IsZero() || t == timeType || t.Kind() == reflect.Pointer && t.Implements(errorType) {
		return
	}

	switch v.Kind() {
	case reflect.Interface:
		v.Set(c.copyOf(v.Elem()))
	case reflect.Pointer:
		copied, isKnown := c[v.Interface()]
		if !isKnown {
			copied = settable(v.Elem()).Addr()
			c[v.Interface()] = copied
			c.detach(copied.Elem())
		}
		v.Set(copied)
	case reflect.Map:
		copied := reflect.MakeMapWithSize(t, v.Len())
		for entry := v.MapRange(); entry.Next(); {
			copied.SetMapIndex(entry.Key(), c.copyOf(entry.Value()))
		}
		v.Set(copied)
	case reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(t, 0, v.Len()), v))
		c.detachElements(v)
	case reflect.Array:
		c.detachElements(v)
	case reflect.Struct:
		for i := range v.NumField() {
			c.detach(field(v, i))
		}
	}
}

func (c cloner) detachElements(v reflect.Value) {
	if IsFlat(v.Type().Elem()) {
		return
	}
	for i := range v.Len() {
		c.detach(v.Index(i))
	}
}

func (c cloner) copyOf(v reflect.Value) reflect.Value {
	copied := settable(v)
	c.detach(copied)
	return copied
}

// settable returns a new variable with the value v.
func settable(v reflect.Value) reflect.Value {
	variable := reflect.New(v.Type()).Elem()
	variable.Set(v)
	return variable
}

// field returns a field of the settable struct v. The result is settable even if the field is not exported.
func field(v reflect.Value, i int) reflect.Value {
	f := v.Field(i)
	if f.CanSet() {
		return f
	}
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem()
}
