package main

import (
	"log"
	"math/rand/v2"
	"sync"
	"time"
)

// Several heartbeats fit into an election timeout, so that one late message starts no election (§5.6).
const (
	heartbeatInterval = 150 * time.Millisecond
	electionTimeout   = 500 * time.Millisecond
)

type role int

const (
	follower role = iota
	candidate
	leader
)

// Raft is one server.
type Raft struct {
	name  string
	peers []*peer

	// mu guards the fields below. It is never held while waiting for another server, because two servers that call
	// each other would block each other.
	mu sync.Mutex
	persistentState

	role role
	// votes counts the votes for this server in its latest election.
	votes int
	// electionDeadline is the time at which this server starts an election, unless it leads.
	electionDeadline time.Time
	// commitIndex is the last entry that is known to be committed. All entries up to it have been applied to values.
	commitIndex int

	// values is the state machine. After a restart, it is rebuilt from the log.
	values map[string]string
	// waiting maps an index of the log to the client's request that waits for it.
	waiting map[int]chan result
}

// newRaft returns a follower with the state that is on the disk.
func newRaft(name string, peers []*peer) *Raft {
	r := &Raft{
		name:            name,
		peers:           peers,
		persistentState: load(),
		values:          map[string]string{},
		waiting:         map[int]chan result{},
	}
	r.resetElectionTimer()
	return r
}

// run drives the timers, and never returns.
func (r *Raft) run() {
	for {
		pause := r.tick()
		time.Sleep(pause)
	}
}

// tick sends heartbeats, or starts an election if one is due. It returns the time until the next tick.
func (r *Raft) tick() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.role == leader {
		r.broadcast()
		return heartbeatInterval
	}
	if time.Until(r.electionDeadline) <= 0 {
		r.startElection()
	}
	// A candidate may win at any moment, and must then be awake for its next heartbeat.
	return min(heartbeatInterval, time.Until(r.electionDeadline))
}

// resetElectionTimer draws a new timeout. It is random, so that servers rarely compete for the same votes (§5.2).
func (r *Raft) resetElectionTimer() {
	r.electionDeadline = time.Now().Add(electionTimeout + rand.N(electionTimeout))
}

// observeTerm is called for every request and reply. A later term makes this server a follower (§5.1).
func (r *Raft) observeTerm(term int) {
	if term <= r.CurrentTerm {
		return
	}
	if r.role == leader {
		log.Print("steps down")
		r.resetElectionTimer()
	}
	r.role = follower
	r.CurrentTerm = term
	r.VotedFor = ""
	r.save()
}

// majority returns the size of a quorum. Any two majorities share a server, so each committed entry is stored on one of
// the voters of every later leader.
func (r *Raft) majority() int {
	servers := len(r.peers) + 1
	return servers/2 + 1
}

func (r *Raft) lastIndex() int {
	return len(r.Log) - 1
}

func (r *Raft) lastTerm() int {
	return r.Log[r.lastIndex()].Term
}
