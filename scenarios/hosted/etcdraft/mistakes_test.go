package etcdraft

import (
	"slices"
	"testing"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
	"schism/sim/wal"
)

// mistake is a mistake of an application that uses the library. The documentation of the library warns of each.
type mistake struct {
	name string
	// id is the violation that shows it.
	id string
	// scenario is the title of the scenario that finds it with one of the seeds from 1 to runs.
	scenario string
	runs     uint64
	// make returns a server with the mistake.
	make func(*Server) sim.Machine
}

var mistakes = []mistake{
	{"acknowledging entries before they are on disk", "commit-without-quorum", "swarm", 20,
		func(s *Server) sim.Machine { return hasty{s} }},
	{"not saving the hard state to disk", "reign-regress", "swarm", 100,
		func(s *Server) sim.Machine { return forgetful{s} }},
	{"answering a read before applying the log up to the read index", "dual-serve", "late", 50,
		wrapped(func(n *raft.RawNode) library { return impatient{n} })},
	{"not reporting a failed snapshot transfer to the library", "liveness-converge", "swarm", 400,
		wrapped(func(n *raft.RawNode) library { return silent{n} })},
	{"saving an outdated list of members in snapshots", "liveness-answer", "members", 50,
		wrapped(func(n *raft.RawNode) library { return &unchanged{RawNode: n} })},
	{"applying a repeated proposal twice", "state-divergence", "late", 50, func(s *Server) sim.Machine {
		store := s.cfg.Store
		s.cfg.Store = func() Store { return repeating{store().(*kv)} }
		return s
	}},
}

// wrapped returns a function that puts a mistake between a server and the library.
func wrapped(wrap func(*raft.RawNode) library) func(*Server) sim.Machine {
	return func(s *Server) sim.Machine {
		s.wrap = wrap
		return s
	}
}

// hasty sends each message at once.
type hasty struct{ *Server }

func (h hasty) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	before := len(out.List())
	h.Server.Step(now, ev, out)
	out.Rewrite(before, func(e sim.Effect) (sim.Effect, bool) {
		if e.Kind == sim.EffectSendSafe {
			e.Kind = sim.EffectSend
		}
		return e, true
	})
}

// forgetful leaves out the records with hard states.
type forgetful struct{ *Server }

func (f forgetful) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	before := len(out.List())
	f.Server.Step(now, ev, out)
	out.Rewrite(before, func(e sim.Effect) (sim.Effect, bool) {
		if e.Kind == sim.EffectAppend {
			e.Data = wal.Blank(e.Data, func(record []byte) bool { return record[0] == tagState })
		}
		return e, true
	})
}

// impatient lets reads see the state as it is.
type impatient struct{ *raft.RawNode }

func (n impatient) Ready() raft.Ready {
	ready := n.RawNode.Ready()
	for i := range ready.ReadStates {
		ready.ReadStates[i].Index = 1
	}
	return ready
}

// silent reports nothing about snapshots.
type silent struct{ *raft.RawNode }

func (silent) ReportSnapshot(uint64, raft.SnapshotStatus) {}

// unchanged returns the first membership instead of the current one.
type unchanged struct {
	*raft.RawNode
	first *pb.ConfState
}

func (n *unchanged) ApplyConfChange(c pb.ConfChangeI) *pb.ConfState {
	if n.first == nil {
		n.first = firstMembers(administered.Voters)
	}
	n.RawNode.ApplyConfChange(c)
	return n.first
}

// repeating applies each copy of a write.
type repeating struct{ *kv }

func (r repeating) Apply(s *Server, data []byte, out *sim.Effects) {
	client, seq, _, err := decodeCommand(data)
	must(err)
	if r.last[client].seq == seq {
		r.last[client] = done{seq: seq - 1}
	}
	r.kv.Apply(s, data, out)
}

// mistaken returns the system whose servers make the mistake m.
func (m *mistake) mistaken(y scenarios.System) scenarios.System {
	setup := y.Setup
	y.Setup = func(r *scenarios.Run) scenarios.System {
		parts := setup(r)
		parts.Availability = checker.Availability{} // the IDs are those of the checks after the heal
		server := parts.Server
		parts.Server = func(id sim.NodeID, servers []sim.NodeID) sim.Machine {
			return m.make(server(id, servers).(*Server))
		}
		return parts
	}
	return y
}

// TestMistakesAreFound hunts for each mistake. The seed that finds it is clean without the mistake.
func TestMistakesAreFound(t *testing.T) {
	for _, m := range mistakes {
		t.Run(m.name, func(t *testing.T) {
			i := slices.IndexFunc(Table, func(s *scenarios.Scenario) bool { return s.Name == "etcdraft/"+m.scenario })
			healthy := Table[i]
			ill := scenarios.Hosting(*healthy, m.mistaken(healthy.System))
			runner := scenarios.NewRunner(ill)
			for seed := range m.runs {
				r := runner.Run(seed+1, scenarios.Options{})
				if r.ID() == scenarios.Clean {
					continue
				}
				if t.Logf("seed %d: %.200v", seed+1, r.Violations); r.ID() != m.id {
					t.Errorf("%s has found it, want %s", r.ID(), m.id)
				}
				if r := scenarios.NewRunner(healthy).Run(seed+1, scenarios.Options{}); r.ID() != scenarios.Clean {
					t.Errorf("without the mistake: %v", r.Violations)
				}
				return
			}
			t.Errorf("not found in %d runs", m.runs)
		})
	}
}
