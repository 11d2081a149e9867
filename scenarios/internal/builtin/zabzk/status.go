package zabzk

import (
	"schism/checker"
	"schism/sim"
	"schism/zab"
)

// This file shows the variables of a server to tests in steps. No check may decide by them, since they are the
// server's own view.

// Role implements [checker.Inspectable].
func (l Log) Role() string { return l.Peer.State().String() }

// Status implements [checker.Inspectable].
func (l Log) Status() checker.Status {
	p := l.Peer
	s := checker.Status{Phase: p.Phase().String(), Vote: p.Vote(), Leader: p.Leader(),
		Durable: checker.Position(p.DurableIndex())}
	if p.State() != zab.Leading {
		return s
	}

	s.Followers = map[sim.NodeID]checker.Progress{}
	for _, id := range p.Servers {
		if acked, stage := p.Learner(id); stage != "" {
			s.Followers[id] = checker.Progress{Match: checker.Position(acked), State: stage}
		}
	}
	return s
}

// Role implements [checker.Inspectable].
func (r zabReplica) Role() string { return Log{r.Zab()}.Role() }

// Status implements [checker.Inspectable].
func (r zabReplica) Status() checker.Status { return Log{r.Zab()}.Status() }
