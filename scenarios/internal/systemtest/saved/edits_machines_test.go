//go:build expensive

package saved_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"schism/scenarios"
	"schism/scenarios/replicated"
	"schism/sim"
)

// This file has the systems whose tests edits_test.go changes.

// project is one revision of a system and of its test.
type project struct {
	// bug is "" or the name of the bug that the servers have.
	bug string
	// retry is the interval at which a server repeats its questions.
	retry time.Duration
	// usesMap makes the bug "unsynced" depend on the order of a map, and needsThree makes larger clusters panic.
	usesMap, needsThree bool

	scenario scenarios.Scenario
	system   scenarios.System
	service  scenarios.ServiceOf[scenarios.KVOp, string]
	// properties lists the IDs under which the test has the property keepsWrites.
	properties []string
}

func cellProject(bug string) *project {
	p := &project{bug: bug, retry: 100 * time.Millisecond, service: scenarios.KV(1)}
	p.service.PerClient = 4
	p.service.Pause = 200 * time.Millisecond
	p.scenario = scenarios.Scenario{Name: "cell/storm", Servers: 3, Clients: 2, Network: scenarios.LAN(),
		Disk: scenarios.SSD(), HealAt: time.Second,
		Plan: scenarios.Scripted("300ms crash all losing 100%\n310ms restart all\n900ms recover")}
	p.system = scenarios.System{Sizes: []int{3}, Startup: time.Second, Cost: 3}
	p.system.Server = func(_ sim.NodeID, servers []sim.NodeID) sim.Machine {
		return &cell{project: p, servers: servers, rounds: map[sim.NodeID]*round{}}
	}
	return p
}

func (p *project) hosted() *scenarios.Scenario {
	y := p.system
	if y.Server != nil { // an App has its own clients
		y.Service = p.service
	}
	s := scenarios.Hosting(p.scenario, y)
	for _, id := range p.properties {
		s = s.WithProperty(id, keepsWrites)
	}
	return s
}

func keepsWrites(r *scenarios.Report) error {
	for _, write := range r.History {
		for _, read := range r.History {
			if write.Output != nil && write.Output != "" && read.Output == "" && write.ReturnSeq < read.CallSeq {
				return errors.New("the cell is empty again")
			}
		}
	}
	return nil
}

// version is a value with the number of its write.
type version struct {
	number int
	value  string
}

func (v version) follows(other version) bool {
	return v.number > other.number || v.number == other.number && v.value > other.value
}

// question is a message between two servers on behalf of a request. Its kind is Read or Write, with Done in a reply.
type question struct {
	kind    string
	client  sim.NodeID
	request uint64
	version version
}

func (q *question) Kind() string   { return q.kind }
func (q *question) String() string { return fmt.Sprint(q.client, q.request, q.version) }

func (q *question) Fold(d sim.Digest) sim.Digest {
	return d.MixString(q.kind).MixString(q.version.value)
}

// round is a request for which a server asks a majority.
type round struct {
	request *scenarios.Request[scenarios.KVOp]
	kind    string
	newest  version
	heard   map[sim.NodeID]bool
	tries   int
}

// cell keeps one value on a majority. These are its bugs:
//   - unsynced acknowledges a write that is not durable.
//   - impatient answers a read from its own copy if no majority replies.
//   - mute ignores clients after a restart.
type cell struct {
	*project
	servers []sim.NodeID
	own     version
	rounds  map[sim.NodeID]*round
	isMute  bool
}

func (c *cell) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch m := ev.Msg.(type) {
	case *scenarios.Request[scenarios.KVOp]:
		if !c.isMute {
			c.rounds[m.Client] = &round{request: m, kind: "Read", heard: map[sim.NodeID]bool{}}
			c.ask(c.rounds[m.Client], out)
		}
	case *question:
		if m.kind == "Read" || m.kind == "Write" {
			c.answer(ev.From, m, out)
		} else {
			c.collect(ev.From, m, out)
		}
	}

	switch ev.Kind {
	case sim.Start:
		c.load(ev)
	case sim.Timeout:
		c.askAgain(c.rounds[sim.Client(int(ev.Timer))], out)
	}
}

func (c *cell) load(ev sim.Event) {
	if c.needsThree && len(c.servers) > 3 {
		panic("too many servers")
	}
	data, err := ev.Disk.ReadFile("cell")
	if err != nil {
		return
	}
	_, _ = fmt.Sscan(string(data), &c.own.number, &c.own.value)
	c.isMute = c.bug == "mute"
	if c.bug == "unsynced" && c.usesMap {
		for _, last := range map[int]version{1: {}, 2: c.own, 3: {}, 4: c.own, 5: {}, 6: c.own, 7: {}, 8: {}} {
			c.own = last
		}
	}
}

func (c *cell) ask(r *round, out *sim.Effects) {
	for _, server := range c.servers {
		out.Send(server, &question{r.kind, r.request.Client, r.request.Number, r.newest})
	}
	out.SetTimer(sim.TimerID(r.request.Client.Number()), c.retry, c.retry)
}

func (c *cell) askAgain(r *round, out *sim.Effects) {
	if r == nil {
		return
	}
	r.tries++
	if c.bug == "impatient" && r.tries == 3 && !r.request.Op.Put {
		out.Send(r.request.Client, r.request.Answer(c.own.value))
		delete(c.rounds, r.request.Client)
		return
	}
	c.ask(r, out)
}

func (c *cell) answer(from sim.NodeID, q *question, out *sim.Effects) {
	if q.kind == "Write" && q.version.follows(c.own) {
		c.own = q.version
		out.Replace("cell", []byte(fmt.Sprint(c.own.number, " ", c.own.value)))
	}
	reply := &question{q.kind + "Done", q.client, q.request, c.own}
	if q.kind == "Read" || c.bug == "unsynced" && !c.usesMap {
		out.Send(from, reply)
		return
	}
	out.Sync(0)
	out.SendSafe(from, reply)
}

func (c *cell) collect(from sim.NodeID, q *question, out *sim.Effects) {
	r := c.rounds[q.client]
	if r == nil || r.request.Number != q.request || q.kind != r.kind+"Done" {
		return
	}
	r.heard[from] = true
	if r.kind == "Read" && q.version.follows(r.newest) {
		r.newest = q.version
	}

	switch {
	case len(r.heard) <= len(c.servers)/2:
	case r.kind == "Write":
		out.Send(q.client, r.request.Answer(r.newest.value))
		delete(c.rounds, q.client)
	default:
		if r.request.Op.Put {
			r.newest = version{r.newest.number + 1, r.request.Op.Value}
		}
		r.kind = "Write"
		clear(r.heard)
		c.ask(r, out)
	}
}

// muteness is a check that finds the bug mute from within.
type muteness struct{}

func (muteness) Observe(v sim.View, step *sim.StepInfo) error {
	if c, isServer := v.Machine(step.Node).(*cell); isServer && c.isMute {
		return sim.Violatef("mute", "%s ignores clients", step.Node)
	}
	return nil
}

func findsMuteness() []sim.Observer { return []sim.Observer{muteness{}} }

// tally is a replicated sum. With a bug, it applies a retry again.
type tally[I any] struct {
	Sum  int
	Last map[int][2]int

	amount func(I) int
	hasBug bool
}

func (m *tally[I]) Apply(r replicated.Request, op I) int {
	if last := m.Last[r.Client]; int(r.Number) <= last[0] && !m.hasBug {
		return last[1]
	}
	m.Sum += m.amount(op)
	m.Last[r.Client] = [2]int{int(r.Number), m.Sum}
	return m.Sum
}

func (m *tally[I]) Snapshot() []byte {
	data, _ := json.Marshal(m)
	return data
}

func (m *tally[I]) Restore(data []byte) {
	clear(m.Last)
	_ = json.Unmarshal(data, m)
}

func tallyOf[I any](p *project, draw func(n int) I, amount func(I) int) replicated.App[I, int] {
	app := replicated.App[I, int]{
		New: func() replicated.Machine[I, int] {
			return &tally[I]{Last: map[int][2]int{}, amount: amount, hasBug: p.bug != ""}
		},
		Op: func(pick func(int) int, _ string) I { return draw(1 + pick(9)) },
	}
	app.Model.Init = func() any { return 0 }
	app.Model.Step = func(sum, in, out any) (bool, any) {
		next := sum.(int) + amount(in.(I))
		return out == next, next
	}
	return app
}

type addition struct{ Amount int }

func additions(p *project) replicated.App[addition, int] {
	return tallyOf(p, func(n int) addition { return addition{n} }, func(op addition) int { return op.Amount })
}

// useApp gives p the system of an App. Its Cost keeps the variants few, since Raft's runs are long.
func useApp[I any](p *project, app replicated.App[I, int]) {
	p.system = app.OnRaft(nil)
	p.system.Cost = 25
}
