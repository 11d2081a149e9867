// Package gossip is an example of an eventually consistent system under test: a grow-only set. Any server accepts an
// element, even during a partition, and servers send their whole set to each other in turn.
//
// The package uses only the public API of schism, so it can be copied as a starting point.
package gossip

import (
	"errors"
	"slices"
	"strings"
	"time"

	"schism/scenarios"
	"schism/sim"
)

// Table holds the set under the default faults.
var Table scenarios.Table = scenarios.Usual("gossip", system())

// system describes the set to the harness.
func system() scenarios.System {
	clients := scenarios.Set()
	clients.Repeats = true // an add is idempotent
	return scenarios.System{
		Server:  newServer,
		Service: clients,
		Eventual: scenarios.Eventual{
			State:          func(m sim.Machine) []string { return m.(interface{ state() []string }).state() },
			ReadYourWrites: scenarios.SameServer,
			MonotonicReads: scenarios.SameServer,
		},
	}
}

const (
	file = "set"
	// interval is the shortest time between two rounds of gossip.
	interval = 200 * time.Millisecond
)

type request = scenarios.Request[scenarios.SetOp]

type server struct {
	servers []sim.NodeID
	round   int
	// elements is sorted. It is replaced and never changed, since messages share it.
	elements []string
}

func newServer(id sim.NodeID, servers []sim.NodeID) sim.Machine {
	return &server{servers: servers, round: id.Number()}
}

func (s *server) state() []string { return s.elements }

// Step implements [sim.Machine].
func (s *server) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch ev.Kind {
	case sim.Start:
		data, err := ev.Disk.ReadFile(file)
		if err != nil && !errors.Is(err, sim.ErrNotExist) {
			out.Exit(err.Error())
			return
		}
		s.merge(strings.Fields(string(data)), out) // written again, since the last sync may not have succeeded
		out.SetTimer(0, interval, 2*interval)
	case sim.WriteFailed, sim.SyncFailed:
		out.Exit("the disk fails")
	case sim.Timeout:
		out.Send(s.servers[s.round%len(s.servers)], &message{s.elements})
		s.round++
		out.SetTimer(0, interval, 2*interval)
	case sim.Receive:
		switch m := ev.Msg.(type) {
		case *message:
			s.merge(m.elements, out)
		case *request:
			s.serve(m, out)
		}
	}
}

// serve answers a client. Reads wait for the disk too: otherwise a crash could take back an element that was read.
func (s *server) serve(r *request, out *sim.Effects) {
	if !r.Op.Add {
		out.SendSafe(r.Client, r.Answer(s.elements))
		return
	}
	s.merge([]string{r.Op.Element}, out)
	out.SendSafe(r.Client, r.Answer(nil))
}

// merge adds elements to the set, and stores the set if it has grown.
func (s *server) merge(elements []string, out *sim.Effects) {
	union := slices.Clip(s.elements)
	for _, element := range elements {
		if i, found := slices.BinarySearch(union, element); !found {
			union = slices.Insert(union, i, element)
		}
	}
	if len(union) > len(s.elements) {
		s.elements = union
		out.Replace(file, []byte(strings.Join(union, " ")))
		out.Sync(0)
	}
}

// message carries the set of a server.
type message struct{ elements []string }

func (m *message) Kind() string                 { return "Gossip" }
func (m *message) String() string               { return strings.Join(m.elements, " ") }
func (m *message) Fold(d sim.Digest) sim.Digest { return d.MixString(m.String()) }
