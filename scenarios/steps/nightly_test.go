//go:build expensive && nightly && linux

package steps_test

import "testing"

func init() { machineWalks, programWalks = 1000, 50 }

func TestEveryFaultIsAStepOfAProgram(t *testing.T) {
	checkEveryFault(t, calmOf(t, "raft", raftProgram()), "provoke leader sigterm", "stall goroutine n1 draw 3 for 1s")
}
