package command

import (
	"strings"
	"testing"
	"time"

	"schism/scenarios"
)

func TestTimesForPeople(t *testing.T) {
	for d, want := range map[time.Duration][2]string{
		0:                               {"1 second", "0s"},
		1600 * time.Millisecond:         {"2 seconds", "1.6s"},
		10 * time.Minute:                {"10 minutes", "10m"},
		2 * time.Hour:                   {"2 hours", "2h"},
		90*time.Minute + 10*time.Second: {"90 minutes", "1h30m10s"},
		72 * time.Hour:                  {"3 days", "72h"},
	} {
		if got := [2]string{roughly(d), plain(d)}; got != want {
			t.Errorf("%v: got %q, want %q", d, got, want)
		}
	}
}

func TestPlanForProgramsMakesNoRun(t *testing.T) {
	s := dictated("a", new("valid"))
	s.System.Protocol.Goroutines = true
	s.System.Setup = func(*scenarios.Run) scenarios.System {
		t.Error("the plan has made a run")
		return scenarios.System{}
	}

	var out strings.Builder
	o := &scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 2}, Time: time.Hour}
	err := writePlan(t.Context(), &out, scenarios.Table{s}, o)
	if err != nil || !strings.HasSuffix(out.String(), "up to 2 runs, for up to 1h\n") {
		t.Errorf("got %q, %v", &out, err)
	}
}
