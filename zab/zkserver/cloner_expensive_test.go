//go:build expensive

package zkserver_test

import (
	"testing"

	"schism/sim/simtest"
)

func TestEveryFieldOfAServerReachesCloneAndHash(t *testing.T) {
	simtest.CheckCloner(t, crop(t, voters(3)),
		simtest.Ignore("zkserver.policy", "the configuration, which never changes; clones share it"),
		simtest.Ignore("zkserver.Server.now", "set at the beginning of every step"),
		simtest.Ignore("zkserver.Server.wall", "set at the beginning of every step"),
		simtest.Ignore("zkserver.Server.result", "written before it is read"),
		simtest.Ignore("zkserver.Server.changes", "written before it is read"),
		simtest.Ignore("zkserver.Server.events", "written before it is read"),
		simtest.Ignore("sim.Slab", "memory for messages that have not been made yet"),
		simtest.Ignore("zkserver.Server.mail", "memory for messages that have not been made yet"),
		simtest.Ignore("zkserver.Server.report", "a message, which is as good as another that says the same"),
		simtest.Shared("zkserver.pending.op", "part of a message, which is immutable"),
		simtest.CopyOnWrite("ztree.Request.Identities", "never changed: a connection gets a new list"),
		simtest.CopyOnWrite("zkserver.connection.identities", "never changed: appending copies"),

		// What follows is about the tree inside.
		simtest.Ignore("ztree.Rules", "never change; clones share them"),
		simtest.Ignore("ztree.Tree.mark", "says who owns the memory, which no step can tell"),
		simtest.Ignore("ztree.node.owner", "says who owns the memory, which no step can tell"),
		simtest.Ignore("ztree.node.hash", "follows from the node (node, property 2)"),
		simtest.Ignore("ztree.node.place", "follows from the names (node, property 2)"),
		simtest.Ignore("zkapi.Stat.Cversion", "follows from the rest"),
		simtest.Ignore("zkapi.Stat.DataLength", "follows from the rest"),
		simtest.Ignore("zkapi.Stat.NumChildren", "follows from the rest"),
		simtest.Ignore("ztree.Tree.sum", "follows from nodes and sessions (Tree, property 2)"),
		simtest.Ignore("ztree.Tree.nodes", "follows from the nodes (Tree, property 2)"),
		simtest.Ignore("ztree.Tree.owned", "follows from the nodes (Tree, property 2)"),
		simtest.Ignore("ztree.change.key", "follows from the path"),
		simtest.Ignore("ztree.Watches.shared", "says who owns the memory, which no step can tell"),
		simtest.Shared("ztree.Snapshot.data", "grows at its end only, and the clone has no room there"),
		simtest.CopyOnWrite("ztree.Tree.root", "copied before it is changed (Tree, property 4)"),
		simtest.CopyOnWrite("ztree.Tree.sessions", "a change makes a new slice (Tree, property 3)"),
		simtest.CopyOnWrite("ztree.Watches.list", "copied before it is changed (Watches, property 2)"),

		// What follows is about the zab.Peer inside.
		simtest.Ignore("zab.settings", "the configuration, which never changes; clones share it"),
		simtest.Ignore("zab.Peer.carried", "nil between steps"),
		simtest.Ignore("zab.disk.scratch", "written before it is read"),
		simtest.Ignore("wal.scratch", "written before it is read"),
		simtest.Ignore("wal.Log.file", "follows from name and id"),
		simtest.FixedLength("zab.leading.acked", "one for each server"),
		simtest.Shared("zab.Peer.ensemble", "a configuration is immutable"),
		simtest.Shared("zab.learning.ensemble", "a configuration is immutable"),
		simtest.Shared("zab.link.queued", "a message, which is immutable"),
		simtest.Shared("zab.link.last", "a message, which is immutable"),
		simtest.Shared("zab.Forwarded.Body", "a message, which is immutable"),
		simtest.Shared("zab.History.txns", "transactions are immutable, and appending copies (History, property 2)"),
		simtest.CopyOnWrite("zab.image.file", "a complete file, which is never appended to"))
}
