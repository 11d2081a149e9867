package lesson

import "slices"

func splitBrainChapter() chapter {
	safe := opening.with(ask(3800, 2, "get color synced"), ask(4200, 1, "get color synced"))
	return chapter{
		Name: "split-brain", Title: "Split-brain",
		Steps: []step{
			{Run: safe.on(halfIsEnough), ms: 1500,
				Focus: "n5 c1",
				Text: "Five servers keep copies of one record, color = blue, to survive crashes. Client c1 " +
					"wrote it through the *leader* n5, which passed it to its *followers*. Once enough servers " +
					"have a write, the leader *commits* it: it is final."},
			{ms: 2200,
				Answers: []string{"Both succeed", "Only the update", "Only the delete"}, Right: 0,
				Focus: "c1 c2",
				Text: "A *partition* cuts the network, and each side sees only silence. Suppose that two " +
					"servers are enough to elect a leader and to commit. c1 will update the record, and c2 will " +
					"delete it. What happens?"},
			{ms: 3500,
				Focus: "n5 n2",
				Text: "Both succeed. The right side has elected its own leader, as the timeline below shows, " +
					"and each leader commits without the other. This is *split-brain*: the record is green on the " +
					"left, and deleted on the right."},
			{cue: "answers c1",
				Focus: "c1 c2",
				Text: "After both writes are confirmed, both read: c1 gets green, a *stale* value, and c2 " +
					"finds nothing. A single server would never do that. No order of the operations that respects " +
					"real time explains it: the history is not *linearizable*."},
			{ms: 7000, Panel: "logs",
				Focus: "index:3",
				Text: "The network heals, but the damage stays. Each server lists its writes in a *log*, and " +
					"the committed logs conflict at *index* 3. So n1 and n5 halt.",
				Details: "To follow the newer leader, n1 and n5 would have to undo their commit of green. A " +
					"commit is final, so they shut down instead."},
			{Run: safe, ms: 3300,
				Focus: "c1 c2",
				Text: "The same again, with one rule: electing and committing take a *quorum*, more than half " +
					"of all servers. The three continue and commit the delete. The two freeze: c1's update is not " +
					"committed."},
			{ms: 7000, Panel: "logs",
				Focus: "index:3 index:4",
				Text: "After the heal, the uncommitted green is discarded, and all logs are equal. c1 got no " +
					"result during the partition, but never a wrong one. Agreeing on one log despite failures is " +
					"*consensus*. Raft and ZAB are protocols for it."},
			{ms: 3600,
				Focus: "n3",
				Text: "Back in the partition: drag n3 across the cut, and press Play. Which side continues now? " +
					"Does the record come back?"},
		},
	}
}

func quorumChapter() chapter {
	return chapter{
		Name: "quorum", Title: "Quorum",
		Steps: []step{
			{Run: blue("raft", 3).with(fault(2000, "crash n1"), ask(2500, 2, "put color green")), ms: 3000,
				Focus: "n1",
				Text: "A *quorum* of N servers is floor(N/2) + 1: half of them, rounded down, plus one. " +
					"Crashed servers still count in N. Of three, two are a quorum, so this cluster commits " +
					"although n1 has crashed."},
			{Run: blue("raft", 4).with(fault(2000, "crash {n1 n2}"), ask(2100, 2, "put color green")), ms: 1900,
				Answers: []string{"Yes", "No"}, Right: 1,
				Text: "Three servers tolerate one crash. Here are four. Can they still commit after two " +
					"crashes?"},
			{ms: 2600, Panel: "sizes",
				Focus: "n3 n4",
				Text: "They cannot. A crash looks like a partition: if two were enough, the other two might be " +
					"committing as well. So four tolerate one failure, as three do. That is why clusters usually " +
					"have an odd size."},
			{Run: greenOnThree.with(split(4100, 1, 3, 5)), ms: 4000, Panel: "overlap",
				Focus: "n2 n3 n4",
				Text: "Why more than half? Here n2, n3 and n4 have committed green. Any later quorum also " +
					"takes three of the five, and 3 + 3 is more than 5. So *any two quorums overlap* in at least " +
					"one server."},
			{cue: "n3 leads", Panel: "overlap",
				Focus: "n3",
				Text: "n3 has moved across the cut, and is the only one there with green. It votes for no " +
					"server whose log is older than its own, so only n3 could become the leader.",
				Details: "A leader needs the votes of a quorum, here all three servers of this side. n3 will now " +
					"copy green to the other two."},
			{Link: "unanswered", Run: splitWrite.with(fault(2015, "split {n5} | {n1 n2 n3 n4}")), ms: 2015,
				Answers: []string{"Yes", "No"}, Right: 0,
				Focus: "c1 n5",
				Text: "c1 has just asked n5 to write green when a partition cuts n5 off. So c1 will never get an " +
					"answer. Can a write without an answer survive?"},
			{Link: "splits", ms: 5500, Panel: "splits",
				Focus: "c1",
				Text: "It can: the next leader had a copy, and committed it. The table has every split of the " +
					"five, at every instant of this write. Click a cell to play its run.",
				Details: "A cut changes nothing until a message meets it, so one run before each arrival stands " +
					"for all instants. The delays and timeouts are the same in all runs. Each partition heals at 5 s."},
			{ms: 2000,
				Text: "Click a server and crash it, then another one. How many crashes does it take to freeze " +
					"five servers?"},
		},
	}
}

func electionChapter() chapter {
	healthy := blue("raft", 5).paper()
	behind := healthy.with(fault(1900, "rule drop * with entries from n5 to n4"), ask(2000, 1, "put color green"),
		fault(2150, "crash n5"), fault(2200, "provoke n4 timeout"))
	c := chapter{
		Name: "election", Title: "Leader election",
		Steps: []step{
			{Run: healthy.with(fault(2000, "crash n5")), cue: "n5 leads", ms: 1505,
				Focus: "n5 message:♥",
				Text: "In Raft, the leader sends *heartbeats* (♥) to its followers. The ring around a follower " +
					"is its *election timeout* running down. Each heartbeat restarts it with a random length, here " +
					"300 to 600 ms."},
			{ms: 2150,
				Answers: []string{"The lowest number", "The first whose timer runs out", "All at once"}, Right: 1,
				Focus: "n5",
				Text: "The leader has crashed, and the heartbeats have stopped. Which follower will try to " +
					"replace it?"},
			{cue: "candidate in term 2", ms: 7,
				Focus: "n4 message:?",
				Text: "The first to time out becomes a *candidate*. It starts a new *term*, a numbered period " +
					"with at most one leader. It votes for itself, and asks the others for their votes (?). The " +
					"dashed request will not arrive."},
			{cue: "candidate in term 2", ms: 17,
				Focus: "n4 message:✓",
				Text: "The votes are in flight (✓). Each server has one vote per term, so two candidates cannot " +
					"both collect a quorum in the same term: *election safety*.",
				Details: "A server gives its vote to the first candidate whose log is not behind its own."},
			{cue: "leads term 2", ms: 5,
				Focus: "n4 message:+",
				Text: "Three votes are a quorum: the candidate leads term 2, and announces it with an empty log " +
					"entry, a *no-op* (+). If the old leader returns, it sees the higher term and follows."},
			{Run: healthy.with(fault(2000, "crash n5"), fault(2200, "provoke {n2 n3} timeout")), ms: 2240,
				Focus: "n2 n3",
				Text: "In this run, two followers time out together. Each gets two votes, and neither has a " +
					"quorum: a *split vote*. Term 2 will have no leader."},
			{cue: "leads term 3", ms: 50,
				Focus: "n2",
				Text: "The timers run down again. Their lengths are random, so one server is usually well " +
					"ahead of the others. It has now won term 3."},
			{Run: behind, ms: 2217, Panel: "logs",
				Focus: "n4 log:green message:✕",
				Text: "Here n4 has missed green, and times out first. The others refuse it (✕), because their " +
					"logs are more *up to date*. So a new leader has every committed entry: *leader " +
					"completeness*.",
				Details: "Of two logs, the one whose last entry has the higher term is more up to date. If those " +
					"terms are equal, the longer log is."},
			{Run: opening, ms: 4500,
				Focus: "n1 n5",
				Text: "That was *basic Raft*. Its co-author Ongaro added two rules. *Check-quorum*: n5 heard " +
					"from no quorum, and stepped down. *Pre-vote*: n1 and n5 ask whether they could win before they " +
					"raise their term, so they cannot disrupt a leader later."},
			{ms: 2000,
				Text: "Click a follower and force its timeout. Click its requests (?) to drop some, and press " +
					"Play. What is the smallest number that makes the candidate fail?"},
		},
	}
	c.Steps = slices.Insert(c.Steps, len(c.Steps)-1, zabElectionSteps()...)
	for i := range c.Steps {
		c.Steps[i].Messages = true
	}
	return c
}

// zabElectionSteps returns the steps about ZAB, which come before the exercise of the chapter on elections.
func zabElectionSteps() []step {
	restarted := func(protocol string) Experiment {
		return blue(protocol, 5).paper().with(fault(1500, "crash n4"), ask(1700, 1, "put color green"),
			fault(2100, "crash n5", "restart n4"))
	}
	return []step{
		{Run: restarted("zab"), ms: 2115,
			Focus: "message:?",
			Text: "*ZAB*, ZooKeeper Atomic Broadcast, calls a term an *epoch*, and numbers each entry with " +
				"a *zxid*, epoch:counter. A server that has lost its leader is *looking*. It first votes for " +
				"itself, and sends that vote to the others (?)."},
		{ms: 2200,
			Focus: "n3 n4",
			Text: "Each server switches to the best vote that it hears: highest epoch, then last zxid, " +
				"then server number. n4 has an older zxid, and n3 beats n1 and n2 by number. The election ends " +
				"when a quorum agrees."},
		{Run: restarted("both"), ms: 3250,
			Focus: "leader",
			Text: "Changing a vote is safe, because n3 leads only after a quorum has promised to follow its " +
				"new epoch, and has copied its log. For comparison, the upper row is Raft.",
			Details: "Raft got the same faults. Its timers chose among the same three servers, since n4 had " +
				"missed green."},
	}
}

func replicationChapter() chapter {
	slow := blue("raft", 5).paper().with(fault(990, "links n5 -> {n3 n4} latency 40ms"))
	diverged := blue("raft", 5).paper().with(split(2200, 1, 5), ask(2300, 1, "put color green"),
		ask(3000, 2, "put color red"))
	c := chapter{
		Name: "replication", Title: "Replication",
		Steps: []step{
			{Run: slow, cue: "appends “color = blue”", ms: 5, Messages: true,
				Focus: "n5 log:blue message:+",
				Text: "The leader appends each write to its log on disk, and sends it to the followers (+). An " +
					"entry has an index and a term.",
				Details: "The column “next” has the next index that the leader will send to each follower. It is " +
					"already 3, because this leader does not wait for replies."},
			{cue: "commits “color = blue”", Messages: true,
				Focus: "n1 n2 n5 log:blue",
				Text: "*Match* is the last index that a follower has acknowledged. With n1, n2 and the leader, " +
					"a quorum has blue. The leader moves its *commit index* to 2 and answers the client, without " +
					"waiting for the slower n3 and n4."},
			{ms: 1300,
				Focus: "log:blue",
				Text: "Heartbeats carry the commit index, and each server *applies* committed entries to its " +
					"copy, in order. All apply the same ones: *state machine safety*.",
				Details: "A leader commits entries of older terms only together with one of its own term. That is " +
					"why it begins with a no-op."},
			{Run: diverged.with(heal(4000)), ms: 3500,
				Answers: []string{"It is committed late", "It is overwritten", "It replaces red"}, Right: 1,
				Focus: "log:green",
				Text: "In a partition, n5 has appended green, which only n1 received. A new leader has " +
					"committed red. What happens to green when the network heals?"},
			{ms: 4400,
				Focus: "n1 n5 index:3",
				Text: "It is overwritten. The logs agreed up to index 2, so n1 and n5 replaced the rest with " +
					"the new leader's entries. That is safe: green was never committed.",
				Details: "c1 got no result, so the outcome of its write is unknown to it. It must check the record " +
					"before it retries."},
			{Link: "check", Run: diverged.with(fault(3350, "provoke n3 timeout"), heal(4060)),
				cue: "n1 rejects the append", ms: 3, Messages: true,
				Focus: "n1 n5 index:4 message:✕",
				Text: "Each append names the index and term of the entry before it: the *consistency check*. " +
					"Here n3 names index 4 of term 2. n1 and n5 lack that entry, and refuse (✕).",
				Details: "n3 leads in this run. It will search backwards until the logs agree, and then replace " +
					"the entries that follow."},
			{Run: blue("zab", 5), cue: "commits “color = blue”", ms: 5, Messages: true,
				Focus: "n5 log:blue message:·",
				Text: "ZAB replicates in much the same way. The leader *proposes* an entry, and a quorum " +
					"*acknowledges* it. Then the leader sends a separate *commit* message (·). Here the first two " +
					"entries have opened the clients' connections, or *sessions*."},
			{ms: 2350,
				Focus: "log:green",
				Text: "Back to when green was appended. Press “heal” before the others elect a leader, and then " +
					"Play. What becomes of green?"},
		},
	}
	for i := range c.Steps {
		c.Steps[i].Panel = "logs"
	}
	return c
}
