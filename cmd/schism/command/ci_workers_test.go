package command

import (
	"bytes"
	"regexp"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// TestCIDoesNotDependOnTheWorkers also gives the race detector both pools of ci, and the progress reporter.
func TestCIDoesNotDependOnTheWorkers(t *testing.T) {
	speed := regexp.MustCompile(` in [\d.]+ s: [\d.]+ runs/s`)
	t.Setenv("GITHUB_STEP_SUMMARY", "")
	t.Chdir(t.TempDir())
	p := *schism
	p.logEvery = time.Millisecond
	run := func(args ...string) string {
		var stdout, stderr bytes.Buffer
		if code := p.run(args, &stdout, &stderr); code != 0 {
			t.Fatalf("%v: exit code %d\n%s%s", args, code, &stdout, &stderr)
		}
		return speed.ReplaceAllString(stdout.String(), "")
	}
	for _, seed := range []string{"1", "2", "3"} {
		run("save", "raft/kv/calm", "--seed", seed)
	}
	ci := func(workers string) string {
		return run("ci", "raft/kv/calm", "zab/zk/calm", "--corpus", ".", "--commit", testCommit,
			"--seeds-per-scenario", "4", "--workers", workers)
	}
	if diff := cmp.Diff(ci("1"), ci("4")); diff != "" {
		t.Errorf("the reports differ (-one worker +four):\n%s", diff)
	}
}
