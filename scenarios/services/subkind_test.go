package services_test

import (
	"strconv"
	"testing"

	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/services"
	"schism/sim"
)

// twoBugs is a store with two bugs. It garbles the third value that it gets, and forgets all others.
type twoBugs struct {
	writes int
	value  string
}

func (s *twoBugs) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	r, isRequest := ev.Msg.(*scenarios.Request[model.Request])
	if !isRequest {
		return
	}
	if r.Op.Do == "write" {
		s.writes++
	}
	if r.Op.Do == "write" && s.writes == 3 {
		s.value = r.Op.Value + "?"
	}
	out.Send(r.Client, r.Answer(model.Reply{Value: s.value}))
}

// One write and one read would be a smaller case with the same ID, but it would show the other bug.
func TestShrinkingKeepsTheSubkind(t *testing.T) {
	for _, isProgram := range []bool{false, true} {
		y := scenarios.System{Sizes: []int{1}, Service: services.Workload{Keys: []int{1}}.Service(),
			Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return new(twoBugs) }}
		y.Protocol.Goroutines = isProgram
		c := scenarios.DrawCase(scenario(y, "calm"), 1, sim.NewSeeded(1))
		c.Workload = scenarios.Workload{nil}
		for i := range 5 {
			c.Workload[0] = append(c.Workload[0], "1ms write x 1."+strconv.Itoa(i+1))
		}
		c.Workload[0] = append(c.Workload[0], "1ms read x")
		small, err := scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Workers: 1, Runs: 200})
		if err != nil {
			t.Fatal(err)
		}
		if v := small.Case.Settled.Violations[0]; v.Subkind != "unwritten" || small.To.Ops >= small.From.Ops {
			t.Errorf("%v: %s: %v", small, v.Subkind, v)
		}
	}
}
