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

// measure keeps the waits of p measured since the last success of a client. A cluster that serves so gets few samples.
func (s *Survey) measure(p *process, now sim.Time) {
	if !p.run.Repeats() && (p.meter == nil || p.meter.from < s.servedAt) {
		p.startMeter(now, sampleInterval)
	}
}

// Stall returns the hangs of the servers at the end of the run, and their waits since the last success of a client. It
// compares neither with healthy servers, and so makes no further run.
func (s *Survey) Stall(servers []sim.NodeID) (hangs []programio.Hang, waits []programio.Wait) {
	for _, id := range servers {
		end, found := s.ends[id]
		if !found {
			continue
		}
		hangs = append(hangs, end.hangsIn(end.state, nil)...)
		if end.meter != nil {
			waits = append(waits, end.waitsBeyond(nil)...)
		}
	}
	return hangs, waits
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
