package node

import (
	"slices"

	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/stacks"
	"schism/sim"
)

// processEnd keeps the goroutines of a trial run, which is found to have failed only after its processes are gone.
type processEnd struct {
	*process
	state *stacks.Server
}

// keepGoroutines records the last state of a process. s may be nil.
func (s *Survey) keepGoroutines(p *process, all wire.Goroutines) {
	if s != nil {
		s.ends[p.id] = processEnd{p, p.stateOf(all)}
	}
}

// Hangs returns the hangs of the servers at the end of the run. It does not compare them with healthy servers, and so
// makes no further run.
func (s *Survey) Hangs(servers []sim.NodeID) (hangs []programio.Hang) {
	for _, id := range servers {
		if end, found := s.ends[id]; found {
			hangs = append(hangs, end.hangsIn(end.state, nil)...)
		}
	}
	return hangs
}

// Failures returns the dials and look-ups of a server's last process that have failed, and not succeeded since.
func (s *Survey) Failures(id sim.NodeID) (failures []programio.Contact) {
	if p := s.processes[id]; p != nil {
		for d, outcome := range p.failures { // order: sorted below
			failures = append(failures, programio.Contact{Address: d.String(), Outcome: outcome})
		}
	}
	slices.SortFunc(failures, compareContacts)
	return failures
}
