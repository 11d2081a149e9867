//go:build linux

package main

import (
	"crypto/sha256"
	"fmt"
	"os"
	"strings"
	"testing"
)

// A case that was saved again would no longer show that the files of the commit 4f72ea8c still guard.
func TestFrozenCasesAreUnchanged(t *testing.T) {
	sums, err := os.ReadFile("testdata/frozen.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(sums)) {
		want, name, _ := strings.Cut(strings.TrimSpace(line), "  ")
		text, err := os.ReadFile("testdata/cases/" + name)
		if got := fmt.Sprintf("%x", sha256.Sum256(text)); err != nil || got != want {
			t.Errorf("%s has changed: %v", name, err)
		}
	}
}
