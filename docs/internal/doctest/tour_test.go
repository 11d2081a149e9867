//go:build expensive

package doctest

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
)

// tourShell follows Part 1, whose reader edits a rule of Raft in a clone of schism.
//
// Go would compile all of that clone again, since its folder differs. So builds use this module, and an overlay puts
// the clone's rules in place of its own. The installed command cannot notice such an edit, and is built after each.
type tourShell struct {
	*shell
	// hasClone is set once the clone and the overlay exist.
	hasClone bool
}

// rulesFile is the file that the reader edits.
const rulesFile = "raft/rules.go"

var (
	// workflowStep matches a command of a workflow.
	workflowStep = regexp.MustCompile(`(?m)^ +- run: (.*)$`)
	// timeLimit matches the flag with which the runs of ci would depend on the speed of the computer.
	timeLimit = regexp.MustCompile(`--time \w+`)
)

func (s *tourShell) perform(word, args, shown string, fails bool) string {
	s.t.Helper()
	switch {
	case word == "sh":
		s.follow(shown, fails)
		if fails && strings.Contains(shown, "go test") {
			s.checkFailure()
		}
		return shown
	case word == "file" && strings.HasSuffix(args, ".yml"):
		for _, step := range workflowStep.FindAllStringSubmatch(shown, -1) {
			s.follow(step[1]+"\n", false)
		}
	}
	return s.shell.perform(word, args, shown, fails)
}

// follow runs the commands of one block.
func (s *tourShell) follow(script string, fails bool) {
	s.t.Helper()
	if !s.hasClone {
		s.setUp(script)
		return
	}

	fixedSeeds := "--seeds-per-scenario 2 --commit " + strings.Repeat("a", 40)
	var lines []string
	for line := range strings.Lines(script) {
		lines = append(lines, timeLimit.ReplaceAllString(line, fixedSeeds))
		if strings.Contains(line, rulesFile) {
			lines = append(lines, "go install schism/cmd/schism\n")
		}
	}
	s.runAsWritten(strings.Join(lines, ""), fails)
}

// setUp runs the first commands, which make the clone and the module.
func (s *tourShell) setUp(script string) {
	s.t.Helper()
	s.run(script, false)
	s.hasClone = true

	original := filepath.Join(moduleRoot(s.t), rulesFile)
	edited := filepath.Join(s.top, "schism", rulesFile)
	s.write("../overlay.json", fmt.Sprintf(`{"Replace": {%q: %q}}`, original, edited))
	overlay := "'-overlay=" + filepath.Join(s.top, "overlay.json") + "'"
	s.env = append(s.env, withGoFlags(s.t, "-buildvcs=false -vet=off -ldflags=-w "+overlay), "SCHISM_REBUILD=0")
	for _, role := range []string{"AUTHOR", "COMMITTER"} {
		s.env = append(s.env, "GIT_"+role+"_NAME=schism", "GIT_"+role+"_EMAIL=schism@example.com")
	}
}

// checkFailure pastes the only command that a failing test has printed. That command and the subcommands for its case
// must show the same violation.
func (s *tourShell) checkFailure() {
	s.t.Helper()
	printed := s.printed
	violation := regexp.MustCompile(`VIOLATION [^:]+:`).FindString(printed)
	line := regexp.MustCompile(`(?m)^ +replay +(SCHISM_CASE=(\S+) .*)$`).FindStringSubmatch(printed)
	if line == nil || strings.Count(printed, "go test")+strings.Count(printed, "go run") != 1 {
		s.t.Fatalf("want one command:\n%s", printed)
	}

	for _, command := range []string{line[1], "schism explain " + line[2]} {
		s.runAsWritten(command, true)
		if !strings.Contains(s.printed, violation) {
			s.t.Errorf("%s does not show %s\n%s", command, violation, s.printed)
		}
	}
	s.printed = printed
}
