//go:build expensive

package command_test

import "testing"

func TestVerdictsOnMachinesAreTrue(t *testing.T) {
	seen := checkVerdicts(t, 200, drawMachine)
	seen.require(t, "kept: valid", "allowed mistake: valid", "loss: invalid", "loss: known", "stale read: invalid",
		"repeated position: invalid", "damaged value: invalid", "Hunt", "HuntEach", "HuntAll",
		"exit: invalid", "exit: known", "outage: invalid", "interrupted", "merged",
		"claim named: without faults", "claim named: network faults", "claim named: power losses")
}
