//go:build expensive

package kvserver_test

import (
	"testing"

	"schism/sim/simtest"
)

func TestEveryFieldOfAServerReachesCloneAndHash(t *testing.T) {
	simtest.CheckCloner(t, crop(members(5)),
		simtest.Ignore("kvserver.policy", "the configuration, which never changes; clones share it"),
		simtest.Ignore("kvserver.Server.now", "set at the beginning of every step"),
		simtest.Ignore("kvserver.session.digest", "follows from the rest of the session"),
		simtest.Ignore("kvserver.sessions.sum", "follows from the sessions (property 2)"),
		simtest.Ignore("kvapi.Header.Server", "outputs are kept without a server"),
		simtest.Shared("kvserver.read.op", "part of a message, which is immutable"),
		simtest.Shared("kvserver.watch.op", "part of a message, which is immutable"),

		// What follows is about the store inside, whose own test has the rest.
		simtest.Ignore("mvcc.Rules", "never change; clones share them"),
		simtest.Ignore("mvcc.Store.options", "never change"),
		simtest.Ignore("mvcc.Store.size", "follows from the log"),
		simtest.Ignore("mvcc.Store.logSum", "follows from the log (Store, property 4)"),
		simtest.Ignore("mvcc.Store.leaseSum", "follows from the leases (Store, property 4)"),
		simtest.Ignore("mvcc.Store.transcript", "follows from the log (Store, property 5)"),
		simtest.Ignore("mvcc.Store.memory", "has what has not been made yet"),
		simtest.Ignore("kvserver.Server.memory", "has what has not been made yet, and what can be decoded again"),
		simtest.Ignore("mvcc.Store.trees", "see the store's own test"),

		// What follows is about the raft.Node inside.
		simtest.Ignore("raft.settings", "the configuration, which never changes; clones share it"),
		simtest.Ignore("raft.Node.now", "set at the beginning of every step"),
		simtest.Ignore("raft.Node.mail", "memory for messages that have not been made yet"),
		simtest.Ignore("raft.disk.scratch", "written before it is read"),
		simtest.Ignore("wal.scratch", "written before it is read"),
		simtest.Ignore("wal.Log.file", "follows from name and id"),
		simtest.FixedLength("raft.Node.match", "one for each server, as peers"),
		simtest.FixedLength("raft.Node.answered", "one for each server, as peers"),
		simtest.Shared("raft.Log.entries", "entries are immutable, and appending copies (Log, property 3)"),
		simtest.CopyOnWrite("raft.snapshots.saving", "a complete file, which is never appended to"),
		simtest.CopyOnWrite("raft.snapshots.last", "a complete file, which is never appended to"))
}
