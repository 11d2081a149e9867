package harness

import (
	"testing"
	"time"
)

func TestFaultAtAFixedTimeMustFollowTheStartup(t *testing.T) {
	s := &Scenario{System: System{Startup: 5 * time.Second}}
	for schedule, isRefused := range map[string]bool{
		"4s crash n1":               true,
		"5s crash n1":               false,
		"1s after elected crash n1": false,
	} {
		rigWant(t, schedule, s.checkStartup(rigSchedule(t, schedule)) != nil, isRefused)
	}
}
