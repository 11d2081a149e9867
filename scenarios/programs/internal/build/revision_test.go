package build

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// checkout is a package with a cache.
type checkout struct {
	*testing.T
	dir, cache string
}

func newCheckout(t *testing.T) checkout { return checkout{t, t.TempDir(), t.TempDir()} }

// write gives a file one function, with a line for each statement.
func (c checkout) write(name string, statements ...string) {
	text := "package p; func " + name + "() {\n" + strings.Join(statements, "\n") + "}"
	if err := os.WriteFile(filepath.Join(c.dir, name+".go"), []byte(text), 0o666); err != nil {
		c.Fatal(err)
	}
}

func (c checkout) commit() {
	if _, err := exec.LookPath("git"); err != nil {
		c.Skip(err)
	}
	for _, command := range []string{"init", "add -A",
		"-c user.name=a -c user.email=a@example.org -c commit.gpgsign=false commit -m edit"} {
		if _, err := git(c.dir, strings.Fields(command)...); err != nil {
			c.Fatal(err)
		}
	}
}

// binary returns a binary of the present files, without building it.
func (c checkout) binary() *Binary {
	p := listed{ImportPath: "example.org/p", Dir: c.dir}
	files, _ := filepath.Glob(filepath.Join(c.dir, "*.go"))
	for _, file := range files {
		p.GoFiles = append(p.GoFiles, filepath.Base(file))
	}
	return &Binary{File: filepath.Join(c.cache, "p"), Dir: c.dir, revision: new(toolchain).readRevision([]listed{p})}
}

func (c checkout) expectNewLogs(identity string, want ...string) {
	c.Helper()
	var got []string
	if added := c.binary().NewLogs(identity); added != nil {
		got = added.Places()
	}
	if !slices.Equal(got, want) {
		c.Errorf("since %q, the new statements are %q, want %q", identity, got, want)
	}
}

func TestCacheKeepsTheSourceOfTheBuild(t *testing.T) {
	c := newCheckout(t)
	c.write("a", "print(1)")
	built := c.binary()
	c.write("a", "print(1)", "print(2)") // during the hunt
	c.expectNewLogs(built.RecordSource(), "a.go:3")
	c.expectNewLogs(c.binary().RecordSource())
}

func TestEarlierSourceComesFromTheCacheOrElseFromGit(t *testing.T) {
	c := newCheckout(t)
	c.write("a", "print(1)")
	c.write("moved", "print(9)")
	c.commit()
	c.write("a", "print(1)", "print(2)")
	identity := c.binary().RecordSource()

	c.write("a", "print(1)", "print(2)", "print(3)")
	c.commit()
	c.write("untracked", "print(9)", "print(4)")
	if err := os.Remove(filepath.Join(c.dir, "moved.go")); err != nil {
		t.Fatal(err)
	}
	c.expectNewLogs(identity, "a.go:4", "untracked.go:3")

	sum, _, _ := strings.Cut(identity, "+")
	if err := os.Truncate(c.binary().sourceEntry(sum), 100); err != nil {
		t.Fatal(err)
	}
	c.expectNewLogs(identity, "a.go:3", "a.go:4", "untracked.go:3")
	c.expectNewLogs(sum+"+"+strings.Repeat("1", 40), "untracked.go:3")

	for _, wrong := range []string{"", "../" + sum, sum + "+HEAD", sum + "+--cached", identity + "\n"} {
		c.expectNewLogs(wrong)
	}
}

func TestFailuresKeepTheirLatestSource(t *testing.T) {
	c := newCheckout(t)
	c.write("a")
	first := c.binary()
	first.RecordFailures([]string{"TestA 1", "TestA 12"})
	c.write("a", "print(1)")
	second := c.binary()
	second.RecordFailures([]string{"TestA 12"})

	for run, want := range map[string]string{
		"TestA 1": first.RecordSource(), "TestA 12": second.RecordSource(), "TestA 2": head,
	} {
		if got := second.SourceOfFailure(run); got != want {
			t.Errorf("%s has the source %s, want %s", run, got, want)
		}
	}
}
