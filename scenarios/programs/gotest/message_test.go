package gotest

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
)

func TestGistHasOnlyTheStableWords(t *testing.T) {
	for message, want := range map[string]gist{
		solo.TempDir + "/TestA81/db: lost 3 of 10 rows":            "lost of rows",
		"&{0xc000012345 <nil>} after 1.5µs on 127.0.0.1:4100":      "nil after on",
		"id 6ba7b810-beef-11d1-80b4-00c04fd430c8":                  "id",
		"expired on Friday, Mon Jan 2 15:04:05 UTC":                "expired on UTC",
		"Error Trace: /src/m/a_test.go:7\nTest: TestA/sub":         "Error Trace Test",
		"Trace: a_test.go:7\n/src/runtime/asm_amd64.s:1771\nError": "Trace Error",
		"row_id is empty":                                           "row_id is empty",
		"it panics\ngoroutine 7 [running]:\nm.f()":                  "it panics",
		strings.Repeat("x ", maxWords) + "and a tail that is wrong": gist(strings.Repeat("x ", maxWords) + anyWords),
	} {
		if got := gistOf(message, "TestA/sub"); got != want {
			t.Errorf("%q: got %q, want %q", message, got, want)
		}
	}
}

func TestSharedGistKeepsTheCommonWords(t *testing.T) {
	shared := gist("got red want green").sharedWith("got dark blue want green")
	if shared != "got * want green" || !shared.covers("got want green") || shared.covers("got red want blue") ||
		shared.covers("lost and got red want green") {
		t.Error(shared)
	}
}

func TestSharedGistCoversBoth(t *testing.T) {
	gists := rapid.Map(rapid.SliceOfN(rapid.SampledFrom([]string{"a", "b", "c", anyWords}), 0, 6),
		func(words []string) gist { return gist(strings.Join(words, " ")) })
	rapid.Check(t, func(t *rapid.T) {
		a, b := gists.Draw(t, "a"), gists.Draw(t, "b")
		if shared := a.sharedWith(b); !shared.covers(a) || !shared.covers(b) {
			t.Fatal(shared)
		}
	})
}

func TestSimilarMessagesAtOneLineShareAWording(t *testing.T) {
	for messages, want := range map[string]string{
		"got red,got blue":    "[got *]",
		"got red,disk full":   "[got red disk full]",
		"a,b,c,d":             "[*]",
		"a,b,c,d,disk full":   "[*]",
		"x got red,got red y": "[* got red *]",
	} {
		var all wordings
		for message := range strings.SplitSeq(messages, ",") {
			all.add(&finding{message: gist(message)}, gist(message))
		}
		var got []gist
		for _, w := range all {
			got = append(got, w.shared)
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%s: got %q, want %s", messages, got, want)
		}
	}
}

func TestBareFailureHasOnlyAMessageThatWasLoggedNextToIt(t *testing.T) {
	for _, c := range []struct {
		loggedAt int
		isBare   bool
		want     string
	}{{7, true, "lost"}, {6, true, "lost"}, {5, true, ""}, {5, false, "lost"}} {
		output := fmt.Sprintf("    a_test.go:%d: lost\n", c.loggedAt)
		e := &solo.Event{TestEvent: wire.TestEvent{Text: "a_test.go:7", Logged: "lost", IsBare: c.isBare},
			Offset: len(output)}
		if got := messageOfCheck(e, output); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestLastWordsAreNoLineOfThePackageTesting(t *testing.T) {
	for output, want := range map[string]string{
		"first\nno leader\n": "no leader", marker + "=== RUN   TestA\n": "", indent + "a_test.go:7: a log\n": "",
	} {
		if got := lastWords(output); got != want {
			t.Errorf("%q: got %q, want %q", output, got, want)
		}
	}
}
