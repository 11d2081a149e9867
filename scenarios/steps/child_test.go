package steps_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A child runs the body of a test in a process of its own, so that the parent can check its failure and its output.
type child struct {
	t   *testing.T
	dir string
}

// newChild calls test and ends t if this process is the child.
func newChild(t *testing.T, test func()) child {
	t.Helper()
	if os.Getenv("STEPS_CHILD") != "" {
		test()
		t.SkipNow()
	}
	return child{t, t.TempDir()}
}

// command returns the command of the child. An argument is a flag, or else a variable.
func (c child) command(args ...string) *exec.Cmd {
	self, err := os.Executable()
	if err != nil {
		c.t.Fatal(err)
	}
	source, _ := filepath.Abs(".")

	cmd := exec.Command(self, "-test.run=^"+strings.ReplaceAll(c.t.Name(), "/", "$/^")+"$", "-rapid.seed=1")
	cmd.Dir = c.dir
	choosesRuns := regexp.MustCompile(`^(RAPID_|SCHISM_(SEED|RUNS|SHARD|TIME))`).MatchString
	cmd.Env = append(slices.DeleteFunc(os.Environ(), choosesRuns), "STEPS_CHILD="+source, "SCHISM_ARTIFACTS="+c.dir)
	for _, arg := range args {
		if strings.HasPrefix(arg, "-") {
			cmd.Args = append(cmd.Args, arg)
		} else {
			cmd.Env = append(cmd.Env, arg)
		}
	}
	return cmd
}

// fails returns the output of the child, which must fail.
func (c child) fails(args ...string) string {
	c.t.Helper()
	output, err := c.command(args...).CombinedOutput()
	if err == nil {
		c.t.Fatalf("the test passes with %q:\n%s", args, output)
	}
	return string(output)
}

// passes returns the output of the child, which must pass.
func (c child) passes(args ...string) string {
	c.t.Helper()
	output, err := c.command(args...).CombinedOutput()
	if err != nil {
		c.t.Fatalf("the test fails with %q:\n%s", args, output)
	}
	return string(output)
}

// repeatArguments returns the variables and flags of the command in the line "repeat" of an output.
func (c child) repeatArguments(output string) []string {
	c.t.Helper()
	match := regexp.MustCompile(`repeat   (.*)go test .* -run '(.*)'(.*)`).FindStringSubmatch(output)
	if match == nil {
		c.t.Fatalf("there is no command in\n%s", output)
	}
	flags := " -test.run=" + match[2] + strings.ReplaceAll(match[3], `"`, "")
	return strings.Fields("-rapid.seed=99 " + match[1] + flags) // the default seed of a child must not help
}

// failing runs a test that must fail in a child, and returns its output and its directory.
func failing(t *testing.T, test func()) (output, dir string) {
	t.Helper()
	c := newChild(t, test)
	return c.fails(), c.dir
}

// reject fails the test if the text matches a pattern.
func reject(t *testing.T, text string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if regexp.MustCompile(pattern).MatchString(text) {
			t.Errorf("want no %q in\n%s", pattern, text)
		}
	}
}
