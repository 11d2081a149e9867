package fields_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"schism/scenarios/internal/cases/fields"
	"schism/sim"
)

type tree struct {
	Children []*tree
	At       time.Time
	Link     sim.Link
	Ranges   map[string]struct{ End int }
}

type put struct{ Key string }

func TestOfListsOnlyTheUsersFields(t *testing.T) {
	got := strings.Join(fields.Of(reflect.TypeFor[*tree](), reflect.TypeFor[*put](), reflect.TypeFor[int]()), " ")
	if want := "op op.At op.Children op.Link op.Ranges op.Ranges.End put put.Key"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestGained(t *testing.T) {
	for _, tt := range []struct{ name, saved, now, want string }{
		{"a field", "op op.A", "op op.A op.B", "op.B"},
		{"a first field", "op", "op op.A", "op.A"},
		{"a struct", "op", "op op.A op.A.B", "op.A"},
		{"an inner field", "op op.A", "op op.A op.A.B", "op.A.B"},
		{"a field of one type", "put", "put put.Key", "put.Key"},
		{"a new type", "put", "get get.Key put", ""},
		{"a removed field", "op op.A", "op", ""},
		{"an older case", "", "op op.A", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got := strings.Join(fields.Gained(strings.Fields(tt.saved), strings.Fields(tt.now)), " ")
			if got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestIsNamed(t *testing.T) {
	for _, tt := range []struct {
		name, all, text string
		want            bool
	}{
		{"the first field", "op op.End", "{End:0}", true},
		{"a later field", "op op.A op.End", "{A:1 End:0}", true},
		{"a longer name", "op op.End op.FarEnd", "{FarEnd:1}", false},
		{"a value", "op op.A op.End", "{A:End}", false},
		{"one of two operations", "op op.A op.End", "{A:1 End:0} {A:2}", false},
		{"both operations", "op op.A op.End", "{A:1 End:0} {A:2 End:0}", true},
		{"an inner struct", "op op.A op.A.B op.End", "{A:[{B:1} {B:2}] End:0}", true},
		{"a sibling with a namesake", "Get Get.A op op.A op.End", "{A:1 End:0} Get{A:2}", true},
		{"a namesake", "op op.A op.A.End op.End", "{A:{End:1}}", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := fields.IsNamed("op.End", strings.Fields(tt.all), tt.text); got != tt.want {
				t.Errorf("got %v", got)
			}
		})
	}
}
