package harness

import (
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

// judgeProperties returns a judgement for each property of the scenario.
func (r *Report) judgeProperties() []Judgement {
	if len(r.Scenario.properties) == 0 {
		return nil
	}
	plain, result := *r, *r.Result
	plain.Result, result.History = &result, outputs(r.History)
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
