package kvapi

import (
	"strings"
	"testing"
)

func TestOnlyAnEmptyReadIsNotFound(t *testing.T) {
	for kind, want := range map[OpKind]string{Range: "not found (", Put: "ok ("} {
		if got := (&Op{Kind: kind}).Answer(&Output{}); !strings.HasPrefix(got, want) {
			t.Errorf("%v: got %s, want %s", kind, got, want)
		}
	}
}
