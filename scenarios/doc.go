// Package scenarios hunts for bugs in replicated systems. To test the built-in Raft or ZAB, get a scenario such as
// "raft/kv/calm" from [Must], and pass it to [schism/scenarios/steps.Run], as the README does. An unmodified Go server
// becomes a [System] through a [schism/scenarios/programs.Cluster], and "schism init" writes such a test. Existing Go
// tests run under "schism test", without this package. Your own protocol, or a library without I/O, is a machine:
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
//	// Five stores are split into two groups, and both groups acknowledge writes. The judge finds a client that read
//	// nothing after another one had put a value.
//	func Example() {
//		system := scenarios.System{Edition: 3, Server: newStore, Service: scenarios.KV(3)}
//		table := scenarios.Table(scenarios.Usual("store", system))
//		report := table.Must("store/split-2-3").Run(1, scenarios.Options{Story: true})
//		for _, event := range report.Moments {
//			fmt.Println(event.At, event.Text)
//		}
//		fmt.Println(report.Verdict, report.Violations)
//		// Output:
//		// 2.741690s split leader+1 | rest: {n1 n2} | {n3 n4 n5}
//		// 2.804000s c4 asks n1: put z 4.5
//		// 2.804000s n1, which reaches 2 of 5 servers, acknowledges a write of c4: put z 4.5 -> 4.5
//		// 2.894000s c3 asks n2: put x 3.9
//		// 2.894000s n2, which reaches 2 of 5 servers, acknowledges a write of c3: put x 3.9 -> 3.9
//		// 3.798000s c1 asks n5: put z 1.5
//		// 3.798000s n5, which reaches 3 of 5 servers, acknowledges a write of c1: put z 1.5 -> 1.5
//		// 3.914000s c3 asks n4: put x 3.11
//		// 3.914000s n4, which reaches 3 of 5 servers, acknowledges a write of c3: put x 3.11 -> 3.11
//		// 6.121565s recover
//		// invalid [linearizability: c2 read "" after "2.2" had replaced it]
//	}
//
// # The names to know
//
// A scenario is a system, a workload, a plan of faults, and the conditions that must hold. A seed determines its run.
// Most tests need only these names:
//
//   - [Must] returns a scenario of [All]: a Raft with an etcd-like store, or a ZAB with a ZooKeeper-like tree.
//   - [schism/scenarios/steps.Run] runs your own sequence of operations, faults and assertions on a scenario.
//   - [System] describes the servers and their clients.
//   - [KV] is a built-in key-value service. Its servers get a [Request] with a [KVOp].
//   - [Usual] returns the default scenarios of a system, which form a [Table]. [Hosting] makes one from a [Scenario].
//   - [HuntEach] and [Hunt] run them in a test.
//
// Package [schism/scenarios/services] has more workloads and judges. The manual begins at docs/README.md.
//
// # Describe a system of machines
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
//		system := scenarios.System{Edition: 3, Server: newStore, Service: scenarios.KV(3)}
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
