//go:build expensive && nightly && linux

package command_test

import (
	"testing"

	"schism/cmd/schism/command/testdata/truth"
	"schism/scenarios/services"
)

func init() {
	programDraws = 25
	machineDraws = 200
	rareSeeds = 2
}

var _ = TestVerdictsOnProgramsAreTrue
var _ = TestVerdictsOnMachinesAreTrue
var _ = TestVerdictsOnRareSubjectsAreTrue

// These runs last until schism has given up waiting for equal copies.
func TestVerdictOnQuotedCopiesIsTrue(t *testing.T) {
	checkRareSubjects(t, []rareSubject{
		{"quoted copies", subject{Copies: true, ReadsCopy: true, CopyMistake: truth.Quotes,
			Workload: services.Workload{Level: "local-reads"}}, "damaged value: invalid"},
	})
}
