//go:build expensive

package doctest

import (
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// gitHost begins the addresses of repositories that the pages show. Go has special rules for GitHub's addresses.
const gitHost = "github.com/your_team"

// tagged is the version of the commit there.
const tagged = "v0.1.0"

// hostModule commits this module to a local repository, which Git takes for the one at gitHost. Go takes other modules
// from its cache, so that commands need no network. It returns the environment for such commands.
//
// All pages share one repository and one module cache, so Go compiles the downloaded module only once.
func hostModule(t *testing.T) []string {
	t.Helper()
	cache, err := exec.Command("go", "env", "GOMODCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	// install.md depends on this nested module, whose requirements the cache may lack.
	run(t, []string{"go", "mod", "download", "-C", "scenarios/hosted/etcdraft"})
	source, host := copyModule(t), t.TempDir()
	author := []string{"-c", "user.name=schism", "-c", "user.email=schism@example.com", "-c", "commit.gpgsign=false"}
	for _, args := range [][]string{
		{"init", "-q", "-b", "main"},
		{"add", "."},
		append(author, "commit", "-qm", "all"),
		{"tag", tagged},
		{"clone", "-q", "--bare", ".", filepath.Join(host, "schism.git")},
	} {
		cmd := exec.Command("git", args...)
		cmd.Dir = source
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("git %v: %v\n%s", args, err, out)
		}
	}
	// The rewrite covers the whole account, because Go asks for the address without ".git".
	return []string{
		"GIT_CONFIG_COUNT=1",
		"GIT_CONFIG_KEY_0=url.file://" + host + "/.insteadOf",
		"GIT_CONFIG_VALUE_0=https://" + gitHost + "/",
		"GOPROXY=file://" + strings.TrimSpace(string(cache)) + "/cache/download",
		"GOSUMDB=off",
		"GOMODCACHE=" + newModuleCache(t, source),
	}
}

// useHost lets script and the later commands of its page reach gitHost.
func (s *shell) useHost(script string) {
	if s.env == nil {
		bin := s.t.TempDir()
		s.env = []string{withGoFlags(s.t, "-modcacherw -buildvcs=false -vet=off"), "GOBIN=" + bin,
			"PATH=" + bin + string(filepath.ListSeparator) + os.Getenv("PATH")}
	}

	// With another module cache, Go compiles all importers of other modules again. A clone does not need that cache.
	isClone := strings.Contains(script, "git clone")
	for _, variable := range s.hostEnv {
		if !isClone || !strings.HasPrefix(variable, "GOMODCACHE=") {
			s.env = append(s.env, variable)
		}
	}
}

// newModuleCache makes a folder for downloaded modules, which the test removes at its end. Its path is the same as long
// as the source is: with another path, Go would compile all packages again. For another source the path must differ,
// because Go remembers which files a downloaded module has.
func newModuleCache(t *testing.T, source string) string {
	t.Helper()
	sum := crc32.NewIEEE()
	err := fs.WalkDir(os.DirFS(source), ".", func(path string, e fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" {
			return err
		}
		data, err := os.ReadFile(filepath.Join(source, path))
		fmt.Fprintf(sum, "%s %d\n%s", path, len(data), data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(os.TempDir(), fmt.Sprintf("schism-docs-%08x", sum.Sum32()))
	if os.Mkdir(dir, 0o755) != nil { // another run has it
		return t.TempDir()
	}
	t.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	return dir
}

// copyModule copies the module to a new directory, and returns that.
func copyModule(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	root := ".."
	err := filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		to, err := filepath.Rel(root, path)
		switch {
		case err != nil:
			return err
		case e.IsDir() && (e.Name() == ".git" || e.Name() == "node_modules" || to == "bin"):
			return fs.SkipDir
		case e.Name() == ".git": // in a linked worktree; with it, Git commands in the copy would change the original
			return nil
		case e.IsDir():
			return os.MkdirAll(filepath.Join(dir, to), 0o755)
		case !e.Type().IsRegular():
			return nil
		}
		data, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(dir, to), data, 0o644)
	})
	if err != nil {
		t.Fatal(err)
	}
	return dir
}
