package harness

import "schism/sim"

// Relay adds a server's reply to the story of a partition. Clients call it if the messages of their servers are opaque
// bytes. It is exported for schism's own packages only.
func (r *Run) Relay(v sim.View, server, client sim.NodeID, reply *Reply) {
	if r.tale.cuts {
		r.tale.watchReplies(v, &sim.StepInfo{Seq: v.Seq(), At: v.Now(), Node: server,
			Effects: []sim.Effect{{Kind: sim.EffectSend, To: client, Msg: reply}}})
	}
}
