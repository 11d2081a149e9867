package services_test

import (
	"fmt"

	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/services"
	"schism/sim"
)

// cache is a server that keeps its values only in memory.
type cache struct{ values map[string]string }

func newCache(sim.NodeID, []sim.NodeID) sim.Machine { return &cache{values: map[string]string{}} }

func (c *cache) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	r, isRequest := ev.Msg.(*scenarios.Request[model.Request])
	switch {
	case !isRequest:
	case r.Op.Do == "write":
		c.values[r.Op.Key] = r.Op.Value
		out.Send(r.Client, r.Answer(model.Reply{}))
	default:
		out.Send(r.Client, r.Answer(model.Reply{Value: c.values[r.Op.Key]}))
	}
}

// The default workload claims that no fault loses a write. The cache keeps that claim during a pause, but not in a
// crash.
func Example() {
	system := scenarios.System{Server: newCache, Sizes: []int{1}, Service: services.Workload{}.Service()}
	calm := scenarios.Table(scenarios.Usual("cache", system)).Must("cache/calm")
	for _, fault := range []string{"5s pause n1", "5s crash n1"} {
		fmt.Println(fault+":", calm.WithFaults(fault).Run(1, scenarios.Options{}).Verdict)
	}
	// Output:
	// 5s pause n1: valid
	// 5s crash n1: invalid
}
