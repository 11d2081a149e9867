package node

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/clients/checklist"
	"schism/sim"
)

// Comparison describes how the first client compares the servers, once all other operations have ended. It asks each
// server for its own state, and repeats that until the answers agree. The requests are no part of the history.
type Comparison struct {
	// Requests returns the requests for each server, given the operations of the run.
	Requests func(history []sim.Op) []Command
	// State returns the part of a reply that must be equal on all servers, or false if the reply shows no state.
	State func(reply string, outcome sim.Outcome) (state string, ok bool)
	// Includes reports whether a server has the state, as opposed to one that runs another program.
	Includes func(sim.NodeID) bool
	// HTTP, if not nil, carries the requests, since the clients do not speak HTTP.
	HTTP Protocol

	// report is the result of the last round, or nil.
	report *checker.Report
}

// ComparisonTitle is the title of the report of a [Comparison].
const ComparisonTitle = checklist.LocalReads

// Reports returns the result of the comparison, if the run has had one.
func (c *Comparison) Reports() []checker.Report {
	if c == nil || c.report == nil {
		return nil
	}
	return []checker.Report{*c.report}
}

const (
	// ComparisonWindow is the default time that the servers have to become equal.
	ComparisonWindow = time.Minute
	// firstLocalRead is the number of the first attempt. Those of the formation stay far below it.
	firstLocalRead = 2 * firstCommand
)

// comparer carries out a [Comparison].
type comparer struct {
	*Comparison
	commander
	// isActive is set once the default client is done, and done after the last round.
	isActive, done bool
	// since is the start of the first round, or 0.
	since sim.Time
	timer comparisonTimer
	// The servers are slow if they differ after the window, and wrong if they differ after the limit.
	window, limit time.Duration
	isSlow        bool
	// reads holds the attempts of the round that have no result yet. The first is in flight if current has a number.
	reads   []attempt
	current attempt
	tries   int
	// first maps each request to its first answer in the round, and answers counts all of them.
	first   map[Command]localState
	answers int
	// askedAt is the start of the current attempt. suspects lists the reads that a peer may have answered, and
	// cutsServers is set once they are planned again.
	askedAt     sim.Time
	suspects    []suspect
	cutsServers bool
}

// comparisonTimer has the methods with which the default client sets the times of a comparison.
type comparisonTimer interface {
	BeginComparison() (window, limit time.Duration)
	NoteComparison(difference string, isLast bool)
	IsLasting(difference string) bool
	IsProber() bool
}

// localState is the answer of one server.
type localState struct {
	server sim.NodeID
	state  string
	// seq is the event at which the client has got it.
	seq uint64
}

// fact returns s as evidence. Its text has the whole state, in which a report looks for the written values.
func (s localState) fact() sim.Fact {
	return sim.Fact{Kind: sim.FactStep, Number: s.seq, Text: fmt.Sprintf("gets %q from %s", s.state, s.server)}
}

// newComparer returns the comparer of a client, or nil if it has none. inner is its default client.
func newComparer(t Transport, inner sim.Machine) *comparer {
	b := t.node()
	if b.run.Comparison == nil || !inner.(comparisonTimer).IsProber() {
		return nil
	}
	return &comparer{Comparison: b.run.Comparison, commander: newCommander(t, b.run.Comparison.HTTP),
		timer: inner.(comparisonTimer)}
}

// activate makes the comparer take over the events of its client.
func (c *comparer) activate(out *sim.Effects) {
	c.isActive = true
	out.SetTimer(timerOperator, 0, 0)
}

func (c *comparer) step(now sim.Time, ev *sim.Event, out *sim.Effects) {
	v := c.clients.node().host.View()
	patience, _ := c.clients.node().run.ClientTimeouts(requestPatience, 0)
	switch {
	case ev.Kind != sim.Timeout || ev.Timer != timerOperator:
		c.conclude(v, c.receiver(ev).step(now, ev, out, nil), out)
	case c.current.number != 0:
		c.conclude(v, &result{outcome: sim.Unknown, problem: fmt.Sprint("no answer within ", patience)}, out)
	case len(c.reads) > 0:
		c.current = c.reads[0]
		c.current.number = firstLocalRead + sim.Token(c.tries)
		c.tries++
		c.askedAt = v.Now()
		if c.cutsServers {
			c.clients.node().run.survey.isCut = true
		}
		out.SetTimer(timerOperator, patience, patience)
		c.conclude(v, c.sender(true).step(now, ev, out, &c.current), out)
	case v.Now() < c.clients.node().run.Healed || !othersDone(v, c.clients.node().id):
		out.SetTimer(timerOperator, retryInterval, retryInterval)
	default:
		c.beginRound(v, out)
	}
}

// othersDone reports whether all clients but the prober have finished their operations.
func othersDone(v sim.View, prober sim.NodeID) bool {
	return !slices.ContainsFunc(v.Clients(), func(id sim.NodeID) bool {
		c, ok := v.Machine(id).(interface{ Done() bool })
		return ok && id != prober && !c.Done()
	})
}

// beginRound plans the requests for all servers that must have the final state. Those that only probably must come
// last, so that their difference cannot hide a violation.
func (c *comparer) beginRound(v sim.View, out *sim.Effects) {
	if c.since == 0 {
		c.since = v.Now()
		c.window, c.limit = c.timer.BeginComparison()
	}
	c.first = map[Command]localState{}
	c.answers = 0
	requests := c.Requests(v.History())
	if s := c.clients.node().run.survey; s != nil && s.LocalReads != nil {
		requests = s.LocalReads
	}
	var probable []attempt
	for _, request := range requests {
		for _, n := range v.Servers() {
			read := attempt{server: n, op: request, caller: Caller{Client: operatorName}}
			switch p := processOf(v.Machine(n)); {
			case p == nil || !p.run.Returns(n) || !c.Includes(n):
			case !p.IsRemoved():
				c.reads = append(c.reads, read)
			case p.isProbableMember():
				probable = append(probable, read)
			}
		}
	}
	c.reads = append(c.reads, probable...)

	c.done = len(c.reads) == 0
	if !c.done {
		out.SetTimer(timerOperator, 0, 0)
	}
}

// conclude handles the result of the open request, if there is one. The first difference ends the round.
func (c *comparer) conclude(v sim.View, r *result, out *sim.Effects) {
	if r == nil || c.current.number == 0 {
		return
	}
	read := c.reads[0]
	asked := c.current.server
	request := c.current.op.(Command)
	c.current = attempt{server: asked}
	c.reads = c.reads[1:]
	state, ok := c.State(cmp.Or(r.reply, outputText(r.output)), r.outcome)
	run := c.clients.node().run
	if !ok && run.Replies != nil && r.reply != "" {
		ok = run.Replies.IsAbsence(r.reply)
	}

	if c.cutsServers {
		c.concludeCut(state, ok, v.Now().Sub(c.askedAt), out)
		return
	}
	c.noteSuspect(v, read)

	answer := localState{asked, state, v.Seq()}
	first, isKnown := c.first[request]
	switch {
	case r.server != 0 && r.server != asked:
		c.failRound(v, out, "liveness-answer", fmt.Sprintf("%s redirects %s to %s", asked, request, r.server))
	case !ok:
		c.failRound(v, out, "liveness-answer", fmt.Sprintf("%s shows no state for %s: %s", asked, request,
			oneLine(cmp.Or(r.reply, r.problem))))
	case isKnown && first.state != state:
		c.failRound(v, out, checker.ConvergenceCheck, fmt.Sprintf("%s still answers %s with %q, and %s with %q",
			first.server, request, shorten(first.state, maxLine), asked, shorten(state, maxLine)), first.fact(),
			answer.fact())
	case len(c.reads) == 0 && c.planCut():
		c.first[request] = answer
		out.SetTimer(timerOperator, cacheLife, cacheLife)
	case len(c.reads) > 0:
		c.first[request] = answer
		c.answers++
		out.SetTimer(timerOperator, 0, 0)
	default:
		c.first[request] = answer
		run.survey.keepStates(c.first)
		report := checker.Passed(checker.ConvergenceCheck, c.answers+1)
		report.Title = ComparisonTitle
		report.Reason = "all servers show the same state"
		c.report = &report
		c.timer.NoteComparison("", false)
		if c.isSlow {
			c.clients.node().run.Notice(fmt.Sprintf("the servers converge slowly: in some runs they still differed "+
				"after %v of local reads, and agreed within %v; System.Bounds.Converge sets this time", c.window,
				c.limit))
		}
		c.done = true
		out.StopTimer(timerOperator)
	}
}

// failRound ends a round that has not shown equal states. That is a violation once the servers have had their time.
func (c *comparer) failRound(v sim.View, out *sim.Effects, check, reason string, evidence ...sim.Fact) {
	c.reads = nil
	waited := v.Now().Sub(c.since)
	c.timer.NoteComparison(reason, waited >= c.limit)
	if !c.isSlow && c.window <= waited && waited < c.limit && c.timer.IsLasting(reason) {
		c.limit = c.window
	}
	c.isSlow = waited >= c.window
	if waited < c.limit {
		pause := min(retryInterval+waited, c.window-waited)
		if c.isSlow {
			pause = min(c.window/2, c.limit-waited)
		}
		out.SetTimer(timerOperator, pause, pause)
		return
	}

	c.report = &checker.Report{Check: check, Title: ComparisonTitle, Verdict: checker.Invalid, Blocked: -1,
		Reason: fmt.Sprintf("after %v of local reads, %s", c.limit, reason), Seen: v.Seq(), SeenAt: v.Now(),
		Evidence: evidence}
	if p := processOf(v.Machine(c.current.server)); p != nil && p.isProbableMember() {
		*c.report = checker.NotTold(attempts.QuestionCheck, p.run.Maintenance.question)
	}
	c.done = true
	out.StopTimer(timerOperator)
}

// outputText returns the output of a client program as a reply.
func outputText(output any) string {
	switch output := output.(type) {
	case nil:
		return ""
	case string:
		return output
	case model.Reply:
		return output.Value + strings.Join(output.Values, " ")
	}
	text, _ := json.Marshal(output) // it has come from JSON
	return string(text)
}
