package simtest

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"schism/sim"
)

// diffEffects compares effects in depth. A nil slice equals an empty one. Each value equals itself, which in Go does
// not hold for a function or a NaN.
func diffEffects(a, b []sim.Effect) string {
	if reflect.DeepEqual(a, b) || len(a)+len(b) == 0 {
		return ""
	}
	everything := cmp.Exporter(func(reflect.Type) bool { return true })
	return cmp.Diff(a, b, everything, cmpopts.EquateEmpty(), cmp.FilterValues(areAlike, cmp.Ignore()),
		cmp.FilterValues(haveNaNKeys, cmp.Transformer("entries", entriesOf)))
}

// areAlike reports whether a and b are functions with the same code, or numbers that are equal except for their NaNs.
// The variables of a closure are out of reach.
func areAlike(a, b any) bool {
	x, y := reflect.ValueOf(a), reflect.ValueOf(b)
	isSame := func(f, g float64) bool { return f == g || math.IsNaN(f) && math.IsNaN(g) }
	switch {
	case a == nil || b == nil || x.Type() != y.Type():
		return false
	case x.CanFloat():
		return isSame(x.Float(), y.Float())
	case x.CanComplex():
		return isSame(real(x.Complex()), real(y.Complex())) && isSame(imag(x.Complex()), imag(y.Complex()))
	}
	return x.Kind() == reflect.Func && x.Pointer() == y.Pointer()
}

// haveNaNKeys reports whether a and b are maps of one type, with a key that no lookup finds. Package cmp would panic.
func haveNaNKeys(a, b any) bool {
	x, y := reflect.ValueOf(a), reflect.ValueOf(b)
	if x.Kind() != reflect.Map || y.Kind() != reflect.Map || x.Type() != y.Type() {
		return false
	}
	keys := append(x.MapKeys(), y.MapKeys()...) // order: any such key decides
	return slices.ContainsFunc(keys, func(k reflect.Value) bool { return !k.Equal(k) })
}

// entriesOf returns the keys of a map with their values, sorted by their text.
func entriesOf(m any) (entries [][2]any) {
	for key, value := range reflect.ValueOf(m).Seq2() { // order: sorted below
		entries = append(entries, [2]any{key.Interface(), value.Interface()})
	}
	slices.SortFunc(entries, func(a, b [2]any) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	return entries
}
