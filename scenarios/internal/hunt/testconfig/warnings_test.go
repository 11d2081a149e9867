package testconfig

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestWarnings(t *testing.T) {
	for entry, want := range map[string]string{
		"SCHISM_SEEDS=7":         "SCHISM_SEEDS=7 is one seed; for 7 seeds, set SCHISM_RUNS=7",
		"SCHISM_RUN=1000":        "SCHISM_RUN is ignored; did you mean SCHISM_RUNS?",
		"SCHISM_ARTEFACTS=out":   "SCHISM_ARTEFACTS is ignored; did you mean SCHISM_ARTIFACTS?",
		"SCHISM_seed=3":          "SCHISM_seed is ignored; did you mean SCHISM_SEED, SCHISM_SEEDS?",
		"SCHISM_SEEDS=1-7":       "",
		"SCHISM_SEED=7":          "",
		"SCHISM_PORT=80":         "",
		"SCHISM_SERVICE_HOST=a":  "",
		"SCHISM_INTERNAL_ROLE=a": "",
		"SCHISM_FUZZ_FAILURES=a": "",
		"SCHISM_MUTANT=1":        "",
		"SEDS=7":                 "",
	} {
		if got := strings.Join(Warnings([]string{entry}), "\n"); got != want {
			t.Errorf("%s: got %q, want %q", entry, got, want)
		}
	}
}

// A test of the manual compares its list with the variables that the source reads.
func TestVariablesAreThoseOfTheManual(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/reference/command.md")
	if err != nil {
		t.Fatal(err)
	}
	var listed []string
	for _, m := range regexp.MustCompile("`SCHISM_([A-Z_]+)`").FindAllStringSubmatch(string(page), -1) {
		listed = append(listed, m[1])
	}
	if slices.Sort(listed); !slices.Equal(slices.Compact(listed), variables) {
		t.Errorf("the manual has %v, want %v", listed, variables)
	}
}
