package etcdraft

import (
	"math/rand/v2"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"schism/sim"
)

// Config describes a server.
type Config struct {
	ID sim.NodeID
	// Voters is the number of servers that vote at first: those with the lowest numbers.
	Voters int
	// Options are the options of the library. The server sets ID, Storage, Applied and Logger.
	Options raft.Config
	// Tick is the time between two ticks.
	Tick time.Duration
	// SnapshotEvery is the number of entries between two snapshots. Trailing is the number of entries before a snapshot
	// that remain in the log, for slow followers.
	SnapshotEvery, Trailing uint64
	// ReadyLater makes the server ask for a Ready in an event of its own, so that it has the results of several
	// messages. ApplyLater does the same for committed entries.
	ReadyLater, ApplyLater bool
	// Store returns an empty store.
	Store func() Store
	// Envelope, if not nil, returns the message of your own transport that carries l.
	Envelope func(l *Letter) Carrier
	// Random has the random numbers of the server.
	Random *rand.PCG
	// ReportUnreachable makes a leader report followers to the library that do not answer its heartbeats.
	ReportUnreachable bool
	// RequireLeader makes the store of [NewKV] refuse requests while the server is out of touch with a leader, as etcd
	// does for clients that ask for it. The store also refuses to transfer the leadership to a server without a vote.
	// Without RequireLeader, such requests get no answer.
	RequireLeader bool

	// singleVoter allows changes of the membership that leave one voter.
	singleVoter bool
	memory      *memory
}

// Store is the replicated state machine above the library.
type Store interface {
	// Receive handles a message from a client. It calls Server.Propose or Server.Read, or answers.
	Receive(s *Server, from sim.NodeID, m sim.Message, out *sim.Effects)
	// Apply applies data, which was proposed on any server. All servers apply the same data in the same order.
	Apply(s *Server, data []byte, out *sim.Effects)
	// Confirmed answers the read that Server.Read has returned: the store has all writes that ended before that call.
	Confirmed(s *Server, r Read, out *sim.Effects)
	// Retry proposes again what was proposed and not applied for long. The network may have lost it.
	Retry(s *Server, out *sim.Effects)
	// Save returns the whole state, and Restore replaces it by one that Save has returned.
	Save() []byte
	Restore(data []byte)
	// Digest returns a digest of the state: equal states have equal digests.
	Digest() sim.Digest
}

// Server is a server with the library. It is a [sim.Machine].
//
//  1. A message that depends on a write leaves after the write is durable.
//  2. The library learns that a write is done after it is durable.
//  3. The store has the entries up to applied, in order.
type Server struct {
	cfg      *Config
	node     library // nil until the content of the disk is durable
	wrap     func(*raft.RawNode) library
	storage  Log
	store    Store
	journal  Journal
	clock    clock
	contacts contacts

	// asked is the token of the last sync. writes are the writes whose end the library waits for.
	asked  sim.Token
	writes []write
	// durable is the index up to which the log would survive a loss of power.
	durable uint64
	// getting is set while a task will ask for a Ready, applying while one will apply committed.
	getting, applying bool
	committed         []batch

	applied, appliedTerm uint64
	// members is the membership as of applied. changed is set if it has changed since the last snapshot.
	members *pb.ConfState
	changed bool
	soft    raft.SoftState

	// waiting is set if a request may need a retry.
	waiting bool
	// governed is what applied was when the library returned the last Ready. What it has committed in the next one, it
	// has committed with the membership since then.
	governed  uint64
	lastRead  Read
	reads     []read
	snapshots []sent
	// quorums are the reads that this server has confirmed as the leader.
	quorums []Read
}

// sent is a snapshot on its way to the follower to, since the tick at.
type sent struct{ to, at uint64 }

// The tasks and the timer of a server.
const (
	taskReady sim.TaskID = iota
	taskApply

	timerTick sim.TimerID = 0
)

// NewServer returns a server that waits for its Start.
func NewServer(c Config) *Server {
	if c.memory == nil {
		c.memory = new(memory)
	}
	return &Server{cfg: &c, wrap: func(n *raft.RawNode) library { return n }}
}

// Step implements [sim.Machine].
func (s *Server) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	s.journal.Out = out
	Lend(s.cfg.Random, func() { s.step(now, &ev, out) })
	s.journal.Out = nil
}

func (s *Server) step(now sim.Time, ev *sim.Event, out *sim.Effects) {
	switch {
	case ev.Kind == sim.WriteFailed || ev.Kind == sim.SyncFailed:
		out.Exit("the disk fails")
		return
	case ev.Kind == sim.Start:
		s.start(ev.Disk, out)
		return
	case s.node == nil && ev.Kind == sim.Synced:
		s.join(now)
	case s.node == nil:
		return
	}
	s.contacts.now = now
	s.compact(out)
	s.tick(now, out)
	switch ev.Kind {
	case sim.Synced:
		s.synced(ev.Token, out)
	case sim.TaskRun:
		if ev.Task == taskReady {
			s.getting = false
			s.get(out)
		} else {
			s.applying = false
			s.apply(out)
		}
	case sim.Receive:
		switch m := ev.Msg.(type) {
		case *Letter:
			s.contacts.heard(ev.From)
			s.receive(m)
		case Carrier:
			s.contacts.heard(ev.From)
			s.receive(m.Letter())
		case snapshotNow:
			s.changed = true
		default:
			s.store.Receive(s, ev.From, m, out)
		}
	}
	s.ready(out)
	s.clock.set(s, now, out)
}

// receive hands the message of another server to the library.
func (s *Server) receive(l *Letter) {
	s.clock.heard(s, l)
	_ = s.node.Step(l.Open()) // an error means that the message had no effect
}

// start reads the disk. The server takes part once the content is durable: after a crash of the process alone, a later
// loss of power could still take back what it has read.
func (s *Server) start(disk *sim.Disk, out *sim.Effects) {
	if err := s.storage.Open(disk, s.cfg.Voters, out); err != nil {
		out.Exit(err.Error())
		return
	}
	s.store = s.cfg.Store()
	if saved := &s.storage.saved; saved.index > 0 {
		s.store.Restore(saved.data)
		s.applied, s.appliedTerm = saved.index, saved.term
	}
	s.members = s.storage.saved.members
	out.Sync(s.asked)
}

// join makes the server take part.
func (s *Server) join(now sim.Time) {
	c := s.cfg.Options
	c.ID, c.Storage, c.Applied, c.Logger = uint64(s.cfg.ID.Number()), &s.storage, s.applied, &s.journal
	node, err := raft.NewRawNode(&c)
	if err != nil {
		panic("etcdraft: the options are not valid: " + err.Error())
	}
	s.node = s.wrap(node)
	s.durable = s.storage.last()
	s.clock.counter, _ = s.node.(tickCounter)
	s.clock.last = now.Add(-time.Duration(s.cfg.Random.Uint64() % uint64(s.cfg.Tick)))
	s.lastRead = Read(s.cfg.Random.Uint64()) // the numbers of reads differ from those before a crash
}

// retryEvery is the number of ticks after which requests without an effect are repeated.
const retryEvery = 45

// tick gives the library the ticks since the last event.
func (s *Server) tick(now sim.Time, out *sim.Effects) {
	for left := s.clock.count(s, s.clock.due(s, now)); left > 0; left-- {
		if s.clock.tick(s, left == 1); s.waiting && s.clock.ticks%retryEvery == 0 {
			s.waiting = false
			s.leave()
			s.store.Retry(s, out)
			s.retryReads()
		}
	}
	for len(s.snapshots) > 0 && s.clock.ticks-s.snapshots[0].at > uint64(s.cfg.Options.ElectionTick) {
		s.node.ReportSnapshot(s.snapshots[0].to, raft.SnapshotFailure) // without an effect if it has arrived
		s.snapshots = s.snapshots[1:]
	}
}

// Propose asks the library to replicate data. It returns false if the data surely will not be applied.
func (s *Server) Propose(data []byte) bool {
	s.waiting = true
	return s.node.Propose(data) == nil
}

// turn notes the role of the server.
func (s *Server) turn(now raft.SoftState, out *sim.Effects) {
	if now.RaftState == raft.StateLeader && s.soft.RaftState != raft.StateLeader {
		out.Mark("leader-elected")
	}
	if now.RaftState != s.soft.RaftState {
		s.clock.beat, s.clock.single = 0, false
	}
	s.soft = now
	if k, ok := s.store.(*kv); ok && s.cfg.RequireLeader {
		k.answerMoves(s, out)
	}
}

// Leader returns the server that leads, as far as this one knows; 0 if there is none.
func (s *Server) Leader() sim.NodeID {
	if s.soft.Lead == raft.None {
		return 0
	}
	return sim.Server(int(s.soft.Lead))
}

// Hosted returns s. Machines that wrap a server have the same method.
func (s *Server) Hosted() *Server { return s }

// ID returns the name of the server.
func (s *Server) ID() sim.NodeID { return s.cfg.ID }

// Applied returns the index and the term of the last entry that the store has.
func (s *Server) Applied() (index, term uint64) { return s.applied, s.appliedTerm }
