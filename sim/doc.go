// Package sim is a deterministic simulated world for distributed protocols. It runs machines, each of which handles
// one event at a time, and simulates everything around them: time, network, clocks, disks and crashes.
//
// # A map of the files
//
// Read the simulator in this order:
//
//	machine.go, effects.go    the events that a machine gets, and the effects that it may ask for
//	world.go, queue.go        the loop that takes the next event
//	step.go, carry.go         one step of a machine, and the carrying out of its effects
//	chooser.go, seeded.go     the source of all random decisions
//	network.go, channel.go    datagrams and connections
//	clock.go, disk.go         clocks and disks; disk_crash.go has the loss of power
//	faults.go, control.go     the faults that a nemesis can inject
//
// Checks watch a run through observers.go and view.go, and judge the operations of history.go.
//
// # An example
//
//	// greeting is a message without contents.
//	type greeting struct{}
//
//	func (greeting) Kind() string                 { return "Greeting" }
//	func (greeting) Fold(d sim.Digest) sim.Digest { return d }
//	func (greeting) String() string               { return "" }
//
//	// greeter sends a greeting to n1 when it starts, and prints the greetings that it receives.
//	type greeter struct{}
//
//	func (greeter) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
//		switch ev.Kind {
//		case sim.Start:
//			out.Send(sim.Server(1), greeting{})
//		case sim.Receive:
//			fmt.Printf("%s %s from %s\n", now, ev.Msg.Kind(), ev.From)
//		}
//	}
//
//	// Three servers run for a second of virtual time. The seed determines the delay of each message.
//	func Example() {
//		result := sim.Run(sim.Config{
//			Servers:   3,
//			NewServer: func(sim.NodeID) sim.Machine { return greeter{} },
//			Chooser:   sim.NewSeeded(1),
//			Peers:     sim.Link{Min: time.Millisecond, Max: 10 * time.Millisecond},
//			Limit:     sim.Time(time.Second),
//		})
//		fmt.Println("digest", result.Digest)
//		// Output:
//		// 0.000000s Greeting from n1
//		// 0.009496s Greeting from n2
//		// 0.009718s Greeting from n3
//		// digest 1e3c3e724d44a7e7
//	}
//
// A [Machine] is one process. Its method Step gets an [Event] and responds with [Effects], such as messages, writes and
// timers. The [World] takes the earliest event, steps the machine, shows the step to every [Observer], carries out the
// effects, and goes on with the next event. All of this happens in one thread. Each open question, such as the delay of
// a message, its loss, or the order of simultaneous events, is a decision of the [Chooser].
//
// Equal [Config] and equal choices give equal runs, event by event, and so equal 64-bit digests: on every
// architecture, in every process, and at every GOMAXPROCS.
//
// This package has no protocols. Package checker judges the histories of clients, and package nemesis plans faults.
// Threads are not simulated: concurrent work inside a server is modelled by tasks, which are events of their own.
//
// # A harness of your own
//
// To hunt for bugs, use package scenarios, whose function Hosting makes a scenario of machines. Use this package
// alone to look at one mechanism, or to build another harness:
//   - [Config].Faults takes the faults. nemesis.ParseSchedule reads a schedule such as "0s split {n1 n2} | {n3 n4
//     n5}", and its method Planned returns the value for that field.
//   - [World.View] gives access to the machines, also after the run.
//   - A client records its operations with [Effects.Invoke] and [Effects.Return]. checker.Judge judges this history
//     by a checker.Spec of the store, and kvspec.Judge judges that of the etcd-like store.
//   - Package simtest tests that machines keep the rules that make runs repeatable.
//   - Package rapidtest draws runs with rapid.
//
// # Skipping steps
//
// Most steps are heartbeats that change nothing. The world computes the [Topics] of each step, such as a change of
// the role or of the log. An observer that calls [View.Subscribe] sees only the steps with its topics, and any other
// observer sees all steps. [View.Revisit] asks for a server's next step, and [View.RevisitAt] for a step by a
// deadline.
//
// The function in [Config].Topics reports the changes of a server's role, log, committed position and applied position.
// Without it, each step has all these topics. The function must keep the previous state itself, and compare with that,
// since a faulty server would not announce a change.
package sim
