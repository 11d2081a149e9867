package lesson

import (
	"encoding/json"
	"os"
	"testing"
)

// TestDigestsAreTheSameEverywhere runs released experiments, for the page and under the harness. The tests of the page
// read the same file in a browser and under Node. A link stores its digest, so these runs must not change.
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
	for _, want := range recorded {
		r, err := want.Experiment.Run()
		if err != nil {
			t.Fatal(err)
		}
		if f := filmOf(t, want.Experiment); f.Digest != want.Digest || r.Digest != want.Digest {
			t.Errorf("got %s on the page and %s under the harness, want %+v", f.Digest, r.Digest, want)
		}
	}
}
