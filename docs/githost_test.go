//go:build expensive

package docs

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

// gitHost is the host in the addresses of repositories that the pages show. It does not exist.
const gitHost = "git.example.com"

// tagged is the version of the commit there.
const tagged = "v0.1.0"

// hostModule commits this module to a local repository, which Git takes for the one at gitHost. Go takes other modules
// from its cache, so that commands need no network.
func (s *shell) hostModule() {
	s.t.Helper()
	cache, err := exec.Command("go", "env", "GOMODCACHE").Output()
	if err != nil {
		s.t.Fatal(err)
	}
	// install.md depends on this nested module, whose requirements the cache may lack.
	run(s.t, []string{"go", "mod", "download", "-C", "scenarios/hosted/etcdraft"})
	source, host, bin := copyModule(s.t), s.t.TempDir(), s.t.TempDir()
	author := []string{"-c", "user.name=schism", "-c", "user.email=schism@" + gitHost, "-c", "commit.gpgsign=false"}
	for _, args := range [][]string{
		{"init", "-q", "-b", "main"},
		{"add", "."},
		append(author, "commit", "-qm", "all"),
		{"tag", tagged},
		{"clone", "-q", "--bare", ".", filepath.Join(host, "you", "schism.git")},
	} {
		cmd := exec.Command("git", args...)
		cmd.Dir = source
		if out, err := cmd.CombinedOutput(); err != nil {
			s.t.Fatalf("git %v: %v\n%s", args, err, out)
		}
	}
	// The rewrite covers the whole host, because Go asks for the address without ".git", too.
	s.env = []string{
		"GIT_CONFIG_COUNT=1",
		"GIT_CONFIG_KEY_0=url.file://" + host + "/.insteadOf",
		"GIT_CONFIG_VALUE_0=https://" + gitHost + "/",
		"GOPROXY=file://" + strings.TrimSpace(string(cache)) + "/cache/download",
		"GOSUMDB=off",
		"GOMODCACHE=" + newModuleCache(s.t, source),
		"GOFLAGS=-modcacherw -trimpath -buildvcs=false",
		"GOBIN=" + bin,
		"PATH=" + bin + string(filepath.ListSeparator) + os.Getenv("PATH"),
	}
}

// newModuleCache makes a folder for downloaded modules, which the test removes at its end. Its path is the same as long
// as the source is, because go tool ignores -trimpath: with another path, it would compile all packages again. For
// another source the path must differ, because Go remembers which files a downloaded module has.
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
