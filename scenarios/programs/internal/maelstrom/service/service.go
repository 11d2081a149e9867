// Package service implements the services that Maelstrom offers to nodes: the key-value stores lin-kv, seq-kv and
// lww-kv, and the timestamp oracle lin-tso. A service is a function of its requests and its choices; it has no network.
package service

import "schism/scenarios/programs/internal/maelstrom/protocol"

// Service answers the requests of nodes.
type Service interface {
	// Handle performs a request, and returns the body of the reply without in_reply_to. It returns nil if the service
	// has no request of that type; Maelstrom then sends no reply either. pick(n) chooses a number from 0 to n-1, and
	// 0 always gives the most consistent behaviour.
	Handle(request *protocol.Message, pick func(n int) int) protocol.Body
}

// Names lists the services.
var Names = []string{"lin-kv", "seq-kv", "lww-kv", "lin-tso"}

// New returns an empty service, which must be one of [Names].
func New(name string) Service {
	switch name {
	case "lin-kv":
		return newOrdered(1)
	case "seq-kv":
		return newOrdered(sequentialStates)
	case "lww-kv":
		return newLastWriteWins()
	case "lin-tso":
		return new(oracle)
	}
	panic("service: there is no service " + name)
}

// oracle is lin-tso. Its value is the next timestamp.
type oracle int

// Handle implements [Service].
func (o *oracle) Handle(request *protocol.Message, _ func(int) int) protocol.Body {
	if request.Type != "ts" {
		return nil
	}
	reply := protocol.Body{"type": "ts_ok", "ts": int(*o)}
	*o++
	return reply
}
