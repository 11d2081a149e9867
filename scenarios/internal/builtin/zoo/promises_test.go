package zoo

import (
	"fmt"
	"strings"
	"testing"
)

// promise is something that a service promises, and two bugs that break it: one does too little, the other too much.
// They are names of mutants.
type promise struct{ says, little, much string }

// promises is the table of docs/evidence/bugs.md that shows that no check looks in one direction only.
var promises = []promise{
	{"a leader stays in office until it fails or is removed",
		"a follower starts an election at every hundredth heartbeat",
		"M10 a removed leader goes on leading"},
	{"a request is applied exactly once", "P01 entries are acknowledged before they are durable",
		"X01 a retried request is applied twice"},
	{"a log keeps what servers need, and nothing else",
		"R09 a leader tries to send compacted entries instead of a snapshot",
		"no snapshot is ever made, and the log grows"},
	{"a compaction drops old values, and nothing else",
		"a watch from a compacted revision gets the remaining events instead of an error",
		"compaction removes current values"},
	{"a lease lasts for its TTL", "a new leader does not extend leases",
		"a leader does not look for expired leases"},
	{"a key has the lease with which it was put", "a snapshot loses the leases of keys",
		"a put without a lease leaves the key's old lease attached"},
	{"a watch gets each event once", "etcd 17529 a watch that is behind skips to new events",
		"etcd 20221 a watch from a future revision gets earlier events"},
	{"one client holds the lock", "nobody ever holds the lock", "every client that waits for the lock holds it"},
	{"a session lasts until its client is silent for the timeout", "sessions end after half of their timeout",
		"sessions last four times as long as they should"},
	{"ephemeral nodes are deleted when their session ends", "M5 a session that is being closed may still write",
		"M2 replaying the close of a session deletes the wrong ephemeral nodes"},
	{"containers and TTL nodes are deleted once they are no longer used", "containers are never deleted",
		"containers that never had children are deleted"},
	{"an access list grants exactly the listed permissions", "only the first entry of an access list counts",
		"access lists are ignored"},
	{"a watch of a node fires once", "watches of children get no events", "one-shot watches fire again"},
	{"a client that reconnects gets the events that it missed",
		"a client that reconnects does not get the events that it missed",
		"a client that reconnects gets events that it has seen"},
	{"each item of a queue is taken once", "items of a queue expire",
		"sequential nodes reuse numbers after a sibling is deleted"},
}

// promiseRows returns the table of promises. It fails if there is no test of one of the bugs.
func promiseRows(t *testing.T) string {
	t.Helper()
	checks := map[string]string{}
	for _, table := range raftTables {
		for _, m := range table.mutants {
			checks[mutantName(m.id, m.bug)] = strings.Join(m.finds, "`, `")
		}
	}
	for _, table := range zabTables {
		for _, m := range table.mutants {
			checks[mutantName(m.id, m.bug)] = strings.Join(m.finds, "`, `")
		}
	}
	var rows strings.Builder
	for _, p := range promises {
		fmt.Fprintf(&rows, "| %s |", p.says)
		for _, bug := range []string{p.little, p.much} {
			if checks[bug] == "" {
				t.Errorf("%s: there is no mutant %q", p.says, bug)
			}
			fmt.Fprintf(&rows, " %s: `%s` |", bug, checks[bug])
		}
		rows.WriteString("\n")
	}
	return "\n## Too little and too much\n\n" +
		"A lease can end too early or too late. Many rules can fail in two such ways, so we plant both bugs:\n\n" +
		"| promise | a bug that does too little, and its check | a bug that does too much, and its check |\n" +
		"|---|---|---|\n" + rows.String()
}
