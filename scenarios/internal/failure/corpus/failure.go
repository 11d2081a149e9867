package corpus

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/brief"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/failure/explain"
	"schism/scenarios/internal/failure/regression"
	"schism/scenarios/internal/failure/shrink"
	"schism/scenarios/internal/failure/waypast"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/hunt/triage"
	"schism/scenarios/internal/process/checkout"
	"schism/scenarios/tool/inflight"
	"schism/scenarios/tool/wholefile"
	"schism/sim"
	"schism/sim/printable"
)

// Failure is the report of a failing run, with the command that repeats the run.
type Failure struct {
	// Report is the report of the failing run.
	Report *harness.Report
	// Shrunk is the result of shrinking the run, nil if it was not shrunk. File is the file that has the shrunk case,
	// or else the case of the run itself; "" if there is none.
	Shrunk *shrink.Shrunk
	File   string
	// Picture is the file of a page that shows the case in File, "" if there is none.
	Picture string
	// logs is the directory with the attachments of the case in File, "" if there is none.
	logs string
	// Test is the name of the test that has failed, and Package the import path of its package. If Package is "", the
	// command runs the test of the built-in scenarios.
	Test, Package string
	// Origin is zero outside of tests.
	Origin Origin
	// kept is the case in File.
	kept *harness.Case
	// cut is the result of [shrink.Cut] for the run, or nil.
	cut *shrink.Shrunk
	// replay, if not nil, returns the command that replays the case in a file. The default is a command for go test.
	replay func(file string) string
	// spareDir, if not "", gets the case if it cannot be written into its directory.
	spareDir string
	// mayRun reports whether there is time for an optional run. It is nil before Save.
	mayRun func() bool
	// isReused is set if an earlier test has shrunk the run, and saved File.
	isReused bool
	// isRepeated is set if Report is already the repetition of a failing run.
	isRepeated bool
	// trouble has the errors that occurred while the run was shrunk and saved.
	trouble []string
}

// Origin describes how a test has made a failing run, which decides the command that repeats it.
type Origin struct {
	// First is the case that failed, if the run was not made from a seed alone; else it is nil.
	First *harness.Case
	// Seed is the value of SCHISM_SEED with which the test draws First, "" if there is none.
	Seed string
	// NoReplay is set if the test cannot replay a case file.
	NoReplay bool
}

// String returns the text that a failing test prints: the headline, the violation, the numbered steps and one command.
func (f *Failure) String() string { return printable.Log(f.account(f.explained()).String()) }

// account returns the report of the failure. Its arguments are the results of explained.
func (f *Failure) account(told *harness.Report, causes *harness.Slice) brief.Report {
	causes = causes.Within(f.columns())
	b := harness.BriefOf(told, causes)
	switch told.Verdict {
	case checker.Valid:
		b.Headline = "The run is valid"
	case checker.Unknown:
		b.Headline = "The run has no verdict: " + told.Reasons()
	}
	b.Notes = tinyCalls(told, b) + b.Notes
	if f.isOnlyCut() {
		b.Notes += causes.Wrap(f.cutNote())
	} else if harness.BrokenRuleOf(told) != nil && !IsRefuted(told) && f.Report != nil && IsRefuted(f.Report) {
		b.Notes += "notice   before the run was shrunk, a client got a wrong answer in it\n"
	}
	b.Notes += causes.Wrap(f.shrinking(told))
	for _, trouble := range f.trouble {
		b.Notes += trouble + "\n"
	}
	if f.logs != "" {
		b.Notes += "logs     " + f.logs + "\n"
	}
	if f.Picture != "" {
		b.Notes += "picture  " + f.Picture + "\n"
	}
	if f.File != "" && f.replayCase() == "" {
		b.Notes += "case     " + f.File + "\n"
	}
	b.Command = cmp.Or(f.replayCase(), f.replaySeed())
	return b
}

// maxTinyOps is the number of operations up to which a report lists them.
const maxTinyOps = 4

// tinyCalls returns a line with the operations of a tiny run r, unless the steps of its report b show them all.
func tinyCalls(r *harness.Report, b brief.Report) (text string) {
	if calls := attempts.Calls(r.History); len(calls) <= maxTinyOps && b.Violations != nil {
		var ops []string
		areShown := true
		for _, op := range calls {
			input := explain.Shortened(explain.InputText(r.Scenario, op.Input), explain.MaxSliceCall)
			ops = append(ops, op.Client.String()+" "+input)
			areShown = areShown && strings.Contains(strings.Join(b.Steps, "\n"), input)
		}
		if !areShown {
			text = "calls    " + strings.Join(ops, "; ") + "\n"
		}
	}
	return brief.Wrap(text, min(cmp.Or(b.Width, brief.IndentedWidth), brief.IndentedWidth), len("calls    "))
}

// columns returns the width that the variable COLUMNS leaves for the message, or else that of a test or of the
// report. The output of a test or of CI is no terminal that could be asked.
func (f *Failure) columns() int {
	const testIndent = 8
	columns, err := strconv.Atoi(os.Getenv("COLUMNS"))
	switch {
	case err == nil && columns > testIndent:
		return columns - testIndent*int(sim.Bit(f.Test != ""))
	case f.Test != "":
		return brief.IndentedWidth
	case f.Report != nil:
		return f.Report.Columns
	}
	return 0
}

// shrinking returns the lines on the result of shrinking, whose run is small, or "" if there was none. The settings of
// a shrunk run belong to its cause, since the shrinker has tried to reset each of them.
func (f *Failure) shrinking(small *harness.Report) string {
	text := ""
	switch {
	case f.Shrunk != nil:
		text = fmt.Sprintf("shrunk   %s\n", f.Shrunk)
		if note := f.Shrunk.Note(); note != "" {
			text += "         " + note + "\n"
		}
		if advice := shrink.Advice(f.Shrunk); advice != "" && f.File != "" {
			text += "         " + advice + "\n"
		}
	case f.isReused:
		text = "shrunk   by an earlier test; delete its case to shrink the run again\n"
	default:
		return ""
	}
	var settings []string
	for _, setting := range waypast.SettingsLeft(small, f.Report) {
		settings = append(settings, setting.String())
	}
	if settings == nil {
		return text
	}
	return "setting  " + strings.Join(settings, "; ") + "\n" + text
}

// isOnlyCut reports whether the message describes a run that was cut, but not shrunk.
func (f *Failure) isOnlyCut() bool { return f.cut != nil && f.Shrunk == nil }

// cutNote returns the line on the cut, with the violations that only the whole run has.
func (f *Failure) cutNote() string {
	text := fmt.Sprintf("cut      shortly after the broken rule: %d -> %s", f.cut.From.Events,
		printable.Count(f.cut.To.Events, "event"))
	var later []string
	for _, v := range f.Report.Violations {
		if !regression.HasViolation(f.cut.Case.Settled, v.ID) && !slices.Contains(later, v.ID) {
			later = append(later, v.ID)
		}
	}
	if later != nil {
		text += "; the whole run also has " + printable.List(later)
	}
	return text + "\n"
}

// explained returns the run that the message describes, which is the shrunk or the cut one if there is one, and the
// causes of its violation, or nil.
func (f *Failure) explained() (*harness.Report, *harness.Slice) {
	if f.kept != nil && f.kept.Settled != nil {
		return f.kept.Settled, f.kept.Needed
	}
	if f.cut != nil {
		return f.cut.Case.Settled, f.cut.Case.Needed
	}
	return f.Report, f.Report.Causes()
}

// replayCase returns the command that repeats the case in File, "" if there is none.
func (f *Failure) replayCase() string {
	switch {
	case f.File == "":
		return ""
	case f.replay != nil:
		return f.replay(f.File)
	case f.Test == "" && f.Report.Command != "":
		return f.Report.Command + " replay " + checkout.ShellWord(f.File)
	case (f.Origin.NoReplay || f.Package == "") && !f.listed():
		return ""
	}
	return "SCHISM_CASE=" + checkout.ShellWord(f.File) + " " + f.goTest()
}

// replaySeed returns the command that repeats the run from its seed, "" if there is none.
func (f *Failure) replaySeed() string {
	switch r := f.Report; {
	case f.Origin.Seed != "":
		return "SCHISM_SEED=" + f.Origin.Seed + " " + f.goTest()
	case !r.Seeded:
		return r.Replay
	case f.Test == "" && r.Command != "":
		return fmt.Sprintf("%s run %s --seed %d%s", r.Command, r.Scenario.Name, r.Seed,
			harness.ChangesOf(r.Scenario).CommandSuffix())
	case f.Test != "" || f.listed():
		return fmt.Sprintf("SCHISM_SEED=%d %s", r.Seed, f.goTest())
	}
	return ""
}

// listed reports whether the scenario is in the built-in table.
func (f *Failure) listed() bool {
	if f.Origin.First != nil {
		return f.Origin.First.Scenario.InTable() // that of the run is a copy
	}
	return f.Report.Scenario.InTable()
}

// goTest returns the command that runs the test which can repeat the failure.
func (f *Failure) goTest() string {
	if f.Package == "" || f.Origin.NoReplay && f.listed() {
		return inflight.GoTest("schism/scenarios", "TestScenarios/"+f.Report.Scenario.Name)
	}
	return inflight.GoTest(f.Package, f.Test)
}

// FailureOf returns the message about a run that was not shrunk.
func FailureOf(r *harness.Report) string { return (&Failure{Report: r}).String() }

// Describe sets the headline and the story of a failure in a [result.Result], whose example is the run of f. After
// [Failure.Save], it also sets the command. Describe is exported for schism's own packages only.
func (f *Failure) Describe(in *result.Failure) {
	told, causes := f.explained()
	account := f.account(told, causes)
	in.Headline = account.Headline
	in.Command = cmp.Or(f.replayCase(), in.Command)
	in.Story = result.Story{Account: account, Case: filepath.ToSlash(f.File), Page: filepath.ToSlash(f.Picture)}
	if f.Shrunk != nil {
		in.Shrunk = shrunkOf(f.Shrunk, told, causes, f.mayRun)
	}

	in.Report = printable.Log(account.String())
	first, _ := harness.WaysPast(told, f.Report)
	in.WayPast = printable.Log(first)
}

// SaveIndex implements [schism/scenarios.SaveIndex].
func SaveIndex(r *result.Result, dir string) error {
	reports, err := ReportDir(dir)
	if err != nil {
		return err
	}
	if reports != dir { // all tests share that directory
		dir = filepath.Join(reports, wholefile.Stem(r.Title))
	}
	triage.MakeDir(dir)
	r.Index, err = r.SavePage(dir)
	return err
}

// FaultsOf returns the kinds of the faults that happened in a run.
func FaultsOf(r *harness.Report) (all result.Faults) {
	for _, e := range r.Schedule {
		if HasFired(e, r.Result) {
			all |= result.FaultsOf(e.Do.Takes())
		}
	}
	return all
}

// IsRefuted reports whether the judge of the answers has found a violation in the run r.
func IsRefuted(r *harness.Report) bool {
	return slices.ContainsFunc(r.Judgements, func(j harness.Judgement) bool {
		return j.Verdict == checker.Invalid && promise.IsWrongAnswer(j.Check)
	})
}

// HasFired reports whether the fault of e was applied in the run with the result r.
func HasFired(e nemesis.Entry, r *sim.Result) bool {
	at := sim.Time(e.When.After)
	if e.When.Waits() {
		i := slices.IndexFunc(r.Applied, func(a sim.AppliedFault) bool { return a.When == e.When })
		if i < 0 {
			return false
		}
		at = r.Applied[i].At
	}
	_, expiry := classify.Fault(e.Do)
	return at <= r.End && at < expiry
}
