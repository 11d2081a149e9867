package scenarios

import "testing"

// A new field of System that isCopy cannot compare would make each test repeat all variants.
func TestCopiesOfEachScenarioRunCasesAlike(t *testing.T) {
	for _, s := range All {
		if !runCasesAlike(s, s.WithServers(s.Servers)) {
			t.Errorf("a copy of %s counts as another system", s.Name)
		}
	}
}
