//go:build expensive

package outside

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// fuzzCommand fuzzes with coverage counters in the register alone. "go test -fuzz" compiles schism and the standard
// library again with them, which takes minutes. The build tag nightly selects that command.
var fuzzCommand = `go test -c -vet=off -gcflags=-d=libfuzzer -ldflags=-w && ` +
	`./register.test -test.run '^$' -test.fuzz FuzzRegister -test.fuzztime 2000x -test.fuzzcachedir cache`

// TestPropertyTestsFindTheTutorialsBug puts the register of the tutorial and its tests in properties.md into an
// empty module. Both tests must find the bug, and print commands that repeat it.
func TestPropertyTestsFindTheTutorialsBug(t *testing.T) {
	dir := t.TempDir()
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	for page, file := range map[string]string{"start/your-protocol.md": "register.go",
		"guides/properties.md": "property_test.go"} {
		text, err := os.ReadFile(filepath.Join(root, "docs", page))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, file), registerBlock.FindSubmatch(text)[1], 0o644); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("SCHISM_ARTIFACTS", dir)
	for _, script := range []string{
		`go mod init register && go work init . "$0" && go test -run TestRegisterProperty -rapid.seed 1`,
		// The seed corpus is a single seed that passes, so that a worker process has to find the bug.
		`export SCHISM_SEED=1; ` + fuzzCommand + `; ls testdata/fuzz/FuzzRegister/* && false`,
	} {
		c := exec.Command("sh", "-c", script, root)
		c.Dir, c.Env = dir, append(os.Environ(), "GOWORK=", "GOFLAGS=")
		out, _ := c.CombinedOutput()
		if t.Logf("%s", out); c.ProcessState.ExitCode() != 1 || !strings.Contains(string(out), " shrunk  ") {
			t.Fatalf("%s has not found and shrunk the bug", script)
		}
		runsAsPrinted(t, dir, string(out), []string{"replay"})
	}
}

// registerBlock matches a file of the package register.
var registerBlock = regexp.MustCompile("```go\n((?://.*\n)*package register\n(?s:.*?))```\n")
