package forward

import (
	"fmt"
	"strings"
	"testing"

	"schism/scenarios/tool/gotool"
)

func TestOnlyAFinishedSubcommandSucceeds(t *testing.T) {
	for _, c := range []struct {
		exit         int
		began        bool
		status, want string
	}{
		{0, true, "0", "0 <nil>"},
		{0, true, "4", "4 <nil>"},
		{1, true, "3", "3 <nil>"},
		{1, true, "0", "failed after the subcommand"},
		{3, true, "", "3 <nil>"},
		{0, true, "", "exited before the end"},
		{130, false, "", "130 <nil>"},
		{1, false, "", "failed before the subcommand"},
		{0, false, "", "was skipped"},
	} {
		code, err := outcome(c.exit, c.began, c.status)
		if got := fmt.Sprint(code, " ", err); !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestFramesAreRemovedAcrossWrites(t *testing.T) {
	const output = "\x16=== RUN   TestSchism\nPASS\n{\"a\":1}\x16--- PASS: TestSchism (0.00s)\n\x16PASS\n"
	for cut := range len(output) {
		var text strings.Builder
		u := &unframed{to: &text}
		fmt.Fprint(u, output[:cut])
		fmt.Fprint(u, output[cut:])
		if text.String() != "PASS\n{\"a\":1}" || strings.Count(u.frames.String(), "\n") != 3 {
			t.Errorf("cut at %d: got %q and the frames %q", cut, &text, &u.frames)
		}
	}
}

func TestNeededTags(t *testing.T) {
	if expr := constraintOf("package x\n//go:build late\n"); expr != nil {
		t.Errorf("a line after the package clause is the constraint %v", expr)
	}
	for _, test := range []struct{ source, goFlags, want string }{
		{"// A licence.\n\n//go:build sim\n\npackage x", "", "sim"},
		{"//go:build linux && go1.26 && sim && slow && !quick && cgo", "", "sim,slow"},
		{"//go:build sim || integration\r\n", "", "sim"},
		{"//go:build darwin || sim", "", "sim"},
		{"//go:build unix || sim", "", ""},
		{"//go:build (windows && slow) || sim", "", "sim"},
		{"//go:build plan9", "", ""},
		{"//go:build sim", "-tags=netgo\n", "netgo,sim"},
		{"//go:build sim", "-tags=old -trimpath '--tags=netgo osusergo'", "netgo,osusergo,sim"},
		{"//go:build sim || integration", "-mod=mod -tags=netgo,integration", "netgo,integration"},
	} {
		got := neededTags(constraintOf(test.source), "linux", gotool.ParseFlags(test.goFlags).Tags())
		if strings.Join(got, ",") != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}

func TestOnlyATestThatHasSchismIsOlder(t *testing.T) {
	for binary, want := range map[string]string{
		"schism/cmd/schism/command.Test " + variable: "false <nil>",
		"schism/cmd/schism/command.Run":              "true <nil>",
		"example.com/notes.TestSchism":               "false TestSchism does not call command.Test; see schism help",
	} {
		if got := fmt.Sprint(isOlder([]byte(binary))); got != want {
			t.Errorf("%s: got %s, want %s", binary, got, want)
		}
	}
}
