//go:build expensive

package doctest

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/cmd/schism/command"
	"schism/scenarios"
)

// TestTeachingExperiments runs the experiments of Part 1, and expects the results that its text describes.
func TestTeachingExperiments(t *testing.T) {
	t.Chdir(manualDir)
	const aboutOneSecond = `without a success: ([89]\d\dms|1\.[0-2]\d*s)`
	const noValue = `gives up "get x"`
	commands := shownCommands(read(t, experimentsPage) + read(t, "tour/6-teaching.md"))
	for _, tt := range []struct {
		end, leftOut string
		code         int
		want         string
	}{
		{"step=1'", "", 1, `VIOLATION raft-commit-quorum.*split-brain +invalid: n5 acknowledged`},
		{"12s heal'", "", 0, "has not heard from a quorum.*" + aboutOneSecond},
		{"no-check-quorum=true", "", 0, `without a success: (9\.[5-9]|10\.[0-4])`},
		{"20s heal'", "", 0, "n1 leads term 2.*" + aboutOneSecond + `.*zab/zk/calm.*without a success: 18\.`},
		{"get x at n1'", "", 1, `lease reads are safe only.*"put x new": ok.*"get x": [^\n]*old.*VIOLATION fresh-read`},
		{"get x at n1'", "2s drift n1 -90%; ", 0, noValue},
		{"get x at n1'", "--set lease-reads=true ", 0, noValue},
	} {
		i := slices.IndexFunc(commands, func(line string) bool { return strings.HasSuffix(line, tt.end) })
		if i < 0 {
			t.Fatalf("no command of the pages ends in %q", tt.end)
		}
		line := strings.Replace(commands[i], tt.leftOut, "", 1)

		var out bytes.Buffer
		code := command.Run(scenarios.All, shellWords(line)[1:], &out, &out)
		if code != tt.code || !regexp.MustCompile("(?s)"+tt.want).Match(out.Bytes()) {
			t.Errorf("%s: exit code %d, want %d and %s in\n%s", line, code, tt.code, tt.want, &out)
		}
	}
}
