//go:build expensive

package command_test

import (
	"os"
	"testing"
)

// These are the numbers of drawn lives. The build tag nightly raises them.
var machineLives, programLives, earlierLives = 40, 2, 25

func TestLivesOfCasesOfMachines(t *testing.T) {
	if entrance := os.Getenv("LIFE_ENTRANCE"); entrance != "" {
		runEntrance(t, entrance)
		return
	}
	checkLives(t, machineLives, machineStore).require(t, "present: fails", "present: untested", "fixed: passes",
		"beside a known bug: passes", "beside a known bug: untested", "in a subfolder", "a name was taken", "damaged",
		"a snapshot has vanished")
}
