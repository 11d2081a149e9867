package reference

import (
	"fmt"
	"strings"
)

// Headline returns a plain sentence without a final period that says what has happened in a violation, such as "A
// server voted twice in one reign". The sentence holds for every violation with this ID and subkind, so it names no
// cause. The subkind may be "".
func Headline(id, subkind string) string {
	family, name, hasName := strings.Cut(id, ":")
	if text, found := subkindHeadlines[subkind]; found && isAboutHistory(id) {
		return text
	}
	if id == "state-divergence" && subkind == "restore" { // it may have only one server
		return "A state machine had a wrong state after it had restored a snapshot"
	}
	if text, found := headlines[id]; found {
		return text
	}
	if format, found := familyHeadlines[family]; found && hasName {
		return fmt.Sprintf(format, name)
	}
	return fmt.Sprintf("The check %q failed", id)
}

// isAboutHistory reports whether id is that of a check of the clients' history.
func isAboutHistory(id string) bool {
	entry, _ := Find(id)
	for _, e := range histories.Entries {
		if e == entry {
			return true
		}
	}
	return false
}

// subkindHeadlines maps the subkinds of the checks of histories to their headlines.
var subkindHeadlines = map[string]string{
	"unwritten": "An answer showed a value that no successful operation had written",
	"duplicate": "An element appeared more often than it was written",
	"malformed": "An operation got an answer that it can never have",
	"total":     "A read showed balances that do not add up",
	"lost":      "An acknowledged update was lost",
	"diverged":  "The servers ended with different data",
	"retry":     "A request was applied more than once",
}

// familyHeadlines maps each family of IDs to a format, whose argument is the part of the ID after the colon.
var familyHeadlines = map[string]string{
	"level":       "Clients got answers that the level %q forbids",
	"panic":       "A node panicked in %s",
	"exit":        "A process exited unexpectedly (%s)",
	"fatal":       "A process died of a fatal error in %s",
	"assertion":   "The assertion %q failed",
	"data-race":   "Two goroutines had a data race in %s",
	"hang":        "A process kept running without ever waiting (%s)",
	"limit":       "A process exceeded the limit for its %s",
	"unsupported": "A process made a system call that is not simulated (%s)",
}

// Headlines that several checks share.
const (
	twoLeaders       = "Two servers led the same reign"
	twoCommits       = "Two servers committed different entries at one position"
	incompleteLeader = "A new leader lacked a committed entry"
	staleAnswer      = "An answer missed an acknowledged write"
	noOrder          = "Clients got answers that fit no order of their operations"
)

// headlines maps IDs to their headlines. It has all general checks. Of the checks of the built-in protocols it has
// those for a single property; the others cover several rules, and only their details can say which one was broken.
var headlines = map[string]string{
	"linearizability":    noOrder,
	"osc":                noOrder,
	"sequential":         noOrder,
	"read-your-writes":   "A client's read missed its own update",
	"monotonic-reads":    "A client's read missed an update that it had seen before",
	"update-lost":        "An acknowledged update was lost",
	"set-elements":       "A read of a set returned an element that was not added, or returned one twice",
	"fencing":            "A resource accepted a write from a former holder of its lock",
	"mutual-exclusion":   "Two clients held a lock at the same time",
	"two-holders":        "Two workers acted under one lease at the same time",
	"acts-without-lease": "A worker acted without having taken the lease",
	"position-repeated":  "Two updates got the same position",
	"item-repeated":      "An item was done twice",
	"believed-exclusion": "Two clients believed that they held a lock at the same time",
	"lock-given":         "No client got a free lock",
	"lock-belief":        "A former holder was told that it still held the lock",

	"nondeterministic-machine": "The state machine is not deterministic",

	"one-leader-per-reign":   twoLeaders,
	"leader-overlap":         "Two servers claimed to lead at the same time for too long",
	"dual-commit":            twoCommits,
	"dual-serve":             staleAnswer,
	"commit-without-quorum":  "An entry was committed before it was durable on a quorum",
	"ack-without-quorum":     "A write was acknowledged before it was durable on a quorum",
	"lost-ack":               "A new leader lacked an acknowledged write",
	"double-vote":            "A server voted for two candidates in one reign",
	"vote-forgotten":         "A server forgot its vote",
	"reign-regress":          "A server went back to an earlier reign",
	"committed-truncated":    "A server removed or changed a committed entry",
	"commit-regress":         "The committed or applied position of a server went back",
	"applied-uncommitted":    "A server applied an uncommitted entry, or committed one that it lacked",
	"state-divergence":       "Two servers had different states after the same entries",
	"membership-divergence":  "Two servers had different memberships at one position",
	"log-matching":           "Two logs that share an entry differed before it",
	"minority-ack":           "A server that was cut off from every quorum acknowledged an operation",
	"elected-without-quorum": "A server became the leader without a quorum",
	"leader-incomplete":      incompleteLeader,
	"served-without-quorum":  "A server answered without hearing from a quorum",
	"agreement":              "Two servers decided different values at one position",
	"apply-order":            "A server skipped, repeated or reordered a position",
	"ack-undecided":          "A write was acknowledged before it was decided",
	"decision-lost":          "A decided value was lost",

	"liveness-leader":   "The servers elected no leader",
	"liveness-answer":   "Operations got no answer",
	"liveness-converge": "The logs of the servers did not converge",
	"liveness-reigns":   "Elections did not come to an end",
	"liveness-write":    "No write succeeded, although enough servers were up",
	"liveness-down":     "A server stayed down",
	"liveness-takeover": "No holder of the lease kept acting",
	"liveness-item":     "An item that was due was not done",
	"not-ready":         "The cluster did not form",
	"service-leader":    "A working quorum elected no leader in time",
	"service-steady":    "A working quorum lost its leader",
	"service-answer":    "A working quorum with a leader did not answer in time",
	"service-lag":       "A working follower did not apply a committed entry in time",
	"livelock":          "The nodes kept taking steps without making progress",
	"convergence":       "The servers did not reach the same state",
	"few-reigns":        "The leader changed too often",
	"steady-writes":     "Writes were interrupted for too long",

	"hang:silent":       "A server hung until it was restarted",
	"hang:shutdown":     "A server did not exit in time after SIGTERM",
	"process-lost":      "The process of a program ended outside the simulation",
	"process-crash":     "A run ended the process in which it was simulated",
	"client-output":     "The output of a client program had the wrong type",
	"log-pattern":       "A pattern in Log matched a line without a number",
	"invalid-view":      "A view of a server broke its contract",
	"not-deterministic": "Two runs with equal choices differed",
	"message-changed":   "A message changed after it was sent",
	"client-overlap":    "A client called an operation while another was in progress",
	"client-return":     "A client returned from an operation twice, or too early",
	"observer":          "An observer of the system returned an error",

	"maelstrom-message":      "A node printed a line that is not a valid message",
	"maelstrom-setup":        "A node did not acknowledge its setup",
	"maelstrom-answer":       "The nodes did not answer one type of request",
	"maelstrom-recovery":     "The nodes did not serve again after the last fault",
	"maelstrom-availability": "Too few requests succeeded",
	"maelstrom-echo":         "A node echoed another value than it was sent",
	"maelstrom-unique-ids":   "Two requests got the same ID",

	"maelstrom-kafka-offset":     "A log had different messages at one offset",
	"maelstrom-kafka-duplicate":  "A message appeared at different offsets",
	"maelstrom-kafka-unsent":     "A poll returned a message that was refused or never sent",
	"maelstrom-kafka-send-order": "A client's later message got an earlier offset",
	"maelstrom-kafka-poll-order": "A poll repeated an offset or went backwards",
	"maelstrom-kafka-skip":       "A poll skipped a message",
	"maelstrom-kafka-lost":       "No poll returned an acknowledged message",

	"raft:one-vote":            "A server voted for two candidates in one term",
	"raft:one-leader":          "Two servers acted as the leader of one term",
	"raft:elected":             "A server acted as a leader without a majority of the votes",
	"raft:older-term":          "A server accepted a request of an outdated term",
	"raft:vote-up-to-date":     "A server voted for a candidate that lacked its entries",
	"raft:keeps-entries":       "A candidate lacked an entry that it had acknowledged",
	"raft:previous-entry":      "A follower accepted a request whose previous entry it lacked",
	"raft:log-matching":        "Two messages disagreed about one entry",
	"raft:leader-appends-only": "A leader replaced an entry of its own log",
	"raft:commit-majority":     "A leader committed an entry that no majority had acknowledged",
	"raft:commit-own-term":     "A leader committed an entry of an earlier term by counting its copies",
	"raft:committed-stays":     "A leader had another entry in the place of a committed one",

	"raft-election-safety":      twoLeaders,
	"raft-leader-append-only":   "A leader removed or overwrote an entry of its log",
	"raft-log-matching":         "Copies of the log did not match",
	"raft-leader-completeness":  incompleteLeader,
	"raft-state-machine-safety": twoCommits,
	"raft-commit-quorum":        "A server committed an entry too early",
	"raft-vote-up-to-date":      "A server voted for a candidate whose log was behind its own",
	"raft-durability":           "Committed or durable state was lost",
	"raft-read-fresh":           "A read missed a committed entry",
	"forced-split-brain":        "Two groups acknowledged writes, each with a quorum of its own member list",
	"forced-lost-write":         "A forced member list has cost an acknowledged write",
	"revision-order":            "Writes were acknowledged with revisions that repeat or go back",
	"zxid-order":                "Updates were acknowledged with zxids that repeat or go back",
	"linearizable-writes":       noOrder,
	"fresh-reads":               staleAnswer,
	"zab-one-leader-per-epoch":  twoLeaders,
	"zab-total-order":           "Two servers committed different transactions at one position",
	"zab-leader-completeness":   "A new leader lacked a committed transaction",
	"zab-commit-quorum":         "A transaction was committed before it was durable on a quorum",
	"zab-committed-kept":        "A synchronization removed a committed transaction",
}
