package programs

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/programs/internal/node"
)

// settings holds the values from which each run draws, the simplest first.
type settings struct {
	yield, split []int
	lag          []time.Duration
	strictSync   []bool
	own          map[string][]string
}

func parseSettings(given map[string][]string) (*settings, error) {
	s := &settings{
		yield: []int{0, 16, 3}, split: []int{0, 4},
		lag:        []time.Duration{0, 5 * time.Millisecond, 100 * time.Millisecond},
		strictSync: []bool{false}, own: map[string][]string{},
	}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		var err error
		switch values := given[name]; {
		case len(values) == 0 || slices.ContainsFunc(values, unfitForCase):
			err = fmt.Errorf("want one or more values, each a line without surrounding spaces, not %q", values)
		case name == "yield":
			s.yield, err = parseAll(values, strconv.Atoi)
		case name == "split":
			s.split, err = parseAll(values, strconv.Atoi)
		case name == "lag":
			s.lag, err = parseAll(values, time.ParseDuration)
		case name == "strict-sync":
			s.strictSync, err = parseAll(values, strconv.ParseBool)
		case slices.Contains(placeholders, name) || !isWord(name):
			err = fmt.Errorf("want a name of lowercase letters, digits and dashes, other than %v", placeholders)
		default:
			s.own[name] = slices.Clone(values)
		}
		if err != nil {
			return nil, fmt.Errorf("in Settings[%q]: %w", name, err)
		}
	}
	return s, nil
}

func isWord(name string) bool { return regexp.MustCompile("^" + word + "$").MatchString(name) }

func unfitForCase(value string) bool {
	return value == "" || value != strings.TrimSpace(value) || strings.Contains(value, "\n")
}

func parseAll[T any](texts []string, parse func(string) (T, error)) (values []T, _ error) {
	for _, text := range texts {
		v, err := parse(text)
		if err != nil || text[0] == '-' {
			return nil, fmt.Errorf("want a value of type %T that is not negative, not %q", v, text)
		}
		values = append(values, v)
	}
	return values, nil
}

// draw returns the built-in settings of a run, and the values of the cluster's own.
func (s *settings) draw(r *harness.Run) (*node.Run, map[string]string) {
	run := &node.Run{
		Run: r, Yield: max(0, pick(r, "yield", s.yield)), Split: max(0, pick(r, "split", s.split)),
		Lag: max(0, pick(r, "lag", s.lag)), StrictSync: pick(r, "strict-sync", s.strictSync),
	}
	own := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(s.own)) {
		own[name] = pick(r, name, s.own[name])
	}
	return run, own
}

func pick[T harness.Settable](r *harness.Run, name string, values []T) T {
	return harness.Vary(r, name, values[0], values[1:]...)
}
