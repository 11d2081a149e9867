//go:build expensive

package zoo

// With smallCommits, a rule that takes the wrong quorum elects with too few servers, or waits for too many. With
// largeCommits, it commits with too few. An election that then waits for too many is harmless, and has no breach: it is
// as safe as before, and its leader could not have committed with fewer servers anyway.
const (
	smallCommits = " election-quorum=4 commit-quorum=2"
	largeCommits = " election-quorum=3 commit-quorum=4"
)

// swapped is the membership of a node in which the two quorums have changed places.
const swapped = "func() quorum.Joint { j := n.members; if j.Declared != nil { q := *j.Declared; " +
	"q.Election, q.Commit = q.Commit, q.Election; j.Declared = &q }; return j }()"

// The edits that give one rule the wrong quorum.
var (
	swapsCommit = expression("raft/replication.go", "Committed(«n.members»", swapped)
	swapsRead   = expression("raft/read.go", "n.members", swapped)
	swapsLease  = expression("raft/lease.go", "n.members", swapped)
	swapsCheck  = expression("raft/election.go", "«n.members».CanCommit(heard)", swapped)
)

// swapsVotesOf returns that edit for the votes that a node counts in one role.
func swapsVotesOf(role string) edit {
	return expression("raft/election.go", "VoteResult(«n.members»,",
		"map[bool]quorum.Joint{false: n.members, true: "+swapped+"}[n.role == "+role+"]")
}

// quorumBreaches has each rule of Raft that counts servers.
var quorumBreaches = []breach{
	{"a commit quorum wins a pre-vote", "raft/kv/swarm" + smallCommits, "raft-campaign-rule",
		swapsVotesOf("PreCandidate")},
	{"a commit quorum wins an election", "raft/kv/swarm" + smallCommits, "raft-campaign-rule",
		swapsVotesOf("Candidate")},
	{"a commit waits for an election quorum", "raft/kv/swarm" + smallCommits, "raft-replication-rule", swapsCommit},
	{"an election quorum commits", "raft/kv/swarm" + largeCommits, "raft-commit-quorum", swapsCommit},
	{"a read waits for an election quorum", "raft/kv/swarm" + smallCommits, "raft-read-rule", swapsRead},
	{"an election quorum confirms a read", "raft/kv/swarm" + largeCommits, "raft-read-rule", swapsRead},
	{"a lease waits for an election quorum", "raft/kv/swarm lease-reads=true" + smallCommits, "raft-upkeep",
		swapsLease},
	{"an election quorum grants a lease", "etcd/lease-reads" + largeCommits, "raft-lease-rule", swapsLease},
	{"a leader steps down without an election quorum", "raft/kv/swarm" + smallCommits, "raft-step-down-rule",
		swapsCheck},
	{"an election quorum keeps a leader in office", "raft/kv/swarm" + largeCommits, "raft-step-down-rule", swapsCheck},
}
