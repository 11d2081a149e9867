package classify

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"schism/nemesis"
)

// eachDuration calls visit for each duration in the struct v, with a name such as "Clog.For".
func eachDuration(v reflect.Value, visit func(name string, d reflect.Value)) {
	for i := range v.NumField() {
		switch field := v.Field(i); {
		case field.Type() == reflect.TypeFor[time.Duration]():
			visit(v.Type().Name()+"."+v.Type().Field(i).Name, field)
		case field.Kind() == reflect.Struct:
			eachDuration(field, visit)
		}
	}
}

func TestEveryDurationOfAFaultIsALengthOrAnInstantOrFixed(t *testing.T) {
	// These are speeds and errors of clocks, which no time scale stretches.
	fixed := []string{"CoarsenWall.Step", "JumpWall.By", "SlewWall.By", "Drag.Min", "Drag.Max", "Slow.Min", "Slow.Max",
		"Link.Min", "Link.Mean", "Link.Max", "Link.TailMax", "Link.DuplicateMax", "Link.ReorderMax", "Link.Spacing",
		"Sites.Min", "Sites.Max",
		"DiskProfile.SyncMin", "DiskProfile.SyncMax", "DiskProfile.ReadMin", "DiskProfile.ReadMax",
		"DiskProfile.FullIn", // SetDisk ignores it
	}
	const changed = 77 * time.Hour
	change := func(time.Duration) time.Duration { return changed }

	for _, example := range nemesis.Examples() {
		fault, err := nemesis.ParseFault(example.Text)
		if err != nil {
			t.Fatal(err)
		}
		fault = WithInstants(WithLengths(fault, change), change)
		eachDuration(reflect.ValueOf(fault), func(name string, d reflect.Value) {
			if isChanged := d.Int() == int64(changed); isChanged == slices.Contains(fixed, name) {
				t.Errorf("%q: want it either in WithLengths or WithInstants, or in this test's list", name)
			}
		})
	}
}
