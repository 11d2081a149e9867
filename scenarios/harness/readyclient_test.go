package harness

import (
	"runtime"
	"testing"
	"time"

	"schism/sim"
)

func TestPanicOfTheDefaultClientIsNoViolation(t *testing.T) {
	for _, exitOnPanic := range []bool{false, true} {
		var y ServiceOf[string, string]
		script := Script[Call[string], string, string]{Ops: []Call[string]{{Op: "write"}}}
		client := y.DefaultClient(sim.Client(1), []sim.NodeID{sim.Server(1)}, script)
		client.(*readyClient[string, string]).servers = nil // a stand-in for a bug: it has no server to ask
		w := sim.NewWorld(sim.Config{Clients: 1, NewClient: func(sim.NodeID) sim.Machine { return client },
			Chooser: sim.NewSeeded(1), Limit: sim.Time(time.Second), ExitOnPanic: exitOnPanic})
		func() {
			defer func() {
				if _, isOriginal := recover().(runtime.Error); !isOriginal {
					t.Errorf("with ExitOnPanic %v, the world has recovered: %v", exitOnPanic, w.Result().Violation)
				}
			}()
			w.Run()
		}()
	}
}
