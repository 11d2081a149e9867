package scenarios

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/page"
	"schism/scenarios/recording"
	"schism/scenarios/wholefile"
)

// maxPictured is the greatest number of events of a run that is written as a page. Browsers are slow with more.
const maxPictured = 200_000

// KeepReport writes a page that shows the run of the case c, beside the file of the case, and returns its name. The
// name is "" for a run that is too long. No file is replaced. The page holds the run, and needs neither schism nor the
// tested system. A directory in testdata is meant to be committed, so the page of a case there becomes a temporary
// file.
func KeepReport(c *Case, file, command string) (string, error) {
	if c.Events > maxPictured {
		return "", nil
	}
	film, err := recording.Report(c, harness.Options{Budget: harness.QuickBudget})
	if err != nil {
		return "", err
	}
	film.Again = command
	film.Compare(c)
	var text bytes.Buffer
	if err := (&page.Report{Recording: film}).Write(&text); err != nil {
		return "", err
	}
	dir, name := filepath.Split(file)
	return wholefile.Create(pageDir(dir), strings.TrimSuffix(name, harness.CaseExtension), ".html", text.Bytes())
}

// pageDir returns the directory for the pages of the cases in dir.
func pageDir(dir string) string {
	if slices.Contains(strings.Split(filepath.ToSlash(dir), "/"), "testdata") {
		return os.TempDir()
	}
	return dir
}
