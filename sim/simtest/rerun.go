package simtest

import (
	"slices"

	"schism/sim"
)

// CheckReruns checks that each machine depends on its own events alone, and not on memory that it shares with other
// machines. After a run, it steps a new machine with the events of each incarnation, and requires the same effects.
// Unlike property 4 of [CheckMachine], it needs no [sim.Cloner]. Observers and Config.Until take no part.
func CheckReruns(t T, make Make) {
	t.Helper()
	for _, seed := range checkSeeds {
		var incarnations []*incarnation
		c := make(seed)
		wrapAll(&c, func(id sim.NodeID, m sim.Machine) sim.Machine {
			in := &incarnation{id: id, machine: m}
			incarnations = append(incarnations, in)
			return wrap(m, in.step)
		})
		if r := run(t, sim.NewWorld(c)); r.Violation != nil {
			t.Fatalf("seed %d: %v", seed, r.Violation)
		}

		fresh := make(seed)
		for _, in := range incarnations {
			newMachine := fresh.NewServer
			if in.id.IsClient() {
				newMachine = fresh.NewClient
			}
			if e := firstDifference(newMachine(in.id), in.events); e != nil {
				t.Fatalf("seed %d: %s, %s at %v: a new machine with the same events asks for different effects",
					seed, in.id, e.ev, e.now)
			}
		}
	}
}

// incarnation is a machine with all events that it has handled.
type incarnation struct {
	id      sim.NodeID
	machine sim.Machine
	events  []missedEvent
}

// step steps the machine, and records the event with copies of the parts that belong to the world.
func (in *incarnation) step(now sim.Time, ev sim.Event, out *sim.Effects) {
	from := len(out.List())
	in.machine.Step(now, ev, out)

	ev.Data = slices.Clone(ev.Data)
	if ev.Disk != nil {
		ev.Disk = sim.CloneDisk(ev.Disk)
	}
	in.events = append(in.events, missedEvent{now, ev, effectsSum(out.List()[from:])})
}
