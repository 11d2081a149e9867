package harness

import (
	"strings"
	"testing"
)

// rigHead is the shortest head of a case.
const rigHead = "schema 2\nscenario rig\nseed 1\n"

// rigCaseText returns a case without operations and faults. The given files follow its own.
func rigCaseText(head, files string) []byte {
	return []byte("-- case --\n" + head + "\n-- workload --\n-- schedule --\n" + files)
}

// parseRigCase parses the result of rigCaseText as a case of rigScenario.
func parseRigCase(head, files string) (*Case, error) {
	return ParseCase(rigCaseText(head, files), func(string) (*Scenario, error) { return rigScenario(), nil })
}

func TestCaseMayHaveEmptyLinesAndRemarksInEachFile(t *testing.T) {
	const skipped = "\n  # a remark\n"
	c, err := parseRigCase(skipped+rigHead, "-- pins --\n"+skipped+"loss dull\n-- interruptions --\n"+skipped+"one\n")
	if err != nil {
		t.Fatal(err)
	}
	rigWant(t, "pins", len(c.Pins), 1)
	rigWant(t, "interruptions", strings.Join(c.Interruptions, "|"), "one")
}
