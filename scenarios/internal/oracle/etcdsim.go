package oracle

import (
	"io"
	"time"

	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/sim"
)

// SimulatedEtcd returns a new single server of schism's store, with the election timeout of etcd.
func SimulatedEtcd() EtcdMember { return &simulatedEtcd{puppet: etcdWorld(1, time.Second), server: 1} }

// SimulatedEtcdTrio returns three such servers.
func SimulatedEtcdTrio() Trio[EtcdMember] {
	p := etcdWorld(3, EtcdTrioElection)
	return trio(p, func(n sim.NodeID) EtcdMember { return &simulatedEtcd{puppet: p, server: n} })
}

// etcdWorld returns the client of servers that have the given election timeout, and forward requests.
func etcdWorld(servers int, election time.Duration) *puppet {
	return newPuppet(servers, func(id sim.NodeID, all []sim.NodeID) sim.Machine {
		c := kvserver.DefaultConfig(id, all)
		c.Raft.ElectionMin, c.Raft.ElectionMax, c.Raft.ForwardProposals = election, 2*election, true
		c.Raft.Servers = []sim.NodeID{1, 2, 3} // those that can be added
		c.ProgressEvery, c.Options.QuotaBytes = 10*time.Minute, EtcdQuota
		return kvserver.NewServer(c)
	})
}

// simulatedEtcd is an [EtcdMember].
type simulatedEtcd struct {
	*puppet
	server sim.NodeID
	stream sim.ChanID
}

func (m *simulatedEtcd) Call(op *kvapi.Op) (kvapi.Output, error) {
	request := &kvapi.Request{Seq: kvapi.Seq(m.world.View().Seq()), Op: *op}
	m.do(func(out *sim.Effects) { out.Send(m.server, request) })
	ev, err := m.await(patience, func(ev sim.Event) bool {
		r, ok := ev.Msg.(*kvapi.Response)
		return ok && r.Seq == request.Seq
	})
	if err != nil {
		return kvapi.Output{}, err
	}
	return ev.Msg.(*kvapi.Response).Out, nil
}

func (m *simulatedEtcd) Send(op *kvapi.Op) (err error) {
	if m.stream == 0 {
		if m.stream, err = m.dial(m.server); err != nil {
			return err
		}
	}
	m.do(func(out *sim.Effects) { out.SendOn(m.stream, &kvapi.Request{Op: *op}) })
	m.sleep(2 * pollEvery)
	return nil
}

func (m *simulatedEtcd) Receive(wait time.Duration) (*kvapi.WatchResponse, error) {
	ev, err := m.await(max(wait, pollEvery), func(ev sim.Event) bool { return ev.Chan != 0 && ev.Chan == m.stream })
	r, _ := ev.Msg.(*kvapi.WatchResponse)
	if ev.Kind == sim.Closed {
		err = io.EOF
	}
	return r, err
}

func (m *simulatedEtcd) Close() {}
