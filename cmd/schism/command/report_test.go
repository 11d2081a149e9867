//go:build unix

package command

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// reportLines matches a report from its headline to its last numbered step. anyCommand matches each way to repeat a
// run.
var (
	reportLines = regexp.MustCompile(`(?m)^.*\n *VIOLATION \S+: .*\n +rule: .*\n((.*\n)? +\d+\. at .*\n)+`)
	anyCommand  = regexp.MustCompile(`(?m)\b(cell (run|replay|hunt|explain|shrink|diverge)|go test) .*$`)
)

// reportIn returns the only report in out without its indentation, and the only command.
func reportIn(t *testing.T, out string) (report, command string) {
	t.Helper()
	reports := reportLines.FindAllString(out, -1)
	// The result of ci repeats the command of its first failure.
	if len(reports) != 1 || len(slices.Compact(anyCommand.FindAllString(out, -1))) != 1 {
		t.Fatalf("want one report and one command:\n%s", out)
	}
	return regexp.MustCompile(`(?m)^ +`).ReplaceAllString(reports[0], ""), printedLine(t, out, "replay")
}

// TestEveryCommandShowsTheSameReport pastes the one command of each report, which must show that report again.
func TestEveryCommandShowsTheSameReport(t *testing.T) {
	const result, story = `^1 finding in .*: (invalid|failed)\n\z`, `^verdict INVALID .* digest \w+\n\z`
	reports := make(map[string]string)
	for _, test := range []struct{ line, run, command, end string }{
		{"cell run cell/lose --seed 1000003", "original", "^cell run cell/lose --seed 1000003$", story},
		{"cell hunt cell/lose --seeds 1000003", "original", "^cell run cell/lose --seed 1000003$", result},
		{"cell hunt cell/lose --seeds 1000003 --artifacts 'a b'", "original", "^cell replay 'a b/", result},
		{"cell ci cell/lose --seeds-per-scenario 1 --shrink-time 0", "original", "^cell replay ", result},
		{"cell ci cell/lose --seeds-per-scenario 1 --artifacts /dev/null", "original", "^cell run ", result},
		{"cell ci cell/lose --seeds-per-scenario 1 --shrink-time 1h", "shrunk", "^cell replay ", result},
		{"cell hunt cell/lose --seeds 1000003 --artifacts out --shrink-time 1h", "shrunk", "^cell replay ", result},
		{`SCHISM_SEED=1000003 "$TEST" -test.run TestCell/cell/lose`, "shrunk", "^SCHISM_CASE=.* go test ",
			`^ +1 finding in .*: invalid\nFAIL\n\z`},
	} {
		dir := awkwardDir(t)
		report, command := reportIn(t, expect(t, dir, test.line, 1, test.end))
		mustMatch(t, command, test.command)
		if first, found := reports[test.run]; found && first != report {
			t.Errorf("%s shows\n%swant\n%s", test.line, report, first)
		}
		reports[test.run] = report

		// TestPrintedCommandsWork has the go command itself.
		variable, _, isTest := strings.Cut(command, " go test ")
		if isTest {
			command = variable + ` "$TEST" -test.run TestCell/cell/lose`
		}
		out := expect(t, dir, command, 1, `^ *(needed|events .*)\n +t=`, `^ *notation `, `^ *past it `,
			`^ *verdict INVALID .* digest `)
		if again, _ := reportIn(t, out); again != report {
			t.Errorf("%s shows\n%swant\n%s", command, again, report)
		}
		mustMatch(t, out, `(cell/lose, seed 1000003|a (shrunk )?case of cell/lose): `)
	}
}

func TestSecondCINamesItsOwnCases(t *testing.T) {
	dir := t.TempDir()
	const ci = "cell ci cell/lose --seeds-per-scenario 1 --shrink-time 0 --commit "
	for range 2 { // the second run writes the same file
		if out := expect(t, dir, ci+"000000000001", 1); strings.Contains(out, "still holds") {
			t.Errorf("there is no older case:\n%s", out)
		}
	}
	expect(t, dir, ci+"000000000002", 1, `^cases   schism-artifacts still holds 1 case from before this run; `+
		`this run wrote cell-lose-2-linearizability.txtar$`)
	expect(t, dir, "ls schism-artifacts/cell-lose-1-linearizability.txtar", 0)
}

func TestCaseOfAPropertyIsListedAsNotTested(t *testing.T) {
	dir := t.TempDir()
	expect(t, dir, `mkdir -p testdata/cases && cell save cell/sound -o - | `+
		`sed 's,^scenario .*,&+mine,' >testdata/cases/a.txtar`, 0)
	const ci = "cell ci cell/sound --seeds-per-scenario 1"
	expect(t, dir, ci, 3, `^not tested:\n  the case testdata/cases/a.txtar: .* property mine`)
	expect(t, dir, "cell replay testdata/cases/a.txtar", 2, `WithProperty .* SCHISM_CASE=FILE go test`)
	expect(t, dir, "mkdir testdata/cases/mine && mv testdata/cases/a.txtar testdata/cases/mine && "+ci, 0)
}

func TestHelpOfCINamesNoCorpusOfTheBuiltInTable(t *testing.T) {
	var out strings.Builder
	schism.run([]string{"ci", ".", "--help"}, &out, &out)
	if text := out.String(); strings.Contains(text, "scenarios/testdata") || !strings.Contains(text, "testdata/cases") {
		t.Errorf("got\n%s", text)
	}
}
