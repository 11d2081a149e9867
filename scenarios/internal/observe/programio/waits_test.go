package programio

import (
	"strings"
	"testing"
	"time"

	"schism/sim"
)

func TestServerWithAnotherPeriodIsNamedAfterThePeriod(t *testing.T) {
	const second = sim.Time(time.Second)
	got := DescribeWaits([]Wait{
		{Server: sim.Server(1), From: 3 * second, To: 5 * second, Share: 100},
		{Server: sim.Server(2), From: 4 * second, To: 5 * second, Share: 90},
	}, 1)
	const want = "on n1 for 100%, n2 for 90% of the time from 3.000000s to 5.000000s (on n2 from 4.000000s):"
	if !strings.Contains(got, want) {
		t.Errorf("got %s", got)
	}
}
