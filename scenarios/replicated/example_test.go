package replicated_test

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/anishathalye/porcupine"
	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/raft"
	"schism/raft/quorum"
	"schism/scenarios"
	"schism/scenarios/replicated"
	"schism/sim"
)

// sum adds numbers, and replies with their sum.
type sum int

func (s *sum) Apply(_ replicated.Request, n int) int {
	*s += sum(n)
	return int(*s)
}

func (s *sum) Snapshot() []byte { return []byte(strconv.Itoa(int(*s))) }

func (s *sum) Restore(snapshot []byte) {
	n, _ := strconv.Atoi(string(snapshot))
	*s = sum(n)
}

var adder = replicated.App[int, int]{
	New: func() replicated.Machine[int, int] { return new(sum) },
	Op:  func(pick func(int) int, _ string) int { return 1 + pick(9) },
	Model: porcupine.Model{
		Init: func() any { return 0 },
		Step: func(state, input, output any) (bool, any) {
			next := state.(int) + input.(int)
			return output == next, next
		},
	},
	NoRetries: true, // the machine would apply a retry again
}

// The machine is correct on Raft, but not if two of five servers may commit.
func ExampleApp_OnRaft() {
	twoOfFive := &raft.Rules{Committed: func(_ quorum.Joint, acked []raft.Index) raft.Index {
		return slices.Sorted(slices.Values(acked))[max(0, len(acked)-2)]
	}}
	for _, rules := range []*raft.Rules{nil, twoOfFive} {
		table := scenarios.Table(scenarios.Usual("adder", adder.OnRaft(rules)))
		fmt.Println(table.Must("adder/split-2-3").Run(1, scenarios.Options{}).ID())
	}
	// Output:
	// clean
	// raft-commit-quorum
}

// The same calls get the same replies on both protocols, also across the crash of a leader.
func ExampleApp_OnZAB() {
	replies := func(y scenarios.System) (outputs []any) {
		s := scenarios.Table(scenarios.Usual("adder", y)).Must("adder/calm")
		report := s.WithFaults("2s call 1; 3s call 2; 4s crash leader; 9s call 3").Run(1, scenarios.Options{})
		for _, op := range checker.Operations(report.History[:3], nil) {
			outputs = append(outputs, op.Output)
		}
		return outputs
	}

	onRaft, onZAB := replies(adder.OnRaft(nil)), replies(adder.OnZAB(nil))
	fmt.Printf("%v, difference %q\n", onZAB, cmp.Diff(onRaft, onZAB))
	// Output: [1 3 6], difference ""
}

// idler is a server of your own around a node of Raft.
type idler struct{ *raft.Node }

func (s idler) Raft() *raft.Node { return s.Node }

func (s idler) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	s.Node.Step(now, ev, out)
	for _, e := range s.NextCommitted(64) {
		s.Applied(e.Index)
	}
}

func ExampleLog() {
	table := scenarios.Table(scenarios.Usual("idler", scenarios.System{
		Server: func(id sim.NodeID, servers []sim.NodeID) sim.Machine {
			return idler{raft.New(raft.DefaultConfig(id, servers))}
		},
		Replica: replicated.Log,
	}))
	fmt.Println(table.Must("idler/split-2-3").Run(1, scenarios.Options{Story: true}).SplitBrain)
	// Output: valid: no reign had two leaders, each commit had a quorum, and no commits conflict
}
