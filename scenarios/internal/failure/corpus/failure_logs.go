package corpus

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/process/debugger"
	"schism/scenarios/tool/cachedir"
	"schism/scenarios/tool/wholefile"
)

// KeepAttachments runs the case c, and writes the files that its system attaches to the run, such as logs, into a
// directory beside the file of the case. It returns that directory, or "" if the system has no Build or no such files.
// If the case is in testdata or directly in the temporary folder, the directory is in the user's private folder.
func KeepAttachments(c *harness.Case, file string) (string, error) {
	if c.Scenario.System.Build == "" {
		return "", nil
	}
	r, err := c.Run(harness.Options{Attachments: true, Budget: harness.QuickBudget})
	if err != nil {
		return "", err
	}
	return writeAttachments(r, file)
}

// writeAttachments writes the attachments of a run, whose case is in file, and returns their directory, or "" if there
// are none. Equal runs share that directory.
//
// The recording of a process holds its environment and its initial files. CI uploads the folder of the artifacts, so
// only the user's private folder gets recordings.
func writeAttachments(r *harness.Report, file string) (string, error) {
	isPrivate := hasPrivateReports(filepath.Dir(file))
	files := map[string]*bytes.Buffer{}
	for _, name := range slices.Sorted(maps.Keys(r.Attachments)) {
		if isPrivate || filepath.Ext(name) != debugger.RecordingExtension {
			files[name] = r.Attachments[name]
		}
	}
	if len(files) == 0 {
		return "", nil
	}

	dir, err := ReportDir(filepath.Dir(file))
	if err != nil {
		return "", err
	}
	return writeLogsBeside(files, filepath.Join(dir, filepath.Base(file)))
}

// writeLogsBeside writes files into the first directory beside caseFile that is new, or that has only such files.
func writeLogsBeside(files map[string]*bytes.Buffer, caseFile string) (string, error) {
	stem := strings.TrimSuffix(caseFile, harness.CaseExtension)
	dir := stem + ".logs"
	for n := 2; ; n++ {
		err := os.Mkdir(dir, 0o777)
		if err != nil && !errors.Is(err, fs.ErrExist) {
			return "", err
		}
		if err == nil || hasOnly(dir, files) {
			break
		}
		dir = fmt.Sprintf("%s.%d.logs", stem, n)
	}

	for _, name := range slices.Sorted(maps.Keys(files)) {
		err := os.WriteFile(filepath.Join(dir, filepath.Base(name)), files[name].Bytes(), 0o666)
		if err != nil {
			return "", err
		}
	}
	cachedir.MarkUsed(dir)
	return dir, nil
}

// hasOnly reports whether a directory has some of the given files, and no others.
func hasOnly(dir string, files map[string]*bytes.Buffer) bool {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		want := files[e.Name()]
		got, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if want == nil || err != nil || !bytes.Equal(got, want.Bytes()) {
			return false
		}
	}
	return len(entries) > 0
}

// ReportDir returns the directory for the logs and pages of the cases in dir.
func ReportDir(dir string) (string, error) {
	if hasPrivateReports(dir) {
		return cachedir.OpenTemp()
	}
	return dir, nil
}

// hasPrivateReports reports whether the logs and pages of the cases in dir belong in the user's private folder. These
// files are large, and hold the output of the servers. So they must neither lie open in the temporary folder, nor be
// committed with testdata.
func hasPrivateReports(dir string) bool { return wholefile.IsShared(dir) || isInTestdata(dir) }

func isInTestdata(dir string) bool {
	return slices.Contains(strings.Split(filepath.ToSlash(dir), "/"), "testdata")
}
