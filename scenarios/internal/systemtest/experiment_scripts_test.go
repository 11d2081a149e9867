//go:build expensive

package systemtest

import "testing"

func init() { forcedSeeds = 100 }

// lastGeneratedScript ends the sample of the next test. The build tag nightly raises it.
var lastGeneratedScript = 120

func TestManyGeneratedScriptsAreValid(t *testing.T) {
	t.Parallel()
	checkGeneratedScripts(t, 21, lastGeneratedScript)
}
