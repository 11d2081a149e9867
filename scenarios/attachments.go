package scenarios

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"schism/scenarios/harness"
)

// KeepAttachments runs the case c, and writes the files that its system attaches to the run, such as logs, into a new
// directory beside the file of the case. It returns that directory, or "" if the system has no Build or no such files.
func KeepAttachments(c *Case, file string) (string, error) {
	if c.Scenario.System.Build == "" {
		return "", nil
	}
	r, err := c.Run(Options{Attachments: true, Budget: harness.QuickBudget})
	if err != nil || len(r.Attachments) == 0 {
		return "", err
	}
	stem := strings.TrimSuffix(file, harness.CaseExtension)
	dir := stem + ".logs"
	for n := 2; ; n++ {
		if err = os.Mkdir(dir, 0o777); !errors.Is(err, fs.ErrExist) {
			break
		}
		dir = fmt.Sprintf("%s.%d.logs", stem, n)
	}
	if err != nil {
		return "", err
	}
	for _, name := range slices.Sorted(maps.Keys(r.Attachments)) {
		err := os.WriteFile(filepath.Join(dir, filepath.Base(name)), r.Attachments[name].Bytes(), 0o666)
		if err != nil {
			return "", err
		}
	}
	return dir, nil
}
