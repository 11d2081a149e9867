package command

import (
	"fmt"
	"io"
	"slices"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool/ending"
	"schism/sim/printable"
)

// begin prints the commit and its seeds, and whether there is neither a commit nor a corpus.
func (g *guard) begin(w io.Writer, t timeout) error {
	text := fmt.Sprintf("commit  %s: %s%s\n", g.commit, g.plan(), t.clause())
	if g.commit == noCommit {
		text += "        no Git commit was found: these seeds are the same in each run; --commit HASH names one\n"
	}
	if g.missing != "" {
		text += fmt.Sprintf("corpus  the directory %s does not exist: no case is replayed\n", g.missing)
	}
	_, err := io.WriteString(w, text)
	return err
}

// plan returns the seeds of the run, and its time.
func (g *guard) plan() string {
	text := fmt.Sprintf("seeds %s of each scenario", g.seeds)
	if g.seedless {
		text = fmt.Sprintf("seeds from %d on of each scenario", g.seeds.First)
	}
	if g.reordersLines() {
		text += " (every-line chooses its own)"
	}
	if g.seedless && g.shard.Of > 1 {
		text += fmt.Sprintf(", in steps of %d", g.shard.Of)
	}
	if g.shard.Of > 1 {
		text += ", shard " + g.shard.String()
	}
	if g.bounded && g.time > 0 {
		text += fmt.Sprintf(", for %s", plain(g.time))
	}
	return text
}

// reordersLines reports whether the scenario every-line runs, and may begin with other seeds than the rest.
func (g *guard) reordersLines() bool {
	isEveryLine := func(s *scenarios.Scenario) bool { return harness.ToolsOf(s).Lines != nil }
	return g.commit != noCommit && slices.ContainsFunc(g.chosen, isEveryLine)
}

// repeatCommand returns the call of g, with the commit and the shard that its environment may have chosen.
func (g *guard) repeatCommand() string {
	own := g.ownCall("ci", "commit", "shard")
	own.operands = g.patterns
	if g.commit != noCommit {
		own.flags = append(own.flags, givenFlag{name: "commit", value: g.commit})
	}
	if g.shard.Of > 1 {
		own.flags = append(own.flags, givenFlag{name: "shard", value: g.shard.String()})
	}
	return g.spell(own.typed())
}

// caseRuns returns the number of runs that checked the saved cases. A regression case takes many runs.
func (g *guard) caseRuns() (runs int) {
	for _, c := range g.Checks {
		if c.File != "" {
			runs += c.Runs
		}
	}
	return runs
}

// conclude completes the result once all work is over.
func (g *guard) conclude() {
	g.Title = "ci"
	if g.shard.Of > 1 {
		g.Title += " " + g.shard.String()
	}
	g.Commit = g.commit
	g.Shard = g.shard.String()
	g.Plan = g.plan()
	g.Figures = slices.Insert(g.Figures, 0, "corpus  "+g.Counts(true), "fresh   "+g.Counts(false))
	if g.died != "" {
		g.Remarks = append(g.Remarks, g.died)
		return
	}
	isTrial := func(c *checked) bool { return c.Seeds == "trial run" }
	if g.End == ending.Failure && slices.ContainsFunc(g.Checks, isTrial) { // its time is not measured
		return
	}
	times := speed(g.Runs(), max(g.Wall, 1).Seconds())
	if saved := g.caseRuns(); saved > 0 { // the verdict counts only the fresh runs
		times += fmt.Sprintf(" (%d fresh, %d to check the saved cases)", g.Runs()-saved, saved)
	}
	if g.shrunk > 0 {
		times += fmt.Sprintf("; %.1f s more to shrink %s and to save the cases", g.saving.Seconds(),
			printable.Count(g.shrunk, "failure"))
	}
	g.Figures = append(g.Figures, times)
}
