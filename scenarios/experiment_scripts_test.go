//go:build expensive

package scenarios_test

import "testing"

func TestFiveHundredGeneratedScriptsAreValid(t *testing.T) {
	t.Parallel()
	checkGeneratedScripts(t, 21, 500)
}
