package tuning

import (
	"time"

	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios/internal/builtin/splitbrain"
)

// These are the names of the settings on which clients or checks depend.
const (
	SmallQueues       = "small-queues"
	FrequentSnapshots = "frequent-snapshots"
	NoPreVote         = "no-pre-vote"
	NoCheckQuorum     = "no-check-quorum"
	Forwarding        = "forwarding"
	UnconfirmedLeases = "unconfirmed-leases"
	LeaseReads        = "lease-reads"
	ElectionTimeout   = "election-timeout"
	UncheckedReads    = "unchecked-reads"
	HalfIsEnough      = "half-is-enough"
)

// SmallUncommitted is the number of entries that a leader with small queues may have uncommitted.
const SmallUncommitted = 4

// HeartbeatsPerTimeout is the least number of heartbeats within an election timeout. With fewer, one late message could
// start an election.
const HeartbeatsPerTimeout = 3

// Raft lists the settings of the etcd-like store.
var Raft = Table[kvserver.Config]{
	limit("small-apply-batch", func(c *kvserver.Config) { c.ApplyBatch = 1 }),
	limit("small-messages", func(c *kvserver.Config) { c.Raft.MaxBatchEntries, c.Raft.MaxBatchBytes = 2, 64 }),
	limit("small-inflight", func(c *kvserver.Config) { c.Raft.MaxInflight, c.Raft.MaxInflightBytes = 3, 100 }),
	limit("small-snapshot-chunks", func(c *kvserver.Config) { c.Raft.SnapshotChunk = 64 }),
	limit("no-trailing-log", func(c *kvserver.Config) { c.Raft.SnapshotTrailing = 0 }),
	limit(FrequentSnapshots, func(c *kvserver.Config) { c.SnapshotEvery = 5 }),
	limit(SmallQueues, func(c *kvserver.Config) {
		c.Raft.MaxUncommitted, c.Raft.MaxUncommittedBytes, c.Raft.MaxReads = SmallUncommitted, 100, 2
	}),
	limit("small-committed-bytes", func(c *kvserver.Config) { c.Raft.MaxCommittedBytes = 50 }),

	{Name: NoPreVote, OneIn: 4, Text: "No pre-vote: servers start an election without asking whether they could win",
		TurnOn: func(c *kvserver.Config) { c.Raft.PreVote = false }},
	{Name: NoCheckQuorum, OneIn: 6, Text: "No check-quorum: a leader that hears from no quorum does not step down",
		TurnOn: func(c *kvserver.Config) { c.Raft.CheckQuorum = false }},
	{Name: Forwarding, OneIn: 3, TurnOn: func(c *kvserver.Config) { c.Raft.ForwardProposals = true }},
	{Name: "lease-checkpoints", OneIn: 3,
		TurnOn: func(c *kvserver.Config) { c.CheckpointEvery = 500 * time.Millisecond }},
	{Name: "small-segments", OneIn: 2, TurnOn: func(c *kvserver.Config) { c.Raft.SegmentBytes = 700 }},
	{Name: UnconfirmedLeases, OneIn: 2, TurnOn: func(c *kvserver.Config) { c.ConfirmLeases = false }},

	{Name: ElectionTimeout, usual: 300 * time.Millisecond, least: 150 * time.Millisecond, most: 10 * time.Second,
		setTimeout: setElectionTimeout},
	{Name: "heartbeat", usual: 100 * time.Millisecond, least: 20 * time.Millisecond, most: time.Second,
		setTimeout: func(c *kvserver.Config, d time.Duration) { c.Raft.Heartbeat = d }},
	{Name: LeaseReads, Text: "Lease reads: a leader answers alone while a quorum has promised to follow it",
		TurnOn: func(c *kvserver.Config) { c.LeaseReads, c.Raft.Lease = true, c.Raft.ElectionMin }},

	{Name: UncheckedReads, Breaks: true, Text: "A server answers reads without asking whether it still leads",
		TurnOn: func(c *kvserver.Config) { ownRules(&c.Rules).Confirms = func(*kvapi.Op) bool { return false } }},
	{Name: "commit-old-terms", Breaks: true, Text: "A leader counts the copies of entries from earlier terms, too",
		TurnOn: func(c *kvserver.Config) {
			c.Raft.MaxBatchEntries = 1 // so that there is a moment between an old entry and a new one
			ownRules(&c.Raft.Rules).CommitAllowed = func(_, _ raft.Term) bool { return true }
		}},
	{Name: HalfIsEnough, Breaks: true, Text: "No quorum rule: half of the servers, rounded down, are enough",
		TurnOn: func(c *kvserver.Config) { splitbrain.WeakenRaft(ownRules(&c.Raft.Rules)) }},
}

// UncheckOnlyLeaders narrows the switch UncheckedReads, which must be on in c, to the servers that believe that they
// lead. The row itself lets every server answer, since a lesson of the teaching page is about that.
func UncheckOnlyLeaders(c *kvserver.Config) {
	ownRules(&c.Rules).Confirms = nil
	ownRules(&c.Raft.Rules).ReadConfirmed = func(_, _ raft.Round) bool { return true }
}

func limit(name string, turnOn func(*kvserver.Config)) Row[kvserver.Config] {
	return Row[kvserver.Config]{Name: name, IsLimit: true, OneIn: 2, TurnOn: turnOn}
}

// setElectionTimeout lets servers campaign after one to two times d, and fits the heartbeat and the lease to that.
func setElectionTimeout(c *kvserver.Config, d time.Duration) {
	c.Raft.ElectionMin = d
	c.Raft.ElectionMax = 2 * d
	c.Raft.Heartbeat = min(c.Raft.Heartbeat, d/HeartbeatsPerTimeout)
	if c.Raft.Lease > 0 {
		c.Raft.Lease = d
	}
}
