package zabzk

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"schism/scenarios/internal/clients/calls"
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

// Seat returns the seat with which the client takes calls in a user's system.
func Seat() calls.Seat {
	return calls.SeatOf(func(c *zkserver.Client) calls.Dialect { return dialect{c} })
}

// Translate implements [calls.Dialect].
func (dialect) Translate(op calls.Operation) (any, error) {
	switch op.Verb {
	case calls.Put:
		return requestFor("set", pathOf(op.Key), op.Value)
	case calls.Get:
		return requestFor("sync", pathOf(op.Key), "")
	case calls.Delete:
		return requestFor("delete", pathOf(op.Key), "")
	}

	own, err := parseOwn(op.WithLowerVerb())
	if err != nil {
		return nil, fmt.Errorf("%w (examples: put x 1, get x, get /x, delete x, create /x 1, "+
			"member-remove node n3)", err)
	}
	if own.Kind == zkapi.SetWatches {
		return nil, calls.Unjudgeable{Reason: errors.New("the checks cannot judge set-watches as a call, since they " +
			"take it for the watches that a client brings along when it reconnects; to set a watch, call get /x watch")}
	}
	return own, nil
}

// memberChange matches etcd's words for adding and removing a member.
var memberChange = regexp.MustCompile(
	`^member-(?:add node (\w+)( learner)?|remove node (\w+)|add learner node (\w+))$`)

// parseOwn reads an operation in ZooKeeper's words. It also takes a memberChange, so that one test runs on both stores.
func parseOwn(text string) (zkapi.Op, error) {
	switch m := memberChange.FindStringSubmatch(text); {
	case m == nil:
	case m[3] != "":
		text = "reconfig leaving " + m[3]
	case m[2] != "" || m[4] != "":
		text = "reconfig joining " + m[1] + m[4] + ":observer"
	default:
		text = "reconfig joining " + m[1]
	}
	return zkapi.ParseOp(text)
}

// requestFor returns the request with the given verb for a znode. value may be "".
func requestFor(verb, znode, value string) (zkapi.Op, error) {
	text := verb + " " + words.Quote(znode)
	if value != "" {
		text += " " + words.Quote(value)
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
		next, _ := requestFor(verb, op.Path, o.Value) // Translate has accepted the same arguments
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

// ReadsOf implements [calls.Dialect]. The name of a sequential znode is not in its request, so its parent is listed.
func (d dialect) ReadsOf(op calls.Operation, request any) (reads []calls.Read, isComplete bool) {
	write := request.(zkapi.Op)
	switch {
	case write.Kind == zkapi.Create && write.Mode.IsSequential():
		parent, _ := path.Split(write.Path)
		list, _ := zkapi.ParseOp("children " + words.Quote(path.Clean(parent)))
		reads = append(reads, calls.Read{Operation: calls.Operation{Text: list.String()}, Request: list})
	case write.Kind == zkapi.Create || write.Kind == zkapi.SetData || write.Kind == zkapi.Delete:
		get := calls.Operation{Text: "get " + words.Quote(write.Path), Verb: calls.Get}
		sync, _ := requestFor("sync", write.Path, "")
		reads = append(reads, calls.Read{Operation: get, Request: sync})
	}
	for _, part := range write.Ops {
		more, _ := d.ReadsOf(op, part)
		reads = append(reads, more...)
	}
	return reads, true
}

// ServersNamedBy returns the servers among the arguments of an operation.
func (*ZabZK) ServersNamedBy(input any) (servers []sim.NodeID) {
	op, ok := input.(*zkapi.Op)
	if !ok || op.Change == nil {
		return nil
	}
	for _, m := range slices.Concat(op.Change.Members, op.Change.Joining) {
		servers = append(servers, m.Server)
	}
	return append(servers, op.Change.Leaving...)
}

// needs returns the checks that an operation needs, and that the workload of the scenario does not bring along.
func (s *ZabSetup) needs(operation string) calls.Needs {
	op, _ := parseOwn(operation) // the lines of recipes and the common operations do not parse, and need nothing
	switch {
	case op.Kind == zkapi.Reconfig && s.ensemble.Voters == 0:
		return calls.Members
	case (op.Watch || op.Kind == zkapi.AddWatch) && !s.Workload.Watches:
		return calls.Watches
	}
	return 0
}
