package oracle

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"schism/checker"
	"schism/checker/zkspec"
	"schism/sim"
	"schism/zab/zkapi"
)

// ZooKeeperTick is the tick of both sides. With 5 ticks of silence, a leader drops a follower; a session lasts 2 to 100
// ticks.
const ZooKeeperTick = 2 * time.Second

// ZooKeeper returns the tree over ZAB beside a real server, which must have no other clients. Lists must be played one
// at a time, since they share its zxids.
//
// A step is a client from c1 to c3, and an operation or "connect" with a timeout, such as "c1 connect 6000ms". A client
// has a session from its first step on. /R stands for a node that each list has for itself.
func ZooKeeper(real ZooKeeperServer) Service {
	var lists atomic.Int64
	return Service{
		Name: "zookeeper", Draw: drawZooKeeper,
		Simulated: func(l List) (Transcript, error) { return playZooKeeper(SimulatedZooKeeper(), l, 0) },
		Real:      func(l List, _ []Answer) (Transcript, error) { return playZooKeeper(real, l, lists.Add(1)) },
	}
}

// zooKeeperPlay is a list that is being played.
type zooKeeperPlay struct {
	clients [3]zooKeeperClient
	names   zooKeeperNames
	history []sim.Op
}

// playZooKeeper plays a list below the node with the given number.
func playZooKeeper(server ZooKeeperServer, l List, number int64) (t Transcript, err error) {
	p := zooKeeperPlay{names: zooKeeperNames{root: fmt.Sprintf("/list%06d", number)}}
	for i := range p.clients {
		p.clients[i].server = server
		defer p.clients[i].leave()
	}
	for _, step := range slices.Concat(List{"c1 create /R root"}, l) {
		a, err := p.step(strings.ReplaceAll(expand(step), "/R", p.names.root))
		if err != nil {
			return t, fmt.Errorf("%s: %w", step, err)
		}
		t.Answers = append(t.Answers, a)
	}
	t.Answers = t.Answers[1:]
	t.Reports = append(zkspec.Judge(p.history, checker.DefaultBudget), zkspec.JudgeSameTree(p.history))
	return t, nil
}

// step performs a step, and collects the events of all clients.
func (p *zooKeeperPlay) step(step string) (a Answer, err error) {
	name, text, _ := strings.Cut(step, " ")
	id, ok := sim.ParseNodeID(name)
	if !ok || !id.IsClient() || id.Number() > len(p.clients) {
		return a, errors.New("want c1, c2 or c3 before the operation")
	}
	if a.Reply, err = p.act(id, text); err != nil {
		return a, err
	}
	for i := range p.clients {
		events, err := p.clients[i].takeEvents()
		if err != nil {
			return a, err
		}
		if text == zkapi.CloseSession.String() { // ephemeral nodes go in no order
			slices.Sort(events)
		}
		for _, e := range events {
			a.Events = append(a.Events, fmt.Sprintf("c%d: %s", i+1, p.names.short(e)))
		}
	}
	return a, nil
}

// act performs the action of a client, and returns the reply as text.
func (p *zooKeeperPlay) act(id sim.NodeID, text string) (string, error) {
	c := &p.clients[id.Number()-1]
	if rest, ok := strings.CutPrefix(text, "connect "); ok {
		timeout, err := zkapi.ParseMillis(rest)
		if err == nil {
			err = c.connect(timeout)
		}
		return "timeout " + c.granted.Timeout.String(), err
	}
	op, err := zkapi.ParseOp(text)
	if err != nil {
		return "", err
	}
	if op.Watches != nil {
		op.Watches.Relative += p.names.first
	}
	out, err := c.call(&op)
	switch {
	case errors.Is(err, io.EOF):
		return "the connection is closed", nil
	case err != nil:
		return "", err
	case op.Kind == zkapi.AddAuth: // ZooKeeper answers it without a zxid
		return out.Code.String(), nil
	case p.names.first == 0:
		p.names.first = out.Zxid
	}
	p.history = append(p.history, sequential(len(p.history), id, &op, out))
	return brief(p.names.short(p.names.describe(&op, out))), nil
}

// zooKeeperRequests are the rows of [ZooKeeperTable]. Once a leader waits for a quorum, a sync waits, too.
var zooKeeperRequests = []string{
	"exists /", "get /zookeeper/config", "sync /", "reconfig leaving n2,n3", "reconfig leaving n2,n3 from 9:9",
	"create /t 1 persistent-ttl ttl 1000ms", "set / 1",
}

// ZooKeeperTable returns a table of the requests that a member answers with and without a quorum, in a session that it
// has had before. The members have no extended types, and let each client reconfigure.
func ZooKeeperTable(t Trio[ZooKeeperServer]) (table string, err error) {
	table = t.table(zooKeeperRequests, func(server ZooKeeperServer, request string) func() string {
		c := &zooKeeperClient{server: server}
		op, wrong := zkapi.ParseOp(request)
		err = errors.Join(err, wrong, c.connect(longSession))
		return func() string {
			defer c.hangUp()
			switch out, err := c.call(&op); {
			case err != nil:
				return unserved
			case op.Path == zkapi.ConfigPath:
				return fmt.Sprintf("versions %d, %d", out.Stat.Version, out.Stat.Aversion)
			default:
				return out.Code.String()
			}
		}
	})
	return table, err
}
