package main

import "github.com/hashicorp/raft"

// readModes maps the values of -reads to the step that precedes a query on the leader.
var readModes = map[string]func(*server) error{
	"barrier": (*server).barrier,
	"verify":  (*server).verify,
	// This is the common mistake. The leader may have been deposed, or may not have applied all committed entries yet.
	"memory": func(*server) error { return nil },
}

// barrier commits an entry, and waits until it is applied.
func (s *server) barrier() error { return s.raft.Barrier(enqueueTimeout).Error() }

// verify confirms the leadership with a round of heartbeats. That alone is not enough: a new leader must first apply
// the entries of earlier terms.
func (s *server) verify() error {
	term := s.raft.CurrentTerm()
	if s.caughtUp.Load() != term {
		if err := s.barrier(); err != nil {
			return err
		}
		s.caughtUp.Store(term)
	}
	if err := s.raft.VerifyLeader().Error(); err != nil {
		return err
	}
	if s.raft.CurrentTerm() != term {
		return raft.ErrNotLeader
	}
	return nil
}
