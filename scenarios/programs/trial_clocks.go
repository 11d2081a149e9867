package programs

import (
	"slices"
	"time"

	"schism/scenarios/harness"
)

// offsetAdvice repeats a failed trial with wall clocks that are further apart, and returns advice if that helps.
// Candidates that seed their timeouts from one millisecond split the vote in every term, for example.
func (t *trial) offsetAdvice() string {
	c := *t.of
	i := slices.IndexFunc(c.Settings, func(s harness.Setting) bool { return s.Name == offsetsSetting })
	if i < 0 || len(t.servers) < 2 || t.lease != nil || t.hasGivenUp || len(t.problems()) == 0 {
		return ""
	}
	c.Settings = slices.Clone(c.Settings)
	for _, offsets := range []struct{ value, distance string }{{"spread", "1.1 ms"}, {"seconds", "a second"}} {
		c.Settings[i].Value = offsets.value
		if t.refusesAgain(c) {
			continue
		}

		other, err := t.survey(c)
		var result string
		switch {
		case err != nil:
			return ""
		case !other.fails() && len(other.problems()) == 0:
			result = "The same run passes"
		case len(t.acknowledged()) == 0 && len(other.acknowledged()) > 0: // the test may have a second mistake
			result = "Updates succeed in the same run"
		default:
			continue
		}
		return result + " if the wall clocks of the servers are " + offsets.distance + " apart. They start " +
			"at one instant, so if they seed identities or timeouts from the time, set:\n" +
			`    Settings: map[string][]string{"clock.offsets": {"` + offsets.value + `"}},`
	}
	return ""
}

// refusesAgain reports whether all updates of t have failed, and those at the start of c fail too. Clients that are
// refused try again at once, so the whole of such a run is expensive, and it could only add advice.
func (t *trial) refusesAgain(c harness.Case) bool {
	if len(t.acknowledged()) > 0 || !slices.ContainsFunc(t.Attempts, isUpdate) {
		return false
	}

	short := *c.Scenario
	short.Settle = 15 * time.Second // enough for a slow election
	c.Scenario = &short
	start, err := t.survey(c)
	return err == nil && len(start.acknowledged()) == 0
}
