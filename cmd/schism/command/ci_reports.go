package command

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"schism/scenarios"
	"schism/scenarios/tool"
	"schism/scenarios/tool/ending"
	"schism/scenarios/tool/wholefile"
)

// reportFile is a file that a run of ci writes at its end.
type reportFile struct {
	name string
	// added is set if the report is appended to the file: earlier commands of the step may have written to
	// GitHub's summary.
	added  bool
	render func() string
}

// reportFiles returns the report files to write after the run. It is called before the run, and fails if one of them
// cannot be written, so that no long run ends without its reports.
func reportFiles(g *guard) ([]reportFile, error) {
	var all []reportFile
	markdown := func() string { return g.Markdown(summaryRoom(g)) }
	if g.junit != "" {
		all = append(all, reportFile{g.junit, false, g.JUnit})
	}
	if g.summary != "" {
		all = append(all, reportFile{g.summary, false, markdown})
	} else if name := os.Getenv("GITHUB_STEP_SUMMARY"); name != "" {
		all = append(all, reportFile{name, true, markdown})
	}
	for _, f := range all {
		if err := makeFolderOf(f.name, g.artifacts); err != nil {
			return nil, err
		}
		if err := f.check(); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// makeFolderOf makes the folder of a report, which may lie in the directory for artifacts.
func makeFolderOf(report, artifacts string) error {
	if isBelow(report, artifacts) {
		tool.MakeArtifactsDir(artifacts)
	}
	return os.MkdirAll(filepath.Dir(report), 0o777)
}

// resetReports replaces the report files of a call of ci by reports without a verdict. A build may fail, and the call
// may be killed, and the passing report of an earlier call must not stand for this one then. For the same reason, it
// reads the flags before anything has checked them. A file that cannot be written is left to [reportFiles].
func (p *program) resetReports(args []string) {
	if isWorker() || slices.Contains(args, "--help") || slices.Contains(args, "-h") {
		return
	}

	pending := &scenarios.Result{Title: "ci", IsCI: true, End: ending.Pending,
		Remarks: []string{"the call has written no result: it is still running, has failed to start, or was killed"}}
	artifacts := flagValue("artifacts", args)
	junit := flagValue("junit", args)
	summary := flagValue("summary", args)
	for _, f := range []reportFile{
		{name: junit, render: pending.JUnit},
		{name: summary, render: func() string { return pending.Markdown(maxSummary) }},
	} {
		if f.name == "" || wholefile.IsStream(f.name) { // the reader of a stream would get two reports
			continue
		}
		_ = makeFolderOf(f.name, cmp.Or(artifacts, defaultArtifacts))
		if f.check() == nil && f.replace() != nil {
			_ = os.Truncate(f.name, 0) // this works on a full disk
		}
	}
}

// isBelow reports whether a file lies in or below dir. Either path may be relative.
func isBelow(file, dir string) bool {
	file, fileErr := filepath.Abs(file)
	dir, dirErr := filepath.Abs(dir)
	return fileErr == nil && dirErr == nil && isWithin(file, dir)
}

// writeReports prints the result, writes all files, also if one of them fails, and annotates the change.
func writeReports(files []reportFile, g *guard, stdout io.Writer) error {
	g.Open = tool.OpenRecords(g.artifacts)
	if g.hasArtifacts() {
		if g.died == "" { // a dead worker may have written cases that the result does not name
			noteOlderCases(&g.Result, g.artifacts)
		}
		savePage(&g.Result, g.artifacts)
	}
	errs := []error{printForPeople(stdout, resultText(&g.Result, g.details))}
	if os.Getenv("GITHUB_ACTIONS") != "" {
		_, err := io.WriteString(toRunner(stdout), g.Annotations(inWorkspace))
		errs = append(errs, err)
	}
	for _, f := range files {
		errs = append(errs, f.replace())
	}
	return errors.Join(errs...)
}

// hasArtifacts reports whether the run needs a page: it has saved a case, a finding is open, or the page of an earlier
// run would otherwise show failures that are gone.
func (g *guard) hasArtifacts() bool {
	return g.HasPage(g.artifacts) || hasCases(&g.Result) || len(g.Open) > 0
}

// hasCases reports whether a case was saved for a failure of the result.
func hasCases(result *scenarios.Result) bool {
	isSaved := func(f *failure) bool { return f.Case != "" }
	return slices.ContainsFunc(result.Checks, func(c *checked) bool { return slices.ContainsFunc(c.Failures, isSaved) })
}

// check fails if the report cannot be written.
func (f *reportFile) check() error {
	err := wholefile.Check(f.name)
	if !onlyInPlace(err) {
		return err
	}
	file, err := os.OpenFile(f.name, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return file.Close()
}

// replace writes the report.
func (f *reportFile) replace() error {
	var text bytes.Buffer
	if info, err := os.Stat(f.name); f.added && err == nil && info.Mode().IsRegular() {
		before, err := os.ReadFile(f.name)
		if err != nil {
			return err
		}
		text.Write(before)
	}
	text.WriteString(f.render())
	err := wholefile.Replace(f.name, text.Bytes())
	if onlyInPlace(err) {
		return os.WriteFile(f.name, text.Bytes(), 0o666)
	}
	return err
}

// onlyInPlace reports whether a file may exist that can be written, but not replaced: its directory takes no new files,
// or the file is a mount of its own, as in some containers.
func onlyInPlace(err error) bool {
	return errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EBUSY) || errors.Is(err, syscall.EROFS)
}
