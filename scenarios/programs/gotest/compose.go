package gotest

import "slices"

// composer makes one transcript for a top-level test whose subtests have failed in different runs. It follows the run
// of the most serious result, and replaces the output of each subtest that is shown with another run.
type composer struct {
	entries  []entry
	verdicts map[string]*verdict
	base     *outcome
	// statuses holds the results in the base run.
	statuses map[string]status
	// own holds the entries of each run by their tests.
	own map[*outcome]map[string][]entry
	// opened and closed hold the tests that have their start and their result in entries.
	opened, closed map[string]bool
}

// compose returns the entries for a top-level test. They begin with its start, and end with its result. Each subtest
// has one start and one result, which is that of all its seeds.
func compose(top *verdict) []entry {
	c := composer{verdicts: top.byName(), own: map[*outcome]map[string][]entry{}, opened: map[string]bool{},
		closed: map[string]bool{}, statuses: map[string]status{}}
	if worst := top.worst(); worst != nil {
		c.base = worst.run
		for _, f := range c.base.findings {
			c.statuses[f.test.name] = max(c.statuses[f.test.name], f.status)
		}
	}
	c.open(top)
	if c.base != nil {
		for _, e := range transcript(c.base) {
			c.add(top, e)
		}
	}
	c.close(top)
	return c.entries
}

// add handles an entry of the base run.
func (c *composer) add(top *verdict, e entry) {
	switch v := c.verdicts[e.test]; {
	case v == nil: // another test of the same process
	case e.action == start:
		c.open(v)
	case e.isResult() && v != top:
		c.close(v)
	case e.isResult() || c.runOf(v) != c.base:
	case !c.closed[v.name]:
		c.entries = append(c.entries, e)
	case e.action == output: // TestMain has run the test again
		e.test = top.name
		c.entries = append(c.entries, e)
	}
}

// runOf returns the run whose output is shown for v, or nil. A test that passes uses the base run, unless it is missing
// there or has another result.
func (c *composer) runOf(v *verdict) *outcome {
	if v.shown == nil {
		return c.base
	}
	inBase, ended := c.statuses[v.name]
	if v.shown.status > passed || len(c.entriesOf(c.base, v)) == 0 || ended && inBase != v.shown.status {
		return v.shown.run
	}
	return c.base
}

// entriesOf returns the entries of v itself in a run, which may be nil.
func (c *composer) entriesOf(o *outcome, v *verdict) []entry {
	if o != nil && c.own[o] == nil {
		c.own[o] = map[string][]entry{}
		for _, e := range transcript(o) {
			c.own[o][e.test] = append(c.own[o][e.test], e)
		}
	}
	return c.own[o][v.name]
}

// open adds the start of v, and all its output unless that comes from the base run.
func (c *composer) open(v *verdict) {
	if c.opened[v.name] {
		return
	}
	c.opened[v.name] = true
	c.entries = append(c.entries, startOf(v.name))
	if run := c.runOf(v); run != c.base {
		for _, e := range c.entriesOf(run, v) {
			if e.action != start && !e.isResult() {
				c.entries = append(c.entries, e)
			}
		}
	}
}

// close adds the result of v, after those of its subtests that the base run has not ended.
func (c *composer) close(v *verdict) {
	if c.closed[v.name] {
		return
	}
	c.open(v)
	for _, sub := range v.subtests {
		c.close(sub)
	}
	c.closed[v.name] = true
	result := entry{action: v.status.action(), test: v.name}
	run := c.runOf(v)
	own := c.entriesOf(run, v)
	if i := slices.IndexFunc(own, entry.isResult); i >= 0 {
		result.seconds = own[i].seconds
	} else if run != nil && v.name == run.test.name {
		result.seconds = run.Elapsed.Seconds()
	}
	c.entries = append(c.entries, result)
}

// byName returns v and all verdicts below it.
func (v *verdict) byName() map[string]*verdict {
	all := map[string]*verdict{}
	for pending := []*verdict{v}; len(pending) > 0; pending = pending[1:] {
		all[pending[0].name] = pending[0]
		pending = append(pending, pending[0].subtests...)
	}
	return all
}

// worst returns the first of the most serious findings that are shown for v and below it, or nil.
func (v *verdict) worst() *finding {
	worst := v.shown
	for _, sub := range v.subtests {
		if f := sub.worst(); f != nil && (worst == nil || f.status > max(worst.status, passed)) {
			worst = f
		}
	}
	return worst
}
