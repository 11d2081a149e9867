// Package huntreport adds up the runs of a hunt, and concludes from them: the findings, the figures, and the parts that
// were not tested.
//
// Package scenarios has aliases of most types, so users see each exported field or method. Where only schism's own
// packages need an operation, it is therefore a function.
package huntreport

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/runname"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/tool/ending"
)

// Finding is the first violation of one run, or the fact that the run has no verdict.
type Finding struct {
	// Scenario is the name of the scenario. If the hunt compares several rows of it, the name of the row follows in
	// brackets, and Flags holds the flags that repeat that row.
	Scenario string `json:"scenario"`
	Flags    string `json:"flags,omitempty"`
	Seed     uint64 `json:"seed"`
	// Without lists the kinds of fault that ci has left out of the run, as the flag --without takes them.
	Without string `json:"without,omitempty"`
	// Line is set for a run of a sweep. It takes the place of the line with the range, as it does in Flags.
	Line string `json:"line,omitempty"`
	// ID is the ID of the violation, or "unknown".
	ID string `json:"id"`
	// Subkind and Place are those of a new violation; see [sim.Violation]. Known violations have only the Place.
	// Expected ones have neither, nor have the results of earlier releases.
	Subkind string `json:"subkind,omitempty"`
	Place   string `json:"place,omitempty"`
	// Expected is set if the scenario is a mutant that must cause this violation.
	Expected bool `json:"expected,omitempty"`
	// Known is set if the run matches a [harness.KnownFinding], whose Reason is copied. For a run without a verdict,
	// Reason says why it has none.
	Known  bool   `json:"known,omitempty"`
	Reason string `json:"reason,omitempty"`
}

// MarshalJSON writes the seed as a number, seed, and also as text, seed_text: jq 1.6, JavaScript and others store
// numbers as floating point, and round seeds beyond 2^53.
func (f Finding) MarshalJSON() ([]byte, error) {
	type fields Finding
	return json.Marshal(struct {
		fields
		SeedText string `json:"seed_text"`
	}{fields(f), strconv.FormatUint(f.Seed, 10)})
}

// HuntReport is the result of a hunt. Except for Wall it does not depend on the number of workers, unless a time
// bound or an interrupt ended the hunt, or a failure ended one with HuntOptions.ShareTime.
type HuntReport struct {
	Runs int
	// Violations is the number of runs with an unexpected violation, Mutants the number of those with the expected
	// violation of a mutant, and Unknown the number of those without a verdict.
	Violations, Mutants, Unknown int
	Events                       uint64
	// Virtual is the sum of the virtual times of all runs, Wall the real time of the hunt.
	Virtual, Wall time.Duration
	// Findings are in the order of the runs: by seed, then as the scenarios were given. There is one for each run
	// with a violation, and one with ID "unknown" for each run without a verdict.
	Findings []Finding
	// Missed has the names of the mutants whose bug was not found in [MutantRuns] runs or more, Pending those that
	// had fewer runs.
	Missed, Pending []string
	// Unreached lists the marks in Scenario.Want that no run of the scenario reached, as "scenario: mark". If the hunt
	// ended early, it has only the marks that were owed by then: the user's own after 30 runs, and others after 200.
	Unreached []string
	// Interrupted is set if the context or the time bound ended the hunt early.
	Interrupted bool
	// End is the reason for which the hunt has ended. It prints as a word, such as "complete", "failure", "time-limit"
	// or "interrupt". [MergeHunts] takes MergeOptions.Interrupted as a time limit.
	End ending.Reason
	// EventsPerRun has the number of events of each run.
	EventsPerRun []float64
	// Elections has the times without a leader, for systems with an Availability.
	Elections Elections
	// Operations counts the operations of all runs.
	Operations Operations
	// Activity counts the leader changes, restarts and power losses of all runs.
	Activity Activity
	// Audits counts the linearizable histories, and those of them that porcupine has confirmed.
	Audits harness.Audits
	// Code is nil unless HuntOptions.CodeCoverage is set.
	Code *CodeCoverage
	// Tallies has one element for each scenario, in the given order.
	Tallies []Tally
	// Coverage is nil unless HuntOptions.Coverage is set.
	Coverage *harness.Coverage
	// Known is the number of runs that match a [harness.KnownFinding]. They are in Findings, and do not count as
	// Violations.
	Known int
	// NeverFired lists the faults that 20 or more runs of a scenario planned and none applied, as "scenario: faults":
	// all faults that wait for one mark or state, or a single fault that is in every schedule.
	NeverFired []string
	// Notices lists up to 20 facts about the systems that are no violations, such as a loop that polls; see Run.Notice.
	Notices []string
	// ChecksOff lists the checks that were off in all runs of a system, each with the field that turns it on; see
	// Run.CheckOff. The scenarios of a system are those whose names differ only after the last slash. If the systems of
	// a hunt differ in a check, its text begins with the name of the system. Built-in systems are left out.
	ChecksOff []string
	// Summaries has one element for each of Tallies, for [MergeHunts].
	Summaries []HuntSummary
	// TrialError is the error of a trial run that has ended the hunt; see System.Trial. It is also the NoVerdict
	// of the scenario whose trial it was.
	TrialError error
	// Samples lists some failing runs of each scenario and violation, with their faults. Merged reports have none. It
	// is exported for schism's own packages only.
	Samples []Sample
	// IsShard is set if other shards have runs of the same hunt. It is exported for schism's own packages only.
	IsShard bool `json:"-"`
	// HasOtherFaults is that of the [MergeOptions]. It is exported for schism's own packages only.
	HasOtherFaults bool `json:"-"`
	// InTests lists the scenarios whose runs need their Go test. It is exported for schism's own packages only.
	InTests []runname.InTest `json:"-"`
}

// Sample is a failing run, with the kinds of fault that happened in it.
type Sample struct {
	Finding
	Faults result.Faults
	// Violations holds the lines of the run's report on its violations.
	Violations []string
}

// Tally has the results of one scenario in a hunt.
type Tally struct {
	Scenario *harness.Scenario
	// Seeds are the seeds of the runs. It is not valid if Runs is 0.
	Seeds                              harness.Seeds
	Runs, Violations, Mutants, Unknown int
	// Known is the number of runs that match a [harness.KnownFinding].
	Known int
	// Operations counts the operations of the runs.
	Operations Operations
	// NoVerdict is the reason why the runs together prove nothing, or ""; see [Tally.Vacuous].
	NoVerdict string
	// Spent is the real time that workers spent on the runs.
	Spent time.Duration
	// Used is how near the runs without a violation came to the bounds of the Availability.
	Used checker.Used
	// Obligations has one element for each kind of obligation in the valid runs.
	Obligations []ObligationTally
}

// Verdict returns Invalid if there is an unexpected violation, a missed mutant or an exceeded baseline. It returns
// Unknown if a run had no verdict, a scenario is [Tally.Vacuous], a sweep is incomplete or there were no runs, and
// Valid otherwise. It is also Unknown if the time limit has left a scenario without a run, or if enough runs have
// missed a mark in Scenario.Want.
//
// This is the verdict that the subcommand hunt prints, with two differences. A caller may end
// [schism/scenarios.HuntAll] on purpose by cancelling its context, so the runs until then count as a whole hunt. And a
// TrialError gives Unknown.
func (r *HuntReport) Verdict() checker.Verdict {
	whole := *r
	whole.TrialError = nil
	if r.End == ending.Interrupt {
		whole.End = ending.Complete
	}
	res := whole.Result(ResultOptions{})
	if len(r.Summaries) == 0 { // the report in HuntOptions.Progress has only sums and findings
		all := &result.Check{Runs: r.Runs}
		for _, f := range r.Findings {
			all.Fail(result.Failure{Status: f.status()})
		}
		res.Checks = append(res.Checks, all)
	}
	return VerdictOf(res)
}

// VerdictOf returns the verdict of a result without saved cases.
func VerdictOf(r *result.Result) checker.Verdict {
	switch r.VerdictWord() {
	case "valid":
		return checker.Valid
	case "unknown":
		return checker.Unknown
	}
	return checker.Invalid
}

// owesRuns reports whether the time limit has left a scenario without a run.
func (r *HuntReport) owesRuns() bool {
	return r.End == ending.TimeLimit && slices.ContainsFunc(r.Tallies, func(t Tally) bool { return t.Runs == 0 })
}

// First returns the first unexpected violation, nil if there is none.
func (r *HuntReport) First() *Finding {
	for i := range r.Findings {
		if f := &r.Findings[i]; !f.Unknown() && !f.Expected && !f.Known {
			return f
		}
	}
	return nil
}

// Unknown reports whether the run has no verdict.
func (f *Finding) Unknown() bool { return f.ID == harness.UnknownID }

// String returns the finding on one line, such as "VIOLATION: raft/kv/swarm seed 7: linearizability".
func (f Finding) String() string { return f.line("") }

// line is String with the given name for the run, unless that is "".
func (f Finding) line(name string) string {
	run := fmt.Sprintf("%s seed %d", f.Scenario, f.Seed)
	if f.Without != "" {
		run += " --without " + f.Without
	}
	run = cmp.Or(name, run)

	label := "VIOLATION"
	switch {
	case f.Expected:
		label = "mutant found"
	case f.Known && f.Place != "":
		return fmt.Sprintf("known: %s: %s: %s, at %s", run, f.ID, f.Reason, f.Place)
	case f.Known:
		return fmt.Sprintf("known: %s: %s: %s", run, f.ID, f.Reason)
	case f.Unknown():
		return "no verdict: " + run
	}
	return fmt.Sprintf("%s: %s: %s", label, run, f.ID)
}

// KnownFinding returns the finding of a run whose violations are known.
func KnownFinding(r *harness.Report) *Finding {
	return &Finding{Scenario: harness.KeyOf(r.Scenario), Seed: r.Seed, ID: r.ID(), Known: true, Reason: r.Known.Reason,
		Place: r.Violations[0].Place}
}

// MergeOptions describes the hunt whose parts [MergeHunts] adds up.
type MergeOptions struct {
	// ExpectMutants is that of the [schism/scenarios.HuntOptions].
	ExpectMutants bool
	// Interrupted is set if a time limit or an interrupt ended a part. Stopped is set if seeds were left out for
	// another reason: a failure ended a part, or a part is missing.
	Interrupted, Stopped bool
	// HasOtherFaults is set if a library has drawn the runs, so that they owe no marks. It is exported for schism's own
	// packages only.
	HasOtherFaults bool
	// Findings lists the findings of all parts, in any order. If it is empty, the report has the best finding of each
	// scenario and violation instead.
	Findings []Finding
}

// MergeHunts returns the report of a hunt in the given scenarios from the summaries of its parts, which must not have a
// run in common. It ignores summaries of other scenarios. The report has no real times, EventsPerRun, Coverage or Code,
// and each Tally.Seeds is the smallest range that has the seeds of all runs.
func MergeHunts(all []*harness.Scenario, parts []HuntSummary, o MergeOptions) *HuntReport {
	sums := EmptySummaries(all)
	place := Places(all)
	for i := range parts {
		if at, ok := place[parts[i].Scenario]; ok {
			sums[at].Add(&parts[i])
		}
	}
	return ReportOf(all, sums, o)
}

// With returns the report of the hunt r together with further hunts for its pending mutants, in the seeds that follow.
// These hunts have no time limit. It is exported for schism's own packages only.
func (r *HuntReport) With(further []*HuntReport) *HuntReport {
	var all []*harness.Scenario
	for _, t := range r.Tallies {
		all = append(all, t.Scenario)
	}
	hunts := append([]*HuntReport{r}, further...)
	var parts []HuntSummary
	for _, h := range hunts {
		parts = append(parts, h.Summaries...)
	}
	sum := MergeHunts(all, parts, MergeOptions{ExpectMutants: true, Interrupted: r.Interrupted})
	sum.End = r.End
	sum.Code = r.Code
	sum.IsShard = r.IsShard
	place := Places(all)
	for _, h := range hunts {
		sum.Samples = append(sum.Samples, h.Samples...)
		for _, t := range h.Tallies {
			sum.Tallies[place[harness.KeyOf(t.Scenario)]].Spent += t.Spent
		}
	}
	return sum
}

// EmptySummaries returns a summary without runs for each scenario.
func EmptySummaries(all []*harness.Scenario) []HuntSummary {
	sums := make([]HuntSummary, len(all))
	for i, s := range all {
		sums[i].Scenario = harness.KeyOf(s)
	}
	return sums
}

// Places maps the name of each scenario to its index.
func Places(all []*harness.Scenario) map[string]int {
	place := make(map[string]int)
	for i, s := range all {
		place[harness.KeyOf(s)] = i
	}
	return place
}

// ReportOf returns the report of a hunt from one summary for each scenario. Its [HuntReport.Result] has the verdict at
// every entrance, so any fact that can fail a hunt must be in a summary: shards and the farm exchange nothing else.
func ReportOf(all []*harness.Scenario, sums []HuntSummary, o MergeOptions) *HuntReport {
	r := &HuntReport{Summaries: sums, Interrupted: o.Interrupted, HasOtherFaults: o.HasOtherFaults}
	for i, s := range all {
		sums[i].Scenario = harness.KeyOf(s) // a sum that began as the zero value has no name
		CountSummary(r, &sums[i])
		r.conclude(s, &sums[i], o)
	}
	ConcludeSystems(r)
	switch {
	case o.Stopped && r.Violations > 0, r.TrialError != nil:
		r.End = ending.Failure
	case o.Interrupted:
		r.End = ending.TimeLimit
	}
	if len(o.Findings) > 0 {
		r.Findings = slices.Clone(o.Findings)
	}
	place := Places(all)
	slices.SortStableFunc(r.Findings, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(a.Seed, b.Seed), cmp.Compare(place[a.Scenario], place[b.Scenario]))
	})
	return r
}

// CountSummary adds a summary to the sums of the report, and the best finding of each of its groups.
func CountSummary(r *HuntReport, s *HuntSummary) {
	t := s.tally(nil)
	r.Runs += t.Runs
	r.Violations += t.Violations
	r.Mutants += t.Mutants
	r.Unknown += t.Unknown
	r.Known += t.Known
	r.Events += s.Events
	r.Virtual += s.Virtual
	r.Operations.add(s.Operations)
	r.Activity.add(s.Activity)
	r.Audits.Add(s.Audits)
	r.Elections.merge(s.Elections)
	for _, g := range s.Groups {
		r.Findings = append(r.Findings, g.Best)
	}
}

// MutantRuns is the number of runs after which a mutant that none of them found counts as missed. Of the built-in
// scenarios, zab/zk/rotten-disk finds its violation least often: in 115 of 2,900 runs, never more than 98 seeds apart.
// So one in 3,000 hunts of 200 seeds misses it.
const MutantRuns = 200

// conclude adds the tally of a scenario to the report, and the mutant, the marks and the faults that its runs missed.
func (r *HuntReport) conclude(s *harness.Scenario, sum *HuntSummary, o MergeOptions) {
	t := sum.tally(s)
	t.Seeds = sum.seeds()
	t.NoVerdict = cmp.Or(sum.Trial, NoVerdict(&t, sum))
	if sum.Trial != "" && r.TrialError == nil {
		r.TrialError = errors.New(sum.Trial)
	}
	r.Tallies = append(r.Tallies, t)
	switch {
	case !o.ExpectMutants || !s.Mutant() || t.Mutants > 0:
	case !harness.ChangesOf(s).IsZero(): // the bug may need the scenario's own servers and faults
	case t.Runs >= MutantRuns:
		r.Missed = append(r.Missed, harness.KeyOf(s))
	default:
		r.Pending = append(r.Pending, harness.KeyOf(s))
	}
	endedEarly := o.Interrupted || o.Stopped || t.Mutants > 0
	for _, m := range s.Want {
		if !slices.Contains(sum.Reached, m) && (!endedEarly || r.owesMark(&t, m)) {
			r.Unreached = append(r.Unreached, harness.KeyOf(s)+": "+m)
		}
	}
	r.Notices = addNotices(r.Notices, sum.Notices)
	for _, faults := range sum.Faults.neverFired() {
		r.NeverFired = append(r.NeverFired, harness.KeyOf(s)+": "+faults)
	}
}
