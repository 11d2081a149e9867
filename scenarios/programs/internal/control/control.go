// Package control has the lines that the world and a client program exchange through the control device. Each client
// program is compiled with it, so it imports almost nothing.
package control

import (
	"encoding/json"

	"schism/sim"
)

// MaxRedirects is the number of redirects that one attempt follows.
const MaxRedirects = 5

// Request is a line of JSON that a client program reads from the control device. It cancels the previous request. One
// with the number 0 does nothing else.
type Request struct {
	Number     sim.Token
	Server, Op string
	Servers    []string
	// IsPinned forbids a redirect to another server.
	IsPinned bool `json:",omitempty"`
}

// Response is a line of JSON that a client program writes to the control device.
type Response struct {
	Number  sim.Token
	Outcome sim.Outcome
	Output  json.RawMessage
	Error   string
	// Server is the server that has answered or refused, if any.
	Server string
	// Replace names a server to replace. Such a response has no other field.
	Replace string
}
