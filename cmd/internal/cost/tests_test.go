package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestTranscriptKeepsOnlyTheOutputOfFailures(t *testing.T) {
	printed := func(test, text string) event { return event{Action: "output", Package: "p", Test: test, Output: text} }
	ended := func(action, test string) event { return event{Action: action, Package: "p", Test: test, Elapsed: 1.5} }
	for _, tt := range []struct {
		name            string
		events          []event
		want, wantTimes string
	}{
		{"a package passes",
			[]event{printed("TestA", "=== RUN   TestA\n"), printed("TestA/b", "log\n"), ended("pass", "TestA/b"),
				ended("pass", "TestA"), printed("", "PASS\n"), printed("", "ok p\n"), ended("pass", "")},
			"ok p\n", "1.50 p TestA\n"},
		{"a subtest is parallel",
			[]event{ended("pause", "TestA/b"), ended("pass", "TestA/b/c"), ended("pass", "TestA/b"),
				ended("pass", "TestA")},
			"", "3.00 p TestA\n"},
		{"a serial subtest waits for a parallel one",
			[]event{ended("pause", "TestA/b/c"), ended("pass", "TestA/b/c"), ended("pass", "TestA/b"),
				ended("pass", "TestA")},
			"", "1.50 p TestA\n"},
		{"a package has no tests", []event{printed("", "? p\n"), ended("skip", "")}, "? p\n", ""},
		{"parallel tests fail",
			[]event{printed("TestA", "a1\n"), printed("TestB", "b1\n"), printed("TestC", "    log\n"),
				printed("TestC", "direct\n"), printed("TestC", "--- PASS: TestC\n"), ended("pass", "TestC"),
				printed("TestA", "=== CONT  TestA\n"), printed("TestA", "a2\n"),
				printed("TestA", "--- FAIL: TestA\n"), ended("fail", "TestA"),
				ended("fail", "TestB"), printed("", "FAIL p\n"), ended("fail", "")},
			"--- FAIL: TestA\na1\na2\nb1\ndirect\nFAIL p\n", "1.50 p TestC\n1.50 p TestA\n1.50 p TestB\n"},
		{"a test times out",
			[]event{printed("TestA", "panic: test timed out\n"), printed("", "FAIL p\n"), ended("fail", "")},
			"panic: test timed out\nFAIL p\n", ""},
		{"a build fails",
			[]event{{Action: "build-output", Output: "a.go:1: undefined\n"}, {Action: "build-fail"},
				printed("", "FAIL p [build failed]\n"), ended("fail", "")},
			"a.go:1: undefined\nFAIL p [build failed]\n", ""},
		{"go test is killed", []event{printed("TestA", "log\n")}, "log\n", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var in, out, times strings.Builder
			in.WriteString("no event\n")
			for _, e := range tt.events {
				if err := json.NewEncoder(&in).Encode(e); err != nil {
					t.Fatal(err)
				}
			}

			if err := newTranscript(&out, &times).copy(strings.NewReader(in.String())); err != nil {
				t.Fatal(err)
			}
			want := []string{"no event\n" + tt.want, tt.wantTimes}
			if diff := cmp.Diff(want, []string{out.String(), times.String()}); diff != "" {
				t.Errorf("output and times (-want +got):\n%s", diff)
			}
		})
	}
}
