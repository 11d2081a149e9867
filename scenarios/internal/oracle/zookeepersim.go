package oracle

import (
	"io"

	"schism/sim"
	"schism/zab/zkserver"
)

// SimulatedZooKeeper returns a new single server of schism's tree, with extended types.
func SimulatedZooKeeper() ZooKeeperServer { return zooKeeperWorld(1).zooKeeper(1) }

// SimulatedZooKeeperTrio returns three servers without extended types.
func SimulatedZooKeeperTrio() Trio[ZooKeeperServer] {
	p := zooKeeperWorld(3)
	return trio(p, p.zooKeeper)
}

// zooKeeperWorld returns the client of servers that never delete a container.
func zooKeeperWorld(servers int) *puppet {
	return newPuppet(servers, func(id sim.NodeID, all []sim.NodeID) sim.Machine {
		c := zkserver.DefaultConfig(id, all)
		c.Zab.Tick, c.MaxTicks, c.ContainerEvery, c.ExtendedTypes = ZooKeeperTick, 100, 0, servers == 1
		return zkserver.NewServer(c)
	})
}

// zooKeeper returns the server n of p's world.
func (p *puppet) zooKeeper(n sim.NodeID) ZooKeeperServer {
	return func() (ZooKeeperLink, error) {
		channel, err := p.dial(n)
		return simulatedLink{p, channel}, err
	}
}

// simulatedLink is a [ZooKeeperLink].
type simulatedLink struct {
	*puppet
	channel sim.ChanID
}

func (l simulatedLink) Send(m sim.Message) { l.do(func(out *sim.Effects) { out.SendOn(l.channel, m) }) }

func (l simulatedLink) Close() { l.do(func(out *sim.Effects) { out.Close(l.channel) }) }

func (l simulatedLink) Receive() (sim.Message, error) {
	ev, err := l.await(patience, func(ev sim.Event) bool { return ev.Chan == l.channel })
	if ev.Kind == sim.Closed {
		err = io.EOF
	}
	return ev.Msg, err
}
