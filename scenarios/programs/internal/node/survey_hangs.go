package node

import (
	"maps"
	"slices"

	"schism/scenarios/internal/faults/classify"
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

// trackRequests updates s.unanswered.
func (s *Survey) trackRequests(st *sim.StepInfo) {
	m, ok := st.Event.Msg.(*segment)
	if !ok || m.op != wire.Bytes {
		return
	}
	if from := st.Event.From; from.IsClient() && !from.IsDependency() && classify.IsServer(st.Node) {
		s.unanswered[st.Event.Chan] = st.Node
	} else {
		delete(s.unanswered, st.Event.Chan)
	}
}

// OwesReply reports whether a client has sent data to a server, and has then received none on that connection.
func (s *Survey) OwesReply(id sim.NodeID) bool {
	return slices.Contains(slices.Sorted(maps.Values(s.unanswered)), id)
}

// Hangs returns the hangs of the servers at the end of the run. Those in compared are compared with healthy servers,
// which may take further runs.
func (s *Survey) Hangs(servers, compared []sim.NodeID) (hangs []programio.Hang) {
	for _, id := range servers {
		end, found := s.ends[id]
		if !found {
			continue
		}
		var healthy *stacks.Healthy
		if slices.Contains(compared, id) {
			healthy = end.healthy()
		}
		hangs = append(hangs, end.hangsIn(end.state, healthy)...)
	}
	return hangs
}

// Goroutines returns the grouped stacks of a server at the end of the run, each line after a newline, or "".
func (s *Survey) Goroutines(id sim.NodeID) string {
	end, found := s.ends[id]
	if !found {
		return ""
	}
	return groupGoroutines(end.state.Stacks).describe(end.program.Binary.SourceLines)
}
