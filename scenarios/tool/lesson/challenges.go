package lesson

import (
	"cmp"
	"time"

	"schism/scenarios/internal/cases/quorums"
	"schism/scenarios/tool/lesson/internal/film"
)

// Challenges lists the challenges in their order.
var Challenges = withSolutions([]Challenge{
	{
		Name: "freeze", Title: "Cut off the leader", goal: frozen, hint: hintAtFreeze, Start: blue("raft", 5),
		Task:     "Partition the servers with the leader on the smaller side, and let a client on each side write.",
		Question: "Which side can continue?",
		Answers:  []string{"The side with the leader", "The side with more than half", "Both"}, Right: 1,
		Why: "A leader commits its entry once a quorum has acknowledged it. A minority cannot, even with the " +
			"leader.",
		moves: []move{drag(2000, 1, 5), ask(2000, 1, "put color green"), ask(2000, 2, "delete color")},
	},
	{
		Name: "two-leaders", Title: "Two leaders at once", Start: blue("raft", 5).paper(),
		goal: twoLeaders, hint: hintAtTwoLeaders,
		Task:     "Make two servers believe at the same time that they lead.",
		Question: "Is that split-brain?",
		Answers:  []string{"Yes: both commit", "No: only one can commit new writes"}, Right: 1,
		Why: "A quorum has moved to the new term and rejects the old leader, which therefore commits no new " +
			"write.",
		moves: []move{drag(2000, 5)},
	},
	{
		Name: "lose-unsaved", Title: "Lose an uncommitted write", Start: blue("raft", 5),
		goal: dropped, hint: hintAtDrop,
		Task:     "Make a leader append a write, and then make it vanish from every log.",
		Question: "Is that a bug?",
		Answers:  []string{"Yes: the write was in a log", "No: it was never confirmed"}, Right: 1,
		Why:   "An entry is only a proposal until it is committed. The log of the new leader overwrites it.",
		moves: []move{drag(2000, 1, 5), ask(2000, 1, "put color green"), heal(4000)},
	},
	{
		Name: "lose-saved", Title: "Try to lose a committed write", goal: kept, hint: hintAtKept, Start: greenOnThree,
		Task:     "n2, n3 and n4 have committed color = green. Choose three servers to continue without it.",
		Question: "Can you do it?",
		Answers:  []string{"Yes, with the right three", "No, not with any three"}, Right: 1,
		Why: "Any three include one that has the write, and it refuses to vote for a server whose log is " +
			"behind.",
		begin: 4 * time.Second, panel: "overlap", moves: []move{split(4000, 1, 3, 5).byDragging(4000, "left", 3)},
	},
	{
		Name: "old-leader", Title: "A stale read from a leader", goal: staleFromLeader, hint: hintAtRead,
		Start:    blue("raft", 5).on("unchecked-reads", "no-check-quorum"),
		Task:     "These leaders answer reads without consulting a quorum. Make a client read a stale value.",
		Question: "How can a leader miss that it was replaced?",
		Answers:  []string{"Messages are late or lost", "It has voted for another"}, Right: 0,
		Why:   "The other side elects a leader and commits without the old leader, whose copy becomes stale.",
		moves: readAtOldLeader,
	},
	{
		Name: "fresh-reads", Title: "A read that consults a quorum", goal: freshOrNothing, hint: hintAtRead,
		Start:    blue("raft", 5).on("no-check-quorum"),
		Task:     "These leaders consult a quorum before each read. Try to read a stale value from a replaced leader.",
		Question: "What does the client get?",
		Answers:  []string{"The old value", "The new value", "No value"}, Right: 2,
		Why:   "A quorum must first confirm that the server still leads (ReadIndex). A minority cannot.",
		moves: readAtOldLeader,
	},
	{
		Name: "sync", Title: "ZooKeeper: a stale read, and sync", Start: blue("zab", 5),
		goal: staleThenSynced, hint: hintAtSync,
		Task:     "Make c2 read a stale value from a server that lags, and then the newest one.",
		Question: "Is the stale read a bug?",
		Answers:  []string{"Yes", "No: reads are not promised to be fresh"}, Right: 1,
		Why: "Sync makes the server catch up with its leader. It consults no quorum, so a read can still be " +
			"stale if that leader has just been replaced.",
		moves: laggingRead,
	},
	{
		Name: "three-by-three", Title: "Nine servers, all frozen", Start: blue("raft", 9),
		goal: allFrozen(maxServers), hint: hintAtParts(maxServers),
		Task:     "Partition nine servers so that no side can commit, and show it with a write.",
		Question: "How many parts does that take?",
		Answers:  []string{"Two", "Three", "Five"}, Right: 1,
		Why: "Of two parts, one always has five. More servers tolerate more crashes, but not every partition.",
		moves: []move{fault(2000, "split {n1 n2 n3 c1} | {n4 n5 n6 c2} | {n7 n8 n9 c3}").
			instruction(2000, "choose “three” parts in the headline"), ask(2000, 1, "put color green")},
	},
	{
		Name: "four", Title: "Four servers, all frozen", Start: blue("raft", 4),
		goal: allFrozen(2), hint: hintAtParts(2),
		Task:     "Freeze four servers with a single cut, and show it with a write.",
		Question: "Could a single cut freeze five?",
		Answers:  []string{"No", "Yes"}, Right: 0,
		Why:   "An even number can split into equal halves. Of five servers, one side always has three.",
		moves: []move{drag(2000, 1, 4), ask(2000, 1, "put color green")},
	},
	{
		Name: "comes-back", Title: "The server that comes back", Start: blue("raft", 5).paper(),
		goal: deposed, hint: hintAtReturn,
		Task:     "These servers have no pre-vote. Make a server that was cut off depose a healthy leader.",
		Question: "Why would the leader yield?",
		Answers:  []string{"The other's term is higher", "The other's log is longer"}, Right: 0,
		Why: "Each failed election raises the lone server's term. With pre-vote it first asks whether it could " +
			"win, and keeps its term.",
		moves: []move{drag(2000, 1), heal(4000)},
	},
	{
		Name: "deaf", Title: "Cuts in one direction", Start: blue("raft", 5).on("no-check-quorum"),
		goal: deaf, hint: hintAtDeaf,
		Task:     "These leaders never step down on their own. Freeze all five by cutting links in one direction.",
		Question: "Which links do you cut?",
		Answers:  []string{"Those from the leader", "Those to the leader"}, Right: 1,
		Why: "A commit needs messages in both directions. With check-quorum, a leader that hears no quorum would " +
			"step down.",
		moves: []move{fault(2000, "cut {n1 n2 n3 n4} -> n5").
			instruction(2000, "click n5 and let the messages to it “never arrive”")},
	},
	{
		Name: "old-terms", Title: "Figure 8: a committed write is lost", Start: figureEight,
		goal: violates(film.LeaderCompleteness), hint: hintAtFigureEight,
		Task: "These leaders wrongly commit entries of earlier terms by counting copies. Let n5 commit green, " +
			"and then elect a leader without it.",
		Question: "How could n3 win?",
		Answers:  []string{"Its last entry has a later term", "It votes twice"}, Right: 0,
		Why: "n3's no-op of term 2 beats green of term 1. So Raft commits an old entry only together with one " +
			"of the leader's own term (figure 8 of the paper).",
		begin: figureEightBegins, panel: "logs", moves: []move{split(2513, 1, 5).byDragging(2513, "right", 2, 4)},
	},
	{
		Name: "truncate", Title: "ZooKeeper: a proposal without a quorum", Start: blue("zab", 5),
		goal: dropped, hint: hintAtDrop,
		Task:     "Make a ZAB leader propose a write that reaches no quorum, and let it rejoin under a new leader.",
		Question: "What happens to the proposal?",
		Answers:  []string{"The new leader adopts it", "It is removed"}, Right: 1,
		Why: "Before a follower serves clients, the leader brings its log in line, and discards entries that " +
			"the leader lacks.",
		panel: "logs", moves: []move{drag(2000, 1, 5), ask(2000, 1, "put color green"), heal(4000)},
	},
	{
		Name: "lock", Title: "Two clients hold the lock", goal: twoHolders, hint: hintAtLock,
		Start:    blue("zab", 5).with(ask(1500, 1, "lock")),
		Task:     "c1 holds the lock as long as its session lives. Give the lock to c2 before c1 hears of losing it.",
		Question: "What can stop c1 from writing after that?",
		Answers:  []string{"ZooKeeper", "The storage that c1 writes to"}, Right: 1,
		Why:   "The quorum ends the session without c1. The storage must refuse the older zxid: a fencing token.",
		panel: "data", moves: []move{drag(2000, 1), ask(5000, 2, "lock")},
	},
	{
		Name: "half", Title: "When half is enough", Start: blue("raft", 4).on(halfIsEnough),
		goal: violates(film.StateMachineSafety), hint: hintAtHalves,
		Task:     "Here two of four servers count as a quorum. Make the committed logs differ.",
		Question: "Which partition does it?",
		Answers:  []string{"1 | 3", "2 | 2"}, Right: 1,
		Why:   "Two majorities always share a server. Two halves need not, so each continues without the other.",
		panel: "logs", moves: []move{drag(2000, 1, 4), ask(2000, 1, "put color green")},
	},
	{
		Name: "small-side", Title: "Keep the small side writing", Start: blue("raft", 5),
		goal: smallSideWrites, hint: hintAtSmallSide,
		Task:     "Choose the two quorums in the servers' rules, and let a side of two write without a split-brain.",
		Question: "If two servers commit, how many must elect?",
		Answers:  []string{"Three", "Four"}, Right: 1,
		Why: "A leader has every commit if the quorums overlap, as any four and any two do. But now three cannot " +
			"elect.",
		hasOpenQuorums: true,
		moves: []move{setQuorum(2000, "Votes to elect", quorums.Election, 4),
			setQuorum(2000, "Copies to commit", quorums.Commit, 2), drag(2000, 1, 5),
			ask(2000, 1, "put color green")},
	},
})

var (
	greenOnThree    = blue("raft", 5).with(split(2200, 1, 5), ask(3400, 2, "put color green"))
	readAtOldLeader = []move{drag(2000, 5), ask(3000, 2, "put color green"), ask(4000, 1, "get color")}
	laggingRead     = []move{delayToN2(2000), ask(3000, 1, "put color green"), ask(3200, 2, "get color"),
		ask(3300, 2, "get color synced")}
)

// figureEight is figure 8 of the Raft paper up to its last step.
//
//  1. The leader n5 appends a write, which only n1 gets.
//  2. n3 wins term 2, and is cut off before its first entry has reached another server.
//  3. n5 wins term 3, and copies the old write to n2 and n4.
var figureEight = blue("raft", 5).paper().on("commit-old-terms").with(
	split(2000, 1, 5), ask(2000, 1, "put color green"), fault(2200, "provoke n3 timeout"),
	split(2227, 1, 2, 4, 5), fault(2450, "provoke n5 timeout"))

// figureEightBegins is the time after the last move of figureEight at which the reader takes over.
const figureEightBegins = 2500 * time.Millisecond

// withSolutions completes challenges from their moves.
func withSolutions(all []Challenge) []Challenge {
	for i := range all {
		c := &all[i]
		c.Solution, c.begin = c.Start.with(c.moves...), cmp.Or(c.begin, 2*time.Second)
		for _, m := range c.moves {
			c.Par += m.count
		}
	}
	return all
}
