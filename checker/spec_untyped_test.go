package checker

import (
	"math"
	"reflect"
	"strings"
	"testing"

	"schism/sim"
)

// inTurn returns a history in which one client calls the operations one after another. They alternate between an input
// and its output.
func inTurn(values ...any) (ops []sim.Op) {
	for i := 0; i < len(values); i += 2 {
		seq := uint64(i + 1)
		ops = append(ops, sim.Op{Client: sim.Client(1), Input: values[i], Output: values[i+1], Outcome: sim.OK,
			Call: sim.Time(seq), Return: sim.Time(seq + 1), CallSeq: seq, ReturnSeq: seq + 1})
	}
	return ops
}

// swapping returns a register whose only operation writes a value and returns the previous one.
func swapping[T any](isSame func(a, b T) bool) *Spec[T, T, T] {
	return &Spec[T, T, T]{
		Init:  func() (zero T) { return zero },
		Step:  func(state T, in, out *T) (T, bool) { return *in, out == nil || isSame(state, *out) },
		Equal: isSame,
	}
}

func TestStepKeepsAStateThatOnlyEqualsTheOldOne(t *testing.T) {
	spec := swapping(func(a, b float64) bool { return math.Float64bits(a) == math.Float64bits(b) })
	minusZero := math.Copysign(0, -1)
	wantReport(t, Judge(spec, inTurn(minusZero, 0.0, 1.0, minusZero), AuditBudget), Valid, "")
	wantReport(t, Judge(spec, inTurn(minusZero, 0.0, 1.0, 0.0), AuditBudget), Invalid, "")
}

func TestStateOfAnInterfaceTypeMayBeNilOrUncomparable(t *testing.T) {
	spec := swapping(reflect.DeepEqual)
	var none any
	a, b := []int{1}, []int{2}
	wantReport(t, Judge(spec, inTurn(a, &none, b, a, a, b), AuditBudget), Valid, "")
	wantReport(t, Judge(spec, inTurn(a, &none, b, b), AuditBudget), Invalid, "")
}

func TestNilPointerIsNoInputOrOutput(t *testing.T) {
	spec := swapping(func(a, b int) bool { return a == b })
	for _, history := range [][]sim.Op{inTurn((*int)(nil), 0), inTurn(1, (*int)(nil))} {
		if r := Judge(spec, history, AuditBudget); r.Verdict != Unknown || !strings.Contains(r.Reason, "of type *int") {
			t.Errorf("got %v: %s", r.Verdict, r.Reason)
		}
	}
}

// A function that is added to Spec would otherwise be accepted and ignored.
func TestUntypeKeepsEachFunctionAndEachNil(t *testing.T) {
	var full Spec[int, int, int]
	fields := reflect.ValueOf(&full).Elem()
	for field, value := range fields.Fields() {
		if field.IsExported() {
			value.Set(reflect.MakeFunc(field.Type, nil))
		}
	}

	fromFull := reflect.ValueOf(untype(&full)).Elem()
	fromEmpty := reflect.ValueOf(untype(&Spec[int, int, int]{})).Elem()
	for field := range fields.Fields() {
		isOptional := field.Name != "Init" && field.Name != "Step"
		switch kept := fromFull.FieldByName(field.Name); {
		case !field.IsExported():
		case !kept.IsValid() || kept.IsNil():
			t.Errorf("%s is lost", field.Name)
		case isOptional && !fromEmpty.FieldByName(field.Name).IsNil():
			t.Errorf("%s is not nil any more", field.Name)
		}
	}
}
