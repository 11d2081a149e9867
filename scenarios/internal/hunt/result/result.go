// Package result holds the result of a hunt as plain data, and renders it as text, Markdown, JUnit, JSON and a page.
// It makes no runs.
//
// The data flows one way:
//
//	runs ─► HuntSummary ─► HuntReport ─► Result ─► renderers
//
// A [Result] records failures where they occurred, in a saved case or a scenario, because JUnit readers want a test for
// each of these. People want one entry for each bug, so the other renderers show [Result.Findings].
//
// Tests, the subcommands and the farm fill in a Result, and have no wording of their own for it. A new fact about a
// hunt is one more element of Figures, Notices or NotTested, which every renderer shows. Only ShortText leaves
// out the figures that are also in Statistics.
package result

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/scenarios/internal/cases/brief"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/tool/ending"
	"schism/sim/printable"
)

// Result is the result of a hunt. Its texts may come from the system under test, so each renderer escapes them.
type Result struct {
	// Title names the hunt: a subcommand or a test.
	Title string
	// Verdict holds the VerdictWord of the result as HuntReport.Result has made it. It remains for programs of earlier
	// releases, and no renderer reads it.
	Verdict string
	// Checks lists the saved cases that were replayed, and then the scenarios.
	Checks []*Check
	// Skipped lists the files of the corpus that were not replayed.
	Skipped []SkippedCase `json:",omitempty"`
	// End is the reason for which the hunt has ended.
	End ending.Reason
	// IsCI is set for the subcommand ci. It owes each check all its runs, and has its own words for verdicts.
	IsCI bool
	// OwesRuns is set if a scenario has had no run, and the hunt may not pass without one.
	OwesRuns bool
	// HasNoShare is set for a shard that may pass without a run, since the other shards have all of them.
	HasNoShare bool
	// HasFailedTest is set if the Go test that has made the hunt has failed, perhaps for a reason that no check shows.
	HasFailedTest bool
	// Claims holds the clauses of the sentence that say what was checked, and under which faults.
	Claims []string
	// Remarks qualify the verdict: "missing shards: 2".
	Remarks []string
	// Guarantees is nil unless the hunt has examined which guarantees hold.
	Guarantees *Table
	// Known has a line for each known finding that runs have matched, and KnownRuns counts these runs.
	Known     []string
	KnownRuns int
	// Frequent lists the violations, without subkinds, for which the hunt has left faults out of some runs.
	Frequent []Kind `json:",omitempty"`
	// Notices lists facts about the system that are no violations.
	Notices []string
	// NotTested lists the gaps of the hunt, each as its kind and a text: "never fired: store/aimed: crash n1".
	NotTested []string
	// ChecksOff lists the checks that were off in all runs of a system.
	ChecksOff []remark.Remark `json:",omitempty"`
	// Figures describes the work of the hunt: "52 restarts, 27 power losses that undid changes".
	Figures []string
	// Charts holds the distributions of an experiment.
	Charts []Chart `json:",omitempty"`
	// Sweeps lists those of the scenarios whose faults have a range.
	Sweeps []Sweep `json:",omitempty"`
	// Rows describes each scenario that a user has changed. Call is the command line of a hunt, or "", and IsExperiment
	// is set if its flags have changed the scenarios. Only the page shows them.
	Rows         []Row  `json:",omitempty"`
	Call         string `json:",omitempty"`
	IsExperiment bool   `json:",omitempty"`
	// Statistics repeats those Figures that ShortText leaves out. None of them may limit the meaning of a pass.
	Statistics []string `json:",omitempty"`

	// Commit is the hash of the tested commit, and Shard a part of the work such as "2/4". Plan describes the seeds,
	// and Again is the command that repeats the hunt. Each may be "".
	Commit, Shard, Plan, Again string
	// Open lists the open findings of all calls of ci in the folder of the page. Only the page shows them.
	Open []Record `json:",omitempty"`
	// Index is the file of the page, "" if none was written.
	Index string
	// Wall is the real time of the runs.
	Wall time.Duration
}

// Include adds the checks and the lists of a part of the hunt to r.
func (r *Result) Include(part *Result) {
	r.Checks = append(r.Checks, part.Checks...)
	r.Guarantees = cmp.Or(r.Guarantees, part.Guarantees)
	r.Claims = append(r.Claims, part.Claims...)
	r.Known = append(r.Known, part.Known...)
	r.KnownRuns += part.KnownRuns
	r.Notices = append(r.Notices, part.Notices...)
	r.NotTested = append(r.NotTested, part.NotTested...)
	r.ChecksOff = append(r.ChecksOff, part.ChecksOff...)
	r.Figures = append(r.Figures, part.Figures...)
	r.Charts = append(r.Charts, part.Charts...)
	r.Sweeps = append(r.Sweeps, part.Sweeps...)
	r.Rows = append(r.Rows, part.Rows...)
	r.Statistics = append(r.Statistics, part.Statistics...)
}

// remarks returns r.Remarks, after the reason of the end unless that is a part of the sentence.
func (r *Result) remarks() []string {
	if text := r.End.Text(); text != "" && !r.End.IsPremature() {
		return append([]string{text}, r.Remarks...)
	}
	return r.Remarks
}

// notTested returns r.NotTested, after the gaps of the corpus and the checks that are off.
func (r *Result) notTested() []string {
	gaps := r.gapsOfCases()
	for _, check := range r.ChecksOff {
		gaps = append(gaps, "check off: "+check.String())
	}
	return append(gaps, r.NotTested...)
}

// Row is a scenario with the user's own sizes, settings or faults. Faults is "" if it keeps its plan.
type Row struct {
	Scenario, Faults string
	Settings         []string
}

// Table is a small table of text. Each of its rows has as many cells as the header.
type Table struct {
	Title  string     `json:"title"`
	Header []string   `json:"header"`
	Rows   [][]string `json:"rows"`
	// Below holds lines that follow the table. They keep their indentation, so they may be commands or source code.
	Below []string `json:"below,omitempty"`
}

// Status is the outcome of a saved case or of a scenario.
type Status uint8

// The statuses, from the least to the most severe.
const (
	Passed Status = iota
	// Weakened is a regression case that passes, but may no longer reach its bug. It leaves the hunt without a
	// verdict.
	Weakened
	Unfinished
	Unknown
	Stale
	// Open is a case that expects a violation and still has it: the bug is not fixed yet.
	Open
	Failed
)

var statusNames = [...]string{"passed", "weakened", "not finished", "unknown", "stale", "open", "failed"}

// String returns the name of the status.
func (s Status) String() string { return statusNames[s] }

// Check is a saved case, or a scenario with its seeds.
type Check struct {
	// File is the file of the case, with slashes; it is "" for a scenario. Scenario is "" if the case cannot be read.
	File, Scenario string
	Seeds          string
	Runs           int
	Spent          time.Duration
	// IsUnfinished is set if the hunt ended before the check had all its runs.
	IsUnfinished bool
	Failures     []*Failure
	// IsEarlier is set if File is no case of the corpus, but a failure that an earlier call of ci has reported.
	IsEarlier bool `json:",omitempty"`
	// Caveat names the parts that a passing case has not tested, or is "".
	Caveat string `json:",omitempty"`
	// Spread holds the outcomes of a scenario by ranges of seeds. Results of earlier releases lack it.
	Spread Spread
	// Sequels counts the violations that have come with a broken rule of Raft.
	Sequels Sequels `json:",omitempty"`
}

// Name returns the file of a case without its directory and its extension, or else the scenario.
func (c *Check) Name() string {
	if c.File == "" {
		return c.Scenario
	}
	return strings.TrimSuffix(path.Base(c.File), ".txtar")
}

// Status returns the most severe status of c and its failures.
func (c *Check) Status() Status {
	status := Passed
	if c.IsUnfinished {
		status = Unfinished
	}
	for _, f := range c.Failures {
		status = max(status, f.Status)
	}
	return status
}

// Fail adds a failure.
func (c *Check) Fail(f Failure) { c.Failures = append(c.Failures, &f) }

// Kind holds the properties by which failing runs are grouped before anything is known about their causes.
type Kind struct {
	// ID is the ID of the violation, or a short name for another problem, such as "out of time".
	ID string `json:"id"`
	// Subkind is the subkind of the violation, and Place the file and the line of a panic, an exit or a hang. Each
	// may be "".
	Subkind string `json:"subkind,omitempty"`
	Place   string `json:"place,omitempty"`
}

func compareKinds(a, b Kind) int {
	return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.Subkind, b.Subkind), cmp.Compare(a.Place, b.Place))
}

// String returns "linearizability (lost)", or "panic:main.apply at store.go:31".
func (k Kind) String() string {
	text := k.ID
	if subkind := k.shownSubkind(); subkind != "" {
		text += " (" + subkind + ")"
	}
	if k.Place != "" {
		text += " at " + k.Place
	}
	return text
}

// shownSubkind returns the subkind for a reader. It omits [checker.Stuck], which a slow server has too. Only the text
// of the violation tells the two apart.
func (k Kind) shownSubkind() string {
	if k.Subkind == checker.Stuck {
		return ""
	}
	return k.Subkind
}

// Run is a run that has failed.
type Run struct {
	Seed uint64
	// RunName, if not "", names the run in place of its scenario and its seed, which may not repeat it.
	RunName string `json:",omitempty"`
	// Headline says on one line what has happened.
	Headline string
	// Violations holds the ID, the detail and the time of each violation, if the hunt has kept them. They describe the
	// run until it is repeated for its [Story].
	Violations []string `json:",omitempty"`
	// Command repeats the run.
	Command string
	// Faults holds the kinds of fault that happened in the run, if they were recorded.
	Faults Faults
	// Line is set for a run of a sweep. It takes the place of the line with the range.
	Line string `json:",omitempty"`
	// Omitted holds the kinds that the hunt has left out of the run, to look behind a frequent bug.
	Omitted Faults `json:",omitempty"`
	// Without is taken out of the run before it is shrunk; see [Order].
	Without Removal
}

// Removal is a change that takes the needs of known findings out of a run. The zero value changes nothing.
type Removal struct {
	Faults Faults
	// Settings names the settings that get their default values.
	Settings []string
}

// IsZero reports whether r changes nothing.
func (r Removal) IsZero() bool { return r.Faults == 0 && len(r.Settings) == 0 }

// String lists the faults and the settings: "a power loss and its setting of lag".
func (r Removal) String() string {
	names := r.Faults.names()
	if len(r.Settings) > 0 {
		names = append(names, printable.Plural(len(r.Settings), "its setting of ", "its settings of ")+
			strings.Join(r.Settings, ", "))
	}
	return printable.List(names)
}

// Failure stands for the runs of one check that have failed in the same way, or for another problem of the check.
// The farm stores it as JSON, so the fields of it and of its parts keep their names.
type Failure struct {
	Status Status
	Kind
	// Label, if not "", replaces the word for the status in lists: "SLOW". Title likewise replaces the ID.
	Label, Title string
	// Runs is the number of the failing runs, or 0 if the problem is not one of single runs.
	Runs int
	// Run is the example of the failure. Its Seed is valid only if HasSeed is set.
	Run
	HasSeed bool
	// IsOfVariant is set if a regression case has no violation itself, but one of its variants has.
	IsOfVariant bool `json:",omitempty"`
	// Others holds some further runs among Runs, which may show other bugs.
	Others []Run
	// Text holds whole lines that add to the headline.
	Text string
	Story
	// IsTriaged is set once the work on the example is over, even if that has yielded no case.
	IsTriaged bool `json:"-"`
	// IsUnrepeatable is set if the example could not be shrunk, since its run did not repeat.
	IsUnrepeatable bool `json:"-"`
	// IsTooSlow is set if the example was not shrunk, since one run takes longer than a search may. It is exported for
	// schism's own packages only.
	IsTooSlow bool `json:",omitempty"`
	// IsPrinted is set if the log has had the report of the example before the end of the hunt.
	IsPrinted bool `json:",omitempty"`
}

// Story describes the example of a failure after its run was repeated. The zero value is none.
type Story struct {
	// Account is the report of the run. The failure has its command.
	Account brief.Report `json:",omitzero"`
	// Report is the text of Account. The failures that earlier releases have stored lack Account. They have a long
	// text in Report, and its beginning in Brief, which is otherwise "".
	Report, Brief string
	// WayPast names the first way to continue the hunt.
	WayPast string
	// Case and Page are the files of the case and of its report, with slashes. Each may be "".
	Case, Page string
	// Shrunk is nil if the run was not shrunk.
	Shrunk *Shrunk
}

// Shrunk describes the case that shrinking has made of a run.
type Shrunk struct {
	// Needs holds the kinds of the faults that are left, and Faults their number.
	Needs  Faults
	Faults int
	Events uint64
	// Settings names the settings that the run needs, or that stand in for each other in causing its interruptions.
	Settings []string
	// HasExit is set if a server has stopped by itself in the run, and HasRestart if one has started again.
	HasExit, HasRestart bool
	// Avoidable holds PowerLoss if the violation stays with plain crashes. It also holds Crash if the violation stays
	// when the servers are only paused or cut off instead.
	Avoidable Faults `json:",omitempty"`
	// IsOverwritten is set if a running server was seen to replace an update by an older state.
	IsOverwritten bool `json:",omitempty"`
	// IsTransient is set if the violation is a wrong answer that is right if its operation comes later.
	IsTransient bool `json:",omitempty"`
	// NeedsLoss is set if the violation needs a message that the network loses at random.
	NeedsLoss bool `json:",omitempty"`
	// Further lists the violations that the run has after its first one.
	Further []Kind `json:",omitempty"`
	// IsAborted is set if a time limit or an interrupt has ended the search, so that some faults may be needless.
	IsAborted bool
}

// summary returns one line about the failure within its check: "raft-election-safety, seed 7, first of 12".
func (l Located) summary() string {
	text := cmp.Or(l.Title, l.ID)
	switch {
	case !l.HasSeed || l.Check.File != "": // no seed repeats a case
	case l.RunName != "":
		text += ", " + l.RunName
	default:
		text += fmt.Sprintf(", seed %d", l.Seed)
	}
	if l.Runs > 1 {
		text += fmt.Sprintf(", first of %d", l.Runs)
	}
	if l.IsOfVariant {
		text += ", " + onlyVariant
	}
	return text
}

// onlyVariant qualifies a failure with IsOfVariant.
const onlyVariant = "only a variant of the case fails, so this may be another bug"

// oneLine returns text without control characters and line feeds.
func oneLine(text string) string { return lineEnds.Replace(printable.Text(text)) }

var lineEnds = strings.NewReplacer("\r", `\r`, "\n", `\n`)

// appendNew appends an element to a list, unless that has it already.
func appendNew[T comparable](list []T, element T) []T {
	if slices.Contains(list, element) {
		return list
	}
	return append(list, element)
}

// indented returns text with every line indented.
func indented(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		b.WriteString(indentation + line)
	}
	return b.String()
}

// indentation begins each line of a report below its heading.
const indentation = "    "
