package forward

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"

	"schism/scenarios/tool/gotool"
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
	cmd := listOffline(ctx, folderForGo(ctx, dir), "-find", "-json=Dir,Module", "schism/sim")
	var listed struct {
		Dir    string
		Module debug.Module
	}
	if gotool.Decode(cmd, &listed) != nil {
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

// listOffline returns a call of go list that downloads nothing, since the module in dir may not even use schism.
func listOffline(ctx context.Context, dir string, args ...string) *exec.Cmd {
	cmd := goIn(ctx, dir, append([]string{"list"}, args...)...)
	cmd.Env = append(cmd.Env, "GOPROXY=off", "GONOPROXY=none")
	return cmd
}
