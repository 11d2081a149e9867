package checkout

import (
	"os"
	"path/filepath"
	"testing"

	"schism/sim/printable"
)

func TestOnlyPathsInTheCheckoutBeginAtItsRoot(t *testing.T) {
	root := filepath.Join(t.TempDir(), "project")
	if err := os.MkdirAll(filepath.Join(root, ".git"), 0o777); err != nil {
		t.Fatal(err)
	}
	const findRoot = `"$(git rev-parse --show-toplevel)"`
	for path, want := range map[string]string{
		root:                              findRoot,
		filepath.Join(root, "simulation"): findRoot + "/simulation",
		filepath.Join(root, "a $b", "c"):  findRoot + "/'a $b/c'",
		root + "-2":                       printable.ShellWord(root + "-2"),
		"found/case.txtar":                "found/case.txtar",
	} {
		if got := shellWord(rootOf(filepath.Join(root, "simulation", "client")), path); got != want {
			t.Errorf("%s: got %s, want %s", path, got, want)
		}
	}
}

func TestWorkspaceOfAJobIsACheckout(t *testing.T) {
	defer func(dir string) { startDir = dir }(startDir)
	startDir = t.TempDir()
	t.Setenv("GITHUB_WORKSPACE", startDir)
	const want = `"$(git rev-parse --show-toplevel)"/simulation`
	if got := ShellWord(filepath.Join(startDir, "simulation")); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
