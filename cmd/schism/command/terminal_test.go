package command

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"schism/scenarios"
)

func TestStoriesFitTheTerminal(t *testing.T) {
	for _, args := range []string{"run raft/kv/split-2-3", "run raft/kv/split-brain", "list"} {
		var out bytes.Buffer
		Run(scenarios.All, strings.Fields(args), &out, &out)
		for _, width := range []int{60, 80, 120} {
			shown := screen{width: width}.render(out.String())
			if !slices.Equal(strings.Fields(shown), strings.Fields(out.String())) {
				t.Errorf("%s has other words at the width %d:\n%s", args, width, shown)
			}
			for line := range strings.Lines(shown) {
				if strings.HasPrefix(line, "replay ") != strings.Contains(line, " --seed ") {
					t.Errorf("the command is broken: %s", line)
				} else if utf8.RuneCountInString(line) > width+1 && !strings.HasPrefix(line, "replay ") {
					t.Errorf("%s is wider than %d: %s", args, width, line)
				}
			}
		}
	}
}

func TestColourIsTheOnlyControlOnATerminal(t *testing.T) {
	const text = "VIOLATION x: \x1b[2J\n  t=1.5s   heal\nverdict INVALID   3 events\n"
	plain, coloured := screen{}.render(text), screen{colour: true}.render(text)
	if strings.Contains(plain, "\x1b") || !strings.Contains(coloured, "verdict \x1b[1;31mINVALID\x1b[0m") ||
		regexp.MustCompile("\x1b\\[[0-9;]*m").ReplaceAllString(coloured, "") != plain {
		t.Errorf("got %q and %q", plain, coloured)
	}
}
