package harness

import (
	"slices"
	"strings"

	"schism/checker"
	"schism/sim/printable"
)

// property is a condition on finished runs; see [Scenario.WithProperty].
type property struct {
	id    string
	check func(*Report) error
}

// WithProperty returns a copy of s whose runs must also satisfy a property. If check returns an error for a finished
// run, the run has a violation with the given ID. The name of the copy is that of s, "+" and the ID.
//
// The report that check gets has the history, the applied faults and the marks, but no verdict yet. The outputs in
// its history are those that a judge gets: for a [ServiceOf], the answers of the servers. The result must depend on the
// report alone: the shrinker calls check for runs with other faults, operations and servers.
//
// WithProperty panics unless the ID is one word.
func (s *Scenario) WithProperty(id string, check func(*Report) error) *Scenario {
	if !isID(id) || id == Clean || id == UnknownID {
		panic("the ID of a property: want one word such as no-stale-read, not " + printable.Excerpt(id))
	}
	c := s.clone()
	c.Name += "+" + id
	c.properties = append(c.properties, property{id, check})
	return c
}

// HasProperty reports whether the name of s ends with the ID of a property. It is exported for schism's own packages
// only.
func HasProperty(s *Scenario) bool {
	return len(s.properties) > 0 && strings.HasSuffix(s.Name, "+"+s.properties[len(s.properties)-1].id)
}

// WithPropertiesOf returns a copy of s that has only those of its properties which the given name lists. The name of
// the copy equals that name unless it is of another scenario, or lists a property that s lacks. WithPropertiesOf is
// exported for schism's own packages only.
func WithPropertiesOf(s *Scenario, name string) *Scenario {
	c := s.clone()
	var removed []property
	for HasProperty(c) {
		last := c.properties[len(c.properties)-1]
		c.properties = c.properties[:len(c.properties)-1]
		c.Name = strings.TrimSuffix(c.Name, "+"+last.id)
		removed = append(removed, last)
	}
	for id := range strings.SplitSeq(strings.TrimPrefix(name, c.Name), "+") {
		if i := slices.IndexFunc(removed, func(p property) bool { return p.id == id }); i >= 0 {
			c = c.WithProperty(id, removed[i].check)
		}
	}
	return c
}

// judgeProperties returns a judgement for each property of the scenario.
func (r *Report) judgeProperties() []Judgement {
	if len(r.Scenario.properties) == 0 {
		return nil
	}
	plain, result := *r, *r.Result
	plain.Result, result.History = &result, r.wholeHistory()
	var all []Judgement
	for _, p := range r.Scenario.properties {
		judged := checker.Passed(p.id, len(r.History))
		judged.Reason = "the property holds"
		if err := p.check(&plain); err != nil {
			judged.Verdict, judged.Reason = checker.Invalid, err.Error()
			judged.Seen, judged.SeenAt = r.Events, r.End
		}
		all = append(all, Judgement{p.id, judged})
	}
	return all
}
