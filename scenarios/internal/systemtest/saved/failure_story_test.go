//go:build expensive

package saved

import (
	"strings"
	"testing"

	"schism/scenarios"
	"schism/sim/printable"
)

// TestStoriesArePrintable: a report of a hosted system may contain any characters; stories must not.
func TestStoriesArePrintable(t *testing.T) {
	r := scenarios.Must("raft/kv/canary").Run(1, scenarios.Options{Story: true})
	r.Violations[0].Detail = "clears \x1b[2J the screen\xff"
	var story strings.Builder
	if err := r.WriteStory(&story); err != nil {
		t.Fatal(err)
	}
	for _, got := range []string{story.String(), r.Failure()} {
		if !strings.Contains(got, `clears \u001b[2J the screen\xff`) || printable.Text(got) != got {
			t.Errorf("got %q", got)
		}
	}
}
