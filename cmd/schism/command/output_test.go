package command

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"schism/sim/printable"
)

// keptCase is a case of the corpus.
const keptCase = "../../../scenarios/testdata/cases/raft-kv-canary-1.txtar"

// full is a device that has no room left.
type full struct{}

func (full) Write([]byte) (int, error) { return 0, errors.New("no space left") }

// TestFailedWritesAreErrors: no verb succeeds if stdout takes nothing. A violation keeps its exit code.
func TestFailedWritesAreErrors(t *testing.T) {
	t.Setenv("GITHUB_ACTIONS", "")
	t.Setenv("GITHUB_STEP_SUMMARY", "")
	dir := t.TempDir()
	for _, args := range []string{
		"", "--help", "help hunt", "run --help",
		"list", "list --json",
		"run raft/kv/calm", "run raft/kv/calm --json", "run raft/kv/calm --trace", "run compare/calm",
		"hunt raft/kv/calm --seeds 1", "hunt raft/kv/calm --seeds 1 --json", "hunt raft/kv/calm --seeds 1 --coverage",
		"ci raft/kv/calm --corpus= --seeds-per-scenario 1 --commit " + testCommit,
		"replay " + keptCase,
		"save raft/kv/calm -o " + filepath.Join(dir, "calm.txtar"), "save raft/kv/calm -o -",
		"shrink raft/kv/canary --runs 1 -o " + filepath.Join(dir, "small.txtar"), "shrink raft/kv/canary --runs 1 -o -",
		"explain " + keptCase + " --prefixes 1 --runs 1",
		"diverge raft/kv/calm", "diverge raft/kv/calm --other 2",
	} {
		var stderr bytes.Buffer
		code := schism.run(strings.Fields(args), full{}, &stderr)
		want := exitUsage
		if strings.HasPrefix(args, "replay") || strings.HasPrefix(args, "explain") {
			want = exitViolation
		}
		if code != int(want) || !strings.HasSuffix(stderr.String(), "no space left\n") {
			t.Errorf("schism %s: exit code %d, on stderr %q", args, code, &stderr)
		}
	}
}

// TestCIWritesItsReportsIntoFilesIfStdoutIsClosed: a reader of stdout, such as head, may stop early.
func TestCIWritesItsReportsIntoFilesIfStdoutIsClosed(t *testing.T) {
	if runtime.GOOS == "windows" || runtime.GOOS == "js" {
		t.Skip("there is no SIGPIPE here")
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	junit := filepath.Join(t.TempDir(), "junit.xml")
	c := exec.Command(self)
	c.Args = strings.Fields("schism ci raft/kv/calm --corpus= --seeds-per-scenario 20 --commit " + testCommit +
		" --junit " + junit)
	c.Dir = filepath.Dir(junit) // the folder of this package has a TestSchism
	var stderr bytes.Buffer
	c.Stderr = &stderr
	stdout, err := c.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	stdout.Read(make([]byte, 1))
	stdout.Close()
	c.Wait()
	if code := c.ProcessState.ExitCode(); code != int(exitUsage) || !strings.Contains(stderr.String(), "broken pipe") {
		t.Errorf("%v, on stderr %q, want exit code %d", c.ProcessState, &stderr, exitUsage)
	}
	if !strings.Contains(read(t, junit), `tests="1"`) {
		t.Errorf("the report is %q", read(t, junit))
	}
}

// TestLongArgumentsAreCutShort: an error shows at most 200 characters of a wrong argument.
func TestLongArgumentsAreCutShort(t *testing.T) {
	const letter = "q"
	long := strings.Repeat(letter, 100_000)
	for _, args := range []string{"§", "run §", "run raft/kv/calm --§", "run raft/kv/calm --seed §",
		"run raft/kv/calm --seed=§", "run raft/kv/calm -§", "run raft/kv/calm --trace-file §", "hunt §/...", "hunt [§",
		"hunt all --seeds §", "hunt all --time=§", "replay §.txtar", "replay raft/kv/calm --seed 1 --digest §",
		"save raft/kv/calm -o §", "save raft/kv/calm -o §.txtar", "ci --commit 0123456789ab --corpus §",
		"ci --corpus= --commit §",
		"ci --corpus= --commit 0123456789ab --memory §", "diverge raft/kv/calm --with §",
	} {
		var stdout, stderr bytes.Buffer
		code := schism.run(strings.Fields(strings.ReplaceAll(args, "§", long)), &stdout, &stderr)
		got := stderr.String()
		if n := strings.Count(got, letter); code != int(exitUsage) || n < 1 || n > 200 || len(got) > 500 {
			t.Errorf("schism %s: exit code %d, %d bytes, %d of them of the argument: %.300s", args, code, len(got),
				n, got)
		}
	}
}

// TestOutputIsPrintable: the output replaces unprintable characters, however the text is divided into writes.
func TestOutputIsPrintable(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := []byte(rapid.OneOf(rapid.String(), rapid.StringMatching(`[a\x1b…é\r\n]*`)).Draw(t, "text"))
		text = append(text, rapid.SliceOf(rapid.Byte()).Draw(t, "bytes")...)
		var got, want bytes.Buffer
		whole, parts := &output{to: &want}, &output{to: &got}
		whole.Write(text)
		for rest := text; len(rest) > 0; {
			n := rapid.IntRange(1, len(rest)).Draw(t, "n")
			if wrote, err := parts.Write(rest[:n]); wrote != n || err != nil {
				t.Fatalf("%d of %d bytes, %v", wrote, n, err)
			}
			rest = rest[n:]
		}
		if whole.end() != nil || parts.end() != nil || got.String() != printable.Text(string(text)) ||
			want.String() != got.String() {
			t.Fatalf("%q is printed as %q in one write, and as %q in several", text, &want, &got)
		}
	})
}
