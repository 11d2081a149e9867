//go:build expensive

package command

import (
	"flag"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// flagKills is how often each command is killed.
var flagKills = flag.Int("schism.kills", 4, "how often to kill each command that writes files")

// figures matches the numbers in a report, such as times, which differ between equal runs.
var figures = regexp.MustCompile(`[0-9.]+`)

// TestKilledCommandsLeaveWholeFiles kills save, shrink and ci at random moments: each file that they write is the old
// one, the new one or a report without a verdict, and nothing else is left once the command has run to its end.
func TestKilledCommandsLeaveWholeFiles(t *testing.T) {
	binary, err := os.Executable()
	if err != nil {
		t.Skip(err)
	}
	for _, test := range []struct {
		name, args string
		files      []string
	}{
		{"save", "save raft/kv/calm --seed 3 -o case.txtar", []string{"case.txtar"}},
		{"shrink", "shrink raft/kv/canary --seed 1 --runs 40 --workers 1 -o case.txtar", []string{"case.txtar"}},
		{"ci", "ci raft/kv/calm --corpus= --seeds-per-scenario 3 --commit " + testCommit +
			" --junit junit.xml --summary summary.md", []string{"junit.xml", "summary.md"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			dir := t.TempDir()
			start := func() *exec.Cmd {
				c := &exec.Cmd{Path: binary, Args: append([]string{"schism"}, strings.Fields(test.args)...), Dir: dir}
				c.Stderr = io.Discard // through a pipe, so that Wait also awaits the worker, which outlives a kill
				if err := c.Start(); err != nil {
					t.Skip(err)
				}
				return c
			}
			texts := func() string {
				all := ""
				for _, name := range test.files {
					all += figures.ReplaceAllString(read(t, filepath.Join(dir, name)), "0") + "\x00"
				}
				return all
			}
			began := time.Now()
			start().Wait()
			took, whole := time.Since(began), strings.Split(texts(), "\x00")
			// A wrong flag ends ci after it has written its reports without a verdict.
			wrong := &exec.Cmd{Path: binary, Args: strings.Fields("schism " + test.args + " --wrong"), Dir: dir}
			wrong.Run()
			pending := strings.Split(texts(), "\x00")
			const old = "what was there before\n"
			for range *flagKills {
				for _, name := range test.files {
					if err := os.WriteFile(filepath.Join(dir, name), []byte(old), 0o644); err != nil {
						t.Fatal(err)
					}
				}
				c, after := start(), rand.N(took*5/4)
				time.Sleep(after)
				c.Process.Kill()
				c.Wait()
				for i, text := range strings.Split(texts(), "\x00") {
					if text != whole[i] && text != pending[i] && text != old {
						t.Errorf("killed after %v of %v it leaves %q", after, took, text)
					}
				}
			}
			start().Wait()
			if left, err := os.ReadDir(dir); err != nil || len(left) != len(test.files) {
				t.Errorf("%v, %v are left, want %v", left, err, test.files)
			}
		})
	}
}
