package corpus

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/casefiles"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/failure/shrink"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/hunt/triage"
	"schism/scenarios/internal/observe/expense"
	"schism/scenarios/tool/cachedir"
	"schism/scenarios/tool/page"
	"schism/scenarios/tool/recording"
	"schism/scenarios/tool/wholefile"
	"schism/sim"
)

// Save shrinks the failing run, which was made from the case c, and writes its case, its page and its logs. Tests and
// all subcommands get their files this way.
//
// A step that fails does not prevent the others: a run that cannot be shrunk is saved as it is. All errors become part
// of the message, beside the failure itself. Save returns one only if no case was written; it is a
// [*harness.Unrepeatable] if the system is not deterministic.
func (f *Failure) Save(ctx context.Context, c *harness.Case, o triage.SaveOptions) error {
	f.cut = o.Cut
	name := cmp.Or(o.Name, c.RunName()) // shrinking may change the seed
	c, err := f.smallest(ctx, c, o.Shrink)
	if err == nil {
		f.kept = c
		f.File, err = writeCase(c, name, o)
		if err != nil && f.spareDir != "" {
			Note(f, "the case is in the temporary folder", err)
			f.File, err = KeepFailure(c, f.spareDir, name)
		}
	}
	if err != nil {
		f.File = ""
		Note(f, "no case was kept", err)
		return err
	}
	if o.Written != nil {
		f.mayRun = func() bool { return false }
		o.Written()
	}
	f.mayRun = expense.Allow(ctx, o.OptionalTime)
	f.keepBeside(ctx)
	return nil
}

// failureKeeper implements [triage.Keeper].
type failureKeeper struct {
	// replay returns the command that replays a file.
	replay func(file string) string
	// name, if not "", replaces the SaveOptions.Name of the triage.
	name string
}

// NewKeeper returns a keeper whose reports show the command that replay returns for a file.
func NewKeeper(replay func(file string) string) triage.Keeper { return failureKeeper{replay: replay} }

func (failureKeeper) Describe(in *result.Failure, r *harness.Report, cut *shrink.Shrunk) {
	(&Failure{Report: r, cut: cut}).Describe(in)
}

func (k failureKeeper) Save(ctx context.Context, in *result.Failure, c *harness.Case, r *harness.Report,
	o triage.SaveOptions) error {
	f := &Failure{Report: r, replay: k.Replay, isRepeated: true}
	written := o.Written
	o.Name = cmp.Or(k.name, o.Name)
	o.Written = func() {
		f.Describe(in)
		written()
	}

	if err := f.Save(ctx, c, o); err != nil {
		return err
	}
	f.Describe(in)
	return nil
}

func (k failureKeeper) Replay(file string) string { return k.replay(filepath.ToSlash(file)) }

// keepBeside writes the logs and the page of the case in File, which is settled. The page takes a run, which for whole
// programs is too long after an interrupt.
func (f *Failure) keepBeside(ctx context.Context) {
	var err error
	f.logs, err = writeAttachments(f.kept.Settled, f.File)
	Note(f, "no logs were kept", err)
	if errors.Is(ctx.Err(), context.Canceled) && f.kept.Scenario.System.Protocol.Goroutines {
		Note(f, "no picture was kept", errors.New("there was an interrupt"))
		return
	}
	f.Picture, err = keepReport(f.kept, f.File, f.replayCase(), f.mayRun)
	Note(f, "no picture was kept", err)
}

// smallest returns the settled case that is saved for c: the shrunk one if there is a budget and shrinking succeeds.
func (f *Failure) smallest(ctx context.Context, c *harness.Case, budget *shrink.ShrinkOptions) (*harness.Case, error) {
	settled := c.Settled == f.Report
	if !settled {
		c.Expect = f.Report.ID()
	}
	if !settled && !f.isRepeated {
		again, err := triage.Repeat(c, c.Expect, f.Report.Digest)
		if err != nil {
			return nil, err
		}
		if budget != nil {
			f.cut = shrink.Cut(c, again)
		}
	}
	if f.cut != nil {
		c = f.cut.Case
		settled = true
	}

	if budget != nil {
		var err error
		if f.Shrunk, err = shrink.Shrink(ctx, c, shrink.AfterCut(*budget, f.cut)); err == nil {
			return f.Shrunk.Case, nil
		}
		Note(f, "not shrunk", err)
	}
	if settled {
		return c, nil
	}
	return c, triage.Settle(c, f.Report.ID())
}

// writeCase writes the file of a case, and returns its name.
func writeCase(c *harness.Case, name string, o triage.SaveOptions) (string, error) {
	if o.File == "" {
		return KeepFailure(c, o.Dir, name)
	}
	file := filepath.Join(o.Dir, o.File)
	return file, wholefile.Replace(file, c.Text())
}

// Note adds the consequence of an error to the message. It does nothing if err is nil.
func Note(f *Failure, consequence string, err error) {
	if err != nil {
		f.trouble = append(f.trouble, consequence+": "+strings.TrimSuffix(err.Error(), "\n"))
	}
}

// Keep shrinks the failing run, with the given number of runs at most, and saves the result in a new file in the
// directory dir. If that fails, the error becomes part of the message, beside the failure itself.
func (f *Failure) Keep(runs int, dir string) {
	c := harness.DrawCase(f.Report.Scenario, f.Report.Seed, sim.NewSeeded(f.Report.Seed))
	KeepUntil(context.Background(), f, c, KeepOptions{Runs: runs, Dir: dir})
}

// Absolute returns the absolute path of dir if possible, since printed commands must work in every directory.
func Absolute(dir string) string {
	if path, err := filepath.Abs(dir); err == nil {
		return path
	}
	return dir
}

// KeepOptions configures [KeepUntil].
type KeepOptions struct {
	// Runs is the greatest number of runs for shrinking, and Dir the directory for the files.
	Runs int
	Dir  string
	// OnStart, if not nil, is called before the shrinking, once the run has its draft.
	OnStart func()
}

// KeepUntil is Keep for a run that was made from the case c. Its shrinking ends with ctx, and the smallest case until
// then is saved. If a test cannot write into its directory, its case goes to the temporary folder. Meanwhile a draft
// stands for the failure, since a try of the search may end the process.
func KeepUntil(ctx context.Context, f *Failure, c *harness.Case, keep KeepOptions) {
	o := triage.SaveOptions{Dir: Absolute(keep.Dir)}
	if spare := Absolute(os.TempDir()); f.Test != "" && spare != o.Dir {
		f.spareDir = spare
	}

	var draft triage.DraftFile
	if runs := keep.Runs; runs > 0 {
		draft = f.writeDraft(c, o.Dir)
		budget := shrink.Budget(c.Scenario)
		budget.Events = max(budget.Events, budget.Events/uint64(budget.Runs)*uint64(runs))
		budget.Runs = runs
		budget.Progress = shrinkProgress(os.Stderr, c.Name())
		o.Shrink = &budget
	}
	if keep.OnStart != nil {
		keep.OnStart()
	}

	err := f.Save(ctx, c, o) // the message has the error
	if _, differs := errors.AsType[*harness.Unrepeatable](err); err == nil || differs {
		draft.Remove()
	} else if draft.Name != "" {
		f.trouble = append(f.trouble, "only a draft of the case was kept: "+draft.Name)
	}
}

// writeDraft writes the draft of c at the cost of one run, if that run has the violation of f again.
func (f *Failure) writeDraft(c *harness.Case, dir string) triage.DraftFile {
	id := f.Report.ID()
	settled := caseedit.Inputs(c)
	if harness.SettleByOneRun(settled) != nil || settled.Expect != id {
		return triage.DraftFile{}
	}

	draft := triage.WriteDraft(settled, dir, c.RunName(), id)
	if draft.Name == "" && f.spareDir != "" {
		return triage.WriteDraft(settled, f.spareDir, c.RunName(), id)
	}
	return draft
}

// ReuseSaved looks in dir for the shrunk case that an earlier test has saved for the run of c, and reports whether
// there is one. It must still have its run, and its guard must hold the failing run itself, since the code may have
// changed.
func ReuseSaved(f *Failure, c *harness.Case, dir string, find func(name string) (*harness.Scenario, error)) bool {
	files, _ := casefiles.List(Absolute(dir)) // without the directory, nothing was saved
	for _, file := range slices.Backward(files) {
		if !strings.HasPrefix(filepath.Base(file), c.RunName()+"-"+wholefile.Stem(f.Report.ID())) {
			continue
		}
		saved, err := ReadCase(file, find)
		if err != nil || saved.Guard == nil || saved.Guard.Original == nil {
			continue
		}
		original, err := saved.Guard.Original.Run(harness.Options{Budget: harness.QuickBudget})
		if err != nil || original.Digest != f.Report.Digest {
			continue
		}
		digest := saved.Digest
		if saved.Settle() != nil || saved.Digest != digest || saved.Expect != f.Report.ID() {
			continue
		}
		f.kept = saved
		f.File = file
		f.isReused = true
		f.keepBeside(context.Background())
		return true
	}
	return false
}

// maxPictured is the greatest number of events of a run that is written as a page. Browsers are slow with more.
const maxPictured = 200_000

// KeepReport writes a page that shows the run of the case c, beside the file of the case, and returns its name. The
// name is "" for a run that is too long. No file is replaced. The page holds the run, and needs neither schism nor the
// tested system. A directory in testdata is meant to be committed, and the temporary folder is shared. So the page of a
// case in either goes into a private temporary folder.
func KeepReport(c *harness.Case, file, command string) (string, error) {
	return keepReport(c, file, command, nil)
}

// keepReport is [KeepReport], which looks for a passing run only if mayRun is nil or allows it.
func keepReport(c *harness.Case, file, command string, mayRun func() bool) (string, error) {
	if c.Events > maxPictured {
		return "", nil
	}
	film, err := recording.Report(c, harness.Options{Budget: harness.QuickBudget})
	if err != nil {
		return "", err
	}
	film.Again = command
	if mayRun == nil || mayRun() {
		film.Compare(c)
	}
	var text bytes.Buffer
	if err := (&page.Report{Recording: film}).Write(&text); err != nil {
		return "", err
	}

	dir, name := filepath.Split(file)
	if dir, err = ReportDir(dir); err != nil {
		return "", err
	}
	file, err = wholefile.Create(dir, strings.TrimSuffix(name, harness.CaseExtension), ".html", text.Bytes())
	cachedir.MarkUsed(file) // an equal page may be old
	return file, err
}

// shrinkProgress returns a ShrinkOptions.Progress for tests. It prints the size of the named case, at most every ten
// seconds.
func shrinkProgress(w io.Writer, name string) func(*shrink.Shrunk) {
	const every = 10 * time.Second
	next := every
	return func(s *shrink.Shrunk) {
		if s.Wall >= next {
			next = s.Wall + every
			fmt.Fprintf(w, "schism: shrinking %s: %s so far\n", name, s)
		}
	}
}
