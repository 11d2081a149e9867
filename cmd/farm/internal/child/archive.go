package child

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"schism/cmd/internal/extension"
	"schism/scenarios"
)

// The names of files in an archive. The page and the logs are named after the case.
const caseFile, reportFile = "case.txtar", "report.txt"

// document returns the archive for a shrink task. If the run yields no case, the report gives the reason.
func document(host extension.Host, s *scenarios.Scenario, r request) ([]byte, error) {
	c, report, err := shrink(s, r)
	if err != nil {
		return archive(fmt.Sprintf("%s seed %v has no case: %v\n", s.Name, r.Task.Seeds, err), nil)
	}
	dir, err := os.MkdirTemp("", "schism-farm-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	file, replay := filepath.Join(dir, caseFile), host.Command("replay", caseFile)
	if err := os.WriteFile(file, c.Text(), 0o666); err != nil {
		return nil, err
	}
	_, pageErr := scenarios.KeepReport(c, file, replay)
	_, logsErr := scenarios.KeepAttachments(c, file)
	if err := errors.Join(pageErr, logsErr); err != nil {
		report += fmt.Sprintf("files are missing: %v\n", err)
	}
	return archive(report+"replay   "+replay+"\n", os.DirFS(dir))
}

// shrink returns the case for a shrink task, and a description of its failure.
func shrink(s *scenarios.Scenario, r request) (*scenarios.Case, string, error) {
	c, err := scenarios.CaseOf(s, r.Task.Seeds.First)
	if err != nil {
		return nil, "", err
	}
	if c.Expect != r.Task.Shrink {
		return nil, "", fmt.Errorf("the run ended with %s, and its repetition with %s", r.Task.Shrink, c.Expect)
	}
	note := "not shrunk: the process ended during the search\n"
	if r.ShrinkTime > 0 {
		o := scenarios.ShrinkBudget(s)
		o.Time, o.Workers = r.ShrinkTime, 1
		if small, err := scenarios.Shrink(context.Background(), c, o); err != nil {
			note = fmt.Sprintf("not shrunk: %v\n", err)
		} else {
			c, note = small.Case, fmt.Sprintf("shrunk   %v\n", small)
		}
	}
	run, err := c.Run(scenarios.Options{})
	if err != nil {
		return nil, "", err
	}
	return c, run.Failure() + note, nil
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
