//go:build expensive && linux

package farm

import (
	"errors"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestHuntInAWholeProgram(t *testing.T) {
	t.Parallel()
	const hunt = "kv/crash-storm --seeds 1-6"
	s := newSite(t, "programs")
	serve, address := s.serve(hunt, "--json")
	serve.await(s.connect(address), hasTasks) // the program is built once
	s.start("work --slots 1 --url", address).exits(0)
	dir := serve.equalsHunt(hunt).Cases[0].Dir
	if logs := must(filepath.Glob(filepath.Join(s.dir, dir, "case.logs", "*"))); len(logs) == 0 {
		t.Errorf("%s has no logs", dir)
	}

	// The folder has the unpacked files of the archive that the worker has stored.
	found, err := exec.Command("grep", "-rl", "made-up-secret", s.path("schism-artifacts")).CombinedOutput()
	if exit, _ := errors.AsType[*exec.ExitError](err); exit == nil || exit.ExitCode() != 1 {
		t.Errorf("searching for the values of Env and Files: %v\n%s", err, found)
	}
}
