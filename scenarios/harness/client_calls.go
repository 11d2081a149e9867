package harness

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker/model"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// calledClient is the default client of a run whose schedule lists the operations. It is its own [calls.Dialect].
type calledClient struct {
	*readyClient
	desk *calls.Desk
	// limit is the argument of LimitCalls, or nil.
	limit func(input any) error
}

// The clients of whole programs find these methods by type assertions.
var (
	_ classify.CallLimiter = (*calledClient)(nil)
	_ calls.Pinner         = (*calledClient)(nil)
)

// machine returns c, behind a desk if the run has calls.
func (c *readyClient) machine() sim.Machine {
	s := c.script.stage
	if s == nil || s.board == nil {
		return c
	}
	called := &calledClient{readyClient: c}
	called.desk = &calls.Desk{Client: c, Dialect: called}
	s.board.Add(c.id, called.desk)
	return called
}

// isPinned reports whether the open operation may ask no other server.
func (c *readyClient) isPinned() bool { return c.order != nil && c.order.IsPinned }

// hasFinalError reports whether the open operation is a pinned call, whose only attempt has ended with an error.
func (c *readyClient) hasFinalError() bool {
	return c.isPinned() && (c.order.Refusal != "" || c.order.Problem != "")
}

// PinnedOrder implements [calls.Pinner].
func (c *calledClient) PinnedOrder() *calls.Order {
	if c.open == nil || !c.isPinned() {
		return nil
	}
	return c.order
}

// Step implements [sim.Machine].
func (c *calledClient) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	c.desk.Step(now, ev, out)
}

// Done reports whether all operations have ended.
func (c *calledClient) Done() bool { return c.desk.Done() }

// Persist is that of the default client, which needs its own timer for the repetitions.
func (c *calledClient) Persist(succeeded func()) {
	c.desk.Close()
	c.readyClient.Persist(succeeded)
}

// modelVerbs maps the common vocabulary to that of package model.
var modelVerbs = map[string]string{calls.Put: "write", calls.Get: "read", calls.Delete: "delete"}

// LimitCalls implements [classify.CallLimiter].
func (c *calledClient) LimitCalls(check func(input any) error) { c.limit = check }

// Translate implements [calls.Dialect].
func (c *calledClient) Translate(op calls.Operation) (any, error) {
	input, err := c.inputOf(op)
	if err != nil || c.limit == nil {
		return input, err
	}
	if err := c.limit(input); err != nil {
		return nil, calls.Unjudgeable{Reason: err}
	}
	return input, nil
}

// inputOf returns the input of the service for the operation of a call.
func (c *calledClient) inputOf(op calls.Operation) (any, error) {
	text := op.Text
	switch c.service.zeroOp.(type) {
	case KVOp:
		if op.Verb == calls.Put || op.Verb == calls.Get {
			return KVOp{Put: op.Verb == calls.Put, Key: op.Key, Value: op.Value}, nil
		}
	case model.Request:
		if op.Verb != "" {
			text = model.Request{Do: modelVerbs[op.Verb], Key: op.Key, Value: op.Value}.String()
		}
	}
	if c.service.Parse == nil {
		return text, nil
	}

	request, err := c.service.Parse(text)
	if err != nil && text != op.Text {
		return nil, fmt.Errorf("%w; the model of this test has no %s, so call one of its own operations, "+
			"in steps with Cluster.Do", err, op.Verb)
	}
	if err != nil {
		return nil, err
	}
	// A server need not understand an operation of its model that the test never sends.
	described := c.script.stage.described
	if r, ok := request.(model.Request); ok && described != nil && !isDescribed(r, described) {
		return nil, fmt.Errorf("the test describes no operation %s, but only %s", r.Do,
			strings.Join(slices.Compact(slices.Sorted(slices.Values(described))), ", "))
	}
	return request, nil
}

// isDescribed reports whether a request is one of the named operations of a built-in workload.
func isDescribed(r model.Request, names []string) bool {
	isIncrement := r.Do == "add" && r.Value == "1" && slices.Contains(names, "increment")
	return isIncrement || slices.Contains(names, r.Do)
}

// Begin implements [calls.Dialect].
func (c *calledClient) Begin(o *calls.Order, op any, out *sim.Effects) {
	c.script.Ops = slices.Concat([]Call[any]{{Op: op}}, c.script.Ops[c.next:])
	c.born += uint64(c.next) // the numbers of the requests must keep growing
	c.next = 0

	if o.Server != 0 {
		c.server = o.Server.Number() - 1
	}
	c.invoke(op, out)
	c.order = o
}

// Conclude implements [calls.Dialect].
func (c *calledClient) Conclude(o *calls.Order, request, output any) any {
	if op, ok := request.(KVOp); ok && op.Put { // a server may answer it with any text
		return nil
	}

	switch answer := output.(*answered).output.(type) {
	case nil:
	case model.Reply:
		o.Result = replyText(answer)
	default:
		o.Result = fmt.Sprint(answer)
	}
	return nil
}

// ReadsOf implements [calls.Dialect].
func (c *calledClient) ReadsOf(op calls.Operation, write any) (reads []calls.Read, isComplete bool) {
	if op.Verb == calls.Get || c.service.reads(write) {
		return nil, true
	}

	if ordinary := c.service.Final.Ordinary; ordinary != nil {
		for _, read := range ordinary([]sim.Op{{Input: write}}) {
			reads = append(reads, calls.Read{Operation: calls.Operation{Text: fmt.Sprint(read)}, Request: read})
		}
	}
	if len(reads) > 0 { // Ordinary may ignore a write without an outcome
		return reads, true
	}

	key := op.Key
	if r, ok := write.(model.Request); ok && slices.Contains([]string{"write", "cas", "delete"}, r.Do) {
		key = r.Key
	}
	hasGet := c.hasGet()
	if key == "" && !hasGet && c.service.Final.Ordinary == nil { // the service has no keys, as with a single counter
		return nil, true
	}
	if key == "" || !hasGet {
		return nil, false
	}

	get := calls.GetOf(key)
	read, err := c.Translate(get)
	if err != nil {
		return nil, false
	}
	return []calls.Read{{Operation: get, Request: read}}, true
}

// hasGet reports whether the servers are known to understand "get KEY". A service whose operations are any text passes
// every call on, and its server might panic at one that neither the script nor the workload has.
func (c *calledClient) hasGet() bool {
	switch c.service.zeroOp.(type) {
	case KVOp, model.Request: // Translate knows their operations
		return true
	}
	if slices.ContainsFunc(c.script.stage.board.Orders, func(o *calls.Order) bool { return o.Verb == calls.Get }) {
		return true
	}

	for try := 0; try < 8*probes && c.service.hasOp; try++ {
		if op := c.service.sampleOp(try, "0.0"); strings.HasPrefix(fmt.Sprint(op), calls.Get+" ") {
			return true
		}
	}
	return false
}
