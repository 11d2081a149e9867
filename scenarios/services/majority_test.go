package services_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios"
	"schism/sim"
)

// version is a value that was written. The higher number is newer; of two equal numbers, the greater value is.
type version struct {
	Number int
	Value  string
}

func (v version) newer(than version) bool {
	return v.Number > than.Number || v.Number == than.Number && v.Value > than.Value
}

type (
	request = scenarios.Request[model.Request]
	// message asks a server for its version or to store one, or answers that.
	message struct {
		Name    string
		Client  sim.NodeID
		Number  uint64
		Version version
	}
	// task is an operation of a client. A majority reports its versions, then a majority stores the newest one.
	task struct {
		request  *request
		storing  bool
		newest   version
		answered map[sim.NodeID]bool
	}
)

func (m *message) Kind() string                 { return m.Name }
func (m *message) String() string               { return fmt.Sprint(*m) }
func (m *message) Fold(d sim.Digest) sim.Digest { return d.MixString(fmt.Sprint(*m)) }

// majority is a server of a register without a leader: a correct one, unless it is careless and answers a client as
// soon as one server has stored the version.
type majority struct {
	servers  []sim.NodeID
	careless bool
	stored   version
	tasks    map[sim.NodeID]*task
}

// Step implements sim.Machine.
func (s *majority) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch ev.Kind {
	case sim.Start:
		if data, err := ev.Disk.ReadFile("stored"); err == nil {
			json.Unmarshal(data, &s.stored)
		}
	case sim.WriteFailed, sim.SyncFailed:
		out.Exit("the disk fails")
	case sim.Timeout:
		if t := s.tasks[sim.Client(int(ev.Timer))]; t != nil {
			s.ask(t, out)
		}
	case sim.Receive:
		switch m := ev.Msg.(type) {
		case *request:
			t := &task{request: m, answered: map[sim.NodeID]bool{}}
			s.tasks[m.Client] = t
			s.ask(t, out)
		case *message:
			s.receive(ev.From, m, out)
		}
	}
}

// ask sends the question of t to all servers, and again after 100 ms.
func (s *majority) ask(t *task, out *sim.Effects) {
	m := &message{"Find", t.request.Client, t.request.Number, t.newest}
	if t.storing {
		m.Name = "Store"
	}
	for _, n := range s.servers {
		out.Send(n, m)
	}
	out.SetTimer(sim.TimerID(m.Client.Number()), 100*time.Millisecond, 100*time.Millisecond)
}

func (s *majority) receive(from sim.NodeID, m *message, out *sim.Effects) {
	switch m.Name {
	case "Find":
		out.Send(from, &message{"Found", m.Client, m.Number, s.stored})
		return
	case "Store":
		if m.Version.newer(s.stored) {
			s.stored = m.Version
			data, _ := json.Marshal(s.stored)
			out.Replace("stored", data)
			out.Sync(0)
		}
		out.SendSafe(from, &message{"Stored", m.Client, m.Number, m.Version})
		return
	}
	t := s.tasks[m.Client]
	if t == nil || t.request.Number != m.Number || t.storing != (m.Name == "Stored") {
		return
	}
	t.answered[from] = true
	if m.Version.newer(t.newest) {
		t.newest = m.Version
	}
	switch {
	case len(t.answered) <= len(s.servers)/2 && !(s.careless && t.storing):
	case t.storing:
		reply := model.Reply{}
		if t.request.Op.Do == "read" {
			reply.Value = t.newest.Value
		}
		out.Send(t.request.Client, t.request.Answer(reply))
		delete(s.tasks, t.request.Client)
	default:
		if t.request.Op.Do == "write" {
			t.newest = version{t.newest.Number + 1, t.request.Op.Value}
		}
		t.storing, t.answered = true, map[sim.NodeID]bool{}
		s.ask(t, out)
	}
}

// swarm returns the register with 5 clients of 50 operations each, which give up after a second, under random faults.
func swarm(t *testing.T, careless bool) *scenarios.Scenario {
	t.Helper()
	for _, s := range scenarios.Usual("majority", scenarios.System{
		Server: func(_ sim.NodeID, servers []sim.NodeID) sim.Machine {
			return &majority{servers: servers, careless: careless, tasks: map[sim.NodeID]*task{}}
		},
		Service: scenarios.ServiceOf[model.Request, model.Reply]{
			Op: func(pick func(n int) int, unique string) model.Request {
				return [...]model.Request{{Do: "read"}, {Do: "write", Value: unique}}[pick(2)]
			},
			Parse:     model.ParseRequest,
			Judge:     scenarios.Linearizable(model.Register()),
			PerClient: 50, GiveUp: time.Second,
		},
	}) {
		if strings.HasSuffix(s.Name, "/swarm") {
			s.Clients = 5
			return s
		}
	}
	t.Fatal("there is no swarm")
	return nil
}

// TestMajorityRegisterAlwaysHasAVerdict: replies without positions, and clients that give up, leave no run unjudged.
func TestMajorityRegisterAlwaysHasAVerdict(t *testing.T) {
	seeds := 20
	if n, err := strconv.Atoi(os.Getenv("SEEDS")); err == nil {
		seeds = n
	}
	s, unknown := swarm(t, false), 0
	for seed := range uint64(seeds) {
		r := s.Run(seed+1, scenarios.Options{})
		if r.Verdict != checker.Valid {
			t.Errorf("seed %d: %s: %s", seed+1, r.Verdict, r.Violations)
		}
		for i := range r.History {
			if r.History[i].Outcome == sim.Unknown {
				unknown++
			}
		}
	}
	if unknown == 0 {
		t.Error("no operation had an unknown outcome")
	}
}

func TestCarelessRegisterIsFound(t *testing.T) {
	s := swarm(t, true)
	for seed := range uint64(20) {
		if r := s.Run(seed+1, scenarios.Options{}); r.Verdict == checker.Invalid && r.ID() == checker.Linearizability {
			return
		}
	}
	t.Error("20 runs have not shown that one store is not enough")
}
