package scenarios_test

import (
	"fmt"

	"schism/scenarios"
	"schism/sim"
)

// store is a server that does not replicate its data.
type store struct{ data map[string]string }

func newStore(id sim.NodeID, servers []sim.NodeID) sim.Machine {
	return &store{data: map[string]string{}}
}

// Step handles an event: here, the request of a client to put or get a key.
func (s *store) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if r, ok := ev.Msg.(*scenarios.Request[scenarios.KVOp]); ok {
		if r.Op.Put {
			s.data[r.Op.Key] = r.Op.Value
		}
		out.Send(r.Client, r.Answer(s.data[r.Op.Key]))
	}
}

// Five stores are split into two groups, and both groups acknowledge writes. The judge finds a client that read
// nothing after another one had put a value.
func Example() {
	system := scenarios.System{Server: newStore, Service: scenarios.KV(3)}
	table := scenarios.Table(scenarios.Usual("store", system))
	report := table.Must("store/split-2-3").Run(1, scenarios.Options{Story: true})
	for _, event := range report.Moments {
		fmt.Println(event.At, event.Text)
	}
	fmt.Println(report.Verdict, report.Violations)
	// Output:
	// 2.741690s split leader+1 | rest: {n1 n2} | {n3 n4 n5}
	// 2.804000s c4 asks n1: put z 4.5
	// 2.804000s n1, which reaches 2 of 5 servers, acknowledges a write of c4: put z 4.5 -> 4.5
	// 2.894000s c3 asks n2: put x 3.9
	// 2.894000s n2, which reaches 2 of 5 servers, acknowledges a write of c3: put x 3.9 -> 3.9
	// 3.798000s c1 asks n5: put z 1.5
	// 3.798000s n5, which reaches 3 of 5 servers, acknowledges a write of c1: put z 1.5 -> 1.5
	// 3.914000s c3 asks n4: put x 3.11
	// 3.914000s n4, which reaches 3 of 5 servers, acknowledges a write of c3: put x 3.11 -> 3.11
	// 6.121565s recover
	// invalid [linearizability: c2 read "" after "2.2" had replaced it]
}
