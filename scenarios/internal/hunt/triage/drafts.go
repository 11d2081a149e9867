package triage

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/tool/inflight"
	"schism/scenarios/tool/wholefile"
)

// A draft is a case that stands for a failure until its final case is written. A time limit may end the process during
// the explanation of one long run, which can take minutes, and each finding must have a case by then.
type draft struct {
	DraftFile
	// command is the one that the failure had before.
	command string
}

// DraftFile is the file of a draft.
type DraftFile struct {
	// Name has slashes. It is "" if no draft was written.
	Name string
	// isOlder is set if an earlier hunt has left the same file, which must stay.
	isOlder bool
}

// draftInfix stands between the run and the violation in the name of a draft.
const draftInfix = "-draft-"

// IsDraft reports whether a file has the name of a draft.
func IsDraft(file string) bool { return strings.Contains(filepath.Base(file), draftInfix) }

// WriteDraft writes c into dir, as the draft for the violation id in the named run. It ignores an error, since the
// write of the final case will report that.
func WriteDraft(c *harness.Case, dir, run, id string) DraftFile {
	older, _ := os.ReadDir(dir)
	file, err := wholefile.Create(dir, run+draftInfix+wholefile.Stem(id), harness.CaseExtension, c.Text())
	if err != nil {
		return DraftFile{}
	}

	isOlder := slices.ContainsFunc(older, func(e os.DirEntry) bool { return e.Name() == filepath.Base(file) })
	return DraftFile{Name: filepath.ToSlash(file), isOlder: isOlder}
}

// Remove removes the file unless an earlier hunt has left it, and reports whether it has done so.
func (d DraftFile) Remove() bool { return d.Name != "" && !d.isOlder && os.Remove(d.Name) == nil }

// longRun is the real time of a run beyond which a draft is worth a run of its own.
const longRun = time.Second

// costOf returns the real time of a failing run in its hunt, or 0 if that is not known.
func (t *Triage) costOf(l result.Located) time.Duration {
	if l.Check.File != "" {
		return 0
	}
	return t.RunTimes[RunKey{l.Check.Scenario, l.Seed}]
}

// cheapestFirst calls work for each failure, in the order of their costs, until it returns false. Before the first long
// run, it writes the drafts of all the remaining ones.
func (t *Triage) cheapestFirst(ctx context.Context, all []result.Located, work func(int, result.Located) bool) {
	// Short runs keep their order, so that the output does not depend on the noise in their times.
	slices.SortStableFunc(all, func(a, b result.Located) int {
		return cmp.Compare(max(t.costOf(a), longRun), max(t.costOf(b), longRun))
	})

	firstLong := slices.IndexFunc(all, func(l result.Located) bool { return t.costOf(l) > longRun })
	for i, l := range all {
		if i == firstLong {
			t.draftLongRuns(ctx, all[i:])
		}
		if !work(i, l) {
			return
		}
	}
}

func (t *Triage) writesDrafts() bool { return t.Dir != "" && t.File == "" }

// Draft gives a failure that is no part of the result a draft, which stays until [Triage.ResolveDraft].
func (t *Triage) Draft(ctx context.Context, l result.Located) {
	start := time.Now()
	t.draftLongRuns(ctx, []result.Located{l})
	t.spent += time.Since(start)
}

// ResolveDraft removes a draft of [Triage.Draft], unless it is the only case of its finding. That happens after an
// interrupt, or if the disk has filled up since. A violation that has not repeated gets no case.
func (t *Triage) ResolveDraft(l result.Located) {
	isUnrepeatable := false
	for _, c := range t.Result.Checks {
		for _, f := range c.Failures {
			if f.Case == l.Case { // the triage has made the same draft again, and has kept it
				return
			}
			if e := t.examples[f]; f.Kind == l.Kind && e != nil && e.err != nil {
				isUnrepeatable = true
			}
		}
	}

	if isUnrepeatable || !t.Result.AdoptDraft(l) {
		t.removeDraft(l.Failure)
	}
}

// draftLongRuns gives each failure that has not been repeated yet a draft, at the cost of one run.
func (t *Triage) draftLongRuns(ctx context.Context, all []result.Located) {
	start := time.Now()
	for _, l := range all {
		if !t.writesDrafts() || !t.maySave(ctx, start) {
			return
		}

		_, hasDraft := t.drafts[l.Failure]
		switch {
		case hasDraft || t.examples[l.Failure] != nil:
		case raftrules.IsRule(l.ID): // its run is cut at the alarm before it is explained
			t.draftExample(l, t.settle(l))
		default:
			inflight.Do(flightOf(l), func() {
				if c := t.caseOf(l); harness.SettleByOneRun(c) == nil && c.Expect == l.ID {
					t.writeDraft(l, c)
				}
			})
		}
	}
}

// draftExample gives a failure whose example is settled a draft.
func (t *Triage) draftExample(l result.Located, e *example) {
	switch {
	case !t.writesDrafts() || e.err != nil:
	case e.cut != nil:
		t.writeDraft(l, e.cut.Case)
	default:
		t.writeDraft(l, e.run)
	}
}

// writeDraft makes c the draft of a failure, unless that has one.
func (t *Triage) writeDraft(l result.Located, c *harness.Case) {
	if _, hasDraft := t.drafts[l.Failure]; hasDraft {
		return
	}

	MakeDir(t.Dir)
	d := draft{DraftFile: WriteDraft(c, t.Dir, c.RunName(), l.ID), command: l.Command}
	if d.Name == "" {
		return
	}

	if t.drafts == nil {
		t.drafts = make(map[*result.Failure]draft)
	}
	t.drafts[l.Failure] = d

	l.Case = d.Name
	l.Command = t.Keeper.Replay(d.Name)
	t.saved(l)
}

// saved announces the new case of a failure. OnSaved comes first, since a watcher may make the case known to the user.
func (t *Triage) saved(l result.Located) {
	if t.OnSaved != nil {
		t.OnSaved(l)
	}
	t.Watcher.Changed()
}

// removeDraft removes the draft of a failure, if it has one.
func (t *Triage) removeDraft(f *result.Failure) {
	d, hasDraft := t.drafts[f]
	if !hasDraft {
		return
	}

	delete(t.drafts, f)
	if f.Case == d.Name {
		f.Case = ""
		f.Command = d.command
		t.Watcher.Changed() // no stored result may name a file that is gone
	}
	if d.Remove() && t.OnRemoved != nil {
		t.OnRemoved(d.Name)
	}
}

// removeNeedlessDrafts keeps only those drafts that are the case of a finding. Another failure may have turned out to
// show the same bug.
func (t *Triage) removeNeedlessDrafts() {
	findings, _ := t.Result.Findings()
	for _, c := range t.Result.Checks {
		for _, f := range c.Failures {
			if !slices.ContainsFunc(findings, func(found *result.Finding) bool { return found.Failure == f }) {
				t.removeDraft(f)
			}
		}
	}
}
