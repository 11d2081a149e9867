package programio

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/sim"
)

func hangAt(place string, e Evidence, since time.Duration) Hang {
	return Hang{Server: sim.Server(1), Place: place, Evidence: e, Weight: e, Since: sim.Time(since),
		FeltSince: sim.Time(since), Aliases: []string{place}, Lines: []string{"<" + place + ">"}}
}

func TestReportHasThreeWaitsAndOneMissingLoop(t *testing.T) {
	hangs := []Hang{hangAt("leak", UnusualJob, 0), hangAt("request", UnusualRequest, time.Minute),
		hangAt("job", UnusualJob, time.Minute), hangAt("loop", BlockedLoop, 0), hangAt("idle", NoEvidence, 0),
		hangAt("gone", MissingLoop, 0), hangAt("lost", MissingLoop, 0)}
	DiscountHangs(hangs, 3, sim.Time(time.Minute))
	text, first := DescribeHangs(hangs)

	got := ""
	for _, word := range strings.Fields(text) {
		if word[0] == '<' {
			got += word
		}
	}
	if got != "<loop><job><request><gone>" || first.Place != "" {
		t.Errorf("got the place %q and%s", first.Place, text)
	}
}

func TestFindingForAnotherWaitDoesNotHideADeadlock(t *testing.T) {
	hangs := []Hang{hangAt("sender", BlockedAlone, 0), hangAt("first", HoldsOthersUp, 1),
		hangAt("second", HoldsOthersUp, 2)}
	_, first := DescribeHangs(hangs)
	if got := fmt.Sprint(AliasesOf(hangs, first)); got != "[first]" {
		t.Error(got)
	}
}

func TestFindingDoesNotMatchAWaitThatWritesHaveOutlasted(t *testing.T) {
	hangs := []Hang{hangAt("bucket", BlockedAlone, 0)}
	hangs[0].Evidence = NoEvidence
	DiscountHangs(hangs, 1, sim.Time(time.Minute))
	if got := AliasesOf(hangs, Hang{}); got != nil {
		t.Error(got)
	}
}
