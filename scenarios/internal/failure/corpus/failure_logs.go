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

	"schism/scenarios/cachedir"
	"schism/scenarios/harness"
	"schism/scenarios/wholefile"
)

// KeepAttachments implements [schism/scenarios.KeepAttachments].
func KeepAttachments(c *harness.Case, file string) (string, error) {
	if c.Scenario.System.Build == "" {
		return "", nil
	}
	r, err := c.Run(harness.Options{Attachments: true, Budget: harness.QuickBudget})
	if err != nil || len(r.Attachments) == 0 {
		return "", err
	}
	return writeLogsBeside(r, file, func(string) bool { return false })
}

// writeAttachments writes the attachments of a run, whose case is in file, and returns their directory, or "" if there
// are none. Equal runs share that directory.
func writeAttachments(r *harness.Report, file string) (string, error) {
	if len(r.Attachments) == 0 {
		return "", nil
	}
	dir, err := reportDir(filepath.Dir(file))
	if err != nil {
		return "", err
	}
	file = filepath.Join(dir, filepath.Base(file))
	return writeLogsBeside(r, file, func(logs string) bool { return isOfRun(logs, r) })
}

// writeLogsBeside writes the attachments of r into the first directory beside file that is new, or that mayReuse
// accepts.
func writeLogsBeside(r *harness.Report, file string, mayReuse func(dir string) bool) (string, error) {
	stem := strings.TrimSuffix(file, harness.CaseExtension)
	dir := stem + ".logs"
	for n := 2; ; n++ {
		err := os.Mkdir(dir, 0o777)
		if err != nil && !errors.Is(err, fs.ErrExist) {
			return "", err
		}
		if err == nil || mayReuse(dir) {
			break
		}
		dir = fmt.Sprintf("%s.%d.logs", stem, n)
	}

	for _, name := range slices.Sorted(maps.Keys(r.Attachments)) {
		err := os.WriteFile(filepath.Join(dir, filepath.Base(name)), r.Attachments[name].Bytes(), 0o666)
		if err != nil {
			return "", err
		}
	}
	cachedir.MarkUsed(dir)
	return dir, nil
}

// isOfRun reports whether a directory has attachments of r, and no other files. The triage may have removed some.
func isOfRun(dir string, r *harness.Report) bool {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		want := r.Attachments[e.Name()]
		got, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if want == nil || err != nil || !bytes.Equal(got, want.Bytes()) {
			return false
		}
	}
	return len(entries) > 0
}

// reportDir returns the directory for the logs and pages of the cases in dir. These files are large, and hold the
// configuration of the servers. So they must neither lie open in the temporary folder, nor be committed with testdata.
func reportDir(dir string) (string, error) {
	if wholefile.IsShared(dir) || isInTestdata(dir) {
		return cachedir.OpenTemp()
	}
	return dir, nil
}

func isInTestdata(dir string) bool {
	return slices.Contains(strings.Split(filepath.ToSlash(dir), "/"), "testdata")
}
