//go:build expensive && linux

package command

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"schism/scenarios"
)

func TestMaelstromTestsTheProgramThatABinaryWasBuiltFrom(t *testing.T) {
	bin := filepath.Join(t.TempDir(), "installed")
	build := exec.Command("go", "build", "-o", bin, "-trimpath=false", "-buildvcs=false", "-tags", "linked",
		"-ldflags", "-s -w -X main.linkedName=echo-right")
	build.Dir = "../../../scenarios/programs/maelstrom/testdata/node"
	build.Env = append(os.Environ(), "GOWORK=off")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	t.Chdir(t.TempDir())
	expect := func(code int, want string, args ...string) {
		t.Helper()
		var stdout, stderr bytes.Buffer
		if got := Run(scenarios.All, args, &stdout, &stderr); got != code || !strings.Contains(stdout.String(), want) {
			t.Fatalf("%q exits with %d, want %d and %q:\n%s%s", args, got, code, want, &stdout, &stderr)
		}
	}
	test := append(strings.Fields("maelstrom -w echo --node-count 1 --time-limit 1 --test-count 1 --bin"), bin)
	expect(0, `"messages_per_operation":{"servers":0,`, append(test, "--json")...)
	expect(0, "under pauses and clocks", append(test, "--faults", "1s pause n0; 2s resume n0")...)
	expect(1, "rule: A node must not exit.\n", append(test, "--arg", "echo-exits")...)

	cases, _ := filepath.Glob("schism-artifacts/*.txtar")
	if len(cases) != 1 {
		t.Fatalf("got the cases %q, want one", cases)
	}
	text, _ := os.ReadFile(cases[0])
	if !bytes.Contains(text, []byte(`--ldflags "-X main.linkedName=echo-right" --node-count 1 --tags linked`)) {
		t.Errorf("the case lacks the flags of the build:\n%s", text)
	}
}
