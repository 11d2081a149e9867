package lesson

// withData shows the data of the store beside each step, except a prediction, whose answer it could show.
func withData(steps []step) []step {
	for i := range steps {
		if steps[i].Answers == nil {
			steps[i].Panel = "data"
		}
	}
	return steps
}

func etcdChapter() chapter {
	green := blue("raft", 3).with(ask(1500, 1, "put color green"))
	return chapter{
		Name: "etcd", Title: "etcd and MVCC",
		Steps: withData([]step{
			{Run: green.with(ask(2000, 1, "delete color"), ask(2500, 2, "get color rev 2"), ask(3000, 1,
				"put color red"),
				ask(3500, 1, "compact 5"), ask(4000, 2, "get color rev 2")), ms: 1900,
				Focus: "row:2 row:3",
				Text: "*etcd* is a key-value store on Raft; Kubernetes keeps its state in it. Each change " +
					"raises one counter, the *revision*, and adds a version without overwriting the old one: " +
					"multi-version concurrency control, *MVCC*."},
			{ms: 2400,
				Answers: []string{"Blue", "Green", "Nothing"}, Right: 0,
				Focus: "c1 c2",
				Text: "The empty store was revision 1; only changes count, not log entries. c1 wrote blue, then " +
					"green, and has now deleted the key. What does c2 get if it reads at revision 2?"},
			{ms: 2900,
				Focus: "c2 row:2 row:4",
				Text: "Blue. The delete has only added a version, a *tombstone*. A read at a revision sees the " +
					"whole store as it was then. A client can thus read many keys consistently, without blocking " +
					"the writers."},
			{ms: 4400,
				Focus: "c2 row:5",
				Text: "History cannot grow forever. c1 has written red, and asked for a *compaction* to " +
					"revision 5, which discards the versions superseded by then. The same read at revision 2 now " +
					"fails."},
			{Run: green.with(ask(1200, 2, "watch color"), fault(2000, "split {n1 n2 n3 c1 c3} | {c2}"),
				ask(2500, 1, "put color red"), ask(3000, 1, "delete color"), heal(4000)), ms: 3500,
				Focus: "c2 row:4 row:5",
				Text: "A *watch* streams every change of a key to a client. In this run, c2 watches color and " +
					"has received revision 3. Then it lost its connection, and missed two changes."},
			{cue: "deleted (revision 5)",
				Focus: "c2 row:4 row:5 events",
				Text: "c2 reconnects and *resumes* its watch from revision 4. etcd replays both changes from " +
					"its history, in order.",
				Details: "Had the changes been compacted, c2 would get an error, and would have to read the " +
					"current state afresh."},
			{Run: blue("raft", 3).with(ask(1500, 1, "swap color blue green"), ask(1501, 2, "swap color blue red")),
				ms:    2000,
				Focus: "c1 c2 row:3",
				Text: "A *transaction* compares and writes in one indivisible step. Both clients try at once " +
					"to change color if it is still blue. Both requests enter the log, one after the other, so the " +
					"second comparison fails and changes nothing."},
			{Run: blue("raft", 3).with(ask(2500, 1, "join")), ms: 3000,
				Focus: "c1 row:workers/c1",
				Text: "A *lease* is a timer that a client must keep renewing. c1 has written the key " +
					"workers/c1, attached to a lease of 2 seconds. Suppose that c1 now hangs.",
				Details: "With this key, c1 announces that it is available for work. A client that hangs does not " +
					"renew its lease."},
			{cue: "has expired", ms: 200,
				Focus: "c1 row:4",
				Text: "The lease has expired, and etcd has deleted the key. In this way, a dead client drops " +
					"out of a list of workers, or loses a lock."},
			{ms: 2000,
				Focus: "c2",
				Text: "Click c2 and read at revision 2. Then compact the history, and read there again. Can " +
					"you still read the current value?"},
		}),
	}
}

func zooKeeperChapter() chapter {
	return chapter{
		Name: "zookeeper", Title: "ZooKeeper",
		Steps: withData([]step{
			{Run: blue("zab", 3).with(ask(1300, 1, "join"), ask(1600, 2, "join"), split(2200, 1)), ms: 2000,
				Focus: "row:/workers/c1 row:/workers/c2",
				Text: "*ZooKeeper* runs on ZAB, and coordinates systems such as HBase. Its data is a tree of " +
					"*znodes*. Each client keeps a session alive with heartbeats, through any one server. An " +
					"*ephemeral* znode belongs to a session."},
			{cue: "session of c1 has expired", ms: 100,
				Focus: "c1 row:/workers",
				Text: "The session timeout, here 2 seconds, has passed since the leader last heard a heartbeat of " +
					"c1. So it has ended c1's session, and /workers/c1 is gone. /workers lists the clients that " +
					"are still in contact."},
			{Run: watchedTwice("zab"), ms: 1900,
				Answers: []string{"None", "One", "Two"}, Right: 1,
				Focus: "c2",
				Text: "c2 has set a *watch* on /color. Now c1 writes green, and then red. How many " +
					"notifications does c2 get?"},
			{ms: 3000,
				Focus: "c2 events",
				Text: "One. A standard watch is *one-shot*, and does not carry the value. c2 must read again " +
					"and set a new watch. It may never see green, because a znode keeps only its latest value."},
			{Run: blue("zab", 5).with(laggingRead...), cue: "That is stale",
				Focus: "n2 c2",
				Text: "Each server answers reads from its own copy. Here the messages to n2 are delayed: green " +
					"is committed, and c2 still reads blue. ZooKeeper allows this *stale read*.",
				Details: "Only writes go through the leader. That makes reads fast, but they are not linearizable."},
			{cue: "answers c2: color = green",
				Focus: "n2 c2",
				Text:  "With *sync*, c2 makes its server catch up with the leader, and then reads green.",
				Details: "Sync consults no quorum, so under a replaced leader the read can still be stale. Even " +
					"without sync, ZooKeeper orders all writes, and a client never goes back in time."},
			{Run: blue("zab", 3).with(ask(1500, 1, "lock"), split(2200, 1), ask(5000, 2, "lock"), ask(5500, 2, "store"),
				ask(6000, 1, "store")), ms: 5400,
				Focus: "c1 c2 row:/lock",
				Text: "A simple *lock* is an ephemeral znode. c1 held /lock, was cut off, and its session " +
					"expired. Now c2 holds it, but c1 may still act as the holder.",
				Details: "The znode works as a lock because a second create fails while it exists. The full recipe " +
					"queues the clients in numbered znodes."},
			{ms: 6200,
				Focus: "c1 storage",
				Text: "Both write to a storage outside ZooKeeper, with the zxid of their lock as a *fencing " +
					"token*. The storage has accepted c2's token 1:6, so it refuses c1's older 1:4.",
				Details: "The partition does not cut c1 off from the storage. The storage knows nothing of the " +
					"lock, and only remembers the highest token that it has seen."},
			{ms: 2500,
				Focus: "c2",
				Text: "c1 holds the lock, and has just been cut off. Click c2 and take the lock. Play until " +
					"c1's session expires, and ask once more. When does c2 get the lock?"},
		}),
	}
}

// watchedTwice returns a run in which c2 watches a record that then changes twice.
func watchedTwice(protocol string) Experiment {
	return blue(protocol, 3).with(ask(1500, 2, "watch color"), ask(2000, 1, "put color green"),
		ask(2500, 1, "put color red"))
}

func comparisonChapter() chapter {
	five := blue("both", 5)
	return chapter{
		Name: "comparison", Title: "etcd and ZooKeeper",
		Steps: []step{
			{Run: five.with(laggingRead[:3]...), ms: 3190,
				Answers: []string{"etcd", "ZooKeeper", "Both"}, Right: 1,
				Focus: "n2 c2",
				Text: "etcd and ZooKeeper get the same faults. Both have committed green, and in both n2 lags. " +
					"c2 sends a default read to n2. Which may answer blue?"},
			{ms: 3300,
				Row: []string{"Default read", "linearizable: the leader consults a quorum",
					"one server's copy: may be stale"},
				Focus: "c2",
				Text: "ZooKeeper answers blue, from n2's own copy. etcd's default read is never stale, because the " +
					"leader first consults a quorum.",
				Details: "Here etcd's leader also sends the answer. In real etcd, n2 would catch up with the " +
					"leader, and then answer."},
			{Run: five.with(split(2200, 1, 5), ask(3500, 2, "put color green"), ask(4000, 1, "get color local")),
				ms: 6100,
				Row: []string{"Without a quorum", "no writes; serializable reads still work",
					"no writes; by default no reads"},
				Focus: "c1",
				Text: "Both commit only on the side with a quorum. On the other side, etcd still answers c1's " +
					"*serializable* read from one server's copy, while ZooKeeper answers nothing.",
				Details: "A serializable read is optional in etcd: it is fast, and can be stale. A ZooKeeper " +
					"server that has lost its leader disconnects its clients by default."},
			{Run: five.with(fault(2200, "crash n5")), ms: 3700,
				Row: []string{"Election", "Raft: random timeouts, one vote per term",
					"ZAB: highest epoch, zxid, server number"},
				Focus: "leader",
				Text: "The leader crashes while all logs are equal. ZAB elects n4, the highest number. In " +
					"Raft, the random timeouts decide."},
			{Run: watchedTwice("both"), ms: 3000, Panel: "data",
				Row:   []string{"Data", "sorted keys with a history (MVCC)", "a tree of znodes, latest value only"},
				Focus: "row:color row:/color",
				Text: "After the same three writes, etcd has three versions of the key, each readable by its " +
					"revision. ZooKeeper has one znode with the latest value."},
			{ms: 3000, Panel: "data",
				Row: []string{"Watch", "a stream, resumable from a revision",
					"one-shot by default, without the value"},
				Focus: "c2 events",
				Text: "c2 set one watch in each system. etcd delivered both changes with their values, and " +
					"ZooKeeper one notification.",
				Details: "ZooKeeper 3.6 added watches that keep firing, but they do not replay missed changes."},
			{Run: blue("both", 3).with(ask(1500, 1, "join")), ms: 5000, Panel: "data",
				Row:   []string{"Temporary data", "a lease, renewed on request", "a session, renewed automatically"},
				Focus: "c1 row:workers/c1 row:/workers/c1",
				Text: "c1 registered in both, and then stayed idle. Its etcd key expired, because a client " +
					"must ask for a lease to be kept alive. Its znode remains, because the ZooKeeper client renews " +
					"its session automatically."},
			{ms: 5000, Panel: "comparison",
				Text: "Both have one leader, one log and a majority quorum. Both offer conditional writes, and " +
					"locks need fencing in both. etcd suits clients that must see every change; ZooKeeper suits " +
					"many readers that can tolerate a lag."},
			{ms: 2000,
				Focus: "n5",
				Text: "Drag the leader n5 to the left, which cuts it off. Press Play, and then let c2 write. " +
					"Do the two systems agree on which side continues?"},
		},
	}
}
