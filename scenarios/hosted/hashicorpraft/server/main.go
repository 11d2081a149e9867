// Command server replicates a state machine with hashicorp/raft, its TCP transport, raft-boltdb and file snapshots. It
// is an ordinary program, and does not import schism.
package main

import (
	"flag"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

const raftPort, httpPort = ":7000", ":8080"

// fsm is the application. Its results are sent to the client as JSON.
type fsm interface {
	raft.FSM
	// IsQuery reports whether op changes nothing. Such an operation bypasses the log and goes to Query, which runs
	// concurrently with Apply.
	IsQuery(op string) bool
	Query(op string) any
	// Checksum returns a hash of the whole state. Equal states must have equal hashes, whatever the order of a map is.
	Checksum() uint32
}

func main() {
	c := raft.DefaultConfig()
	name := flag.String("name", "", "the host name of this server")
	servers := flag.String("servers", "", "the host names of the first voters, separated by commas")
	reads := flag.String("reads", "barrier", "how the leader prepares a read: barrier, verify, or memory (a bug)")
	flag.DurationVar(&c.ElectionTimeout, "timeout", c.ElectionTimeout, "the heartbeat and election timeout")
	flag.Uint64Var(&c.SnapshotThreshold, "snapshot-threshold", c.SnapshotThreshold, "the entries between snapshots")
	flag.Uint64Var(&c.TrailingLogs, "trailing-logs", c.TrailingLogs, "the entries to keep after a snapshot")
	flag.IntVar(&c.MaxAppendEntries, "max-append-entries", c.MaxAppendEntries, "the entries in one message")
	flag.BoolVar(&c.PreVoteDisabled, "no-pre-vote", false, "campaign without a pre-vote")
	flag.Parse()
	c.LocalID, c.LogLevel, c.ShutdownOnRemove = raft.ServerID(*name), "info", false
	c.HeartbeatTimeout, c.LeaderLeaseTimeout = c.ElectionTimeout, c.ElectionTimeout/2
	c.SnapshotInterval = c.ElectionTimeout
	c.CommitTimeout = c.ElectionTimeout / 2 // at the default of 50 ms, idle followers would cause most events of a run

	s := &server{id: c.LocalID, fsm: newFSM(), prepareRead: readModes[*reads]}
	if s.prepareRead == nil {
		log.Fatalf("-reads: want barrier, verify or memory, not %q", *reads)
	}
	s.logged = &logged{fsm: s.fsm}
	var err error
	if s.raft, err = start(c, s.logged, strings.Split(*servers, ",")); err != nil {
		log.Fatal(err)
	}
	log.Fatal(http.ListenAndServe(*name+httpPort, s))
}

// start opens the stores and the transport, and founds the cluster if the stores are empty.
func start(c *raft.Config, f *logged, voters []string) (*raft.Raft, error) {
	const retainedSnapshots, pooledConnections, ioTimeout = 2, 3, 2 * time.Second
	snapshots, err := raft.NewFileSnapshotStore("data", retainedSnapshots, os.Stderr)
	if err != nil {
		return nil, err
	}
	transport, err := raft.NewTCPTransport(string(address(c.LocalID)), nil, pooledConnections, ioTimeout, os.Stderr)
	if err != nil {
		return nil, err
	}
	var first raft.Configuration
	for _, name := range voters {
		first.Servers = append(first.Servers, raft.Server{ID: raft.ServerID(name),
			Address: address(raft.ServerID(name))})
	}
	db, err := openLog("data/raft.db", func(db logStore) error {
		return raft.BootstrapCluster(c, db, db, snapshots, transport, first)
	})
	if err != nil {
		return nil, err
	}
	f.log = db
	r, err := raft.NewRaft(c, f, db, db, snapshots, transport)
	f.raft.Store(r)
	return r, err
}

func address(id raft.ServerID) raft.ServerAddress { return raft.ServerAddress(id + raftPort) }
