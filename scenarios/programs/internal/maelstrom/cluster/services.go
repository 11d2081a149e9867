package cluster

import (
	"fmt"

	"schism/scenarios/programs/internal/maelstrom/protocol"
	"schism/scenarios/programs/internal/maelstrom/service"
	"schism/sim"
	"schism/sim/printable"
)

// serviceMachine is the machine of one service.
type serviceMachine struct {
	machine
	run     *run
	id      sim.NodeID
	name    string
	service service.Service
}

func newServiceMachine(r *run, id sim.NodeID) *serviceMachine {
	name := service.Names[id.Number()-1]
	return &serviceMachine{run: r, id: id, name: name, service: service.New(name)}
}

// Step implements [sim.Machine].
func (s *serviceMachine) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	request, isMessage := ev.Msg.(*protocol.Message)
	if !isMessage {
		return
	}
	s.run.receive(now, request)
	// Each node has its own stream of choices, so that the shrinker can remove the requests of the others.
	key := sim.Key{Decision: sim.DecideUser, From: s.id, To: ev.From}
	body := s.service.Handle(request, func(n int) int { return s.host.Chooser().Index(key, n) })
	if body == nil {
		s.run.host.Notice(fmt.Sprintf("a node sends %s a message of the type %s, which that service does not answer",
			s.name, printable.Excerpt(request.Type)))
		return
	}
	body["in_reply_to"] = request.Fields["msg_id"]
	reply := protocol.New(s.name, request.Src, body)
	reply.Request = request
	if to, exists := s.run.nodes[reply.Dest]; exists {
		s.run.send(now, to, reply, out)
	}
}
