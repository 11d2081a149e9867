package doctest

import (
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const commandPage = "reference/command.md"

// internalVariables pass values between schism's own processes.
var internalVariables = []string{"SCHISM_FUZZ_FAILURES", "SCHISM_INTERNAL_FORWARD", "SCHISM_INTERNAL_ROLE",
	"SCHISM_INTERNAL_START", "SCHISM_MUTANT", "SCHISM_BENCHMARK_JOB", "SCHISM_INTERNAL_DEBUGGED",
	"SCHISM_INTERNAL_REAPER", "SCHISM_INTERNAL_CALL_START", "SCHISM_INTERNAL_REBUILT", "SCHISM_INTERNAL_PIPE"}

func TestReferenceListsEachVariable(t *testing.T) {
	t.Chdir(manualDir)
	used := map[string]bool{}
	for _, file := range sources(t) {
		if filepath.Ext(file) == ".go" && !strings.HasSuffix(file, "_test.go") {
			for _, name := range captures(`"(SCHISM_[A-Z_]+)"`, read(t, file)) {
				used[name] = true
			}
		}
	}
	listed := append(captures("`(SCHISM_[A-Z_]+)`", section(t, commandPage, "Variables")), internalVariables...)
	if diff := cmp.Diff(slices.Sorted(maps.Keys(used)), slices.Sorted(slices.Values(listed))); diff != "" {
		t.Errorf("%s lists other variables than the source reads (-source +page):\n%s", commandPage, diff)
	}
}

func TestReferenceListsEachExitCode(t *testing.T) {
	t.Chdir(manualDir)
	defined := captures(`exitCode = (\d+)`, read(t, "../cmd/schism/command/command.go"))
	listed := captures(`(?m)^\| (\d+) \|`, section(t, commandPage, "Exit codes"))
	if len(defined) == 0 || !slices.Equal(defined, listed) {
		t.Errorf("%s lists the exit codes %v, want %v", commandPage, listed, defined)
	}
}

// captures returns the first group of each match of a pattern.
func captures(pattern, text string) (all []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		all = append(all, m[1])
	}
	return all
}
