package doctest

import (
	"regexp"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/steps"
)

// TestPagesQuoteTheStepsThatFindBugs compares two functions of the pages with those that the tests of the package steps
// run on broken servers.
func TestPagesQuoteTheStepsThatFindBugs(t *testing.T) {
	t.Chdir(manualDir)
	source := read(t, "../scenarios/steps/story_test.go")
	for _, tt := range []struct{ page, name string }{
		{"../README.md", "updateAndDelete"}, {"tour/3-tests.md", "updateAndDelete"}, {"tour/3-tests.md", "walk"},
	} {
		function := regexp.MustCompile(`(?s)func ` + tt.name + `\(.*?\n}\n`).FindString(source)
		if function == "" || !strings.Contains(read(t, tt.page), function) {
			t.Errorf("%s lacks the function %s of story_test.go:\n%s", tt.page, tt.name, function)
		}
	}
}

const experimentsPage = "tour/2-experiments.md"

// TestTablesOfExperimentsWork tries each fault of the first table as a step, and each flag of the second.
func TestTablesOfExperimentsWork(t *testing.T) {
	t.Chdir(manualDir)
	page := strings.ReplaceAll(read(t, experimentsPage), `\|`, "|")
	table := regexp.MustCompile(`undo it with \|\n(\|.*\n)+`).FindString(page)
	faults := regexp.MustCompile("`(.+?)`").FindAllStringSubmatch(table, -1)
	flags := regexp.MustCompile("\\| `(--[^`]+)` \\|").FindAllStringSubmatch(page, -1)
	if len(faults) == 0 || len(flags) == 0 {
		t.Fatal("the page lacks a table of experiments")
	}

	for _, name := range []string{"raft/kv/calm", "zab/zk/calm"} {
		t.Run(name, func(t *testing.T) {
			c := steps.Start(t, scenarios.Must(name))
			for _, fault := range faults {
				c.Fault(fault[1])
			}
		})
	}
	for _, flag := range flags {
		(&session{t}).output("run raft/kv/calm "+flag[1], false)
	}
}
