package triage

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"schism/scenarios/internal/hunt/result"
)

// MakeDir creates a directory for artifacts unless it exists, and makes Git ignore it. A directory in testdata is meant
// to be committed, and is not ignored. The first file that is written into the directory reports any error.
func MakeDir(dir string) {
	dir = filepath.Clean(dir)
	if os.MkdirAll(filepath.Dir(dir), 0o777) != nil || os.Mkdir(dir, 0o777) != nil {
		return
	}
	if !slices.Contains(strings.Split(filepath.ToSlash(dir), "/"), "testdata") {
		_ = os.WriteFile(filepath.Join(dir, ".gitignore"), []byte("*\n"), 0o666)
	}
}

// MakeDir creates b.Dir before the first case needs it, for a caller that writes other files there.
func (b Budget) MakeDir() { MakeDir(b.Dir) }

// addLogs records the directory with the logs of a case, if there is one.
func (t *Triage) addLogs(file, dir string) {
	if t.logs == nil {
		t.logs = make(map[string]string)
	}
	if dir != "" {
		t.logs[file] = dir
	}
}

// removeDebuggerFiles removes the recorded inputs of the processes from the logs of each case that has no report of its
// own. They take megabytes, and a replay of the case writes them again. Only the end of the triage shows which cases
// these are.
func (t *Triage) removeDebuggerFiles() {
	findings, _ := t.Result.Findings()
	for _, c := range t.Result.Checks {
		for _, f := range c.Failures {
			dir, hasLogs := t.logs[f.Case]
			isExample := slices.ContainsFunc(findings, func(found *result.Finding) bool { return found.Case == f.Case })
			if !hasLogs || isExample || f.IsPrinted {
				continue
			}

			entries, _ := os.ReadDir(dir) // a file that stays does no harm
			for _, e := range entries {
				if filepath.Ext(e.Name()) == ".steps" {
					_ = os.Remove(filepath.Join(dir, e.Name()))
				}
			}
		}
	}
}
