package brief

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestOnlyTheLinesBeforeTheNotesAreBroken(t *testing.T) {
	r := Report{
		Headline:   "A write was lost",
		Violations: []string{"lost: x", "stale: y"},
		Rule:       "Keep it.",
		Steps:      []string{"n1 writes x to a file; it is not synced", "n1 crashes"},
		Passing:    "it passes with a sync",
		Notes:      "picture  a folder with a long name/lost.html\n",
		Command:    "schism replay 'a folder with a long name/lost.txtar'",
		Width:      30,
	}
	const want = `A write was lost
VIOLATION lost: x
  rule: Keep it.
  1. n1 writes x to a file;
     it is not synced
  2. n1 crashes
  it passes with a sync
VIOLATION stale: y
picture  a folder with a long name/lost.html
replay   schism replay 'a folder with a long name/lost.txtar'
`
	if diff := cmp.Diff(want, r.String()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if got := (Report{}).String(); got != "" {
		t.Errorf("the zero value has the text %q", got)
	}
}

func TestMessageKeepsTheTextOfItsViolation(t *testing.T) {
	for _, detail := range []string{"at   step 1", "at   step 1\nthe stack"} {
		if got := Message(Violation("panic", detail, 7, time.Second)); got != "panic: at   step 1" {
			t.Errorf("the detail %q has the message %q", detail, got)
		}
	}
}
