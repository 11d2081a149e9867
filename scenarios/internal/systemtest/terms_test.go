package systemtest

import (
	"testing"

	"schism/scenarios"
)

// In the run of this file, a server learns of a commit from a candidate of a later term. The file comes from an earlier
// simulator, and must not be saved again.
func TestStoredCaseWithACommitFromACandidatePasses(t *testing.T) {
	wantStoredResult(t, "terms/a-commit-comes-without-its-term", scenarios.Clean)
}
