// Package checker judges runs: whether the history of the clients is linearizable, whether two parts of a divided
// system both acted, and whether the system made progress whenever it could.
//
//	// register is the specification of a register that holds 0 at first. The input of an operation is "read" or the
//	// value to write. A write returns "ok", and a read returns the value that was written last.
//	var register = checker.Spec[string, string, string]{
//		Init: func() string { return "0" },
//		Step: func(value string, in, out *string) (next string, allowed bool) {
//			if *in == "read" {
//				return value, out == nil || *out == value
//			}
//			return *in, true
//		},
//	}
//
//	// The read of c2 begins after the write of c1 has ended, and returns the old value.
//	func Example() {
//		history := []sim.Op{
//			{Client: sim.Client(1), Process: 0, Input: "1", Output: "ok", Outcome: sim.OK,
//				CallSeq: 1, ReturnSeq: 2},
//			{Client: sim.Client(2), Process: 1, Input: "read", Output: "0", Outcome: sim.OK,
//				CallSeq: 3, ReturnSeq: 4},
//		}
//		fmt.Print(checker.Judge(&register, history, checker.DefaultBudget))
//		// Output:
//		// linearizability: invalid: the history: read -> 0 by c2 cannot be linearized; 2 of 2 operations show it
//		//   [0.000000s … 0.000000s] c1 1 -> ok
//		// > [0.000000s … 0.000000s] c2 read -> 0
//		// without its reply, this order explains the others:
//		//     1 -> ok; state: 1
//		// it was called after `1 -> ok` had returned
//	}
//
// A judgement has a [Verdict] of three values: valid, invalid and unknown. Unknown is never a success. It is a pure
// function of its inputs: its [Budget] counts steps of the specification, not seconds, so a seed has the same verdict
// on a fast machine and on a slow one.
//
// [Judge] decides whether a history is linearizable with respect to a [Spec], key by key. Replies may carry the
// position that the operation had in the order of the servers: if this order explains all replies, no search is needed.
// The same is true of a register in which each write has another value. Otherwise, porcupine and a search of this
// package take turns. [Report] has the checks that decided and those that agreed. Packages kvspec and zkspec use Judge
// for the stores over Raft and ZAB, and judge the operations that need not be linearizable. [Audit] lets porcupine
// alone confirm a valid history.
//
// [SpecOf] makes a Spec of a porcupine model, and [Operations] hands a history back to porcupine. [JudgeApplied] judges
// a replicated state machine with the help of its log.
//
// [SplitBrain] is an observer that ends a run at the event at which two sides both make progress. [Agreement] checks
// logs that are unlike Raft's, and [Sessions] the histories of eventually consistent systems.
//
// Two observers check progress: [Service] while a quorum is healthy, whatever happens to the other servers, and
// [Liveness] after the last fault. A [Ledger] counts their [Obligations] as met, waived or missed, and confirms by a
// rerun that a system is stuck.
//
// Further checks cover the staleness of reads, mutual exclusion and fencing tokens.
//
// This package has no protocol. It sees servers as a [Replica] and operations through a Spec, and shares no code with
// the systems that it judges. [JudgeOrdering] judges weaker guarantees, under which reads may be stale, and package txn
// judges transactions over several keys.
//
// # Methods
//
// A history is valid if some order of its operations explains all replies. Searching for that order can be slow, so the
// judges try shortcuts first, and search only if no shortcut decides.
//
// Two shortcuts can only prove a history valid. [ByPositions] sorts the operations by the positions that the servers
// report, such as revisions, and replays that order. [ByWindows] lets porcupine rearrange short sections of that order.
// The special rules for registers can only prove a history invalid, when no write explains a value that was read.
//
// The other methods can reach both verdicts:
//
//   - [ByChains] works out when a register with unique values must have held each value. The history is invalid if the
//     register must have held two values at once.
//   - [ByPorcupine] and [ByFrontier] are complete searches, which take turns.
//   - [ByDirect] applies the rules of sets, queues, logs, counters and banks. It finds a broken rule, or builds an
//     order and replays it.
//   - For the levels osc and sequential, [JudgeOrdering] searches the orders that keep each client's own order. So does
//     [JudgeWith] for a linearizable history in which a coarse clock hides that order; see [Options].Callers.
//   - The reports of etcd's robustness tests are replayed in the order of their revisions. A report is invalid if the
//     replay fails, no matter which of the timed-out writes are assumed to have taken effect.
//   - Package txn rejects transactions whose dependency graph has a cycle. Without a cycle, transactions on lists are
//     valid. For registers, and under snapshot isolation, a search follows.
package checker
