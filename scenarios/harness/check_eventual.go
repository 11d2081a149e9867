package harness

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/internal/clients/checklist"
	"schism/sim"
	"schism/sim/printable"
)

// Eventual lists the guarantees of an eventually consistent system. The violations, with their IDs:
//
//	convergence       the states of two servers still differ long after the last fault and operation
//	update-lost       by then, no server's state holds an update that was acknowledged
//	read-your-writes  a read misses an update that was acknowledged earlier in its session
//	monotonic-reads   a read misses an update that an earlier read of its session has seen
//
// Holds and Sees have defaults for the operations of [Set] and [KV]. Sees also has one for the built-in workloads of
// sets, and of keys that are only read and written. Updates are the operations that the Service does not declare
// read-only.
//
// With the defaults for KV, a put must win over the puts that its server had already acknowledged. If ReadYourWrites is
// AnyServer, a put must also win over the earlier puts of its session. Of any other two puts, either may win. A sum,
// such as the value of a counter, does not show which updates it contains, so check a sum with System.Judge.
//
// The servers get at least the time Bounds.Converge to agree. If a run ends sooner while they still differ, it has no
// verdict. In a run with busy clients, a system that sets both Bounds.Converge and a Baseline gets at most five times
// Bounds.Converge. Servers that have crashed for good are not compared, so an update that only they hold counts as
// lost. The rules of this paragraph also apply to System.Decisions.
type Eventual struct {
	// State returns the replicated data of a server as a list of items, in any order: the elements for Set, and
	// "key=value" for KV. Leave out data that need not become equal. A run continues until all states are equal and
	// hold all acknowledged updates, so System.Judge sees the final state. The limit is Bounds.Converge if the system
	// sets it without a Baseline, and otherwise the end of the scenario.
	State func(m sim.Machine) []string
	// Holds reports whether state, which is sorted, reflects an acknowledged update or one that supersedes it. If it is
	// nil and has no default, lost updates are not checked.
	Holds func(state []string, update *sim.Op) bool

	// ReadYourWrites and MonotonicReads are the scopes of the two session guarantees; 0 means no guarantee.
	ReadYourWrites, MonotonicReads SessionScope
	// Sees compares a successful read with an update, for the session guarantees. The outcome of the update may be
	// unknown: then it has no output.
	Sees func(read, update *sim.Op) checker.Visibility
}

// SessionScope selects the operations of a client among which a session guarantee holds.
type SessionScope uint8

// The scopes.
const (
	// SameServer covers the operations that one server has answered, across its restarts. With clients of your own,
	// System.Replies must return that server.
	SameServer SessionScope = iota + 1
	// AnyServer covers all operations. A new session begins after an operation with an unknown outcome.
	AnyServer
)

// hasSessions reports whether e has a session guarantee.
func (e *Eventual) hasSessions() bool { return e.ReadYourWrites != 0 || e.MonotonicReads != 0 }

// checkViews panics if the system y of s has a guarantee that cannot be checked.
func (s *Scenario) checkViews(y *System) {
	problem := ""
	switch e := &y.Eventual; {
	case y.Decisions.Partial && y.Decisions.Of == nil:
		problem = "Decisions needs Of"
	case e.State != nil && y.SafetyOnly:
		problem = "Eventual.State is compared after the heal, which SafetyOnly leaves out"
	case e.Holds != nil && e.State == nil:
		problem = "Eventual.Holds needs Eventual.State"
	case e.Sees != nil && !e.hasSessions():
		problem = "Eventual.Sees needs ReadYourWrites or MonotonicReads"
	case max(e.ReadYourWrites, e.MonotonicReads) > AnyServer:
		problem = "the scope of a session guarantee must be SameServer or AnyServer"
	case (e.Holds != nil || e.hasSessions()) && y.Service == nil:
		problem = "Eventual needs a Service to distinguish updates from reads"
	default:
		return
	}
	panic("the system of the scenario " + s.Name + ": " + problem)
}

// sessionsCheck judges the session guarantees of System.Eventual.
type sessionsCheck struct{ checkBase }

func startSessions(h *host, _ *Options) check {
	if !h.y.Eventual.hasSessions() {
		return nil
	}
	return &sessionsCheck{checkBase{h}}
}

func (c *sessionsCheck) judge(f finished) []Judgement {
	return judgements(newEventualJudge(c.host, f.result.History).sessions()...)
}

func (*sessionsCheck) examines(*Report) subject { return subject{answers: true} }

func (c *sessionsCheck) declare(log *checklist.Log, _ *Report) {
	log.DeclareIf(c.host.y.Eventual.ReadYourWrites != 0, checklist.ReadYourWrites)
	log.DeclareIf(c.host.y.Eventual.MonotonicReads != 0, checklist.MonotonicReads)
}

// eventualJudge judges one history by an [Eventual] whose defaults are filled in.
type eventualJudge struct {
	Eventual
	history []sim.Op
	isWrite func(input any) bool
	// answeredBy maps the CallSeq of each successful operation to the server that answered, 0 if that is not known.
	answeredBy map[uint64]sim.NodeID
}

// newEventualJudge returns the judge of a history as the world has recorded it.
func newEventualJudge(h *host, history []sim.Op) *eventualJudge {
	j := &eventualJudge{h.y.Eventual, outputs(history), h.clients.isWrite, map[uint64]sim.NodeID{}}
	for _, op := range history {
		if a, ok := op.Output.(*answered); ok {
			j.answeredBy[op.CallSeq] = a.server
		} else if op.Outcome == sim.OK {
			reply, _ := h.y.reply(op.Input, op.Output)
			j.answeredBy[op.CallSeq] = reply.Server
		}
	}
	modelName, _, _ := strings.Cut(h.Run.model, " ")
	defaults := j.defaults(modelName)
	if j.Holds == nil {
		j.Holds = defaults.Holds
	}
	if j.Sees == nil {
		j.Sees = defaults.Sees
	}
	return j
}

// sessions returns the reports on the session guarantees.
func (j *eventualJudge) sessions() []checker.Report {
	return []checker.Report{
		j.session("read-your-writes", j.ReadYourWrites, checker.Sessions.ReadYourWrites),
		j.session("monotonic-reads", j.MonotonicReads, checker.Sessions.MonotonicReads),
	}
}

// session returns the report on one session guarantee.
func (j *eventualJudge) session(id string, scope SessionScope,
	check func(checker.Sessions, []sim.Op) checker.Report) checker.Report {
	anonymous := func(op sim.Op) bool { return op.Outcome == sim.OK && j.answeredBy[op.CallSeq] == 0 }
	switch {
	case scope == 0 || len(j.history) == 0:
		return checker.Passed(id, 0)
	case j.Sees == nil:
		return checker.NotTold(id, fmt.Sprintf("operations of the type %T need Eventual.Sees", j.history[0].Input))
	case scope == SameServer && slices.ContainsFunc(j.history, anonymous):
		return checker.NotTold(id, "SameServer needs System.Replies to return the server of each answer")
	}
	return check(checker.Sessions{
		IsUpdate: func(op *sim.Op) bool { return j.isWrite(op.Input) },
		Sees:     j.Sees,
		Of: func(op *sim.Op) int {
			if scope == AnyServer {
				return op.Process
			}
			return op.Client.Number()<<16 | j.answeredBy[op.CallSeq].Number()
		},
	}, j.history)
}

// states returns the reports on the current states of the servers, of which there is at least one.
func (j *eventualJudge) states(v sim.View, servers []sim.NodeID) []checker.Report {
	states := make([][]string, len(servers))
	for i, n := range servers {
		states[i] = slices.Sorted(slices.Values(j.State(v.Machine(n))))
	}
	equal := equalStates(servers, states)
	if j.Holds == nil && equal.Verdict == checker.Valid {
		equal.Reason += "; lost updates are not checked without Eventual.Holds"
	}
	return []checker.Report{j.updatesKept(states), equal}
}

// updatesKept checks that each acknowledged update is in at least one of the states.
func (j *eventualJudge) updatesKept(states [][]string) checker.Report {
	r := checker.Passed("update-lost", 0)
	checked := 0
	r.Title = "updates kept"
	for i := range j.history {
		op := &j.history[i]
		if j.Holds == nil || op.Outcome != sim.OK || !j.isWrite(op.Input) {
			continue
		}
		checked++
		if !slices.ContainsFunc(states, func(state []string) bool { return j.Holds(state, op) }) {
			r.Verdict = checker.Invalid
			r.Core = []sim.Op{*op}
			r.Blocked = 0
			r.Reason = fmt.Sprintf("no server has `%v` of %s, which was acknowledged at %s",
				op.Input, op.Client, op.Return)
			break
		}
	}
	r.Examined(checked, "acknowledged updates are reflected in the final state")
	return r
}

// equalStates checks that the sorted states of the servers are equal.
func equalStates(servers []sim.NodeID, states [][]string) checker.Report {
	r := checker.Passed(checker.ConvergenceCheck, len(servers))
	r.Reason = "all servers have the same state, of " + printable.Count(len(states[0]), "item")
	for i := range states {
		for _, pair := range [][2]int{{0, i}, {i, 0}} {
			if item, ok := surplus(states[pair[0]], states[pair[1]]); ok {
				r.Verdict = checker.Invalid
				r.Reason = fmt.Sprintf("%s has an item %q that %s lacks", servers[pair[0]], item, servers[pair[1]])
				return r
			}
		}
	}
	return r
}

// surplus returns an item that occurs more often in a than in b. Both are sorted.
func surplus(a, b []string) (item string, ok bool) {
	for _, item := range a {
		i, found := slices.BinarySearch(b, item)
		if !found {
			return item, true
		}
		b = b[i+1:]
	}
	return "", false
}
