package cluster

import (
	"slices"
	"strconv"
	"time"

	"schism/sim"
)

// recoveryTime is the time from the last fault and request to the final reads, as in Maelstrom.
const recoveryTime = 10 * time.Second

// retries holds the times of the rounds of extra requests, from the start of the ending.
var retries = []time.Duration{0, time.Second, 3 * time.Second, recoveryTime}

// firstExtraValue is the first value that extra requests write. No workload gets that far.
const firstExtraValue = 9_000_001

// ending chooses the requests that follow the workload and the faults.
//
// Maelstrom fails a test in which some type of request has never succeeded. Among many seeds, that would happen to a
// correct node too, when a partition lasts for a whole run. So the ending sends each such type of request to each node,
// in several rounds, until one succeeds. With Test.Recovery it does so for all types.
//
// Then it reads each node once. Repeating these reads would hide a bug: seq-kv may give a stale answer however late a
// read comes, but it rarely does so several times in a row.
type ending struct {
	run *run
	// start is the time at which the last fault and the last operation of the workload were over, or 0 before that.
	start sim.Time
	// owed holds an example of each type of request that has yet to succeed.
	owed []*exchange
	// round is the index in retries of the next round, and queue holds the rest of the current one.
	round int
	queue []*exchange
	// values counts the values of extra requests, and finals the final reads so far.
	values, finals int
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
		e.start = v.Now()
		e.owed = r.owedTypes()
		if len(e.owed) > 0 && r.hasWrongAnswer(v.History()) { // extra requests would only lengthen its report
			r.cutShort = "the run has ended early, after a wrong answer"
		}
	}
	if r.cutShort != "" {
		return nil, sim.Never
	}
	if next, due := e.nextExtra(v); due != sim.Never {
		return next, due
	}
	return e.nextFinal(v)
}

// nextExtra is next for the extra requests.
func (e *ending) nextExtra(v sim.View) (_ *exchange, due sim.Time) {
	if last := e.run.exchanges[len(e.run.exchanges)-1]; last.isExtra && last.outcome == sim.OK {
		isAnswered := func(x *exchange) bool { return x.op.Do == last.op.Do }
		e.owed = slices.DeleteFunc(e.owed, isAnswered)
		e.queue = slices.DeleteFunc(e.queue, isAnswered)
	}
	if len(e.queue) == 0 {
		if len(e.owed) == 0 || e.round == len(retries) {
			return nil, sim.Never
		}
		if due := e.start.Add(retries[e.round]); v.Now() < due {
			return nil, due
		}
		e.round++
		for _, example := range e.owed {
			for _, node := range v.Servers() {
				op := e.run.Workload.Renew(example.op, e.freshValue)
				e.queue = append(e.queue, &exchange{op: op, node: node, isExtra: true})
			}
		}
	}
	next := e.queue[0]
	e.queue = e.queue[1:]
	return next, v.Now()
}

func (e *ending) freshValue() string {
	e.values++
	return strconv.Itoa(firstExtraValue + e.values - 1)
}

// nextFinal is next for the final reads.
func (e *ending) nextFinal(v sim.View) (_ *exchange, due sim.Time) {
	r := e.run
	if r.Workload.FinalRead == nil || e.finals == len(v.Servers()) {
		return nil, sim.Never
	}
	last := r.exchanges[len(r.exchanges)-1]
	if due := max(e.start, last.end).Add(recoveryTime); e.finals == 0 && v.Now() < due {
		return nil, due
	}
	read := &exchange{op: *r.Workload.FinalRead, node: v.Servers()[e.finals]}
	read.op.Server = read.node.String()
	e.finals++
	return read, v.Now()
}

// hasJustReturned reports whether an operation has ended at this instant. The history may not have its outcome yet.
func (r *run) hasJustReturned(v sim.View) bool {
	return slices.ContainsFunc(r.exchanges, func(e *exchange) bool { return e.end == v.Now() })
}

// owedTypes returns an example of each type of request that the ending must see succeed.
func (r *run) owedTypes() (owed []*exchange) {
	for _, all := range r.byType() {
		if r.Recovery || !slices.ContainsFunc(all, (*exchange).hasSucceeded) {
			owed = append(owed, all[0])
		}
	}
	return owed
}

// byType groups the exchanges by the types of their requests, in the order of their first calls.
func (r *run) byType() (groups [][]*exchange) {
	for _, e := range r.exchanges {
		i := slices.IndexFunc(groups, func(group []*exchange) bool { return group[0].op.Do == e.op.Do })
		if i < 0 {
			i = len(groups)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], e)
	}
	return groups
}

func (e *exchange) hasSucceeded() bool { return e.outcome == sim.OK }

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
	const mostTypes = 3
	requests := 1 + (mostTypes*len(retries)+1)*t.Nodes
	return time.Second + 2*recoveryTime + time.Duration(requests)*t.Workload.Timeout
}
