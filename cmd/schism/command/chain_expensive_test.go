//go:build expensive

package command

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/scenarios"
	"schism/sim"
)

// chainTable returns a key-value store on a fixed chain: puts enter at the head, and the tail answers. The argument
// lists its bugs, separated by commas:
//
//   - retry applies a repeated put again.
//   - counter forgets the sequence number at a restart.
//   - dirty answers a get with a value that is not yet synced.
//   - local answers a get at any server.
func chainTable(bugs string) scenarios.Table {
	newServer := func(id sim.NodeID, servers []sim.NodeID) sim.Machine {
		return &chainServer{bugs: strings.Split(bugs, ","), id: id, chain: servers,
			state:   chainState{Cells: map[string]chainCell{}, Last: map[int]chainTicket{}},
			pending: map[sim.NodeID]*chainRequest{}}
	}
	return scenarios.Usual("chain", scenarios.System{Server: newServer, Service: scenarios.KV(2)})
}

type chainRequest = scenarios.Request[scenarios.KVOp]

type chainCell struct {
	Seq   int
	Value string
}

type chainTicket struct {
	Number uint64
	Seq    int
}

// chainState is the part of a server that is on its disk.
type chainState struct {
	Seq   int
	Cells map[string]chainCell
	Last  map[int]chainTicket // at the head: the latest put of each client
}

type chainServer struct {
	bugs    []string
	id      sim.NodeID
	chain   []sim.NodeID
	state   chainState
	pending map[sim.NodeID]*chainRequest
}

func (s *chainServer) has(bug string) bool { return slices.Contains(s.bugs, bug) }

func (s *chainServer) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch ev.Kind {
	case sim.Start:
		if data, err := ev.Disk.ReadFile("state"); err == nil {
			json.Unmarshal(data, &s.state)
		}
		if s.has("counter") {
			s.state.Seq = 0
		}
	case sim.WriteFailed, sim.SyncFailed:
		out.Exit("the disk fails")
	case sim.Timeout:
		if r := s.pending[sim.Client(int(ev.Timer))]; r != nil {
			s.submit(r, out)
		}
	case sim.Receive:
		switch m := ev.Msg.(type) {
		case *chainRequest:
			s.pending[m.Client] = m
			s.submit(m, out)
		case *chainMessage:
			s.receive(*m, out)
		}
	}
}

// submit hands a put to the head or a get to the tail, and repeats that until the tail has answered.
func (s *chainServer) submit(r *chainRequest, out *sim.Effects) {
	m := &chainMessage{kind: "Get", via: s.id, client: r.Client, number: r.Number, key: r.Op.Key}
	to := s.chain[len(s.chain)-1]
	if r.Op.Put {
		m.kind = "Put"
		m.value = r.Op.Value
		to = s.chain[0]
	} else if s.has("local") {
		to = s.id
	}
	out.Send(to, m)
	out.SetTimer(sim.TimerID(r.Client.Number()), 100*time.Millisecond, 100*time.Millisecond)
}

func (s *chainServer) receive(m chainMessage, out *sim.Effects) {
	switch m.kind {
	case "Put":
		last := s.state.Last[m.client.Number()]
		if m.number < last.Number {
			return
		}
		if m.number > last.Number || s.has("retry") {
			s.state.Seq++
			last = chainTicket{m.number, s.state.Seq}
			s.state.Last[m.client.Number()] = last
		}
		m.kind = "Update"
		m.seq = last.Seq
		fallthrough
	case "Update":
		if m.seq > s.state.Cells[m.key].Seq {
			s.state.Cells[m.key] = chainCell{m.seq, m.value}
		}
		data, _ := json.Marshal(s.state)
		out.Replace("state", data)
		out.Sync(0)
		if next := slices.Index(s.chain, s.id) + 1; next < len(s.chain) {
			out.SendSafe(s.chain[next], &m)
			return
		}
		m.kind = "Done"
		out.SendSafe(m.via, &m)
	case "Get":
		m.kind = "Done"
		m.value = s.state.Cells[m.key].Value
		if s.has("dirty") {
			out.Send(m.via, &m)
		} else {
			out.SendSafe(m.via, &m)
		}
	case "Done":
		if r := s.pending[m.client]; r != nil && r.Number == m.number {
			out.Send(r.Client, r.Answer(m.value))
			delete(s.pending, m.client)
		}
	}
}

type chainMessage struct {
	kind        string
	via, client sim.NodeID
	number      uint64
	key, value  string
	seq         int
}

func (m *chainMessage) Kind() string { return m.kind }
func (m *chainMessage) String() string {
	return fmt.Sprintf("%v#%d via %v %s=%q seq %d", m.client, m.number, m.via, m.key, m.value, m.seq)
}
func (m *chainMessage) Fold(d sim.Digest) sim.Digest { return d.MixString(m.kind + m.String()) }
