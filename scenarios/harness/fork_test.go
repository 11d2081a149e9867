package harness

import (
	"fmt"
	"testing"

	"schism/sim"
)

func TestRunStopsAtItsForkPointOrAtItsEnd(t *testing.T) {
	const starts = 3 // the only events of the run
	for after, want := range map[uint64]uint64{2: 2, 100: starts} {
		w := sim.NewWorld(sim.Config{Servers: starts, Chooser: sim.NewSeeded(1), Limit: rigSecond,
			NewServer: func(sim.NodeID) sim.Machine { return idleMachine{} }})
		point := &ForkPoint{After: after, Next: sim.NewSeeded(2), chooser: sim.NewSwitch(sim.NewSeeded(1))}
		point.wait(w)
		rigWant(t, fmt.Sprint("a fork after ", after), w.View().Seq(), want)
	}
}

func TestCalmForkLeavesOutFaultsUpToTheRecoveryOfACore(t *testing.T) {
	for isCalm, want := range map[bool]string{true: "[0]", false: "[]"} {
		faults := rigSchedule(t, "1s crash n1\n2s recover\n3s core {n1 n2}\n4s crash n3").Planned()
		(&ForkPoint{Calm: isCalm}).gate(faults)
		var leftOut []int
		for i, f := range faults {
			if _, isGated := f.Do.(gated); isGated {
				leftOut = append(leftOut, i)
			}
		}
		rigWant(t, fmt.Sprint("calm ", isCalm), fmt.Sprint(leftOut), want)
	}
}
