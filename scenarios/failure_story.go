package scenarios

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/checkout"
	"schism/scenarios/internal/result"
	"schism/scenarios/wholefile"
	"schism/sim/printable"
)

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
		shrunk.Settings = []string{"yield", "lag", "go.scheduler"} // any of these can interrupt a goroutine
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
