package zoo

import (
	"fmt"
	"strings"
	"testing"
)

// promise is something that a service promises, and two bugs that break it: one does too little, the other too much.
// They are names of mutants.
type promise struct{ says, little, much string }

// promises is the table of README.md that shows that no check looks in one direction only.
var promises = []promise{
	{"a leader stays in office until it fails or is removed",
		"a follower starts an election at every hundredth heartbeat",
		"M10 a removed leader goes on leading"},
	{"an acknowledged write is durable, and is applied only once",
		"P01 entries are acknowledged before they are durable",
		"X01 a retried request is applied twice"},
	{"snapshots take the place of old log entries",
		"R09 a leader tries to send compacted entries instead of a snapshot",
		"no snapshot is ever made, and the log grows"},
	{"a compaction makes old revisions unavailable, but keeps current values",
		"a watch that asks for compacted events gets later events instead of an error",
		"compaction removes current values"},
	{"a lease lasts for its TTL", "leases expire early after a leader change",
		"a leader does not look for expired leases"},
	{"a key keeps its lease until a put changes or removes the lease", "a snapshot loses the leases of keys",
		"a put without a lease fails to detach the key's old lease"},
	{"a watch gets exactly the events that it asked for", "etcd 17529 a lagging watch silently skips events",
		"etcd 20221 a watch gets events from before its requested start revision"},
	{"one client holds the lock", "nobody ever holds the lock",
		"all clients that ask for the lock get it at the same time"},
	{"a session ends when its timeout expires", "sessions end after half of their timeout",
		"sessions last four times as long as they should"},
	{"ZooKeeper deletes a session's ephemeral znodes when the session ends",
		"M5 a closing session can still create an ephemeral znode, which is never deleted",
		"M2 when reapplying its log, a server deletes the wrong ephemeral znodes for a closed session"},
	{"ZooKeeper deletes a container znode once its last child is gone",
		"a container znode is not deleted after its last child is gone",
		"a container znode is deleted too early, before it gets its first child"},
	{"an access list grants exactly the listed permissions", "only the first entry of an access list counts",
		"access lists are ignored"},
	{"a ZooKeeper watch fires exactly once", "a watch on a znode's list of children never fires",
		"one-shot watches fire again"},
	{"a client that reconnects gets the events that it missed",
		"a client that reconnects does not get the events that it missed",
		"after reconnecting, a client gets the same events again"},
	{"each item of a queue is taken once", "a queue loses items because they are wrongly given a TTL",
		"a queue reuses a sequence number, so the same item appears to be taken twice"},
}

// promiseRows returns the table of promises. It fails if there is no test of one of the bugs.
func promiseRows(t *testing.T) string {
	t.Helper()
	descriptions := map[string]string{}
	for _, table := range raftTables {
		for _, m := range table.mutants {
			descriptions[mutantName(m.id, m.bug)] = m.bug
		}
	}
	for _, table := range zabTables {
		for _, m := range table.mutants {
			descriptions[mutantName(m.id, m.bug)] = m.bug
		}
	}
	var rows strings.Builder
	for _, p := range promises {
		fmt.Fprintf(&rows, "| %s |", p.says)
		for _, bug := range []string{p.little, p.much} {
			if descriptions[bug] == "" {
				t.Errorf("%s: there is no mutant %q", p.says, bug)
			}
			fmt.Fprintf(&rows, " %s |", descriptions[bug])
		}
		rows.WriteString("\n")
	}
	return "\n## Opposite bugs\n\n" +
		"A lease can end too early or too late. Many rules can fail in two such ways, so we plant both bugs:\n\n" +
		"| rule | a bug that breaks the rule | a bug that breaks it in the opposite way |\n" +
		"|---|---|---|\n" + rows.String()
}
