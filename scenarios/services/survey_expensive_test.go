//go:build expensive

package services_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/scenarios/services"
)

func TestSurveyOffersTheClaimOrLessBeyondTheSample(t *testing.T) { testOffers(t, false) }

func TestSurveyDoesNotDependOnWorkers(t *testing.T) {
	_, one := surveyOf(t, wrapped(services.Workload{}, flushing), 1)
	_, four := surveyOf(t, wrapped(services.Workload{}, flushing), 4)
	if diff := cmp.Diff(one.Text(), four.Text()); diff != "" {
		t.Error(diff)
	}
	if row := one.Rows[3]; row.OldestLoss < time.Second || row.OldestLoss > 2100*time.Millisecond {
		t.Errorf("a flush every 2 s:\n%s", one.Text())
	}
}

func TestEachFindingOfSurveyHasFailingCase(t *testing.T) {
	y := system(services.Workload{}, variant{localReads: true, wipes: true})
	y.Availability.MayBeDown = 1
	subject, r := surveyOf(t, y, 0)
	wantText(t, r.Text(), "OF ANY AGE", "STOPPED in", "not linearizable", "system.Availability.MayBeDown = 0",
		"That is a bug, unless the server's documentation allows it")
	for _, row := range r.Rows {
		for _, e := range append(row.Weaknesses, row.Failures...) {
			c, err := subject.Case(e.Command)
			if err != nil {
				t.Fatal(e.Command, err)
			}
			if shown := e.Command[strings.LastIndex(e.Command, "/")+1:]; !strings.HasSuffix(c.Expect, shown) &&
				(shown != "linearizable" || c.Expect != checker.Linearizability) {
				t.Errorf("%s shows %s", e.Command, c.Expect)
			}
		}
	}
	for reference, want := range map[string]string{
		"crashes":                            "want the form",
		"floods/calm/1/linearizable":         "want a class of faults",
		"crashes/calm/x/linearizable":        "want a seed",
		"network/late-crash/1/linearizable":  "has no scenario",
		"no-faults/calm/1/eventual":          "does not show that",
		"no-faults/calm/1/panic:main.absent": "does not show that",
	} {
		if _, err := subject.Case(reference); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: want %q in: %v", reference, want, err)
		}
	}
}
