package drive

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/sim/printable"
)

// offers describes the settings of a test when it found a failure.
type offers struct {
	// Offered holds the values that the failing run could draw for each setting, apart from schism's own.
	Offered map[string][]string `json:",omitempty"`
	// Stated is the [harness.Deployment] field of that name.
	Stated []string `json:",omitempty"`
}

// offersOf returns the offers of the scenario s to its run c.
func offersOf(s *harness.Scenario, c *harness.Case) offers {
	_, offered := harness.SampleOf(s, c, c.Seed)
	for name, values := range offered { // order: each name has its own entry
		offered[name] = slices.Compact(slices.Sorted(slices.Values(values)))
		if isOwnSetting(name) {
			delete(offered, name)
		}
	}
	return offers{offered, s.System.Protocol.Deployment.Stated}
}

// isOwnSetting reports whether only schism chooses the values of a setting, or a case holds it in a line of its own.
func isOwnSetting(name string) bool {
	_, isRecorded := recorded.Find(name)
	return isRecorded || name == harness.SnapshotEvery
}

func indexOfSetting(c *harness.Case, name string) int {
	return slices.IndexFunc(c.Settings, func(s harness.Setting) bool { return s.Name == name })
}

// fitSettings gives each setting of a case whose value is no longer drawn the nearest value that is.
func (t *todaysTest) fitSettings(c *harness.Case) (excluded []string) {
	for i, s := range c.Settings {
		isDrawn := func(drawn harness.Setting) bool { return drawn.String() == s.String() }
		wasOffered := slices.Contains(t.former.Offered[s.Name], s.Value)
		if !wasOffered && !slices.ContainsFunc(t.drawn.Settings, isDrawn) {
			continue
		}
		if nearest, isOutside := t.replacementOf(s); isOutside {
			c.Settings[i].Value = nearest
			excluded = append(excluded, nameOfSetting(s))
		}
	}
	return slices.Concat(excluded, t.lostConstants(c), t.fitInterruptions(c))
}

// lostConstants names the constants of the simulated host that the test has replaced. An older case does not note them.
func (t *todaysTest) lostConstants(c *harness.Case) (excluded []string) {
	for _, name := range slices.Sorted(maps.Keys(t.former.Offered)) {
		values := t.former.Offered[name]
		if len(values) != 1 || indexOfSetting(c, name) >= 0 || !t.isOfHost(name) {
			continue
		}
		s := harness.Setting{Name: name, Value: values[0]}
		if _, isOutside := t.replacementOf(s); isOutside {
			excluded = append(excluded, nameOfSetting(s))
		}
	}
	return excluded
}

// fitInterruptions removes the listed interruptions of a case if the test has turned off a setting that has caused
// them. The case would have them whatever the value of that setting is.
func (t *todaysTest) fitInterruptions(c *harness.Case) []string {
	for _, s := range t.drawn.Settings {
		if len(c.Interruptions) == 0 || !slices.Contains(t.System.Protocol.Deployment.Timing.Goroutines, s.Name) {
			continue
		}
		nearest, isOutside := t.replacementOf(s)
		if amount, _, isAmount := parseAmount(nearest); isOutside && isAmount && amount == 0 {
			c.Interruptions = nil
			return []string{nameOfSetting(s)}
		}
	}
	return nil
}

func nameOfSetting(s harness.Setting) string { return "its setting " + printable.Excerpt(s.String()) }

// isOfHost reports whether a setting belongs to the simulated host of whole programs.
func (t *todaysTest) isOfHost(name string) bool {
	own := t.System.Protocol.Deployment.Settings
	return own != nil && own[name] == nil
}

// isUsersChoice reports whether the user has chosen the values of a setting, now or before. An upgrade may change
// those of any other.
func (t *todaysTest) isUsersChoice(name string) bool {
	stated := slices.Concat(t.System.Protocol.Deployment.Stated, t.former.Stated)
	return !isOwnSetting(name) && (!t.isOfHost(name) || slices.Contains(stated, name))
}

// offered returns values that today's runs draw for a setting. They include its own if any sample has that.
func (t *todaysTest) offered(s harness.Setting) (values []string) {
	t.anySample(func(one sample) bool {
		values = append(values, one.offered[s.Name]...)
		return slices.Contains(one.offered[s.Name], s.Value)
	})
	return values
}

// replacementOf returns the result of nearestValue for a setting whose values the user has chosen.
func (t *todaysTest) replacementOf(s harness.Setting) (nearest string, isOutside bool) {
	if !t.isUsersChoice(s.Name) {
		return "", false
	}
	return nearestValue(s.Value, t.offered(s))
}

// nearestValue returns the one of the offered values that is nearest to a value, and whether that lies outside of them.
// An amount between two of them does not, since a test that has replaced 50ms by 20ms and 300ms asks for no less.
func nearestValue(value string, offered []string) (nearest string, isOutside bool) {
	if len(offered) == 0 || slices.Contains(offered, value) {
		return "", false
	}
	amount, unit, isAmount := parseAmount(value)
	if !isAmount {
		return offered[0], true
	}

	var hasLess, hasMore bool
	distance := math.Inf(1)
	for _, text := range offered {
		other, otherUnit, _ := parseAmount(text)
		if otherUnit != unit && other != 0 && amount != 0 { // 4KiB and 1MiB cannot be compared here
			return "", false
		}
		hasLess = hasLess || other <= amount
		hasMore = hasMore || other >= amount
		if math.Abs(other-amount) < distance {
			distance = math.Abs(other - amount)
			nearest = text
		}
	}
	return nearest, !hasLess || !hasMore
}

// parseAmount reads a duration, or a number with any unit.
func parseAmount(text string) (amount float64, unit string, isAmount bool) {
	if d, err := time.ParseDuration(text); err == nil {
		return float64(d), "ns", true
	}
	unit = strings.TrimLeft(text, "+-.0123456789")
	amount, err := strconv.ParseFloat(strings.TrimSuffix(text, unit), 64)
	return amount, unit, err == nil
}
