package lesson

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
)

// TestDigestsAreTheSameEverywhere runs experiments for the page and under the harness. The tests of the page read the
// same file in a browser and under Node.
func TestDigestsAreTheSameEverywhere(t *testing.T) {
	text, err := os.ReadFile("testdata/digests.json")
	if err != nil {
		t.Fatal(err)
	}
	var recorded []struct {
		Experiment Experiment
		Digest     string
	}
	if err := json.Unmarshal(text, &recorded); err != nil {
		t.Fatal(err)
	}
	now := string(text)
	for _, want := range recorded {
		r, err := want.Experiment.Run()
		if err != nil {
			t.Fatal(err)
		}
		if f := filmOf(t, want.Experiment); f.Digest != r.Digest {
			t.Errorf("got %s on the page and %s under the harness for %+v", f.Digest, r.Digest, want.Experiment)
		}
		now = strings.Replace(now, want.Digest, r.Digest, 1)
	}
	compareWithFile(t, "digests.json", now)
}
