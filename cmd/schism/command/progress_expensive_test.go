//go:build expensive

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
