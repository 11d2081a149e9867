package scenarios

import (
	"reflect"
	"slices"
	"sync"

	"schism/scenarios/internal/failure/corpus"
	"schism/sim"
)

// checkedCases saves the tests that share a system from repeating the variants of its cases.
var checkedCases checkedLog

// checkedLog holds the outcomes of cases. An outcome counts only for the very system that has had it. An equal run of
// the case is not enough: two systems can agree in that run, and differ in a variant.
type checkedLog struct {
	mutex sync.Mutex
	byRun map[checkedRun][]checkedCase
}

// checkedRun identifies a case with its own run. The run shows most changes of a variable that a system reads.
type checkedRun struct {
	file, text, result string
	digest             sim.Digest
}

// checkedCase is the outcome of a case in the scenario of a test.
type checkedCase struct {
	scenario Scenario
	test     string
	outcome  corpus.Outcome
}

func checkedRunOf(k *CorpusCase, own *Report) checkedRun {
	return checkedRun{file: corpus.Absolute(k.File), text: string(k.Case.Text()), result: own.ID(), digest: own.Digest}
}

// add records the outcome of k, whose own run has the report own.
func (l *checkedLog) add(k *CorpusCase, own *Report, outcome corpus.Outcome, test string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.byRun == nil {
		l.byRun = make(map[checkedRun][]checkedCase)
	}
	run := checkedRunOf(k, own)
	l.byRun[run] = append(l.byRun[run], checkedCase{*k.Case.Scenario, test, outcome})
}

// find returns the earlier check of k with the same system.
func (l *checkedLog) find(k *CorpusCase, own *Report) (_ checkedCase, isChecked bool) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for _, earlier := range l.byRun[checkedRunOf(k, own)] {
		if runCasesAlike(&earlier.scenario, k.Case.Scenario) {
			return earlier, true
		}
	}
	return checkedCase{}, false
}

// runCasesAlike reports whether two scenarios are copies of one, and differ only in the runs that they draw.
func runCasesAlike(a, b *Scenario) bool {
	if withoutProperty(a.Name) != a.Name { // two properties may have one name, and cannot be compared
		return false
	}
	ofDraws := []string{"Doc", "Servers", "Plan", "Swarm", "Want", "Weight"}
	for field, value := range reflect.ValueOf(a).Elem().Fields() {
		matters := field.IsExported() && !slices.Contains(ofDraws, field.Name)
		if matters && !isCopy(value, reflect.ValueOf(b).Elem().FieldByIndex(field.Index)) {
			return false
		}
	}
	return true
}

// isCopy reports whether two variables of one type are known to be equal. Pointers, interfaces and functions must be
// identical, so two closures of one function differ.
func isCopy(a, b reflect.Value) bool {
	areCopies := func(n int, part func(reflect.Value, int) reflect.Value) bool {
		for i := range n {
			if !isCopy(part(a, i), part(b, i)) {
				return false
			}
		}
		return true
	}

	switch a.Kind() {
	case reflect.Func:
		if !a.CanInterface() { // only schism sets it, and to the same function in each system
			return a.IsNil() == b.IsNil()
		}
		return any(reflect.ValueOf(a.Interface())) == any(reflect.ValueOf(b.Interface())) // each holds its closure
	case reflect.Interface:
		return any(a.Elem()) == any(b.Elem()) // copies of an interface share the address of their value
	case reflect.Struct:
		return areCopies(a.NumField(), reflect.Value.Field)
	case reflect.Slice, reflect.Array:
		return a.Len() == b.Len() && areCopies(a.Len(), reflect.Value.Index)
	case reflect.Map:
		return a.CanInterface() && reflect.DeepEqual(a.Interface(), b.Interface())
	}
	return a.Equal(b)
}
