package kvserver

import "schism/sim"

// Ping is a message on a watch stream that the server sends back, whether it has a leader or not: the keepalive of
// gRPC.
type Ping struct{}

// Kind implements [sim.Message].
func (*Ping) Kind() string { return "Ping" }

// Fold implements [sim.Message].
func (*Ping) Fold(d sim.Digest) sim.Digest { return d.MixString("Ping") }

// String implements [sim.Message].
func (*Ping) String() string { return "" }
