package triage

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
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
