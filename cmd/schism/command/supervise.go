package command

import (
	"context"
	"io"
	"time"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool/inflight"
)

// cancelGrace is the time after which an interrupted worker is killed. GitHub kills a cancelled step after 10 s.
const cancelGrace = 4 * time.Second

// supervise does the work of this process in a second one, the worker; see [inflight.Supervise]. It returns nil if the
// caller must do the work itself.
func (p *program) supervise(ctx context.Context) *inflight.Ending {
	// Only now does p have the scenario of that run, since the subcommand maelstrom makes its own table.
	if only := inflight.Only(); only != nil && p.worker != nil {
		p.repeatAlone(ctx, *only)
	}
	if isWorker() || p.worker == nil {
		return nil
	}
	return inflight.Supervise(ctx, p.worker, cancelGrace)
}

// isWorker reports whether another process supervises this one.
func isWorker() bool {
	_, supervised := inflight.Supervised()
	return supervised
}

// work is run in a worker. It does not return.
func (p *program) work(interrupted <-chan struct{}, args []string, stdout, stderr io.Writer) {
	ctx, cancel := context.WithCancel(context.Background())
	go func() { <-interrupted; cancel() }()
	inflight.Exit(p.execute(ctx, args, stdout, stderr))
}

// repeatAlone makes a run only to see whether the process survives it, and exits.
func (p *program) repeatAlone(ctx context.Context, r inflight.Run) {
	inflight.Do(r, func() {
		if r.File == "" {
			s, err := p.experiment.findRow(p.table, r.Scenario)
			if err != nil {
				panic("schism: a worker has run a scenario that the flags do not make: " + err.Error())
			}
			if restricted, err := harness.ParseWithout(s, r.Without); err == nil {
				s = restricted
			}
			runOnce(harness.WithLine(s, r.Line), r.Seed)
		} else if c, err := p.table.ReadCase(r.File); err == nil {
			_, _ = (&scenarios.CorpusCase{File: r.File, Case: c}).Check(ctx, false)
		}
	})
	inflight.Exit(int(exitValid))
}

// runOnce makes the run of a seed as a hunt would, or the base run of its sweep, and drops the result.
func runOnce(s *scenarios.Scenario, seed uint64) {
	if harness.IsSwept(s) {
		_, _ = harness.PlanSweep(s, seed)
	} else {
		s.Run(seed, scenarios.Options{Audit: true})
	}
}
