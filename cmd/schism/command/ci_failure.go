package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/inflight"
	"schism/sim"
	"schism/sim/printable"
)

const (
	// maxShrunk is the number of failures that ci makes smaller.
	maxShrunk = 10
	// allShrinking is the multiple of --shrink-time after which no further failure is shrunk. The flag bounds only the
	// search. Each failure takes ten or more runs besides: to repeat and explain it before and after the search,
	// for its logs and its page, and to group it with others. With long runs, these take most of the time.
	allShrinking = 2 * maxShrunk
	// maxExamples is the number of findings whose examples become cases, if they were not shrunk. maxCases is the
	// number of the first failures of each scenario that do so, too.
	maxExamples, maxCases = 20, 3
	// otherCasesTime bounds the real time for the latter. The report on a long run of a whole program takes many
	// seconds, and these reports only repeat the findings.
	otherCasesTime = time.Minute
)

// saveFailures shrinks the failures that are most likely to be different bugs, and saves others as they are.
func (g *guard) saveFailures(ctx context.Context) {
	start := time.Now()
	done := make(map[*failure]bool)
	order := g.NewOrder(g.newStillFails(ctx))
	for g.shrunk < maxShrunk && g.shrink > 0 && ctx.Err() == nil {
		if g.shrunk > 0 && time.Since(start)/allShrinking > g.shrink {
			g.Figures = append(g.Figures, fmt.Sprintf("shrinking ended after %s, having used over %d times "+
				"--shrink-time", printable.Count(g.shrunk, "failure"), allShrinking))
			break
		}
		next, found := order.Next()
		if !found {
			break
		}
		g.shrunk++
		g.keep(ctx, next.Check, next.Failure, true)
		done[next.Failure] = true
	}
	findings, _ := g.Findings()
	for _, f := range findings[:min(len(findings), maxExamples)] {
		if !done[f.Failure] && f.HasSeed {
			g.keep(ctx, f.Check, f.Failure, false)
			done[f.Failure] = true
		}
	}
	deadline := time.Now().Add(otherCasesTime)
	left := 0
	for _, c := range g.Checks {
		for _, f := range c.Failures[:min(len(c.Failures), maxCases)] {
			switch {
			case done[f] || !f.HasSeed:
			case time.Now().After(deadline):
				left++
			default:
				g.keep(ctx, c, f, false)
			}
		}
	}
	if left > 0 {
		g.Figures = append(g.Figures, fmt.Sprintf("saving cases was stopped after %s, with %s left",
			plain(otherCasesTime), printable.Count(left, "failure")))
	}
	g.saving = time.Since(start)
}

// newStillFails returns a function that runs the example of a failure without some of its faults, and reports whether
// it fails as before. All its calls together get a fifth of the runs of one search of the shrinker, and the time of
// one.
func (g *guard) newStillFails(ctx context.Context) func(*checked, *failure) bool {
	var runs int
	var spent time.Duration
	return func(c *checked, f *failure) (fails bool) {
		s := g.table.Must(c.Scenario)
		if runs >= scenarios.ShrinkBudget(s).Runs/5 || spent >= g.shrink || ctx.Err() != nil {
			return false
		}
		start := time.Now()
		inflight.Do(inflight.Run{Scenario: s.Name, Seed: f.Seed, Violation: f.ID}, func() {
			r, err := exampleOf(s, f).Run(scenarios.Options{Budget: harness.QuickBudget})
			fails = err == nil && r.Verdict == checker.Invalid && r.Known == nil && r.ID() == f.ID &&
				r.Violations[0].Subkind == f.Subkind && r.Violations[0].Place == f.Place
		})
		runs++
		spent += time.Since(start)
		return fails
	}
}

// exampleOf returns the case of the example of a failure in s, which has not been run yet.
func exampleOf(s *scenarios.Scenario, f *failure) *scenarios.Case {
	c := scenarios.DrawCase(s, f.Seed, sim.NewSeeded(f.Seed))
	if faults := f.Without.Faults; faults != 0 {
		c.Schedule = faults.RemoveFrom(c.Schedule)
	}
	for i, setting := range c.Settings {
		if slices.Contains(f.Without.Settings, setting.Name) {
			c.Settings[i] = setting.Usual()
		}
	}
	return c
}

// keep writes the case of a failure into the directory of the artifacts, if it has a violation. A fresh run without a
// case gets its report alone.
func (g *guard) keep(ctx context.Context, c *checked, f *failure, shrinks bool) {
	if f.Status == failed {
		var regressed *scenarios.Case
		if i := slices.Index(g.Checks[:g.cases], c); i >= 0 {
			regressed = g.regressed[i]
		}
		o := scenarios.SaveOptions{Dir: g.artifacts}
		if shrinks {
			budget := scenarios.ShrinkBudget(g.table.Must(c.Scenario))
			budget.Time = g.shrink
			budget.Workers = g.workers
			defer g.reportShrinking(g.stderr, &budget)()
			o.Shrink = &budget
		}
		g.saveExample(ctx, c, f, regressed, o)
	}
	if f.Case == "" && c.File == "" {
		g.describeSeed(c, f)
	}
}

// describeSeed repeats the run of a failure's seed, and sets the report of the failure. If the run has another result
// now, as with another build, the failure keeps its headline and gets no steps.
func (p *program) describeSeed(c *checked, f *failure) {
	s := p.table.Must(c.Scenario)
	isRepeatable := f.ID != inflight.CrashID && f.ID != scenarios.NotDeterministic
	if f.Status != failed || !f.HasSeed || !isRepeatable || !s.Equipped() {
		return
	}
	inflight.Do(inflight.Run{Scenario: c.Scenario, Seed: f.Seed, Violation: f.ID}, func() {
		if r := s.Run(f.Seed, scenarios.Options{}); r.ID() == f.ID {
			(&scenarios.Failure{Report: r}).Describe(f)
		}
	})
}

// saveExample saves the example of a failure, and sets its story. The example is the case regressed, or else the run of
// the failure's seed. If that run has another result now, the failure becomes stale.
func (p *program) saveExample(ctx context.Context, c *checked, f *failure, regressed *scenarios.Case,
	o scenarios.SaveOptions) {
	o.Replay = func(file string) string { return cmp.Or(p.parent, p).again("replay", filepath.ToSlash(file)) }
	save := func() error {
		large, err := p.caseOfFailure(c, f, regressed)
		if err != nil {
			return err
		}
		o.Name = runName(c, large)
		saved := scenarios.Failure{Report: large.Settled}
		if err := saved.Save(ctx, large, o); err != nil {
			return err
		}
		saved.Describe(f)
		if !f.Without.IsZero() {
			f.Text += fmt.Sprintf("shrinking began with this run, changed so that it lacks %v\n", f.Without)
		}
		return nil
	}
	inflight.Do(inflight.Run{Scenario: c.Scenario, File: c.File, Seed: f.Seed, Violation: f.ID}, func() {
		if err := save(); err != nil {
			f.Text += "no case was kept: " + strings.TrimSuffix(err.Error(), "\n") + "\n"
		}
	})
}

// caseOfFailure returns the case that fails. It repeats the run, and marks f as stale if the result is another one.
func (p *program) caseOfFailure(c *checked, f *failure, regressed *scenarios.Case) (*scenarios.Case, error) {
	if regressed != nil {
		return regressed, regressed.Settle()
	}
	kept := exampleOf(p.table.Must(c.Scenario), f)
	err := kept.Settle()
	if _, differs := errors.AsType[*scenarios.Unrepeatable](err); differs {
		f.Status = stale
		return nil, err
	}
	if err == nil && kept.Expect != f.ID {
		f.Status = stale
		err = fmt.Errorf("the run ended with %s, and its repetition with %s: %s", f.ID, kept.Expect, kept.Divergence())
	}
	return kept, err
}

// runName names the run that failed, in the names of files: the case of the corpus that was replayed, or the scenario
// and its seed.
func runName(c *checked, kept *scenarios.Case) string {
	if c.File != "" {
		return c.Name()
	}
	return strings.TrimSuffix(kept.FileName(), caseExtension)
}
