package harness

import "testing"

func TestRecoveryIsAddedUnlessItSurelyFollowsAllFaults(t *testing.T) {
	for schedule, wantAdded := range map[string]int{
		"1s crash n1":                           1,
		"1s crash n1\n2s recover":               0,
		"1s crash n1\n1s recover":               1,
		"1s crash n1\n2s after elected recover": 1,
	} {
		c := &Case{Scenario: rigScenario(), Schedule: rigSchedule(t, schedule)}
		before := len(c.Schedule)
		c.Recover()
		rigWant(t, schedule, len(c.Schedule)-before, wantAdded)
	}
}
