package command

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"schism/checker/reference"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
	"schism/scenarios/tool/ending"
	"schism/scenarios/tool/inflight"
)

// This file makes the result of a worker that has died, or was killed after an interrupt. While a worker hunts, it
// counts each run in its record. Afterwards it stores its whole result there, and again after each report that it adds.
// So its death loses only the work in progress.

// workerState is the checkpoint of ci and hunt.
type workerState struct {
	Result *scenarios.Result
	// HasFresh is set once the result has the checks of the scenarios.
	HasFresh bool
	// First and Drafted point to the fields of the plan with the failures that were saved during the hunt. The result
	// lacks the first until HasFresh is set.
	First, Drafted any
	// Object is nil except for hunt --json.
	Object *huntJSON
}

// salvage fills g with the results of a worker that has died.
func (g *guard) salvage(e *inflight.Ending, isInterrupted bool) {
	plan := tool.NewPlan(g.table)
	first := &plan.First
	state := workerState{First: first, Drafted: &plan.Drafted}
	if json.Unmarshal(e.State, &state) == nil {
		g.Result = *state.Result
	}
	if !state.HasFresh {
		g.Checks = append(g.Checks, unfinishedChecks(withoutRepeats(g.chosen, g.patterns))...)
		g.addFinished(&g.Result, e, func(r inflight.Run) bool {
			return r.File == "" || checkOf(&g.Result, r).IsUnfinished
		})
		if first.Failure != nil {
			first.Adopt(g.Checks)
		}
		if !isInterrupted && g.shrink > 0 && slices.ContainsFunc(e.Lost, examinesFailure) {
			g.Remarks = append(g.Remarks, "the hunt ended during the work on its first failure; "+
				"to hunt without shrinking, add --shrink-time 0")
		}
	}
	for _, l := range plan.Drafted {
		g.AdoptDraft(l)
	}
	g.addLost(&g.Result, e)
	g.End = ending.Crash
	g.died = exitSummary(e)
}

// examinesFailure reports whether a lost run has repeated or shrunk a failure.
func examinesFailure(l inflight.Loss) bool { return l.Violation != "" }

// endHunt prints the result of a hunt whose worker has died. shard is nil unless the hunt is one.
func (p *program) endHunt(c *cobra.Command, chosen []*scenarios.Scenario, e *inflight.Ending, out huntOutput,
	shard *shardJSON) error {
	plan := tool.NewPlan(p.table)
	state := workerState{Drafted: &plan.Drafted}
	if json.Unmarshal(e.State, &state) != nil || !state.HasFresh {
		state.Result = &scenarios.Result{Title: "hunt", Checks: unfinishedChecks(chosen)}
		p.addFinished(state.Result, e, func(inflight.Run) bool { return true })
	}
	result := state.Result
	for _, l := range plan.Drafted {
		result.AdoptDraft(l)
	}
	p.addLost(result, e)
	result.Remarks = append(result.Remarks, exitSummary(e))
	result.End = ending.Crash
	if c.Context().Err() != nil {
		result.End = ending.Interrupt
	}
	addTimeout(c.Context(), result)
	p.nameHunt(result, p.huntCall())
	if out.artifacts != "" {
		savePage(result, out.artifacts)
	}
	text := c.OutOrStdout()
	if out.asJSON {
		text = c.ErrOrStderr()
	}
	fmt.Fprint(text, "\n", resultText(result, out.details)) // the worker may have left an incomplete line
	if !out.asJSON {
		return exitOf(result)
	}
	object := state.Object
	if object == nil {
		report := reportOfChecks(chosen, result.Checks, e.Passed)
		object = huntObject(report, result)
		if shard != nil {
			shard.Summaries = report.Summaries
			object.Shard = shard
		}
	}
	if s := object.Shard; s != nil {
		s.Aborted = s.Indexes
		if result.End == ending.Crash {
			s.Crashed = s.Indexes
		}
	}
	object.Verdict = result.VerdictWord()
	object.End = result.End.String()
	object.Result = result.JSON()
	return afterVerdict(exitOf(result), json.NewEncoder(c.OutOrStdout()).Encode(object))
}

// exitSummary returns the remark on a dead worker.
func exitSummary(e *inflight.Ending) string {
	return "the process that made the runs ended early (" + e.Status + ")"
}

// unfinishedChecks returns a check without runs for each scenario. It stays unfinished even if all its runs were made,
// since nothing has judged these runs as a whole.
func unfinishedChecks(all []*scenarios.Scenario) (checks []*checked) {
	for _, s := range all {
		checks = append(checks, &checked{Scenario: harness.KeyOf(s), IsUnfinished: true})
	}
	return checks
}

// checkOf returns the check to which a run belongs, or nil.
func checkOf(result *scenarios.Result, r inflight.Run) *checked {
	for _, c := range result.Checks {
		if c.File == r.File && (c.File != "" || c.Scenario == r.Scenario) {
			return c
		}
	}
	return nil
}

// addFinished adds the runs that a dead worker has counted to their checks, if isMissing accepts them.
func (p *program) addFinished(result *scenarios.Result, e *inflight.Ending, isMissing func(inflight.Run) bool) {
	for _, r := range e.Passed {
		if c := checkOf(result, r); c != nil && isMissing(r) {
			c.Runs += r.Runs
			c.IsUnfinished = c.File == ""
			if r.Violation != "" {
				result.KnownRuns += r.Runs
			}
		}
	}
	for _, r := range e.Found {
		if c := checkOf(result, r); c != nil && isMissing(r) {
			f := p.failureOfRun(r, r.Violation, r.Detail)
			c.Fail(f)
			c.Runs += f.Runs
		}
	}
}

// addLost adds the runs that a dead worker did not finish. One that repeats a failure only adds a note to that.
func (p *program) addLost(result *scenarios.Result, e *inflight.Ending) {
	for _, l := range e.Lost {
		c := checkOf(result, l.Run)
		if c == nil {
			continue
		}
		isRepeated := func(f *failure) bool { return f.ID == l.Violation && (c.File != "" || f.Seed == l.Seed) }
		if i := slices.IndexFunc(c.Failures, isRepeated); i >= 0 {
			c.Failures[i].Text += l.Text
			continue
		}
		if l.Violation != "" && len(c.Failures) > 0 { // it is another run of a failure, and so is counted already
			result.Remarks = append(result.Remarks, l.Run.String()+": "+strings.TrimSuffix(l.Text, "\n"))
			continue
		}
		detail, rest, _ := strings.Cut(l.Text, "\n")
		f := p.failureOfRun(l.Run, cmp.Or(l.Violation, lossIDs[l.Cause]), detail)
		if f.Status == failed {
			f.Violations = []string{f.ID + ": " + detail}
		}
		f.Text += rest
		c.Fail(f)
		c.Runs++
	}
}

// The names of lost runs without a verdict in reports.
const hangID, unfinishedID, ownPanicID = "hang", "unfinished", "schism-error"

var lossIDs = [...]string{inflight.Unfinished: unfinishedID, inflight.Hung: hangID, inflight.Crashed: inflight.CrashID,
	inflight.Panicked: ownPanicID}

// failureOfRun returns the failure for a run in the record of a worker. detail describes its violation, or says why it
// has no verdict.
func (p *program) failureOfRun(r inflight.Run, id, detail string) failure {
	f := tool.NewProblem(failed, id, "", p.again("replay", r.File))
	f.Runs = max(1, r.Runs)
	f.Subkind = r.Subkind
	f.Place = r.Place
	if r.IsTrial {
		f.Command = ""
		detail = r.Name + ": " + detail
	} else if r.File == "" {
		f.Seed = r.Seed
		f.HasSeed = true
		f.RunName = r.Name
		f.Line = r.Line
		f.Command = p.commandOf(tool.Finding{ID: id, Scenario: r.Scenario, Seed: r.Seed, Without: r.Without,
			Line: r.Line})
	}
	if slices.Contains([]string{harness.UnknownID, hangID, unfinishedID, ownPanicID}, id) {
		f.Status = unknown
		f.Text = detail + "\n"
		return f
	}
	f.Headline = reference.Headline(id, r.Subkind)
	if r.Detail != "" {
		f.Violations = []string{r.Detail}
	}
	return f
}

// reportOfChecks adds up the runs that a dead worker has left behind, like the parts of any other hunt. passed lists
// those that are no failures.
func reportOfChecks(chosen []*scenarios.Scenario, checks []*checked, passed []inflight.Run) *scenarios.HuntReport {
	var parts []scenarios.HuntSummary
	for _, c := range checks {
		part := scenarios.HuntSummary{Scenario: c.Scenario, Runs: c.Runs}
		for _, f := range c.Failures {
			found := tool.Finding{Scenario: c.Scenario, Seed: f.Seed, Line: f.Line, ID: f.ID, Subkind: f.Subkind,
				Place: f.Place}
			if f.Status != failed {
				found.ID = harness.UnknownID
				found.Reason, _, _ = strings.Cut(f.Text, "\n")
			}
			part.Groups = append(part.Groups, tool.FindingGroup{Best: found, Runs: f.Runs})
		}
		for _, r := range passed {
			if r.Scenario == c.Scenario && r.Violation != "" {
				known := tool.Finding{Scenario: c.Scenario, Seed: r.Seed, ID: r.Violation, Known: true}
				part.Groups = append(part.Groups, tool.FindingGroup{Best: known, Runs: r.Runs})
			}
		}
		parts = append(parts, part)
	}
	return tool.MergeHunts(chosen, parts, tool.MergeOptions{Interrupted: true})
}
