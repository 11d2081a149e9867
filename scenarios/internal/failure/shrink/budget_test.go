package shrink

import (
	"strings"
	"testing"
	"time"

	"schism/scenarios/harness"
)

func TestAnAbortedSearchStatesTheTimeForAWholeBudget(t *testing.T) {
	s := &Shrunk{Case: &harness.Case{Scenario: new(harness.Scenario)}, runTime: 290 * time.Millisecond}
	if got := Advice(s); got != "" {
		t.Errorf("a search that has had enough time gets the advice %q", got)
	}

	s.Aborted = true
	if got, want := Advice(s), `3000 such runs, use "shrink FILE --time 15m"`; !strings.HasSuffix(got, want) {
		t.Errorf("got %q, want the end %q", got, want)
	}
}
