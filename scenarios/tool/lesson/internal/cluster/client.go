package cluster

import (
	"cmp"
	"slices"
	"time"

	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/sim"
	"schism/sim/recipe"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// The timers of Client and dialer, above those of the clients that they wrap.
const (
	timerStart sim.TimerID = sim.MaxTimers - 1 - iota
	timerDial
	timerConnect
)

// Client plays lines of work through the client of a store. It cannot be cloned.
type Client struct {
	// ZooKeeper is the wrapped client in ZAB, nil in Raft.
	ZooKeeper *zkserver.Client
	// Begun counts the lines that were begun or skipped. The last one is open, or is waiting for its time.
	Begun int

	cluster *Cluster
	id      sim.NodeID
	inner   sim.Machine
	lines   []Line
	// etcd is the wrapped client in Raft, nil in ZAB.
	etcd *kvserver.Client
	// choices holds the lines "connect" whose time has not come, and chosen is the server of the last other one, or 0.
	choices []Line
	chosen  sim.NodeID
	// start delays the start of the wrapped client.
	start time.Duration
	now   sim.Time
	// requests holds the remaining requests of the current line.
	requests []string
	// token is the zxid with which the client last got the lock.
	token recipe.Token
}

// Client returns the machine of a client. ZAB's hidden client is the storage that the lock protects in a classroom run.
// In other runs it creates the znodes that the others set.
func (c *Cluster) Client(id sim.NodeID, servers []sim.NodeID, lines []Line) sim.Machine {
	if id.Number() > len(c.Work) {
		if c.Classroom {
			return recipe.NewResource(true)
		}
		for _, key := range []string{"x", "y", "z"} {
			l, _ := ParseLine("create " + key + " 0")
			lines = append(lines, l)
		}
	}
	m := &Client{cluster: c, id: id, lines: lines}
	m.choices = slices.DeleteFunc(slices.Clone(lines), func(l Line) bool { return !slices.Contains(servers, l.Server) })
	slices.SortStableFunc(m.choices, func(a, b Line) int { return cmp.Compare(a.At, b.At) })
	giveUp := 6 * time.Second
	if c.Classroom {
		giveUp, m.start = 2*time.Second, startOf(id, lines)
	}
	if c.ZAB {
		config := zkserver.DefaultClientConfig(id, servers, nil)
		config.Recipe, config.Timeout = script[zkapi.Op, zkapi.Output]{m, zkapi.ParseOp}, giveUp
		if c.Classroom {
			config.ConnectTimeout, config.BackoffMax = 150*time.Millisecond, config.Backoff
		}
		m.ZooKeeper = zkserver.NewClient(config)
		m.inner = m.ZooKeeper
		return m
	}
	config := kvserver.DefaultClientConfig(id, servers, nil)
	config.Recipe, config.Timeout = script[kvapi.Op, kvapi.Output]{m, kvapi.ParseOp}, giveUp
	config.Sessions = !c.Classroom
	m.etcd = kvserver.NewClient(config)
	m.inner = m.etcd
	if c.Classroom {
		m.inner = &dialer{inner: m.inner, token: firstToken}
	}
	return m
}

// startOf returns the time at which a client of a classroom run starts. c1 and c2 start after the first election, so
// that they connect to n1 and n2. The others start with their first line, and have no session before it.
func startOf(id sim.NodeID, lines []Line) time.Duration {
	switch {
	case id.Number() <= 2:
		return 600 * time.Millisecond
	case len(lines) == 0:
		return time.Hour
	}
	return lines[0].At.Sub(0)
}

// Step implements [sim.Machine].
func (c *Client) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	switch c.now = now; {
	case ev.Kind == sim.Start && c.start > 0:
		out.SetTimer(timerStart, c.start, c.start)
	case ev.Kind == sim.Start, ev.Kind == sim.Timeout && ev.Timer == timerStart:
		c.inner.Step(now, sim.Event{Kind: sim.Start, Wall: ev.Wall}, out)
		c.connect(out)
	case ev.Kind == sim.Timeout && ev.Timer == timerConnect:
		c.connect(out)
	default:
		c.inner.Step(now, ev, out)
	}
}

// connect follows the lines "connect" whose time has come, and waits for the next one. A session of ZooKeeper moves at
// once, and not with the next request: a server that has since been cut off from its leader could not accept it.
func (c *Client) connect(out *sim.Effects) {
	for len(c.choices) > 0 && c.choices[0].At <= c.now {
		c.chosen = c.choices[0].Server
		c.choices = c.choices[1:]
		if c.etcd != nil {
			c.etcd.Prefer(c.chosen)
		} else {
			c.ZooKeeper.Prefer(c.chosen, out)
		}
	}

	if len(c.choices) > 0 {
		wait := c.choices[0].At.Sub(c.now)
		out.SetTimer(timerConnect, wait, wait)
	}
}

// Line returns the line that the client has begun last.
func (c *Client) Line() Line { return c.lines[c.Begun-1] }

// Done reports whether all lines have ended.
func (c *Client) Done() bool { return c.Begun > len(c.lines) || len(c.lines) == 0 }

// next returns the next request and the pause before it, or "" at the end. last is the output of the request before.
func (c *Client) next(last any, answered bool) (request string, pause time.Duration) {
	if c.etcd != nil && c.chosen != 0 { // the client would stay with the leader to which it was redirected
		c.etcd.Prefer(c.chosen)
	}
	if out, ok := last.(*zkapi.Output); c.Begun > 0 {
		switch verb, classroom := c.lines[c.Begun-1].Verb, c.cluster.Classroom; {
		case classroom && !answered:
			c.requests = nil
		case ok && verb == Put && (!classroom || out.Code != zkapi.NoNode): // only a missing znode is created
			c.requests = nil
		case ok && verb == Lock && answered && out.Code == zkapi.OK:
			c.token = recipe.Token(out.Zxid)
		}
	}
	for len(c.requests) == 0 {
		if c.Begun++; c.Done() {
			return "", 0
		}
		l := c.lines[c.Begun-1]
		c.requests, pause = l.Requests(c.cluster.ZAB, c.id, c.Begun-1), max(l.Pause, l.At.Sub(c.now))
	}
	request, c.requests = c.requests[0], c.requests[1:]
	return request, pause
}

// script is the recipe of a Client for one store.
type script[Op, Out any] struct {
	client *Client
	parse  func(string) (Op, error)
}

// Next implements [recipe.Recipe].
func (s script[Op, Out]) Next(last recipe.Ended[Out]) (m recipe.Move[Op], more bool) {
	c := s.client
	request, pause := c.next(last.Out, last.Out != nil)
	switch m.Think = pause; Verb(request) {
	case "":
		return m, false
	case Store:
		m.Write, m.Resource = &recipe.Write{Number: uint64(c.Begun), Token: c.token}, sim.Client(c.cluster.Clients())
		return m, true
	}
	var err error
	if m.Op, err = s.parse(request); err != nil {
		panic("cluster: invalid request: " + err.Error())
	}
	return m, true
}

// Clone implements [recipe.Recipe]. The state is in the client.
func (s script[Op, Out]) Clone() recipe.Recipe[Op, Out] { return s }
