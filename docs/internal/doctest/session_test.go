package doctest

import (
	"bytes"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"schism/cmd/schism/command"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/tool"
)

// session produces the blocks of one page that need no shell.
type session struct{ t *testing.T }

func (s *session) perform(word, args, shown string, fails bool) string {
	s.t.Helper()
	switch word {
	case "output":
		return s.output(args, fails)
	case "failure":
		return s.failure(args)
	case "case":
		text, _, _ := strings.Cut(read(s.t, "../"+args), "-- story --\n")
		return text
	case "lines":
		s.requireLines(args, shown, fails)
		return shown
	case "schedule":
		if _, err := nemesis.ParseSchedule(shown); err != nil {
			s.t.Error(err)
		}
		return shown
	case "faults":
		for line := range strings.Lines(shown) {
			fault, _, _ := strings.Cut(line, "  ")
			if _, err := nemesis.ParseFault(fault); err != nil {
				s.t.Error(err)
			}
		}
		return shown
	case "farm", "bugs", "file", "change", "sh", "prints": // other tests check these
		return shown
	}
	s.t.Fatalf("unknown origin of a block: %s", word)
	return shown
}

// requireLines fails unless a page, or the output of a command, has the shown lines in their order.
func (s *session) requireLines(origin, shown string, fails bool) {
	s.t.Helper()
	var rest string
	if strings.HasSuffix(origin, ".md") {
		rest = read(s.t, origin)
	} else {
		rest = s.output(origin, fails)
	}
	for line := range strings.Lines(shown) {
		_, after, found := strings.Cut(rest, line)
		if !found {
			s.t.Errorf("%s lacks this line, or has it earlier: %s", origin, line)
			continue
		}
		rest = after
	}
}

// installed spells printed commands as the installed command does.
var installed = strings.NewReplacer("go run schism/cmd/schism ", "schism ", os.Args[0]+" ", "schism ")

// shellWords divides a command at the spaces outside single quotes, and removes the quotes.
func shellWords(line string) []string {
	words := regexp.MustCompile(`('[^']*'|\S)+`).FindAllString(line, -1)
	for i := range words {
		words[i] = strings.ReplaceAll(words[i], "'", "")
	}
	return words
}

// output returns the output of the command schism.
func (s *session) output(args string, fails bool) string {
	s.t.Helper()
	var stdout, stderr bytes.Buffer
	code := command.Run(scenarios.All, shellWords(args), &stdout, &stderr)
	if (code != 0) != fails {
		s.t.Errorf("schism %s: exit code %d\n%s", args, code, stderr.String())
	}
	return installed.Replace(stdout.String())
}

// failure returns the message of a test that runs a scenario with a seed, "raft/kv/canary 1".
func (s *session) failure(args string) string {
	s.t.Helper()
	name, number, _ := strings.Cut(args, " ")
	number, last, _ := strings.Cut(number, " ")
	seed, err := strconv.ParseUint(number, 10, 64)
	if err != nil {
		s.t.Fatal(err)
	}
	dir := s.t.TempDir()
	f := &tool.Failure{Report: scenarios.Must(name).Run(seed, scenarios.Options{})}
	f.Keep(3000, dir)
	var message strings.Builder
	for line := range strings.Lines(strings.ReplaceAll(f.String(), dir+"/", "$TMPDIR/")) {
		if message.WriteString(line); last != "" && strings.HasPrefix(line, last) {
			break
		}
	}
	return message.String()
}
