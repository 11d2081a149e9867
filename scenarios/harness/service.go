package harness

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"schism/checker"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
	"schism/sim/printable"
	"schism/sim/recipe"
)

// ServiceOf describes clients whose operations have the type I and whose answers have the type O. Op or Draw is
// required, and so is Parse unless I is string: scenarios.Hosting panics without them. Operations are printed by
// fmt.Sprint.
//
// These are the clients of a counter, with the specification that its answers must satisfy:
//
//	var counter = &checker.Spec[int, string, int]{
//		Init: func() int { return 0 },
//		Step: func(n int, in *string, out *int) (next int, allowed bool) {
//			if *in == "add 1" {
//				n++
//			}
//			return n, out == nil || *out == n // out is nil if there was no answer
//		},
//	}
//
//	scenarios.ServiceOf[string, int]{
//		Op:    func(pick func(n int) int, _ string) string { return [...]string{"read", "add 1"}[pick(2)] },
//		Judge: scenarios.Linearizable(counter),
//	}
type ServiceOf[I, O any] struct {
	// Op draws an operation. pick(n) returns a random number from 0 to n-1; let 0 stand for the simplest choice. unique
	// is a value that no other operation of the run has. Use it for the values that are written, because equal values
	// hide violations.
	Op func(pick func(n int) int, unique string) I
	// PerClient is the number of operations of each client; 0 is 30. Pause is the longest pause before an operation; 0
	// is 1 s.
	PerClient int
	Pause     time.Duration
	// Draw, if not nil, replaces Op: it draws all calls of a client, with their pauses and servers. Recipe, if not nil,
	// may return a recipe for a client, which then chooses each operation by the answers so far.
	Draw   func(c sim.Chooser, id sim.NodeID) []Call[I]
	Recipe func(c sim.Chooser, id sim.NodeID) recipe.Recipe[I, O]

	// Parse reads an operation that fmt.Sprint has printed. The operation that it returns must print as the same
	// text: the harness checks this for the first operation that Op draws for each client, and panics if it is not
	// so. If Parse returns an error for an operation of a case, the case is not run, and its error names the client.
	Parse func(text string) (I, error)
	// Format, if not nil, returns the text of an operation that cases store and Parse reads, in the place of
	// fmt.Sprint.
	Format func(op I) string
	// Plainer returns simpler operations that the shrinker tries in the place of op, the simplest first. It may be nil.
	Plainer func(op I) []I
	// ReadOnly reports whether op changes nothing; nil means that every operation may change something. The default
	// client may send read-only operations twice.
	ReadOnly func(op I) bool
	// Probes are operations that the first client calls after the heal, to show that the system answers again. The
	// writes come first, spread over the time until there must be a leader, then the reads. Nil means six operations
	// that Op draws; an empty list means none.
	Probes []I
	// Judge returns reports on the history of a finished run, the most important first. budget bounds each search. If
	// Judge is nil, a hunt has no verdict unless the system has another check of safety; one that returns nil accepts
	// all answers. It only gets histories that have happened.
	Judge func(history []sim.Op, budget checker.Budget) []checker.Report

	// These fields are for the default client. It sends a [Request] to the server that the call names. If there is no
	// answer within Patience (0 is 500 ms), it asks the next server. After GiveUp (0 is 2 s) the operation ends with
	// the outcome Unknown. The client sends a write to another server only after a refusal, or if Repeats is set: then
	// servers must recognise a request that they have already done. Distant sites lengthen both times; see
	// [Run.ClientTimeouts].
	Patience, GiveUp time.Duration
	Repeats          bool
	// Client, if not nil, returns a client machine of your own in the place of the default client; see Clients.Machine.
	Client func(id sim.NodeID, servers []sim.NodeID, s Script[Call[I], I, O]) sim.Machine

	// Final, if it has Reads, makes the default client read everything from every server at the end of a run.
	Final FinalReads[I]
	// Disrupts reports whether op is a fault of its own, such as an operator's request to remove the leader. Such an
	// operation counts for Availability.Disrupts, and the time to recover begins anew when it ends. It may be nil.
	Disrupts func(op I) bool
	// Setup, if not nil, is called before each run with a copy of the service, which it may change. It can call [Pick].
	Setup func(r *Run, y *ServiceOf[I, O])
	// Model names the model, level and initial state with which the subcommand check judges as Judge does, such as
	// "bank total a=10 b=10". A history file then begins with it, and needs no flags. It may be empty.
	Model string
	// Ready is set by package services. It is exported for schism's own packages only.
	Ready *promise.Workload
}

// Call is one operation of a client, with the pause before it. It prints as "120ms n3 put x 1.2".
type Call[I any] struct {
	// Pause is the time since the end of the previous operation. First is the server that gets the request first; 0 is
	// any.
	Pause time.Duration
	First sim.NodeID
	Op    I
}

// String returns the call as it stands in a case.
func (c Call[I]) String() string {
	if c.First == 0 {
		return fmt.Sprint(c.Pause, " ", c.Op)
	}
	return fmt.Sprint(c.Pause, " ", c.First, " ", c.Op)
}

// Linearizable returns a function for [ServiceOf].Judge that requires all answers to be linearizable with respect to
// spec.
func Linearizable[S, I, O any](spec *checker.Spec[S, I, O]) func([]sim.Op, checker.Budget) []checker.Report {
	return func(history []sim.Op, budget checker.Budget) []checker.Report {
		return []checker.Report{checker.Judge(spec, history, budget)}
	}
}

// Defaults of a [ServiceOf].
const (
	defaultPerClient = 30
	defaultPause     = time.Second
	defaultPatience  = 500 * time.Millisecond
	defaultGiveUp    = 2 * time.Second
	// readTries is how often Op is asked for a read in the place of a write.
	readTries = 8
	// probes is the number of operations that Op draws for Probes.
	probes = 6
)

// player implements Service.
func (y ServiceOf[I, O]) player(before player, r *Run) player {
	if y.Setup != nil {
		y.Setup(r, &y)
	}
	r.checkReady(y.Ready, y.Judge)
	r.model = y.Model
	r.hasFinalReads = y.Final.Reads != nil
	r.hasOrdinaryReads = y.Final.Ordinary != nil
	if y.Disrupts != nil {
		r.disrupts = func(input any) bool { op, ok := input.(I); return ok && y.Disrupts(op) }
	}
	y.PerClient, y.Pause = y.load(r)
	y.setTimeouts(r)
	if y.Probes == nil && y.Op != nil {
		y.Probes = y.writesByOp()
	}
	writeEvery := y.writeEvery(r)
	c := Clients[Call[I], I, O]{
		Draw: func(calls []Call[I], c sim.Chooser, id sim.NodeID) []Call[I] {
			first := len(calls)
			calls = y.draw(calls, c, id, len(r.Servers), writeEvery)
			for i := first; i < len(calls); i++ {
				calls[i].Pause *= r.pauses
				if r.promises.IsBurst(calls[i].Op) {
					calls[i].Pause = 0
				}
				offerLargeValue(r, &calls[i].Op)
			}
			return calls
		}, Recipe: y.Recipe, Parse: y.parse, Writes: y.writes, Retry: y.Patience, Judge: y.Judge,
		Input:   func(c *Call[I]) any { return c.Op },
		Machine: y.Client,
		format:  y.format,
	}
	if y.Plainer != nil {
		c.Plainer = y.plainer
	}
	for _, op := range y.Probes {
		c.Probes = append(c.Probes, Call[I]{Op: op})
	}
	if y.Client == nil {
		c.Machine = y.ready
	}
	return c.player(before, r)
}

// setTimeouts gives Patience and GiveUp their defaults at the time scale of the run r, unless they are set, and fits
// them to its sites.
func (y *ServiceOf[I, O]) setTimeouts(r *Run) {
	scale := max(1, r.timeouts)
	y.Patience, y.GiveUp = r.ClientTimeouts(cmp.Or(y.Patience, scale*defaultPatience),
		cmp.Or(y.GiveUp, scale*defaultGiveUp))
}

// load returns the number of operations of each client in the run r, and the longest pause before one.
func (y *ServiceOf[I, O]) load(r *Run) (ops int, pause time.Duration) {
	ops, longest := cmp.Or(y.PerClient, defaultPerClient), cmp.Or(y.Pause, defaultPause)
	pause = longest / time.Duration(max(1, r.pace))
	if r.busyFor > 0 {
		ops, pause = y.busyLoad(r.busyFor, ops, pause, longest)
	}
	if y.PerClient == 0 {
		ops = experiment.Ops(r.Setting(recorded.Span), ops, pause/2)
	}
	return ops, pause
}

// writeEvery draws the distance between two operations of a client that may be writes. Busy clients overwrite a value
// within milliseconds, long before the server that holds a wrong one gets to lead and to answer a read. So most of
// their runs have few writes. A service with final reads is left as it is, since the built-in ones mostly keep all
// values.
func (y *ServiceOf[I, O]) writeEvery(r *Run) int {
	if r.busyFor == 0 || y.ReadOnly == nil || y.Final.Reads != nil {
		return 1
	}
	return [...]int{1, 4, 4}[r.chooser.Index(sim.Key{Decision: sim.DecideWorkload}, 3)]
}

// check panics if y lacks a required part.
func (y ServiceOf[I, O]) check() {
	_, text := any(*new(I)).(string)
	switch {
	case y.Op == nil && y.Draw == nil:
		panic("harness: ServiceOf needs Op or Draw")
	case y.Parse == nil && !text:
		panic("harness: ServiceOf needs Parse, unless its operations are strings")
	case y.PerClient < 0 || y.Pause < 0 || y.Patience < 0 || y.GiveUp < 0:
		panic("harness: PerClient, Pause, Patience and GiveUp of a ServiceOf must not be negative")
	}
}

// sampleOp returns an operation that Op draws without random numbers. Successive tries give Op different choices.
func (y *ServiceOf[I, O]) sampleOp(try int, unique string) I {
	pick := func(n int) int {
		try++
		return try % n
	}
	return y.Op(pick, unique)
}

// writesByOp returns six writes that Op draws. There are fewer if Op returns hardly any writes.
func (y *ServiceOf[I, O]) writesByOp() []I {
	ops := []I{}
	for try := 0; try < 8*probes && len(ops) < probes; try++ {
		if op := y.sampleOp(try, fmt.Sprintf("probe.%d", len(ops)+1)); !y.reads(op) {
			ops = append(ops, op)
		}
	}
	return ops
}

// writeOf returns a write that Op draws for a unique value, if possible one that contains the value.
func (y *ServiceOf[I, O]) writeOf(unique string) (write I, ok bool) {
	for try := 0; try < 8*probes && y.Op != nil; try++ {
		op := y.sampleOp(try, unique)
		switch {
		case y.reads(op) || y.Disrupts != nil && y.Disrupts(op):
		case strings.Contains(fmt.Sprint(op), unique):
			return op, true
		case !ok:
			write = op
			ok = true
		}
	}
	return write, ok
}

// draw draws the calls of the client id and appends them to calls. servers is the number of servers. Of each
// writeEvery calls, all but the first are reads, unless Op draws hardly any.
func (y *ServiceOf[I, O]) draw(calls []Call[I], c sim.Chooser, id sim.NodeID, servers, writeEvery int) []Call[I] {
	if y.Draw != nil {
		return append(calls, y.Draw(c, id)...)
	}
	key := sim.Key{Decision: sim.DecideWorkload, From: id}
	pick := func(n int) int { return c.Index(key, n) }
	for i := range y.PerClient {
		pause := c.Span(key, 0, y.Pause).Truncate(time.Millisecond)
		unique := fmt.Sprintf("%d.%d", id.Number(), i+1)
		call := Call[I]{Pause: pause, First: sim.Server(1 + pick(servers)), Op: y.Op(pick, unique)}
		for try := 0; try < readTries && i%writeEvery != 0 && !y.reads(call.Op); try++ {
			call.Op = y.Op(pick, unique)
		}
		calls = append(calls, call)
	}
	y.readsBack(calls[0])
	return calls
}

// readsBack panics if Parse does not read the text of a call back. Otherwise a case would have other operations than
// its run.
func (y *ServiceOf[I, O]) readsBack(c Call[I]) {
	text := y.format(c)
	if back, err := y.parse(text); err != nil || y.format(back) != text {
		panic(fmt.Sprintf("harness: Parse of %q returns %v, %v", fmt.Sprint(c.Op), back.Op, err))
	}
}

// format returns a call as it stands in a case.
func (y *ServiceOf[I, O]) format(c Call[I]) string {
	if y.Format == nil {
		return c.String()
	}
	return Call[string]{c.Pause, c.First, y.Format(c.Op)}.String()
}

// parse reads a call that format has printed.
func (y ServiceOf[I, O]) parse(text string) (call Call[I], err error) {
	pause, rest, _ := strings.Cut(strings.TrimSpace(text), " ")
	if call.Pause, err = time.ParseDuration(pause); err != nil || call.Pause < 0 {
		return call, fmt.Errorf("want a pause such as 20ms before %s", printable.Excerpt(text))
	}
	if first, op, ok := strings.Cut(rest, " "); ok {
		if id, named := sim.ParseNodeID(first); named && classify.IsServer(id) {
			call.First = id
			rest = op
		}
	}
	if y.Parse == nil {
		call.Op = any(rest).(I)
		return call, nil
	}
	call.Op, err = y.Parse(rest)
	return call, err
}

// plainer returns calls with simpler operations and the same pause and server.
func (y ServiceOf[I, O]) plainer(c Call[I]) []Call[I] {
	var all []Call[I]
	for _, op := range y.Plainer(c.Op) {
		all = append(all, Call[I]{c.Pause, c.First, op})
	}
	return all
}

// writes reports whether input, the input of an operation in the history, is a write.
func (y ServiceOf[I, O]) writes(input any) bool {
	op, ok := input.(I)
	return ok && !y.reads(op)
}

// reads reports whether op changes nothing.
func (y *ServiceOf[I, O]) reads(op I) bool { return y.ReadOnly != nil && y.ReadOnly(op) }
