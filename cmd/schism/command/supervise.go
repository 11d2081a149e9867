package command

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"schism/checker/reference"
	"schism/scenarios"
	"schism/scenarios/ending"
	"schism/scenarios/harness"
	"schism/scenarios/inflight"
)

// cancelGrace is the time that an interrupted ci waits for its runs. GitHub kills a cancelled step after 10 s.
const cancelGrace = 4 * time.Second

// supervise does the work of this process in a second one, the worker; see [inflight.Supervise]. It returns nil if the
// caller must do the work itself.
func (p *program) supervise(ctx context.Context, grace time.Duration) *inflight.Ending {
	if isWorker() || p.worker == nil {
		return nil
	}
	return inflight.Supervise(ctx, p.worker, grace)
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
	if only := inflight.Only(); only != nil {
		p.repeatAlone(ctx, *only)
	}
	inflight.Exit(p.execute(ctx, args, stdout, stderr))
}

// repeatAlone makes a run only to see whether the process survives it, and exits.
func (p *program) repeatAlone(ctx context.Context, r inflight.Run) {
	inflight.Do(r, func() {
		if r.File == "" {
			p.table.Must(r.Scenario).Run(r.Seed, scenarios.Options{Audit: true})
		} else if c, err := p.table.ReadCase(r.File); err == nil {
			_, _ = (&scenarios.CorpusCase{File: r.File, Case: c}).Check(ctx, false)
		}
	})
	inflight.Exit(int(exitValid))
}

// lostRun is a failure that a worker has left behind.
type lostRun struct {
	inflight.Run
	failure failure
}

// lostRuns returns the failures that a dead worker had found, and the runs that it did not finish.
func (p *program) lostRuns(e *inflight.Ending) (all []lostRun) {
	add := func(r inflight.Run, id, text string) {
		f := newFailure(failed, id, "", p.again("replay", r.File))
		f.Runs = 1
		f.Text = text
		if r.File == "" {
			f.Seed = r.Seed
			f.HasSeed = true
			f.Command = p.again(showing(scenarios.Finding{ID: id}), r.Scenario, "--seed", fmt.Sprint(r.Seed))
		}
		if slices.Contains([]string{harness.UnknownID, hangID, unfinishedID, ownPanicID}, id) {
			f.Status = unknown
		} else {
			f.Headline = reference.Headline(id, "")
			detail, rest, _ := strings.Cut(text, "\n")
			f.Account.Violations = []string{id + ": " + detail}
			f.Text = rest
		}
		all = append(all, lostRun{r, f})
	}
	for _, r := range e.Found {
		shrinking := func(l inflight.Loss) bool {
			return l.Violation == r.Violation && l.Scenario == r.Scenario && l.File == r.File
		}
		if !slices.ContainsFunc(e.Lost, shrinking) {
			add(r, r.Violation, "the process ended before this failure was described\n")
		}
	}
	for _, l := range e.Lost {
		add(l.Run, cmp.Or(l.Violation, lossIDs[l.Cause]), l.Text)
	}
	return all
}

// The names of lost runs without a verdict in reports.
const hangID, unfinishedID, ownPanicID = "hang", "unfinished", "schism-error"

var lossIDs = [...]string{inflight.Unfinished: unfinishedID, inflight.Hung: hangID, inflight.Crashed: inflight.CrashID,
	inflight.Panicked: ownPanicID}

// exitSummary returns the remark on a dead worker.
func exitSummary(e *inflight.Ending) string {
	return "the process that made the runs ended early (" + e.Status + "), and its valid runs are not counted"
}

// endHunt prints the result of a hunt whose worker has ended, unless the worker has done so.
func (p *program) endHunt(c *cobra.Command, chosen []*scenarios.Scenario, e *inflight.Ending, out huntOutput) error {
	if e.Exited {
		return exitCode(e.Code)
	}
	result := &scenarios.Result{End: ending.Crash, Remarks: []string{exitSummary(e)}, ForOwn: p.forOwn}
	if c.Context().Err() != nil {
		result.End = ending.Interrupt
	}
	lost := p.lostRuns(e)
	for _, l := range lost {
		result.Checks = append(result.Checks, &checked{Scenario: l.Scenario, Runs: 1, Failures: []*failure{&l.failure}})
	}
	text := c.OutOrStdout()
	if out.asJSON {
		text = c.ErrOrStderr()
	}
	fmt.Fprint(text, "\n", result.Text()) // the worker may have left an incomplete line
	if out.asJSON {
		if err := json.NewEncoder(c.OutOrStdout()).Encode(huntObject(reportOfLost(chosen, lost), result)); err != nil {
			return err
		}
	}
	return exitOf(result)
}

// reportOfLost adds up the runs that a dead worker has left behind, like the parts of any other hunt.
func reportOfLost(chosen []*scenarios.Scenario, lost []lostRun) *scenarios.HuntReport {
	o := scenarios.MergeOptions{Interrupted: true}
	var parts []scenarios.HuntSummary
	for _, l := range lost {
		found := scenarios.Finding{Scenario: l.Scenario, Seed: l.Seed, ID: l.failure.ID}
		if l.failure.Status != failed {
			found.ID = harness.UnknownID
		}
		o.Findings = append(o.Findings, found)
		parts = append(parts, scenarios.HuntSummary{Scenario: l.Scenario, Runs: 1, FirstSeed: l.Seed,
			Groups: []scenarios.FindingGroup{{Best: found, Runs: 1}}})
	}
	return scenarios.MergeHunts(chosen, parts, o)
}

// salvage fills g with the results of a worker that has died. Cases and scenarios without a failure are not finished.
func (g *guard) salvage(e *inflight.Ending) {
	g.End = ending.Crash
	g.died = exitSummary(e)
	for _, s := range withoutRepeats(g.chosen, g.patterns) {
		g.Checks = append(g.Checks, &checked{Scenario: s.Name, IsUnfinished: true})
	}
	for _, l := range g.lostRuns(e) {
		for _, c := range g.Checks {
			if c.File == l.File && (c.File != "" || c.Scenario == l.Scenario) {
				c.Fail(l.failure)
				c.Runs++
			}
		}
	}
}
