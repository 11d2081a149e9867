package scenarios

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/inflight"
	"schism/scenarios/internal/checkout"
	"schism/scenarios/internal/failure/shrink"
	"schism/scenarios/internal/result"
	"schism/scenarios/wholefile"
	"schism/sim"
	"schism/sim/printable"
)

// Failure is the message about a failing run, with commands to repeat and explain the run.
type Failure struct {
	// Report is the report of the failing run.
	Report *Report
	// Shrunk is the result of shrinking the run, nil if it was not shrunk. File is the file that has the shrunk case,
	// or else the case of the run itself; "" if there is none.
	Shrunk *shrink.Shrunk
	File   string
	// Picture is the file of a page that shows the case in File, "" if there is none.
	Picture string
	// logs is the directory with the attachments of the case in File, "" if there is none.
	logs string
	// Test is the name of the test that has failed, and Package the import path of its package. If Package is "", the
	// commands run the test of all scenarios in this package.
	Test, Package string
	// first is the case that failed, if the run was not made from a seed alone; else it is nil. kept is the case in
	// File.
	first, kept *Case
	// seed is the value of SCHISM_SEED with which the test draws first, "" if there is none. noReplay is set if the
	// test cannot replay a case file.
	seed     string
	noReplay bool
	// caseOnly makes the command for the case, if there is one, the only command that repeats the run. A test that
	// draws its seeds may never try this one again, so the case is all that guards against the bug.
	caseOnly bool
	// installed begins the subcommands for the case, or is "" if the installed command cannot reach its scenario.
	installed string
	// replay is SaveOptions.Replay.
	replay func(file string) string
	// isReused is set if an earlier test has shrunk the run, and saved File.
	isReused bool
	// trouble has the errors that occurred while the run was shrunk and saved.
	trouble []string
}

// maxTimeline is the greatest number of lines in a timeline.
const maxTimeline = 40

// String returns the text that a failing test prints.
func (f *Failure) String() string {
	var b strings.Builder
	r := f.Report
	told, causes := f.explained()
	causes = causes.Within(f.columns())
	opening := told.Opening(causes)
	b.WriteString(opening)
	if len(r.Violations) == 0 {
		fmt.Fprintf(&b, "verdict %s\n", r.Verdict)
	}
	commands := f.commands()
	if len(commands) > 0 {
		b.WriteString(commands[0])
		commands = commands[1:]
	}
	for _, trouble := range f.trouble {
		fmt.Fprintf(&b, "%s\n", trouble)
	}
	if f.Shrunk != nil {
		b.WriteString(causes.Wrap(f.shrinking(told)))
	} else if f.isReused {
		b.WriteString("shrunk   by an earlier test; delete its case to shrink the run again\n")
	}
	events := ""
	for _, setting := range told.Settings {
		if setting != setting.Usual() {
			events += fmt.Sprintf("setting  %s\n", setting)
		}
	}
	events += eventsOf(told, causes, f.isShrunk())
	b.WriteString(causes.Wrap(events + r.Scenario.System.Protocol.Guide(opening+events, told.ID())))
	if s := r.Scenario; s.Swarm != nil && f.Shrunk == nil {
		b.WriteString("drawn by\n" + harness.Indent(s.Swarm.Describe(s.Servers, s.Clients)))
	}
	b.WriteString(strings.Join(commands, ""))
	if f.logs != "" {
		fmt.Fprintf(&b, "logs     %s\n", f.logs)
	}
	if f.Picture != "" {
		fmt.Fprintf(&b, "picture  %s\n", f.Picture)
	}
	fmt.Fprintf(&b, "identity digest=%s events=%d\n", r.Digest, r.Events)
	b.WriteString(told.WayPast(r))
	return printable.Log(b.String())
}

// columns returns the width that the variable COLUMNS leaves for the message, or 0. The output of a test or of CI is
// no terminal that could be asked.
func (f *Failure) columns() int {
	const testIndent = 8
	columns, err := strconv.Atoi(os.Getenv("COLUMNS"))
	if err != nil || columns <= testIndent {
		return 0
	}
	return columns - testIndent*int(sim.Bit(f.Test != ""))
}

// isShrunk reports whether the message describes a shrunk run, which may be that of a saved case.
func (f *Failure) isShrunk() bool {
	c := cmp.Or(f.kept, f.first)
	return f.Shrunk != nil || c != nil && c.Guard != nil && c.Guard.Original != nil
}

// shrinking describes the result of shrinking, whose run is small. The original violation is a second example, which
// can rule out causes that look alike in the smallest case.
func (f *Failure) shrinking(small *Report) string {
	b := new(strings.Builder)
	fmt.Fprintf(b, "shrunk   %s\n", f.Shrunk)
	if note := f.Shrunk.Note(); note != "" {
		fmt.Fprintf(b, "         %s\n", note)
	} else if f.Shrunk.To.Faults > 0 {
		b.WriteString("         shrinking could not remove any of the remaining faults\n")
	}
	if was := f.Report.Violations; len(was) > 0 && len(small.Violations) > 0 &&
		was[0].Detail != small.Violations[0].Detail {
		first, _, _ := strings.Cut(was[0].Detail, "\n")
		fmt.Fprintf(b, "original %s\n", first)
	}
	return b.String()
}

// explained returns the run that the message describes, which is the shrunk one if there is one, and the causes of its
// violation, or nil.
func (f *Failure) explained() (*Report, *Slice) {
	if f.kept != nil && f.kept.Settled != nil {
		return f.kept.Settled, f.kept.Needed
	}
	return f.Report, f.Report.Causes()
}

// eventsOf returns the causes of a run, or its timeline if they are nil, and the judgements that add to its violations.
// Only a shrunk run is known to need its faults.
func eventsOf(r *Report, causes *Slice, shrunk bool) string {
	var b strings.Builder
	switch {
	case causes != nil && shrunk:
		fmt.Fprintf(&b, "needed\n%s", causes)
	case causes != nil:
		fmt.Fprintf(&b, "events   of a run that was not shrunk: the violation may not need all of them\n%s", causes)
	default:
		for _, line := range timeline(r) {
			fmt.Fprintf(&b, "  %s\n", line)
		}
	}
	for _, j := range r.Judgements {
		// The numbered steps already tell of a write and the read that contradicts it.
		isTold := causes != nil && j.Check == checker.Linearizability && j.Check == r.ID() && len(j.Core) == 2
		if j.Verdict == checker.Unknown && len(r.Violations) == 0 || j.Verdict == checker.Invalid &&
			j.Explanation != "" && !isTold {
			b.WriteString(harness.Indent(j.Report.String()))
		}
	}
	return b.String()
}

// replayCase returns the command that repeats the case in File, "" if there is none.
func (f *Failure) replayCase() string {
	switch {
	case f.File == "":
		return ""
	case f.replay != nil:
		return f.replay(f.File)
	case f.noReplay && !f.listed():
		return ""
	}
	return "SCHISM_CASE=" + checkout.ShellWord(f.File) + " " + f.goTest()
}

// listed reports whether the scenario is in the built-in table.
func (f *Failure) listed() bool {
	if f.first != nil {
		return f.first.Scenario.InTable() // that of the run is a copy
	}
	return f.Report.Scenario.InTable()
}

// goTest returns the command that runs the test which can repeat the failure.
func (f *Failure) goTest() string {
	if f.Package == "" || f.noReplay && f.listed() {
		return inflight.GoTest("schism/scenarios", "TestScenarios/"+f.Report.Scenario.Name)
	}
	return inflight.GoTest(f.Package, f.Test)
}

// commands returns lines with commands: the first repeats the run, the others show more of it.
func (f *Failure) commands() (lines []string) {
	if f.replay != nil {
		return nil
	}
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format+"\n", args...)) }
	r, file := f.Report, checkout.ShellWord(f.File)
	command := r.Command
	if command == "" && f.listed() {
		command = "go run schism/cmd/schism"
	} else if command == "" && f.File != "" {
		command = f.installed
	}
	if replay := f.replayCase(); f.caseOnly && replay != "" {
		add("replay   %s", replay)
		if command != "" {
			add("explain  %s explain %s", command, file)
		}
		return lines
	}
	if r.Seeded && (f.listed() || f.Test != "") {
		add("replay   SCHISM_SEED=%d %s", r.Seed, f.goTest())
	} else if f.seed != "" {
		add("replay   SCHISM_SEED=%s %s", f.seed, f.goTest())
	}
	if replay := f.replayCase(); replay != "" {
		add("case     %s", replay)
	} else if f.File != "" {
		add("file     %s", f.File)
	}
	switch {
	case command == "":
	case f.File != "":
		add("timeline %s replay %s", command, file)
		add("explain  %s explain %s", command, file)
	case r.Seeded:
		add("timeline %s run %s --seed %d", command, r.Scenario.Name, r.Seed)
		add("shrink   %s shrink %s --seed %d", command, r.Scenario.Name, r.Seed)
	}
	return lines
}

// timeline returns the faults and the operations of the run in order, as text.
func timeline(r *Report) []string {
	type line struct {
		seq  uint64
		at   sim.Time
		text string
	}
	var lines []line
	for _, f := range r.Applied {
		lines = append(lines, line{f.Seq, f.At, f.What.String()})
	}
	for _, s := range r.Stalls {
		if f := r.Applied[s.Fault]; !strings.Contains(f.What.String(), s.At) {
			lines[s.Fault].text += fmt.Sprintf(" (%s stalls at %s)", s.Node, s.At)
		}
	}
	for i := range r.History {
		op := &r.History[i]
		text := fmt.Sprintf("%s %v -> %s", op.Client, op.Input, op.Outcome)
		if op.Outcome == sim.OK {
			text = fmt.Sprintf("%s %v -> %v", op.Client, op.Input, op.Output)
		}
		lines = append(lines, line{op.CallSeq, op.Call, text})
	}
	slices.SortStableFunc(lines, func(a, b line) int { return cmp.Compare(a.seq, b.seq) })
	var texts []string
	for i, l := range lines {
		if i == maxTimeline {
			texts = append(texts, fmt.Sprintf("… and %d more faults and operations", len(lines)-i))
			break
		}
		texts = append(texts, fmt.Sprintf("t=%-11s %s", l.at, l.text))
	}
	return texts
}

// failureOf returns the message about a run that was not shrunk.
func failureOf(r *Report) string { return (&Failure{Report: r}).String() }

// Describe sets the headline and the story of a failure in a [Result], whose example is the run of f. It follows
// [Failure.Save], and is exported for schism's own packages only.
func (f *Failure) Describe(in *ResultFailure) {
	told, causes := f.explained()
	causes = causes.Within(f.columns())
	protocol := &told.Scenario.System.Protocol
	opening := told.Opening(causes)
	in.Headline = told.Headline(causes)
	in.Story = result.Story{Report: f.String(), Brief: opening, Notation: protocol.Legend(opening),
		WayPast: printable.Log(told.WayPast(f.Report)), Case: filepath.ToSlash(f.File),
		Page: filepath.ToSlash(f.Picture)}
	if entry, found := protocol.Reference(told.ID()); found {
		in.Advice = entry.Advice()
	}
	for _, trouble := range f.trouble {
		in.Brief += trouble + "\n"
	}
	if f.Shrunk != nil {
		in.Brief += causes.Wrap("shrunk   " + f.Shrunk.String() + "\n")
		in.Shrunk = shrunkOf(f.Shrunk, told)
	}
	if f.Picture != "" {
		in.Brief += "picture  " + f.Picture + "\n"
	}
	in.Brief = printable.Log(in.Brief)
	if f.installed != "" && f.File != "" {
		in.Command = f.installed + " replay " + checkout.ShellWord(f.File)
	} else if replay := f.replayCase(); replay != "" {
		in.Command = replay
	}
}

// shrunkOf describes the result of shrinking, whose run with its story is r.
func shrunkOf(s *Shrunk, r *Report) *result.Shrunk {
	isExit := func(m harness.TimelineEvent) bool { return m.Kind == harness.MomentExit }
	shrunk := &result.Shrunk{Faults: s.To.Faults, Events: s.To.Events, IsAborted: s.Aborted,
		HasExit: slices.ContainsFunc(r.Moments, isExit), HasRestart: r.Restarts > 0}
	for _, e := range r.Schedule {
		shrunk.Needs |= result.FaultsOf(e.Do.Takes()).MostSpecific()
	}
	if shrunk.Needs == 0 && len(s.Case.Interruptions) > 0 {
		shrunk.Needs = result.Interruption
		shrunk.Settings = slices.Clone(r.Scenario.System.Protocol.Deployment.Timing.Goroutines)
		return shrunk
	}
	for _, setting := range r.Settings {
		if setting != setting.Usual() {
			shrunk.Settings = append(shrunk.Settings, setting.Name)
		}
	}
	return shrunk
}

// SaveIndex writes the page of a result beside the reports of the cases in dir, and sets r.Index. It is exported for
// schism's own packages only.
func SaveIndex(r *Result, dir string) (err error) {
	if filepath.Clean(pageDir(dir)) == filepath.Clean(os.TempDir()) {
		// Other programs may have an index.html there.
		dir = filepath.Join(os.TempDir(), "schism-"+wholefile.Stem(r.Title))
	}
	r.Index, err = r.SavePage(dir)
	return err
}

// faultsOf returns the kinds of the faults that happened in a run.
func faultsOf(r *Report) (all result.Faults) {
	for _, e := range r.Schedule {
		if hasFired(e, r.Result) {
			all |= result.FaultsOf(e.Do.Takes())
		}
	}
	return all
}

// repetition returns the message about a failure whose finding the earlier test has reported already. It has the brief
// story and the commands.
func (f *Failure) repetition(story *result.Story, earlier string) string {
	commands := slices.DeleteFunc(f.commands(), func(line string) bool {
		return strings.HasPrefix(line, "timeline ") || strings.HasPrefix(line, "explain ")
	})
	like := "like     " + earlier + ", whose report has the events and the advice\n"
	return story.Brief + strings.Join(commands, "") + like
}
