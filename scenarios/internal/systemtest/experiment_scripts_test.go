//go:build expensive

package systemtest

import "testing"

func TestFiveHundredGeneratedScriptsAreValid(t *testing.T) {
	t.Parallel()
	checkGeneratedScripts(t, 21, 500)
}
