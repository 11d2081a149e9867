package command

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
	"schism/scenarios/tool/inflight"
	"schism/sim/printable"
)

// announceHunt prints the first line of a hunt, if it has several scenarios or a timeout.
func announceHunt(c *cobra.Command, chosen []*scenarios.Scenario, o *scenarios.HuntOptions, asJSON bool) error {
	w := c.OutOrStdout()
	if asJSON {
		w = c.ErrOrStderr()
	}

	switch t := timeoutOf(c.Context()); {
	case o.ExpectMutants && !asJSON && o.Shard == harness.Shard{} && !slices.ContainsFunc(chosen, harness.IsSwept):
		return writePlan(c.Context(), w, chosen, o)
	case t.limit > 0:
		_, err := fmt.Fprintf(w, "plan: seeds %s%s\n", o.Seeds, t.clause())
		return err
	}
	return nil
}

// writePlan prints the number of runs that a hunt of several scenarios makes at most, and the time that it takes.
func writePlan(ctx context.Context, w io.Writer, chosen []*scenarios.Scenario, o *scenarios.HuntOptions) error {
	seeds := o.Seeds.Count()
	noun := "scenario"
	if slices.ContainsFunc(chosen, func(s *scenarios.Scenario) bool { return harness.KeyOf(s) != s.Name }) {
		noun = "row"
	}
	_, err := fmt.Fprintf(w, "plan: %s with %s each, up to %s", printable.Count(len(chosen), noun),
		printable.Count(seeds, "seed"), printable.Count(seeds*len(chosen), "run"))
	if err != nil {
		return err
	}
	_, err = io.WriteString(w, timeClause(ctx, chosen, o)+timeoutOf(ctx).clause()+"\n")
	return err
}

// timeClause returns the end of the plan. Whole programs leave the estimate to the lines of progress: a sample would
// take seconds, most of them for measurements that are made only once.
func timeClause(ctx context.Context, chosen []*scenarios.Scenario, o *scenarios.HuntOptions) string {
	switch {
	case hasPrograms(chosen) && o.Time > 0:
		return ", for up to " + plain(o.Time)
	case hasPrograms(chosen):
		return ""
	}

	expected := expectedTime(ctx, chosen, o)
	if o.Time > 0 && o.Time < expected {
		return ", stopped after " + plain(o.Time)
	}
	return ", about " + roughly(expected)
}

// hasPrograms reports whether one of the scenarios runs whole programs.
func hasPrograms(all []*scenarios.Scenario) bool {
	return slices.ContainsFunc(all, func(s *scenarios.Scenario) bool { return s.System.Protocol.Goroutines })
}

// The number of runs from which the time of a hunt is estimated, and the time after which no further one begins.
const (
	maxSamples = 16
	sampleTime = 300 * time.Millisecond
)

// expectedTime estimates the time of a hunt from a few runs of scenarios that are spread over the chosen ones. A mutant
// counts as one run, since most are found by the first seed.
func expectedTime(ctx context.Context, chosen []*scenarios.Scenario, o *scenarios.HuntOptions) time.Duration {
	start, samples := time.Now(), min(len(chosen), maxSamples)
	made := 0
	for made < samples && time.Since(start) < sampleTime && ctx.Err() == nil {
		s, seed := chosen[made*len(chosen)/samples], o.Seeds.First
		run := inflight.Run{Scenario: harness.KeyOf(s), Seed: seed, Name: harness.NameOfSeed(s, seed)}
		inflight.Do(run, func() { s.Run(seed, scenarios.Options{Audit: true}) })
		made++
	}
	runs := 0.0
	for _, s := range chosen {
		if s.Mutant() {
			runs++
		} else {
			runs += float64(o.Seeds.Count())
		}
	}
	workers := tool.WorkerCount(o.Workers)
	perRun := time.Since(start).Seconds() / float64(max(1, made))
	return time.Duration(min(runs*perRun/float64(workers), maxExpected.Seconds()) * float64(time.Second))
}

// maxExpected is the longest time that is estimated.
const maxExpected = 100 * 365 * 24 * time.Hour

// roughly returns a time for people, such as "40 seconds" or "3 hours".
func roughly(d time.Duration) string {
	unit, noun := time.Second, "second"
	switch {
	case d >= 48*time.Hour:
		unit, noun = 24*time.Hour, "day"
	case d >= 100*time.Minute:
		unit, noun = time.Hour, "hour"
	case d >= 100*time.Second:
		unit, noun = time.Minute, "minute"
	}
	return printable.Count(max(1, int((d+unit/2)/unit)), noun)
}

// plain returns a time as users write it: "10m", not "10m0s".
func plain(d time.Duration) string {
	text := d.String()
	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	if strings.HasSuffix(text, "h0m") {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}
