package child

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"schism/cmd/internal/extension"
	"schism/scenarios"
)

// The names of files in an archive. The page and the logs are named after the case.
const caseFile, reportFile = "case.txtar", "report.txt"

// FailureFile is the file of an archive that describes its case as a [scenarios.ResultFailure].
const FailureFile = "failure.json"

// document returns the archive for a shrink task. If the run yields no case, the report gives the reason.
func document(host extension.Host, s *scenarios.Scenario, r request) ([]byte, error) {
	c, err := scenarios.CaseOf(s, r.Task.Seeds.First)
	if err == nil && c.Expect != r.Task.Shrink {
		err = fmt.Errorf("the run ended with %s, and its repetition with %s", r.Task.Shrink, c.Expect)
	}
	if err != nil {
		return archive(fmt.Sprintf("%s seed %v has no case: %v\n", s.Name, r.Task.Seeds, err), nil)
	}
	dir, err := os.MkdirTemp("", "schism-farm-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	replay, note := host.Command("replay", caseFile), "not shrunk: the process ended during the search\n"
	o := scenarios.SaveOptions{Dir: dir, File: caseFile, Replay: func(string) string { return replay }}
	if r.ShrinkTime > 0 {
		budget := scenarios.ShrinkBudget(s)
		budget.Time, budget.Workers = r.ShrinkTime, 1
		o.Shrink, note = &budget, ""
	}
	f := scenarios.Failure{Report: c.Settled}
	if err := f.Save(context.Background(), c, o); err != nil {
		return nil, err
	}
	var failure scenarios.ResultFailure
	failure.ID = r.Task.Shrink
	failure.Subkind = c.Settled.Violations[0].Subkind
	failure.Place = c.Settled.Violations[0].Place
	failure.Seed = r.Task.Seeds.First
	f.Describe(&failure)
	inArchive := strings.NewReplacer(dir+string(filepath.Separator), "", filepath.ToSlash(dir)+"/", "")
	texts := []*string{&failure.Report, &failure.Brief, &failure.Account.Notes, &failure.Case, &failure.Page}
	for _, text := range texts {
		*text = inArchive.Replace(*text)
	}
	data, _ := json.Marshal(failure) // plain data
	if err := os.WriteFile(filepath.Join(dir, FailureFile), data, 0o666); err != nil {
		return nil, err
	}
	return archive(note+failure.Report, os.DirFS(dir))
}

// archive returns a zip archive with a report and with files, which may be nil.
func archive(report string, files fs.FS) ([]byte, error) {
	var data bytes.Buffer
	z := zip.NewWriter(&data)
	w, err := z.Create(reportFile)
	if err == nil {
		_, err = io.WriteString(w, report)
	}
	if err == nil && files != nil {
		err = z.AddFS(files)
	}
	err = errors.Join(err, z.Close())
	return data.Bytes(), err
}
