package steps

import (
	"testing"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/runname"
	"schism/sim"
)

// BlockedAfter lets a test see the hint for a blocked test at once.
var BlockedAfter = &blockedAfter

// Digest returns the digest of the run so far.
func (c *Cluster) Digest() sim.Digest { return c.run.live.View().Digest() }

// View returns the world of the live run.
func (c *Cluster) View() sim.View { return c.run.live.View() }

// CaseOf takes the steps of one run, and returns the text of its case. Unlike a test, it writes no file, and it
// leaves the repetition of the run to its caller.
func CaseOf(rt *rapid.T, t *testing.T, s *scenarios.Scenario, options []scenarios.Option,
	test func(*Cluster)) ([]byte, error) {
	e := newSession(t, s, "", options)
	r := e.newRun(rt, runname.InTest{Seed: e.Seeds.First}, nil)
	r.abandon = func() { rt.Fatal("the steps have a violation") }
	func() {
		defer r.close()
		r.startUp(e.scenario, e.StartsCold)
		test(&Cluster{run: r})
	}()

	c, _, err := r.judge(harness.Options{})
	if err != nil {
		return nil, err
	}
	err = harness.SettleByOneRun(c)
	return c.Text(), err
}
