package cluster

import (
	"slices"
	"strconv"
	"time"

	"schism/scenarios/programs/internal/maelstrom/kafka"
	"schism/scenarios/programs/internal/maelstrom/workload"
	"schism/sim"
)

// recoveryTime is the time from the last fault and request to the final reads, as in Maelstrom.
const recoveryTime = 10 * time.Second

// retries holds the times of the rounds of extra requests, from the start of the ending.
var retries = []time.Duration{0, time.Second, 3 * time.Second, recoveryTime}

// ending chooses the requests that follow the workload and the faults.
//
// Maelstrom fails a test in which some type of request has never succeeded. Among many seeds, that would happen to a
// correct node too, when a partition lasts for a whole run. So the ending sends each such type of request to each node,
// in several rounds, until one succeeds. With Test.Recovery it does so for all types. Where one request can only
// succeed after another, each node gets the Workload.Chain instead.
//
// Then it reads each node once. Repeating these reads would hide a bug: seq-kv may give a stale answer however late a
// read comes, but it rarely does so several times in a row.
type ending struct {
	run *run
	// start is the time at which the last fault and the last operation of the workload were over, or 0 before that.
	start sim.Time
	// round is the index in retries of the next round, and queue holds the rest of the current one.
	round int
	queue []*exchange
	// lastValue is the highest value that has been written. Extra requests continue from there, since a node need not
	// handle values far above Maelstrom's: Go prints a float64 of a million or more with an exponent.
	lastValue int
	// isPastExtras is set after the last extra request, and finals counts the final reads so far.
	isPastExtras bool
	finals       int
	// polls is nil until the final polls of the workload kafka begin. They must end by pollsEnd.
	polls    *kafka.Finals
	pollsEnd sim.Time
}

// next is [client.next] for the ending.
func (e *ending) next(v sim.View) (_ *exchange, due sim.Time) {
	r := e.run
	if e.start == 0 {
		switch {
		case r.busy > 0 || r.hasJustReturned(v):
			return nil, v.Now().Add(pollInterval)
		case len(r.exchanges) == 0:
			return nil, sim.Never
		case v.Now() <= r.host.Healed:
			return nil, r.host.Healed.Add(time.Millisecond)
		case hasActiveFault(v):
			r.cutShort = "a fault is still active at the end of the schedule"
			return nil, sim.Never
		}
		e.begin(v)
	}
	if r.cutShort != "" {
		return nil, sim.Never
	}

	if !e.isPastExtras {
		if next, due := e.nextExtra(v); due != sim.Never {
			return next, due
		}
		e.isPastExtras = true
	}
	if r.Workload.IsKafka {
		return e.nextFinalPoll(v)
	}
	return e.nextFinal(v)
}

// begin starts the ending, unless its requests would only lengthen the report of a wrong answer.
func (e *ending) begin(v sim.View) {
	r := e.run
	e.start = v.Now()
	e.lastValue = workload.HighestValue(v.History())

	isLong := r.Workload.IsKafka || len(r.owedTypes()) > 0
	if isLong && r.hasWrongAnswer(v.History()) {
		r.cutShort = "the run has ended early, after a wrong answer"
	}
}

// nextExtra is next for the extra requests.
func (e *ending) nextExtra(v sim.View) (_ *exchange, due sim.Time) {
	owed := e.run.owedTypes()
	if !e.hasChain() {
		e.queue = filter(e.queue, func(x *exchange) bool {
			return slices.ContainsFunc(owed, func(example *exchange) bool { return example.op.Do == x.op.Do })
		})
	}
	if len(owed) == 0 || (len(e.queue) == 0 && e.round == len(retries)) {
		return nil, sim.Never
	}

	if len(e.queue) == 0 {
		if due := e.start.Add(retries[e.round]); v.Now() < due {
			return nil, due
		}
		e.round++
		e.fillQueue(owed, v.Servers())
	}

	next := e.queue[0]
	e.queue = e.queue[1:]
	if last := e.run.exchanges[len(e.run.exchanges)-1]; e.hasChain() && last.hasSucceeded() {
		next.op = workload.Follow(next.op, last.answer)
	}
	return next, v.Now()
}

func (e *ending) hasChain() bool { return e.run.Workload.Chain != nil }

// fillQueue plans one round of extra requests.
func (e *ending) fillQueue(owed []*exchange, nodes []sim.NodeID) {
	w := e.run.Workload
	if e.hasChain() {
		for _, node := range nodes {
			for _, op := range w.Chain(e.freshValue) {
				e.queue = append(e.queue, &exchange{op: op, node: node, isExtra: true})
			}
		}
		return
	}

	for _, example := range owed {
		for _, node := range nodes {
			e.queue = append(e.queue, &exchange{op: w.Renew(example.op, e.freshValue), node: node, isExtra: true})
		}
	}
}

func (e *ending) freshValue() string {
	e.lastValue++
	return strconv.Itoa(e.lastValue)
}

// nextFinal is next for the final reads.
func (e *ending) nextFinal(v sim.View) (_ *exchange, due sim.Time) {
	r := e.run
	if r.Workload.FinalRead == nil || e.finals == len(v.Servers()) {
		return nil, sim.Never
	}
	if due := e.finalsDue(); e.finals == 0 && v.Now() < due {
		return nil, due
	}
	read := &exchange{op: *r.Workload.FinalRead, node: v.Servers()[e.finals]}
	read.op.Server = read.node.String()
	e.finals++
	return read, v.Now()
}

// finalsDue returns the time of the first final read, while there has been none.
func (e *ending) finalsDue() sim.Time {
	last := e.run.requests[len(e.run.requests)-1]
	return max(e.start, last.end).Add(recoveryTime)
}

// hasJustReturned reports whether an operation has ended at this instant. The history may not have its outcome yet.
func (r *run) hasJustReturned(v sim.View) bool {
	return slices.ContainsFunc(r.requests, func(e *exchange) bool { return e.end == v.Now() })
}

// owedTypes returns an example of each type of request that the ending has yet to see succeed.
func (r *run) owedTypes() (owed []*exchange) {
	counts := func(e *exchange) bool { return e.hasSucceeded() && (e.isExtra || !r.Recovery) }
	for _, all := range r.byType() {
		if !slices.ContainsFunc(all, counts) {
			owed = append(owed, all[0])
		}
	}
	return owed
}

// byType groups the exchanges by the types of their requests, in the order of their first calls.
func (r *run) byType() (groups [][]*exchange) {
	for _, e := range r.requests {
		i := slices.IndexFunc(groups, func(group []*exchange) bool { return group[0].op.Do == e.op.Do })
		if i < 0 {
			i = len(groups)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], e)
	}
	return groups
}

func (e *exchange) isAnswered() bool { return e.outcome == sim.OK }

func (e *exchange) hasSucceeded() bool { return e.isAnswered() && !e.isDeclined }

func (e *exchange) isFinal() bool { return e.op.Server != "" }

// hasActiveFault reports whether a fault is still active. That happens only in a case that lacks its recovery.
func hasActiveFault(v sim.View) bool {
	all := slices.Concat(v.Servers(), v.Clients(), v.Dependencies())
	for _, from := range all {
		if slices.ContainsFunc(all, func(to sim.NodeID) bool { return v.IsCut(from, to) }) {
			return true
		}
	}
	return v.Impaired() != ""
}

// longestEnding returns a bound on the time from the end of Test.Limit to the end of a run.
func (t *Test) longestEnding() time.Duration {
	mostTypes := 3
	rest := time.Second + 2*recoveryTime
	if t.Workload.IsKafka {
		mostTypes = 4
		rest += t.finalPollTime() + t.Workload.Timeout // the last poll of the workload may have a commit
	}

	requests := 1 + (mostTypes*len(retries)+1)*t.Nodes
	return rest + time.Duration(requests)*t.Workload.Timeout
}
