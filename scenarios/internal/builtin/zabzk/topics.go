package zabzk

import (
	"schism/sim"
	"schism/zab"
)

// changes finds the topics of the servers' steps. It compares the state that the checks read with its own copy, so a
// faulty server cannot hide a change.
type changes struct {
	servers []serverState // by server number - 1
}

// serverState is the state of a server after its last step.
type serverState struct {
	peer                           *zab.Peer
	state                          zab.ServerState
	phase                          zab.Phase
	epoch                          zab.Epoch
	base, last, committed, applied zab.Index
}

// topics implements [sim.Config].Topics.
func (c *changes) topics(st *sim.StepInfo) sim.Topics {
	if st.Event.Kind == sim.Start {
		c.start(st)
	}
	was := &c.servers[st.Node.Number()-1]
	p := was.peer
	if p == nil {
		return sim.AllTopics
	}
	t := traffic(st)
	if was.state != p.State() || was.phase != p.Phase() || was.epoch != p.CurrentEpoch() {
		was.state, was.phase, was.epoch = p.State(), p.Phase(), p.CurrentEpoch()
		t |= sim.TopicRole
	}
	if base, last := p.History().Base().Index, p.History().LastIndex(); was.base != base || was.last != last {
		was.base, was.last, t = base, last, t|sim.TopicLog
	}
	if was.committed != p.CommittedIndex() {
		was.committed, t = p.CommittedIndex(), t|sim.TopicCommit
	}
	if was.applied != p.AppliedIndex() {
		was.applied, t = p.AppliedIndex(), t|sim.TopicApply
	}
	return t
}

// start begins an incarnation of a server.
func (c *changes) start(st *sim.StepInfo) {
	for len(c.servers) < st.Node.Number() {
		c.servers = append(c.servers, serverState{})
	}
	c.servers[st.Node.Number()-1] = serverState{peer: peerOf(st.Machine)}
}

// traffic returns the topics of the messages of a step. A ping is a heartbeat if its receiver does nothing, or only
// restarts a timer and answers.
func traffic(st *sim.StepInfo) sim.Topics {
	if _, ping := st.Event.Msg.(*zab.Ping); ping {
		switch f := st.Effects; {
		case len(f) == 0:
			return 0
		case len(f) == 2 && f[0].Kind == sim.EffectSetTimer && f[1].Msg != nil:
			return topicsOf(f[1].Msg)
		}
		return sim.TopicMessage
	}
	t := topicsOf(st.Event.Msg)
	for i := range st.Effects {
		t |= topicsOf(st.Effects[i].Msg)
	}
	return t
}

func topicsOf(m sim.Message) sim.Topics {
	switch m := m.(type) {
	case nil:
		return 0
	case *zab.Ping:
		if m.Body == nil {
			return 0
		}
	case *zab.Propose, *zab.Ack, *zab.Commit:
		return sim.TopicReplication
	}
	return sim.TopicMessage
}
