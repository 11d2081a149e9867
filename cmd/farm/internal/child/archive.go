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
	"schism/scenarios/tool"
)

// The names of files in an archive. The page and the logs are named after the case.
const caseFile, reportFile = "case.txtar", "report.txt"

// FailureFile is the file of an archive that describes its case as a [scenarios.ResultFailure].
const FailureFile = "failure.json"

// document returns the archive for a shrink task. If the run yields no case, the report gives the reason.
func document(host extension.Host, s *scenarios.Scenario, r request) ([]byte, error) {
	dir, err := os.MkdirTemp(r.Temp, "")
	if err != nil {
		return nil, err
	}

	failure := &scenarios.ResultFailure{Status: tool.ResultFailed, Runs: 1, HasSeed: true}
	failure.ID = r.Task.Shrink
	failure.Seed = r.Task.Seeds.First
	failure.Line = r.Task.Line
	table := scenarios.Table{s}
	plan := tool.NewPlan(table)
	plan.Result.Checks = []*scenarios.ResultCheck{{Scenario: s.Name, Failures: []*scenarios.ResultFailure{failure}}}
	plan.Replay = func(string) string { return host.Command("replay", caseFile) }
	plan.Triage.Dir = dir
	plan.Triage.File = caseFile
	plan.Triage.Shrinks = 1
	plan.Triage.ShrinkTime = r.ShrinkTime
	plan.Triage.Workers = 1
	tool.Drive(context.Background(), table, plan)
	switch {
	case failure.Case != "":
	case failure.Report != "": // the run repeats, so another attempt may be able to write its case
		return nil, errors.New(strings.TrimSpace(failure.Text))
	default:
		return archive(fmt.Sprintf("%s seed %v: %s", s.Name, r.Task.Seeds, failure.Text), nil)
	}

	note := failure.Text
	if r.ShrinkTime == 0 {
		note = "not shrunk: the process ended during the search\n"
	}
	inArchive := strings.NewReplacer(dir+string(filepath.Separator), "", filepath.ToSlash(dir)+"/", "")
	texts := []*string{&failure.Report, &failure.Account.Notes, &failure.Case, &failure.Page}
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
