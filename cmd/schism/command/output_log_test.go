package command

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"schism/scenarios"
)

func TestOnlyTheLogOfCIIsFitted(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GITHUB_ACTIONS", "")
	long := strings.Repeat("many words ", 30) + "end"
	s := dictated("a"+strings.Repeat("-long", 12), new("bug"))
	s.System.Trial = func(*scenarios.Scenario) ([]string, error) { return []string{"a warning of " + long}, nil }
	s.System.Setup = func(r *scenarios.Run) scenarios.System {
		r.Notice(long)
		return scenarios.System{}
	}
	run := func(line string) string {
		var out strings.Builder
		Run(scenarios.Table{s}, strings.Fields(line), &out, &out)
		return out.String()
	}

	log := run("ci --commit 123456789abc --seeds-per-scenario 2 --workers 1")
	mayBeLong := regexp.MustCompile(`^    (VIOLATION |replay  |also  )|; replay: `)
	for line := range strings.SplitSeq(log, "\n") {
		if utf8.RuneCountInString(line) > logWidth && !mayBeLong.MatchString(line) {
			t.Errorf("this line is too long: %s", line)
		}
	}
	hasAllWords := strings.Contains(strings.Join(strings.Fields(log), " "), "notice: "+long)
	if !hasAllWords || !regexp.MustCompile(`\n    replay   .* replay \S+txtar\n`).MatchString(log) {
		t.Errorf("the notice or the command is damaged:\n%s", log)
	}

	if text := run("hunt all --seeds 1"); !strings.Contains(text, "notice: "+long) {
		t.Errorf("hunt has broken the notice:\n%s", text)
	}
}

func TestLogKeepsAdviceInOnePiece(t *testing.T) {
	comment := " //" + strings.Repeat(" a caveat", 15) + "\n"
	for _, tt := range []struct{ before, code string }{
		{"or leave these faults untested: ", "system.Assumes |= nemesis.TakesProcesses"},
		{"for example: ", "Promises: []services.Promise{{UpTo: services.Pauses}},"},
		{"  ", `Level: "eventual",`},
		{"    ", "{UpTo: services.Pauses},"},
	} {
		if got := new(output).fitted(tt.before + tt.code + comment); !strings.HasSuffix(got, tt.code+comment) {
			t.Errorf("the code is broken:\n%s", got)
		}
	}
}

func TestInterimReportIsBrokenOnlyOnce(t *testing.T) {
	var log strings.Builder
	stderr := &output{to: &log}
	defer fitLog(stderr)()
	p := newProgram(mine(), "mine")
	p.logEvery = time.Second

	var f scenarios.ResultFailure
	f.Account.Violations = []string{"bug: it has happened"}
	f.Account.Steps = []string{strings.Repeat("a step ", 50)}
	(&watcher{program: p, stderr: stderr}).Described(func(columns int) string {
		f.Account.Width = columns
		return f.Account.String()
	}, time.Minute)

	lines := strings.Split(strings.TrimSuffix(log.String(), "\n"), "\n")
	isBrokenAgain := func(line string) bool { return !strings.HasPrefix(line, "mine: found: ") }
	if len(lines) != 5 || slices.ContainsFunc(lines, isBrokenAgain) {
		t.Errorf("got\n%s", &log)
	}
}
