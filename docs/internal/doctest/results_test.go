package doctest

import (
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/cmd/schism/command"
	"schism/scenarios"
	"schism/scenarios/tool"
	"schism/scenarios/tool/ending"
)

const resultsPage = "reference/results.md"

// resultRow is a row of the table in resultsPage. Its code is the exit code without any flag.
type resultRow struct {
	subcommands []string
	code        string
}

// outcomeRows returns the cells of each row in the table of a case's outcomes.
func outcomeRows(t *testing.T) (rows [][]string) {
	t.Helper()
	_, text, _ := strings.Cut(read(t, resultsPage), "\n| result |")
	text, _, _ = strings.Cut(text, "\n\n")
	for _, line := range captures(`(?m)^\| (.*) \|$`, text) {
		rows = append(rows, strings.Split(line, " | "))
	}
	return rows
}

// The columns of outcomeRows that these tests read.
const (
	wordsColumn = 1
	codeColumn  = 5
)

// resultRows maps each word of the page to its first row. For the outcome of a case, that has the exit code of ci.
func resultRows(t *testing.T) map[string]resultRow {
	t.Helper()
	rows := map[string]resultRow{}
	for _, cells := range slices.Backward(outcomeRows(t)) {
		for _, word := range captures("`(.+?)`", cells[wordsColumn]) {
			rows[word] = resultRow{[]string{"ci"}, cells[codeColumn]}
		}
	}

	for _, line := range slices.Backward(captures("(?m)^\\| (`.*)$", read(t, resultsPage))) {
		cells := strings.Split(line, " | ")
		code, _, _ := strings.Cut(cells[2], ";")
		for _, word := range captures("`(.+?)`", cells[0]) {
			rows[word] = resultRow{strings.Split(cells[1], ", "), code}
		}
	}
	return rows
}

// The conclusions on a case are spelled here.
const (
	conclusionFile    = internalDir + "failure/corpus/corpus_print.go"
	conclusionPattern = `return ("[a-z ]+"), `
)

// wordSources lists the places in which the source spells the words of a result. The group of each pattern has string
// literals, which begin with these words.
var wordSources = []struct{ file, pattern string }{
	{"checker/verdict.go", `(?s)Verdict\) String\(\) string \{(.*?)\n\}`},
	{internalDir + "hunt/result/verdict.go", `(?s)VerdictWord\(\) string \{(.*?)\n\}`},
	{internalDir + "hunt/result/result.go", `statusNames = (.*)`},
	{internalDir + "hunt/result/findings.go", `(?s) label\(\) string \{(.*?)\n\}`},
	{"scenarios/internal/hunt/huntreport/result.go", `\.Label = (.*)`},
	{"scenarios/internal/hunt/huntreport/report.go", `label :?= (.*)`},
	{conclusionFile, conclusionPattern},
	{harnessDir + "divergence.go", `("[A-Z ]+:.*?")`},
	{gotestDir + "outcome.go", `(?s)status\) String\(\) string \{(.*?)\n\}`},
	{gotestDir + "evidence.go", `("[a-z ]+: %s.*?")`},
	{gotestDir + "evidence.go", `add\(\w+, ".*case", (".*")`},
}

func TestResultsListEachWord(t *testing.T) {
	t.Chdir(manualDir)
	printed := map[string]bool{}
	for _, s := range wordSources {
		code := strings.Join(captures(s.pattern, read(t, "../"+s.file)), "\n")
		if code == "" {
			t.Errorf("%s has no match of %s; correct wordSources", s.file, s.pattern)
		}
		for _, literal := range captures(`"(.*?)"`, code) {
			if word, _, _ := strings.Cut(literal, ":"); word != "" {
				printed[strings.ToLower(strings.TrimSpace(word))] = true
			}
		}
	}

	if diff := cmp.Diff(slices.Sorted(maps.Keys(printed)), slices.Sorted(maps.Keys(resultRows(t)))); diff != "" {
		t.Errorf("%s lists other words than the source prints (-source +page):\n%s", resultsPage, diff)
	}
}

func TestResultsNameExistingSubcommands(t *testing.T) {
	t.Chdir(manualDir)
	var help strings.Builder
	command.Run(scenarios.All, []string{"help"}, &help, io.Discard)
	for word, row := range resultRows(t) {
		for _, name := range row.subcommands {
			if !strings.Contains(help.String(), "\n  "+name+" ") {
				t.Errorf("%s: %s: there is no subcommand %q", resultsPage, word, name)
			}
		}
	}
}

func TestResultsHaveTheExitCodesOfHunts(t *testing.T) {
	t.Chdir(manualDir)
	rows := resultRows(t)
	expect := func(word, subcommand string, r *scenarios.Result) {
		if row := rows[word]; row.code != fmt.Sprint(r.ExitCode()) || !slices.Contains(row.subcommands, subcommand) {
			t.Errorf("%s: %s: got %v, want %s with the exit code %d", resultsPage, word, row, subcommand, r.ExitCode())
		}
	}

	for status := tool.ResultPassed; status <= tool.ResultFailed; status++ {
		check := &scenarios.ResultCheck{Runs: 1}
		check.Fail(scenarios.ResultFailure{Status: status})
		r := &scenarios.Result{Checks: []*scenarios.ResultCheck{check}, End: ending.Complete}
		if status != tool.ResultStale { // hunt replays no cases
			expect(r.VerdictWord(), "hunt", r)
		}

		r.IsCI = true
		expect(status.String(), "ci", r)
		expect(r.VerdictWord(), "ci", r)

		r.End = ending.Interrupt
		expect(r.VerdictWord(), "ci", r)
	}
}

func TestHelpOfReplayListsEachConclusion(t *testing.T) {
	t.Chdir(manualDir)
	var help strings.Builder
	command.Run(scenarios.All, []string{"help", "replay"}, &help, io.Discard)
	for _, cells := range outcomeRows(t) {
		words := captures("`(.+?)`", cells[wordsColumn])
		isListed := func(word string) bool { return strings.Contains(help.String(), word) }
		if word := cells[wordsColumn]; words != nil && cells[0] != "fine" && !slices.ContainsFunc(words, isListed) {
			t.Errorf("the help lacks %q", word)
		}
	}
}

func TestResultsHaveTheExitCodeOfSaveWithoutAVerdict(t *testing.T) {
	t.Chdir(manualDir)
	const text = "-- case --\nschema 2\nscenario raft/kv/calm\nseed 1\n" +
		"-- schedule --\n1s call put x 1\n2s crash {n1 n2 n3} forever\n"
	file := filepath.Join(t.TempDir(), "down.txtar")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}

	var out strings.Builder
	code := command.Run(scenarios.All, []string{"save", file, "-o", file}, &out, &out)
	claim := fmt.Sprintf("`save` returns %d if the case's own run has no verdict", code)
	if !strings.Contains(out.String(), "no verdict") || !strings.Contains(read(t, resultsPage), claim) {
		t.Errorf("%s lacks %q, or save has a verdict:\n%s", resultsPage, claim, &out)
	}
}

func TestResultsHaveTheExitCodesOfChangedRuns(t *testing.T) {
	t.Chdir(manualDir)
	saved := read(t, "../scenarios/testdata/cases/raft-kv-canary-1.txtar")
	for _, tt := range []struct {
		word  string
		edits []string
	}{
		{"missed its fault", []string{"raft/kv/canary", "raft/kv/calm", "split leader+2 | rest", "restart n1"}},
		{"fails differently", []string{"raft-leader-completeness", "linearizability"}},
		{"still fails", []string{"340ms split", "341ms split"}},
	} {
		t.Run(tt.word, func(t *testing.T) {
			dir := t.TempDir()
			t.Setenv("TMPDIR", dir) // replay saves further failures there
			file := filepath.Join(dir, "edited.txtar")
			if err := os.WriteFile(file, []byte(strings.NewReplacer(tt.edits...).Replace(saved)), 0o644); err != nil {
				t.Fatal(err)
			}

			var out strings.Builder
			code := command.Run(scenarios.All, []string{"replay", file}, &out, &out)
			if !strings.Contains(out.String(), file+": "+tt.word+":") {
				t.Fatalf("replay has another conclusion:\n%s", &out)
			}
			claim := fmt.Sprintf("`replay` returns %d for a saved failure whose run has changed", code)
			if !strings.Contains(read(t, resultsPage), claim) {
				t.Errorf("%s lacks %q", resultsPage, claim)
			}
		})
	}
}
