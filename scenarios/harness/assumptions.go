package harness

import (
	"strings"

	"schism/nemesis"
)

// AssumptionsOf returns the faults that the test of s does not claim to survive. It is exported for schism's own
// packages only.
func AssumptionsOf(s *Scenario) nemesis.Takes {
	return s.System.Assumes | WorkloadOf(&s.System).Assumes()
}

// unclaimed returns the assumptions of its system that the faults of c violate.
func (c *Case) unclaimed() nemesis.Takes {
	if len(c.Schedule) == 0 {
		return 0
	}
	return c.Schedule.Takes() & AssumptionsOf(c.Scenario)
}

// parseAssumptions reads the result of [nemesis.Takes.String]. It returns 0 if a word is unknown.
func parseAssumptions(text string) (all nemesis.Takes) {
	for word := range strings.FieldsSeq(text) {
		one := nemesis.Takes(1)
		for one != 0 && !strings.EqualFold(one.String(), word) {
			one <<= 1
		}
		if one == 0 {
			return 0
		}
		all |= one
	}
	return all
}
