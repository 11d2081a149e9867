// Package steps lets a test drive a cluster step by step:
//
//	func TestSplit(t *testing.T) {
//		c := steps.Start(t, scenarios.Must("raft/kv/calm"))
//		c.Must(c.Put("color", "blue"))
//
//		old := c.Leader()
//		c.Fault("split leader+1 | rest")
//		if err := c.At(old).Put("color", "green"); err == nil {
//			t.Error("two of five servers have accepted a write")
//		}
//		c.Must(c.At(c.Leader()).Delete("color"))
//
//		c.Fault("heal")
//		c.Want("color", "")
//	}
//
// The scenario supplies the servers, the clients, the network and the disks. The steps replace its workload, and its
// faults happen only after [Cluster.StartFaults]. Virtual time passes only within a step.
//
// [Start] runs one seed, [Run] runs many, and [Check] lets rapid draw the steps. For a client's recipe, such as a
// compare-and-swap, [Call] returns the typed reply of an operation.
//
// # Looking at the servers
//
// [Cluster.State] returns the term, the log and the commit position of a server, [Cluster.Leads] its claim to lead, and
// [Cluster.OnMessage] shows the messages. [Cluster.Until] waits for a condition on these:
//
//	old := c.Leader()
//	c.Fault("isolate leader")
//	c.Until(func() bool { return !c.State(old).Leads })
//
// The folder scenarios/examples/classics has the classic tests of consensus in this form.
//
// # The checks
//
// A broken invariant fails the test at its step. After the last step, all nodes recover, and the run gets all further
// checks of a hunt, such as porcupine's. For that, schism repeats the steps as a script, and verifies that their events
// are the same.
//
// On the built-in Raft and ZAB, and on a replicated state machine, the run ends once an idle cluster has kept its
// leader for an election timeout. Some bugs need a longer wait. So the first run, one seed in eight, and a run with
// WithFaults wait as long as the runs of a hunt do. A case records which wait it had.
//
// A violation is shrunk, and saved as an ordinary case. A case does not hold the test's own assertions. If one of these
// fails, the test prints the timeline, the name of a picture, and a command that repeats it.
//
// With SCHISM_SEED and SCHISM_ARTIFACTS, a test that passes saves its case too, and prints how to watch it.
//
// [Run] and [Check] also replay the cases of their scenario in testdata/cases, and fail unless each is checked and
// fine.
package steps
