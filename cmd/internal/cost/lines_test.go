package main

import (
	"fmt"
	"io"
	"os"
	"testing"
	"testing/fstest"
)

// smallTree has three lines in the folder a, and one elsewhere.
var smallTree = fstest.MapFS{
	"a/a.go":          {Data: []byte("// Package a.\npackage a\n\n\t// indented\nvar x int // counts\n")},
	"a/below/b.go":    {Data: []byte("package below")},
	"ab/ab.go":        {Data: []byte("package ab\n")},
	"a/a_test.go":     {Data: []byte("package a\n")},
	"a/testdata/c.go": {Data: []byte("package c\n")},
	"a/notes.txt":     {Data: []byte("text\n")},
	".hidden/d.go":    {Data: []byte("package d\n")},
}

func ceilingsFile(t *testing.T, text string) string {
	t.Chdir(t.TempDir())
	const file = "lines.txt"
	if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestEachAreaKeepsToItsCeiling(t *testing.T) {
	for _, tt := range []struct{ name, ceilings, want string }{
		{"at the ceilings", "# a comment\n\n3 z a\n1 .\n", "<nil>"},
		{"above one", "2 z a\n9 .\n", "lines.txt: z a exceeds its ceiling by 1"},
		{"above that of the rest", "9 a\n0 .\n", "lines.txt: . exceeds its ceiling by 1"},
		{"a file without an area", "3 a\n", "lines.txt has no area for ab/ab.go"},
		{"no number", "a 3\n", "lines.txt: line 1: want a number and folders"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := fmt.Sprint(checkLines(io.Discard, smallTree, ceilingsFile(t, tt.ceilings))); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestRecordingLinesChangesOnlyTheCeilings(t *testing.T) {
	file := ceilingsFile(t, "# a comment\n\n9 z a\n0 .\n")
	if err := recordLines(smallTree, file); err != nil {
		t.Fatal(err)
	}
	if got, _ := os.ReadFile(file); string(got) != "# a comment\n\n3 z a\n1 .\n" {
		t.Errorf("got\n%s", got)
	}
}
