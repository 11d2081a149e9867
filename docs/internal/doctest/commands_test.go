//go:build expensive

package doctest

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/cmd/schism/command"
	"schism/scenarios"
)

var (
	// plain matches a block of commands without an origin, behind the comment with the origin if there is one.
	plain = regexp.MustCompile("(<!-- .* -->\n)?```sh\n((?s:.*?))```\n")
	// inline matches a command with arguments in a line of text, in which variables may stand before it.
	inline = regexp.MustCompile("`((?:[A-Z_]+=\\S+ )*(?:go \\w+|make|schism) [^`\n]+)`")
	// testFunc matches the head of a test.
	testFunc = regexp.MustCompile(`(?m)^func ((?:Test|Benchmark)\w+)\(`)
)

// shownCommands returns the commands of a page that no other test runs.
func shownCommands(text string) (all []string) {
	for _, m := range plain.FindAllStringSubmatch(text, -1) {
		for line := range strings.Lines(m[2]) {
			command, _, _ := strings.Cut(line, " #")
			if m[1] == "" {
				all = append(all, strings.TrimSpace(command))
			}
		}
	}
	for _, m := range inline.FindAllStringSubmatch(text, -1) {
		all = append(all, m[1])
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// TestCommandsExist tries each command that the pages mention. The command schism runs, with few seeds; tests that are
// mentioned must exist, and so must targets of make.
func TestCommandsExist(t *testing.T) {
	t.Chdir(manualDir)
	for _, page := range pages(t) {
		for _, line := range shownCommands(read(t, page)) {
			t.Run(filepath.Base(page)+"/"+line, func(t *testing.T) { try(t, line) })
		}
	}
}

// TestCaseOfAMutantFailsUnderGoTest runs the command that a failure of the built-in scenarios prints. Without the case,
// that test would pass, since it expects the planted bug.
func TestCaseOfAMutantFailsUnderGoTest(t *testing.T) {
	t.Chdir(manualDir)
	cmd := exec.Command("go", "test", "-vet=off", "schism/scenarios", "-run", "^TestScenarios$/^raft$/^kv$/^canary$")
	cmd.Env = append(os.Environ(), "SCHISM_CASE="+moduleRoot(t)+"/scenarios/testdata/cases/raft-kv-canary-1.txtar")
	out, err := cmd.CombinedOutput()
	if err == nil || !strings.Contains(string(out), "VIOLATION raft-leader-completeness:") {
		t.Errorf("got %v, and not the violation of the case:\n%s", err, out)
	}
}

// otherSpelling matches the ways to start the command that work only in certain folders.
var otherSpelling = regexp.MustCompile(`(?m)(?:go run \./cmd/schism|\./schism) \w.*`)

// TestCommandHasOneSpelling allows the other spellings only in README.md, which comes before the installation.
func TestCommandHasOneSpelling(t *testing.T) {
	t.Chdir(manualDir)
	for _, page := range pages(t)[1:] {
		for _, line := range otherSpelling.FindAllString(strings.ReplaceAll(read(t, page), "../schism", ""), -1) {
			t.Errorf("%s: write schism in %q", page, line)
		}
	}
}

// try tries a command. It must not change the module.
func try(t *testing.T, line string) {
	t.Helper()
	line = regexp.MustCompile(`^([A-Z_]+=\S+ )+`).ReplaceAllString(line, "")
	if args, is := strings.CutPrefix(line, "go run ./cmd/schism "); is {
		line = "schism " + args
	}
	words := shellWords(line)
	switch {
	case slices.Contains(words, "..."): // the rest of the command is in an output
	case words[0] == "schism":
		trySchism(t, words[1:])
	case words[0] == "go" && words[1] == "test":
		tryTest(t, words[2:])
	case words[0] == "make":
		run(t, []string{"sh", "-c", "make -n" + strings.TrimPrefix(line, "make")})
	case words[1] == "build": // the flag -n prints the steps, and performs none
		run(t, append([]string{"go", "build", "-n"}, words[2:]...))
	case words[1] == "install":
		run(t, append([]string{"go", "list"}, words[2:]...))
	case words[1] == "mod" || words[1] == "work": // it would change the module, so only its existence is checked
		run(t, []string{"go", "help", words[1], words[2]})
	case words[1] == "doc" || words[1] == "env" || words[1] == "run":
		run(t, words)
	default:
		t.Error("this test does not know the command")
	}
}

// trySchism runs the command schism with an example for each word in capitals.
func trySchism(t *testing.T, args []string) {
	t.Helper()
	text := read(t, "../scenarios/testdata/cases/raft-kv-canary-1.txtar")
	t.Chdir(t.TempDir()) // where some commands leave files
	const file = "case.txtar"
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	scenario := "raft/kv/canary"
	examples := map[string]string{"FILE": file, "SCENARIO": scenario, "NAME": scenario, "N": "1", "M": "2",
		"DIR": "./", "LINK": "quorum.html#v=2&chapter=split-brain&step=6"}
	for i, word := range args {
		if example, is := examples[word]; is {
			args[i] = example
		} else if strings.HasSuffix(word, ".txtar") && args[0] == "show" { // a file of a tutorial
			args[i] = file
		}
	}
	if len(args) >= 2 && args[1] == "." && args[0] != "init" { // the tutorials run these on the reader's scenarios
		args[1] = "--help"
	}
	switch {
	case args[0] == "serve" || args[0] == "page" || args[0] == "mutate" || args[0] == "init":
		args = append(args, "--help") // each is tested elsewhere, and mutate hunts for an hour
	case args[0] == "test":
		args = []string{"test", "-help"} // it builds the standard library, and go-tests.md runs it
	case args[0] == "maelstrom":
		args = append(args, "--help") // it needs a node, and your-raft.md runs it with one
	case args[0] == "linux":
		args = []string{"linux", "--help"} // TestTutorialsInAContainer runs it
	case args[0] == "show":
		args = append(args, "--light") // the browser tests build the engine
	case args[0] == "hunt":
		args = append(args, "--seeds", "1")
	case args[0] == "ci" && len(args) == 1:
		args = append(args, "raft/kv/calm", "--time", "100ms", "--corpus", ".")
	case args[0] == "ci": // it would hunt for minutes
		args = append(args, "--time", "100ms")
	case args[0] == "check" && len(args) == 1: // its name in a sentence
		args = append(args, "--help")
	}
	var stdout, stderr bytes.Buffer
	if code := command.Run(scenarios.All, args, &stdout, &stderr); code == 2 {
		t.Errorf("schism %q is called wrongly:\n%s", args, &stderr)
	}
}

// tryTest checks that go test finds the packages, and a function for the pattern of -bench or -run.
func tryTest(t *testing.T, args []string) {
	t.Helper()
	for i, arg := range args {
		if arg == "./..." || !strings.HasPrefix(arg, "./") {
			continue
		}
		files, err := filepath.Glob(filepath.Join("..", arg, "*_test.go"))
		if err != nil || len(files) == 0 {
			t.Errorf("%s has no tests: %v", arg, err)
		}
		at := slices.Index(args, "-bench")
		if at < 0 {
			at = slices.Index(args, "-run")
		}
		if at < 0 || at == i {
			continue
		}
		name, _, _ := strings.Cut(args[at+1], "/")
		if !slices.ContainsFunc(files, func(file string) bool {
			return slices.ContainsFunc(testFunc.FindAllStringSubmatch(read(t, file), -1), func(m []string) bool {
				return regexp.MustCompile(name).MatchString(m[1])
			})
		}) {
			t.Errorf("%s has no test %s", arg, name)
		}
	}
}

// run runs a command in the root of the module.
func run(t *testing.T, words []string) {
	t.Helper()
	if _, err := exec.LookPath(words[0]); err != nil {
		t.Skip(err)
	}
	cmd := exec.Command(words[0], words[1:]...)
	cmd.Dir = ".."
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
