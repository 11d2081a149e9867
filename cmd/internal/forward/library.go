package forward

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"

	"schism/scenarios/gotool"
)

// Library is the copy of schism with which a test is built.
type Library struct {
	// Dir is its folder.
	Dir string
	// Version is set for a downloaded module, and Commit for a Git checkout.
	Version, Commit string
}

// LibraryOf returns the library of the test in dir, or false if that is not on this computer.
func LibraryOf(ctx context.Context, dir string) (Library, bool) {
	cmd := goIn(ctx, folderForGo(ctx, dir), "list", "-find", "-json=Dir,Module", "schism/sim")
	cmd.Env = append(cmd.Env, "GOPROXY=off", "GONOPROXY=none") // a remark on an error is not worth a download
	out, err := cmd.Output()
	var listed struct {
		Dir    string
		Module debug.Module
	}
	if err != nil || json.Unmarshal(out, &listed) != nil {
		return Library{}, false
	}

	l := Library{Dir: filepath.Dir(listed.Dir)}
	if r := listed.Module.Replace; r != nil {
		l.Version = r.Version
	}
	if _, err := os.Stat(filepath.Join(l.Dir, ".git")); err == nil {
		commit, _ := gotool.Git(ctx, l.Dir, "rev-parse", "--verify", "HEAD")
		l.Commit = strings.TrimSpace(commit)
	}
	return l, true
}
