// Package zkserver is a ZooKeeper-like store, as machines for package sim: the server, which is a zab.Peer with a
// tree of znodes above it, and the client that plays a list of operations against such servers.
//
//	voters := []sim.NodeID{sim.Server(1), sim.Server(2), sim.Server(3)}
//	config := sim.Config{
//		NewServer: func(id sim.NodeID) sim.Machine {
//			return zkserver.NewServer(zkserver.DefaultConfig(id, voters))
//		},
//		NewClient: func(id sim.NodeID) sim.Machine {
//			ops := zkserver.StandardWorkload().Draw(chooser, id)
//			return zkserver.NewClient(zkserver.DefaultClientConfig(id, voters, ops))
//		},
//		…
//	}
//
// A client is connected to one server by a channel and asks it for everything. Reads are answered from that server's
// own tree, so they can be old. Writes go to the leader, which makes transactions of them; every server applies what
// is committed in a task of its own, so that a crash can fall between, and the one that the client is connected to
// answers. The requests of a session are answered in their order, and every answer carries a zxid that is not lower
// than the one before.
//
// Sessions are opened and closed by transactions. The leader closes the one of a client that nobody has heard from,
// and its ephemeral nodes go with it. A client that loses its server takes its session along to another one, which
// serves it only if it has applied everything that the client has seen.
//
// The membership is the data of zkapi.ConfigPath, and a Reconfig changes it, as a transaction that needs a quorum of
// what was in force and of what is to come.
//
// The package judges nothing. A client says what it knows: ZooKeeper does not recognise a write that is asked for
// twice, so a write whose answer is lost is Unknown, and Failed is only what was never sent.
//
// # Settings that correspond to ZooKeeper's
//
// A program that builds its own servers, and relies on TTL nodes or on a single voter, must set the field of [Config]
// for that.
//   - ExtendedTypes is extendedTypesEnabled, which allows TTL nodes. It is off by default, and on in scenarios.
//   - SingleVoter is standaloneEnabled=false, with which a reconfig may leave one voter. It is off by default.
//   - MaxRequestBytes is jute.maxbuffer, 1,048,575 by default. A larger request closes its connection.
//
// # Differences from ZooKeeper 3.8
//
// The store follows release 3.9, and so lacks these defects:
//   - ZOOKEEPER-4466: 3.8 has one watch mode for a path and a session, and its checkWatches sees other sessions.
//   - ZOOKEEPER-2590: 3.8.0 lets exists see a node without the right to read it.
//   - ZOOKEEPER-4026: 3.8.0 returns no stat for a create in a multi.
//   - ZOOKEEPER-2623: 3.8.0 mishandles a check outside a multi. This store answers Unimplemented.
//
// # Differences from ZooKeeper 3.9
//
// The store supports only the requests of package zkapi. It has no quotas, SASL, TLS, read-only mode or local sessions.
// It also lacks a race that ZooKeeper's source shows: if a znode expires and a client creates a new one at the same
// path, ZooKeeper can delete the new znode by mistake.
//
// A client keeps its session until a server reports that it has expired, so the session and its ephemeral znodes can
// survive a long outage of the whole cluster. Since release 3.9.3, ZooKeeper's Java client gives up its session when it
// has heard from no server for 4/3 of the session's timeout (ZOOKEEPER-4508). Each accepted connection counts as a sign
// of life, so it too keeps its session while the servers merely lack a quorum.
//
// After the loss of its connection, a client repeats an open read or sync. The Java client returns ConnectionLoss.
//
// A client whose session has expired opens another one. The Java client returns SessionExpired from then on, and the
// application must create a new client. ClientConfig.ExpiryFailsCall shows that error to the first call of a script.
//
// # Checked rules
//
// In the built-in scenarios, a reference implementation executes the committed log, and each reply is compared with
// it when a server sends it. The rules are listed by the ID of their violation:
//   - zk-txn-rule: each request becomes at most one transaction, with the outcome of the reference.
//   - zk-state-rule: a tree has the numbers of nodes and sessions of the reference.
//   - zk-snapshot-rule: a fuzzy snapshot and the transactions since its start restore the tree.
//   - zk-reply-rule: each field of a reply is right, and the reply leaves as soon as it can.
//   - zk-session-rule: a session is unique, resumed only through the leader, and kept alive only by its client; its
//     connections end with it.
//   - no-orphans: closing a session deletes exactly its ephemeral nodes.
//   - strict-sync: a sync covers all commits of the server's leader before its arrival.
//   - zk-watch-rule: a connection gets exactly the events of its watches that the access lists allow.
package zkserver
