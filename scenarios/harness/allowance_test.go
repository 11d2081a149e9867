package harness

import (
	"testing"
	"time"

	"schism/sim"
)

func TestRunContinuesAfterAStretchOnlyIfItMakesProgress(t *testing.T) {
	for _, tt := range []struct {
		name string
		// The only client has 20 events, one for each tick. It ends an operation at the second if outcome is set.
		tick      time.Duration
		outcome   sim.Outcome
		maxEvents int
		want      sim.Stop
	}{
		{name: "neither time nor answers", tick: time.Millisecond, want: sim.StopEvents},
		{name: "a recent answer", tick: time.Millisecond, outcome: sim.OK, want: sim.StopQuiet},
		{name: "a recent failure", tick: time.Millisecond, outcome: sim.Failed, want: sim.StopEvents},
		{name: "much time has passed", tick: time.Minute, want: sim.StopQuiet},
		{name: "time does not count under MaxEvents", tick: time.Minute, maxEvents: 10, want: sim.StopEvents},
		{name: "nor does an early answer", tick: time.Minute, outcome: sim.OK, maxEvents: 10, want: sim.StopEvents},
	} {
		events := 0
		client := rigMachine(func(_ sim.Event, out *sim.Effects) {
			events++
			if events == 1 && tt.outcome != sim.Unknown {
				out.Invoke("get x")
			}
			if events == 2 && tt.outcome != sim.Unknown {
				out.Return(nil, tt.outcome)
			}
			if events < 20 {
				out.SetTimer(0, tt.tick, tt.tick)
			}
		})
		r := NewRunner(rigScenario())
		r.world = sim.NewWorld(sim.Config{Clients: 1, NewClient: func(sim.NodeID) sim.Machine { return client },
			Chooser: r.chooser, Limit: 3600 * rigSecond, MaxEvents: 10}) // a first stretch of ten events
		result, cut := r.run(Options{MaxEvents: tt.maxEvents})
		rigWant(t, tt.name, result.Stop, tt.want)
		rigWant(t, tt.name+": cut short", cut != nil, false)
	}
}
