// Package harness is the contract between schism and a system under test, and runs that system. Raft and ZAB, which
// come with schism, are written with it like any other system.
//
// A [System] has the machines of the servers; all other parts are optional and add checks, faults or explanations.
// Tests use it through package scenarios, which has the same names and the functions that hunt:
//
//	system := scenarios.System{Server: newServer, Service: scenarios.KV(3)}
//	scenarios.HuntEach(t, scenarios.Usual("store", system))
//
// A [Scenario] is a system with a plan of faults. A [Case] is one run of a scenario as text, and a [Report] is the
// result of a run. Some names are exported for schism's own packages only; their comments say so.
//
// # Evidence in reports
//
// A check of your own names its evidence as sim.Fact values: a step, a log entry, a reign or a mark. sim.Violatef
// cites each argument of the type sim.Reign or checker.Position, and Violation.Cite adds others. A judge puts its
// counterexample into Report.Core, and further facts into Report.Evidence. schism finds the steps by repeating the
// failing run, so passing runs record nothing.
//
// A judge sets Report.Indirect if the counterexample has wrong versions, such as revisions, but no wrong value. The
// shrinker never replaces a counterexample with a wrong value by an indirect one.
//
// # Reruns for stuck obligations
//
// When an obligation has been open for long, schism repeats the run up to that event and stabilizes it: active faults
// stay, no new one happens, late duplicates are dropped, and no message is lost by chance. Servers outside the quorum
// keep their cuts, but those that are slow or have impaired links are cut off. The obligation is stuck if this rerun
// waits in vain for ten times the longest bound of Availability, or five times that of Bounds, or until it runs out
// of events. A waived deadline gets a rerun too.
//
// If an operation times out, the rerun is stabilized from its call on. The operation is stuck if it times out again.
// If a recent fault, a retransmission, an election or a backlog may explain that, a later operation must fail as
// well. Lags of 50 ms or more can cause elections in whole programs. If their logs show no leaders, an error in one
// update is therefore waived, but not one in the same client's next update.
//
// A server that has completed no such read or write since the last fault may still be recovering. So in a second rerun
// the default client repeats its operation for the same extra time. If it succeeds, the deadline only counts as missed.
//
// The violation describes the end of the last rerun. It names another violation that has ended it, and calls a server
// slow that is still catching up. If a rerun is aborted, the run has no verdict.
//
// A rerun calls System.Setup again and does not change the original run or its digest. A run has at most 12 reruns
// for each kind of obligation.
//
// # Editing a case
//
// A line in the section "pins" sets the outcome of random choices. For example, "loss n1 n2 since 3.2s times 2 = 1"
// makes the network lose two messages from n1 to n2, starting at 3.2 s. If the section "interruptions" is missing, the
// seed decides where goroutines are switched or delayed. The subcommand save keeps comments, and sections of your own
// such as "notes.txt".
//
// # Suspicions
//
// A run follows written values through messages and files, and aims faults by three observations:
//   - If an acknowledged value is synced on too few servers for the level and for System.Assumes, the power fails,
//     and the holders of the value stay cut off. This happens in the scenario few-copies, and in the situations of
//     whole programs.
//   - If a server has stopped storing values, the closing turns make the quorum depend on it.
//   - In a program without Log.Leads, faults at "the leader" hit the server that is the first to store or broadcast
//     new values.
package harness

// This is a map of the package, for those who change it.
//
// Five types carry a run. A [Runner] makes the runs of one scenario, and reuses its world. Its host calls the parts of
// the System, and adds the checks that all systems share. A [Run] is the part of the host that System.Setup sees, and
// the stage is the part that the default client sees. The Report collects the result. These types share private
// state, which is why they are one package.
//
// Start reading at [Runner.Run], and follow a seed through these steps:
//
//	draw the faults, settings and operations   DrawSchedule, Runner.draw
//	build the world, and run it                Runner.config, Runner.play
//	judge the history and the recovery         Runner.judge, Report.conclude
//	match the known findings                   host.addContinued
//	derive the verdict                         Report.decide
//
// The other subjects have these entry points:
//
//	the contract with a system                 System, Scenario, ServiceOf
//	settings                                   Pick, Has, Runner.unread
//	the default client and its final reads     readyClient.Step, in client*.go
//	the checks of a run                        host.prepare, host.judge
//	doubts, excuses and promises in a report   host.complete
//	cases                                      ParseCase, Runner.RunCase, Case.Settle
//	stories                                    narrator.Observe, in narrator*.go; Report.WriteStory
//	a user's own faults                        Scenario.WithFaults
//
// Hunts, plans of faults, shrinking and the search for causes are not here, but below scenarios/internal.
