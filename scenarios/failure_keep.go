package scenarios

import (
	"context"
	"path/filepath"

	"schism/scenarios/harness"
	"schism/scenarios/internal/shrink"
	"schism/sim"
)

// Keep shrinks the failing run, with the given number of runs at most, and saves the result in a new file in the
// directory dir. If that fails, the error becomes part of the message, beside the failure itself.
func (f *Failure) Keep(runs int, dir string) {
	f.KeepCase(harness.DrawCase(f.Report.Scenario, f.Report.Seed, sim.NewSeeded(f.Report.Seed)), runs, dir)
}

// KeepCase is Keep for a run that was made from the case c.
func (f *Failure) KeepCase(c *Case, runs int, dir string) {
	name := c.RunName() // shrinking may change the seed
	c.Expect = f.Report.ID()
	again, err := c.Run(harness.Options{Budget: harness.QuickBudget})
	switch {
	case err != nil:
		f.trouble = append(f.trouble, err.Error())
		return
	case again.Digest != f.Report.Digest:
		f.trouble = append(f.trouble, c.Divergence())
		return
	}
	if runs > 0 {
		o := shrink.Budget(c.Scenario)
		o.Events = max(o.Events, o.Events/uint64(o.Runs)*uint64(runs))
		o.Runs, o.Time = runs, f.shrinkTime
		if f.Shrunk, err = shrink.Shrink(context.Background(), c, o); err == nil {
			c = f.Shrunk.Case
		}
	} else {
		err = c.Settle()
	}
	if err != nil {
		f.trouble = append(f.trouble, err.Error())
		return
	}
	f.kept = c
	dir, err = filepath.Abs(dir) // the commands must work in every directory
	if err == nil {
		f.File, err = KeepFailure(c, dir, name)
	}
	if err != nil {
		f.File = ""
		f.trouble = append(f.trouble, err.Error())
		return
	}
	if f.logs, err = KeepAttachments(c, f.File); err != nil {
		f.trouble = append(f.trouble, "no logs were kept: "+err.Error())
	}
	if f.Picture, err = KeepReport(c, f.File, f.replayCase()); err != nil {
		f.trouble = append(f.trouble, "no picture was kept: "+err.Error())
	}
}
