package command

import (
	"os"
	"path/filepath"
	"testing"
)

// TestCaseOfThePageDoesNotPreventForwarding has a user's corpus with a case from a link. The user's table opens both
// files, and the built-in table only one.
func TestCaseOfThePageDoesNotPreventForwarding(t *testing.T) {
	var files []string
	for _, scenario := range []string{"page/raft/3-clients/8s", "server/calm"} {
		file := filepath.Join(t.TempDir(), "case.txtar")
		text := "-- case --\nschema 2\nscenario " + scenario + "\nseed 1\n-- workload --\n-- schedule --\n"
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}

	if err := schism.foreignCases(files[:1]); err != nil {
		t.Errorf("the case of the page alone is forwarded: %v", err)
	}
	if schism.foreignCases(files) == nil {
		t.Error("the corpus is not forwarded")
	}
}
