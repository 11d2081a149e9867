package command

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"schism/cmd/internal/forward"
	"schism/scenarios"
	"schism/scenarios/tool/entrypoint"
	"schism/sim/printable"
)

// choose returns the scenarios that any of the patterns names, in the order of the table; without patterns, all of
// them. several is false if the patterns are the name of one scenario: its mutant is then a failure like any other.
func (p *program) choose(patterns ...string) (chosen []*scenarios.Scenario, several bool, err error) {
	if len(patterns) == 0 {
		return p.table, true, nil
	}
	named := map[string]bool{}
	for _, pattern := range patterns {
		matches, err := p.match(pattern)
		if err != nil {
			return nil, false, err
		}
		for _, s := range matches {
			named[s.Name] = true
			several = several || s.Name != pattern
		}
	}
	return p.filter(func(name string) bool { return named[name] }), several || len(named) > 1, nil
}

// chooseForHunt is choose for a search with new seeds, which leaves out the scenarios that only repeat others.
func (p *program) chooseForHunt(patterns ...string) (chosen []*scenarios.Scenario, several bool, err error) {
	chosen, several, err = p.choose(patterns...)
	return withoutRepeats(chosen, patterns), several, err
}

// withoutRepeats is [scenarios.Table.Distinct], but keeps the scenarios that the user has asked for by their names.
func withoutRepeats(chosen scenarios.Table, patterns []string) scenarios.Table {
	distinct := chosen.Distinct()
	return slices.DeleteFunc(slices.Clone(chosen), func(s *scenarios.Scenario) bool {
		return !slices.Contains(distinct, s) && !slices.Contains(patterns, s.Name)
	})
}

// match returns the scenarios that one pattern names, or an error if there are none.
func (p *program) match(pattern string) (matches []*scenarios.Scenario, err error) {
	switch prefix, below := strings.CutSuffix(pattern, "..."); {
	case pattern == "all":
		return p.table, nil
	case p.comparisons(pattern) != nil:
		for _, both := range p.comparisons(pattern) {
			matches = append(matches, both.Raft, both.ZAB)
		}
	case below:
		matches = p.filter(func(name string) bool { return strings.HasPrefix(name, prefix) })
	case strings.ContainsAny(pattern, `*?[\`):
		if _, err := path.Match(pattern, ""); err != nil {
			return nil, fmt.Errorf("pattern: %w: %s", err, printable.Excerpt(pattern))
		}
		matches = p.glob(pattern)
	default:
		if both, ok := p.comparison(pattern); ok {
			return []*scenarios.Scenario{both.Raft, both.ZAB}, nil
		}
		if group := strings.TrimSuffix(pattern, "/") + "/..."; slices.Contains(p.groups(), group) {
			return nil, fmt.Errorf("unknown scenario %s; did you mean %s?", printable.Excerpt(pattern), group)
		}
		s, err := p.lookUp(pattern)
		return []*scenarios.Scenario{s}, err
	}
	if len(matches) == 0 {
		advice := cmp.Or(p.longerPattern(pattern), printable.Suggest(pattern, p.groups()), "; see "+p.listCommand())
		return nil, &entrypoint.UnknownScenario{Name: pattern,
			Message: "no scenario matches " + printable.Excerpt(pattern) + advice}
	}
	return matches, nil
}

// comparisons returns the comparisons that a pattern such as compare/... or compare/split-* names. A whole name is no
// pattern.
func (p *program) comparisons(pattern string) (matches []scenarios.Comparison) {
	prefix, below := strings.CutSuffix(pattern, "...")
	if !strings.HasPrefix(prefix, "compare/") {
		return nil
	}
	for _, both := range p.table.Comparisons() {
		isMatch, _ := path.Match(pattern, both.Name)
		if both.Name != pattern && (isMatch || below && strings.HasPrefix(both.Name, prefix)) {
			matches = append(matches, both)
		}
	}
	return matches
}

// listCommand returns the command that lists the table, for a message.
func (p *program) listCommand() string {
	if forward.Received != nil {
		return p.again("list", "all")
	}
	return p.name + " list"
}

// glob returns the scenarios whose names match a well-formed pattern. If there are none, it returns the scenarios of
// the groups that match: zab/* matches the group zab/zk.
func (p *program) glob(pattern string) []*scenarios.Scenario {
	matches := func(name string) bool {
		ok, _ := path.Match(pattern, name)
		return ok
	}
	if found := p.filter(matches); len(found) > 0 {
		return found
	}
	return p.filter(func(name string) bool {
		for i, r := range name {
			if r == '/' && matches(name[:i]) {
				return true
			}
		}
		return false
	})
}

// filter returns the scenarios whose names satisfy keep.
func (p *program) filter(keep func(name string) bool) []*scenarios.Scenario {
	return slices.DeleteFunc(slices.Clone(p.table), func(s *scenarios.Scenario) bool { return !keep(s.Name) })
}

// longerPattern suggests a pattern for whole names, such as */*/calm* for calm*. It returns "" if no name matches it.
func (p *program) longerPattern(pattern string) string {
	for range 3 {
		pattern = "*/" + pattern
		for _, s := range p.table {
			if ok, _ := path.Match(pattern, s.Name); ok {
				return "; did you mean " + pattern + "?"
			}
		}
	}
	return ""
}
