// Package scenarios runs replicated systems under faults: in property tests, to replay a failing seed, to keep fixed
// bugs fixed, and to teach quorums. This test splits five servers 2|3, on the built-in Raft and ZAB:
//
//	func TestSplit(t *testing.T) {
//		steps.Run(t, scenarios.Must("raft/kv/calm"), updateAndDelete) // five servers, 100 seeds
//		steps.Run(t, scenarios.Must("zab/zk/calm"), updateAndDelete)
//	}
//
//	func updateAndDelete(t *testing.T, c *steps.Cluster) {
//		c.Must(c.Put("color", "blue"))
//
//		old := c.Leader()
//		c.Fault("split leader+1 | rest")
//		if err := c.At(old).Put("color", "green"); err == nil {
//			t.Error("two of five servers have accepted a write")
//		}
//		c.Must(c.At(c.Leader()).Delete("color")) // the other three elect a leader
//
//		c.Fault("heal")
//		c.Want("color", "")
//	}
//
// # The names to know
//
// A scenario is a system, a workload, a plan of faults, and the conditions that must hold. A seed determines its run.
// Most tests need only these names:
//
//   - [Must] returns a scenario of [All]: a Raft with an etcd-like store, or a ZAB with a ZooKeeper-like tree.
//   - [schism/scenarios/steps.Run] runs your own sequence of operations, faults and assertions on a scenario.
//   - [Table.Replay] replays saved cases, and [schism/scenarios/steps.Check] lets rapid draw the steps of a test.
//   - [schism/scenarios/replicated] runs your own state machine on both protocols.
//   - [System] describes the servers and their clients, if you bring your own.
//   - [KV] is a built-in key-value service. Its servers get a [Request] with a [KVOp].
//   - [Usual] returns the default scenarios of a system, which form a [Table]. [Hosting] makes one from a [Scenario].
//   - [HuntEach] and [Hunt] run them in a test.
//
// Package [schism/scenarios/services] has more workloads and judges. The manual begins at docs/README.md.
//
// An unmodified Go server becomes a [System] through a [schism/scenarios/programs.Cluster], and "schism init" writes
// such a test. Existing Go tests run under "schism test", without this package.
//
// # Describe a system of machines
//
// Your own protocol, or a library without I/O, consists of machines such as this one:
//
//	// store is a server that does not replicate its data.
//	type store struct{ data map[string]string }
//
//	func newStore(id sim.NodeID, servers []sim.NodeID) sim.Machine {
//		return &store{data: map[string]string{}}
//	}
//
//	// Step handles an event: here, the request of a client to put or get a key.
//	func (s *store) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
//		if r, ok := ev.Msg.(*scenarios.Request[scenarios.KVOp]); ok {
//			if r.Op.Put {
//				s.data[r.Op.Key] = r.Op.Value
//			}
//			out.Send(r.Client, r.Answer(s.data[r.Op.Key]))
//		}
//	}
//
// Write each server as a [sim.Machine], whose method Step handles one event at a time, and describe the system as a
// [System]. [KV] provides clients and a judge for a key-value store. [ServiceOf] does so for operations of your own,
// and [Clients] is for clients that are machines of your own. [Usual] returns the default scenarios of a system, and
// [Hosting] makes one from your own plan. The fields of these types are documented in [schism/scenarios/harness].
//
// # Test it
//
// This is a whole test:
//
//	func TestStore(t *testing.T) {
//		system := scenarios.System{Server: newStore, Service: scenarios.KV(3)}
//		scenarios.HuntEach(t, scenarios.Usual("store", system))
//	}
//
// [HuntEach] calls [Hunt], which runs each scenario with 100 seeds. It shrinks a failing run, saves it as a [Case], and
// prints its causes with the commands that repeat it.
//
// # Replay a case
//
// Once its bug is fixed, a case becomes a regression case. Each test replays those of its scenario in testdata/cases,
// and [Table.Replay] checks any file or directory. See also the methods Accept and Check of [CorpusCase].
//
// # Property tests
//
// [schism/scenarios/steps.Check] lets rapid draw the steps of a test.
// Package [schism/scenarios/rapidtest] runs a scenario under rapid or the fuzzer, and generates faults and workloads.
// [harness.Scenario.WithProperty] adds a property of your own. [harness.Scenario.WithServers] and
// [harness.Scenario.WithFaults] give a scenario another size and your own faults.
//
// # Build tools
//
// [HuntAll] runs many seeds in parallel. [Shrink], [NearestPassing] and [NoReturn] analyze a failure. Package
// [schism/cmd/schism/command] offers all of them as a command for your [Table].
package scenarios
