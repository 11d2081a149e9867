//go:build expensive

package command_test

import "testing"

// machineDraws is the number of drawn machines. The build tag nightly raises it.
var machineDraws = 100

func TestVerdictsOnMachinesAreTrue(t *testing.T) {
	seen := checkVerdicts(t, machineDraws, drawMachine)
	seen.require(t, "kept: valid", "allowed mistake: valid", "loss: invalid", "loss: known", "stale read: invalid",
		"repeated position: invalid", "damaged value: invalid", "Hunt", "HuntEach", "HuntAll",
		"exit: invalid", "exit: known", "outage: invalid", "interrupted", "merged",
		"claim named: without faults", "claim named: network faults", "claim named: power losses")
}
