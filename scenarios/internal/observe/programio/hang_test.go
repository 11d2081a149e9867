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

func TestReportHasTheLinesThatHaveGrownMostByRole(t *testing.T) {
	var waits []Wait
	add := func(server int, place string, role Role, share, usual int) {
		waits = append(waits, Wait{Server: sim.Server(server), Place: place, Role: role, Share: share,
			UsualShare: usual, Baseline: WorkingBaseline, Lines: []string{"<" + place + ">"}})
	}
	add(1, "request", Request, 100, 0)
	add(1, "job", Job, 100, 0)
	add(1, "busier", OwnLoop, 100, 70)
	add(1, "send", OwnLoop, 40, 0)
	add(2, "send", OwnLoop, 50, 0)
	text := DescribeWaits(waits, MaxPlaces)

	got := ""
	for _, word := range strings.Fields(text) {
		if word[0] == '<' {
			got += word
		}
	}
	if got != "<send><busier><job>" || !strings.Contains(text, "on n2 for 50%, n1 for 40% of the time") {
		t.Error(text)
	}
}

func TestWritesOutlastALeakButNoLoop(t *testing.T) {
	const minute = sim.Time(time.Minute)
	leak, loop, recent := Wait{Role: Job}, Wait{Role: OwnLoop}, Wait{Role: Job, Latest: minute}
	if !leak.IsOutlasted(minute) || loop.IsOutlasted(minute) || recent.IsOutlasted(minute) {
		t.Error(leak.IsOutlasted(minute), loop.IsOutlasted(minute), recent.IsOutlasted(minute))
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
