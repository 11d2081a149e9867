package zabzk

import (
	"errors"
	"fmt"
	"strings"

	"schism/scenarios/internal/calls"
	"schism/sim"
	"schism/sim/words"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// dialect is the [calls.Dialect] of the tree. A key is a znode below the root:
//
//	put x 1     set /x 1; if the znode is missing, create /x 1; and so on, since other clients may interfere
//	get x       sync /x, and then get /x, which alone may be stale
//	delete x    delete /x, which need not exist
type dialect struct{ client *zkserver.Client }

// Translate implements [calls.Dialect].
func (dialect) Translate(op calls.Operation) (any, error) {
	switch op.Verb {
	case calls.Put:
		return requestFor("set", op)
	case calls.Get:
		return requestFor("sync", op)
	case calls.Delete:
		return requestFor("delete", op)
	}

	own, err := zkapi.ParseOp(op.WithLowerVerb())
	if err != nil {
		return nil, fmt.Errorf("%w (examples: put x 1, get x, get /x, delete x, create /x 1)", err)
	}
	return own, nil
}

// requestFor returns the request with the given verb for the key and the value of op.
func requestFor(verb string, op calls.Operation) (zkapi.Op, error) {
	text := verb + " " + words.Quote(pathOf(op.Key))
	if op.Value != "" {
		text += " " + words.Quote(op.Value)
	}
	return zkapi.ParseOp(text)
}

// pathOf returns the znode of a key. It escapes the bytes that have a meaning in a path, as a URL does.
func pathOf(key string) string {
	var path strings.Builder
	path.WriteByte('/')
	isReserved := key == "." || key == ".." || key == "zookeeper"
	for _, c := range []byte(key) {
		if isReserved || c <= ' ' || c > '~' || c == '/' || c == '%' {
			fmt.Fprintf(&path, "%%%02X", c)
		} else {
			path.WriteByte(c)
		}
	}
	return path.String()
}

// Begin implements [calls.Dialect].
func (d dialect) Begin(o *calls.Order, request any, out *sim.Effects) {
	handover := calls.Handover[zkapi.Op]{Order: o, Request: request.(zkapi.Op)}
	d.client.Step(0, sim.Event{Kind: sim.Receive, Msg: handover}, out)
}

// Conclude implements [calls.Dialect].
func (dialect) Conclude(o *calls.Order, request, output any) any {
	op := request.(zkapi.Op)
	out := output.(*zkapi.Output)
	then := func(verb string) any {
		if !o.IsPinned {
			o.Server = 0 // it stays with the server that has just answered
		}
		next, _ := requestFor(verb, o.Operation) // Translate has accepted the same arguments
		return next
	}

	switch {
	case o.Verb == calls.Put && out.Code == zkapi.NoNode:
		return then("create")
	case o.Verb == calls.Put && out.Code == zkapi.NodeExists:
		return then("set")
	case o.Verb != "" && out.Code == zkapi.NoNode:
	case out.Code != zkapi.OK:
		o.Err = errors.New(out.Code.String())
	case o.Verb == "":
		o.Result = out.String() // tests compare this text, so it lacks the versions that reports show
	case op.Kind == zkapi.Sync:
		return then("get")
	case o.Verb == calls.Get:
		o.Result = out.Data
	}
	return nil
}
