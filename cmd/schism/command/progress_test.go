package command

import (
	"bytes"
	"regexp"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
)

// TestLongSearchesReportThatTheyLive: all verbs that search print lines of one form to stderr. Short
// searches print none.
func TestLongSearchesReportThatTheyLive(t *testing.T) {
	if logEvery > 5*time.Second {
		t.Errorf("the first line comes after %v", logEvery)
	}
	form := regexp.MustCompile(`^schism: [\w /-]+: \d+ (of \d+ )?runs?, [\d.]+ runs/s(, [\dhms]+ left)?(, .*)?$`)
	for _, args := range []string{
		"hunt raft/kv/calm --seeds 1-40",
		"ci raft/kv/calm --corpus= --seeds-per-scenario 40 --commit " + testCommit,
		"shrink raft/kv/canary --runs 200 -o -",
		"explain raft/kv/canary --prefixes 2 --runs 20",
	} {
		for _, every := range []time.Duration{time.Millisecond, 24 * time.Hour} {
			p := &program{table: scenarios.All, name: builtInName, start: builtInStart, logEvery: every}
			var stdout, stderr bytes.Buffer
			p.run(strings.Fields(args), &stdout, &stderr)
			if every > logEvery && stderr.Len() > 0 || every < logEvery && stderr.Len() == 0 {
				t.Errorf("schism %s: with a line every %v stderr has %d bytes", args, every, stderr.Len())
			}
			for line := range strings.Lines(stderr.String()) {
				if !form.MatchString(strings.TrimSuffix(line, "\n")) {
					t.Errorf("schism %s: the line is %q", args, line)
				}
			}
		}
	}
}

func TestProgressLine(t *testing.T) {
	building := &progress{title: "building the page", unit: "package", left: -1}
	building.set(80, -1, "")
	if got := building.line(12 * time.Second); got != "building the page: 80 packages, 12s" {
		t.Errorf("got %q", got)
	}
	for _, test := range []struct {
		bound, spent time.Duration
		runs, left   int
		found, want  string
	}{
		{0, 4 * time.Second, 800, 1200, "1 violation", "hunt: 800 of 2000 runs, 200 runs/s, 6s left, 1 violation"},
		{10 * time.Second, 4 * time.Second, 800, 1 << 40, "", "hunt: 800 runs, 200 runs/s, 6s left"},
		{time.Minute, 4 * time.Second, 800, 1200, "", "hunt: 800 of 2000 runs, 200 runs/s, 6s left"},
		{0, 4 * time.Second, 1, -1, "", "hunt: 1 run, 0.25 runs/s"},
		{0, 4 * time.Second, 0, 1 << 60, "", "hunt: 0 of 1152921504606846976 runs, 0 runs/s"},
	} {
		s := &progress{title: "hunt", bound: test.bound, unit: "run"}
		s.set(test.runs, test.left, test.found)
		if got := s.line(test.spent); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}
