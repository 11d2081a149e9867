package build

import (
	"slices"
	"testing"
)

func TestOnlyTheStandardPackagesOfTestsAreNamed(t *testing.T) {
	packages := []listed{
		{ImportPath: "io", Standard: true, DepOnly: true},
		{ImportPath: "bufio", Standard: true, DepOnly: true, Imports: []string{"io"}},
		{ImportPath: "store", Imports: []string{"bufio"}},
		{ImportPath: "sync", Standard: true, DepOnly: true},
		{ImportPath: "testing", Standard: true, DepOnly: true, Imports: []string{"io", "sync"}},
		{ImportPath: "store [store.test]", ForTest: "store", Imports: []string{"bufio", "testing"}},
		{ImportPath: "store.test", Imports: []string{"store [store.test]", "testing"}},
	}
	if got := standardOfTests(packages); !slices.Equal(got, []string{"testing", "sync"}) {
		t.Errorf("got %q for a test, want testing and sync", got)
	}
	if got := standardOfTests(packages[:3]); got != nil {
		t.Errorf("got %q for a program, want none", got)
	}
}
