package simtest_test

import (
	"testing"

	"schism/sim"
	"schism/sim/simtest"
)

// ticker writes a counter to its disk at each tick.
type ticker struct{ count *byte }

func (m ticker) Step(_ sim.Time, _ sim.Event, out *sim.Effects) {
	*m.count++
	out.Append("log", []byte{*m.count})
	out.SetTimer(0, ms(1), ms(5))
}

func TestRerunsPassMachinesWithoutFlaw(t *testing.T) { simtest.CheckReruns(t, gossips("")) }

// Equal seeds give equal runs here, since each run has its own counter.
func TestRerunsFindMemoryThatMachinesShare(t *testing.T) {
	make := func(seed uint64) sim.Config {
		shared := new(byte)
		return sim.Config{Servers: 2, Limit: sim.Time(ms(50)), Chooser: sim.NewSeeded(seed),
			NewServer: func(sim.NodeID) sim.Machine { return ticker{shared} }}
	}
	simtest.RunCheck(t, "EqualSeedsGiveEqualRuns", make)
	wantFailure(t, failures(func(t simtest.T) { simtest.CheckReruns(t, make) }), "asks for different effects")
}
