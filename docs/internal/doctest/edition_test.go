package doctest

import (
	"fmt"
	"regexp"
	"slices"
	"testing"
)

// TestExamplesHaveTheLatestEdition also allows only the page on upgrading to name an edition in its prose.
func TestExamplesHaveTheLatestEdition(t *testing.T) {
	t.Chdir(manualDir)
	latest := fmt.Sprint(sourceReader{t}.constant(internalDir+"cases/edition/edition.go", "Latest"))
	literal := regexp.MustCompile(`(return )?(?:scenarios\.System|programs\.Cluster)\{[\s/]*(?:Edition: +(\d+))?.*`)
	sources := []string{"../scenarios/doc.go", "../scenarios/harness/doc.go", "../scenarios/programs/doc.go",
		"../scenarios/programs/example_test.go", "../scenarios/services/example_test.go",
		"../scenarios/example_test.go", "../scenarios/examples/gossip/gossip.go",
		"../scenarios/examples/paxos/system.go",
		"../scenarios/hosted/etcd/examples/worker/main_test.go", "../scenarios/hosted/workers/relay_test.go",
		"../scenarios/hosted/workers/controller_nightly_test.go"}
	for _, file := range slices.Concat(pages(t), modulePages, sources) {
		text := read(t, file)
		for _, m := range literal.FindAllStringSubmatch(text, -1) {
			isResultOfSetup := m[1] != ""
			if !isResultOfSetup && m[2] != latest {
				t.Errorf("%s: want Edition: %s first in %s", file, latest, m[0])
			}
		}
		if mention := regexp.MustCompile(`(?i)edition\s\d.*`).FindString(text); mention != "" && file != upgradingPage {
			t.Errorf("%s: move this to %s: %s", file, upgradingPage, mention)
		}
	}
}
