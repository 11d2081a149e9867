//go:build expensive && linux

package farm

import (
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
}
