// Package contents hashes, compares and prints the values of a user's model together with all that they point to.
package contents

import (
	"fmt"
	"reflect"

	"schism/sim"
)

// A value may have cycles. So Digest follows at most maxDepth references in a row, and reads about maxValues values.
const (
	maxDepth  = 64
	maxValues = 1 << 14
)

// Digest returns a hash of v, including its unexported fields, and the number of values that it has read. Neither
// depends on an address or on the order of a map. Functions and channels are ignored.
func Digest(v any) (sum sim.Digest, cost int) { return digest(reflect.ValueOf(v), maxDepth, maxValues) }

func digest(v reflect.Value, depth, allowance int) (sum sim.Digest, cost int) {
	if depth == 0 || allowance <= 0 {
		return 0, 1
	}

	sum = sum.Mix(uint64(v.Kind()))
	cost = 1
	add := func(element reflect.Value) {
		d, n := digest(element, depth-1, allowance-cost)
		sum = sum.Mix(uint64(d))
		cost += n
	}

	switch kind := v.Kind(); {
	case v.CanInt():
		sum = sum.Mix(uint64(v.Int()))
	case v.CanUint():
		sum = sum.Mix(v.Uint())
	case v.CanFloat(), v.CanComplex():
		sum = sum.MixString(fmt.Sprintf("%#v", v))
	case kind == reflect.Bool && v.Bool():
		sum = sum.Mix(1)
	case kind == reflect.String:
		sum = sum.MixString(v.String())
	case kind == reflect.Pointer, kind == reflect.Interface:
		add(v.Elem())
	case kind == reflect.Struct:
		for i := range v.NumField() {
			add(v.Field(i))
		}
	case kind == reflect.Slice, kind == reflect.Array:
		for i := 0; i < v.Len() && cost < allowance; i++ {
			add(v.Index(i))
		}
	case kind == reflect.Map:
		// order: each entry has the same allowance, and their hashes are added.
		for entry := v.MapRange(); entry.Next(); {
			key, n := digest(entry.Key(), depth-1, allowance/v.Len()/2)
			value, m := digest(entry.Value(), depth-1, allowance/v.Len()/2)
			sum += key.Mix(1).Mix(uint64(value))
			cost += n + m
		}
	}
	return sum, cost
}

// IsFlat reports whether a copy of a value of type t shares no memory with it that can change. A nil t is flat.
func IsFlat(t reflect.Type) bool {
	if t == nil {
		return true
	}

	switch t.Kind() {
	case reflect.Pointer, reflect.Interface, reflect.Slice, reflect.Map:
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

// Clip returns v without spare capacity if it is a slice, so that two appends to it do not overwrite each other.
func Clip(v any) any {
	if s := reflect.ValueOf(v); s.Kind() == reflect.Slice && s.Cap() > s.Len() {
		return s.Slice3(0, s.Len(), s.Len()).Interface()
	}
	return v
}

// Equal is == for values that it can compare, and [reflect.DeepEqual] for others.
func Equal(a, b any) bool {
	if a == nil || reflect.ValueOf(a).Comparable() {
		return a == b
	}
	return reflect.DeepEqual(a, b)
}
