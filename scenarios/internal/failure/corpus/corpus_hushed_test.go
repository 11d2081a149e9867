package corpus_test

import (
	"strings"
	"testing"

	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/systemtest/toys"
)

func TestHushedRunDoesNotOverruleAPlainFailure(t *testing.T) {
	var outcome string
	s := toys.Dictated("a", &outcome)
	other := toys.SavedAs(t, s, &outcome, "other").Settled
	review := (&corpus.CorpusCase{Case: toys.SavedAs(t, s, &outcome, "bug")}).Review()
	review.Concludes = true
	review.Triage.Dir = t.TempDir()
	hushed, err := review.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	hushed.Report = other
	hushed.Mismatches = hushed.Case.Drift(other)

	r, err := corpus.ConcludePlainly(review, t.Context(), hushed)
	if err != nil || r == hushed || !strings.HasPrefix(r.Summary(), "still fails: bug") {
		t.Errorf("the conclusion is %q, with the error %v", r.Summary(), err)
	}
}
