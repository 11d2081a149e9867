package command

import (
	"bytes"
	"io"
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

func TestStepsFitALogInEverySubcommand(t *testing.T) {
	t.Chdir(t.TempDir())
	step := regexp.MustCompile(`(?m)^ +(rule:|\d\. at) .*`)
	Run(scenarios.All, strings.Fields("save raft/kv/canary --seed 2 -o a.txtar"), io.Discard, io.Discard)
	for _, args := range []string{"run raft/kv/canary --seed 2", "hunt raft/kv/canary --seeds 2", "replay a.txtar",
		"show a.txtar --format text -o -"} {
		var out strings.Builder
		Run(scenarios.All, strings.Fields(args), &out, &out)
		if !regexp.MustCompile(`commits entry 5 .*\n {5,9}\w.* cut off from n3 n4\n`).MatchString(out.String()) {
			t.Errorf("%s lacks the end of the long step:\n%s", args, &out)
		}
		for _, line := range step.FindAllString(out.String(), -1) {
			if utf8.RuneCountInString(line) > logWidth {
				t.Errorf("%s: this step is too long: %s", args, line)
			}
		}
	}
}

func TestNarrowTerminalBreaksStepsAfresh(t *testing.T) {
	const text = "  1. at 1s n1 writes the value to a file of its own;\n     it is not synced\n  2. at 2s n1 stops\n"
	const want = "  1. at 1s n1 writes the value to a file\n     of its own; it is not synced\n  2. at 2s n1 stops\n"
	if got := (screen{width: 40}).render(text); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
