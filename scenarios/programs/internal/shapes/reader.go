package shapes

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"schism/checker/model"
	"schism/scenarios/internal/attempts"
	"schism/scenarios/internal/promise"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

// Reader gives the replies of one run their meanings. It implements [node.Replies].
type Reader struct {
	// Set is nil in the calm run itself, in which the default rules decide.
	Set *Set
	// Model is that of [Calm].
	Model string
	// IsDeclared reports whether the test states the meaning of the reply to an attempt. It may be nil.
	IsDeclared func(a *node.Attempt) bool
	// Successes holds the shapes of programs.Replies.Successes.
	Successes []string
	// Healed and Notice are those of the run.
	Healed sim.Time
	Notice func(text string)

	keys    map[string]keyState
	servers map[sim.NodeID]serverState
}

// keyState holds the facts about a key that decide whether the reply "no value" can be wrong.
type keyState struct {
	// hadValue is set once an update or a read has shown a value, and mayBeRemoved once a delete or a dequeue may have
	// removed one.
	hadValue, mayBeRemoved bool
}

// serverState holds the last change between successes and errors in the replies of a server to updates.
type serverState struct {
	acknowledges bool
	since        sim.Time
}

// Interpret implements [node.Replies].
func (r *Reader) Interpret(a *node.Attempt) *attempts.Unknown {
	if r.keys == nil {
		r.keys = map[string]keyState{}
		r.servers = map[sim.NodeID]serverState{}
	}
	in := requestOf(a.Op)
	if a.Outcome == sim.Failed {
		return nil
	}
	if a.Outcome == sim.OK && (r.Model == "" || in.Do == "txn" || asksForValue(in) && r.contentOf(a) == data) {
		r.note(a, in, true)
		return nil
	}
	shape := Of(cmp.Or(a.Reply, a.Problem))
	isDeclared := r.IsDeclared != nil && r.IsDeclared(a)
	var doubt *attempts.Doubt
	switch {
	case isDeclared:
	case has(r.Successes, shape):
		if a.Outcome != sim.OK && (asksForValue(in) || !model.SignatureOf(in.Do).MayDecline && in.Do != "txn") {
			a.Outcome = sim.OK
			a.Output = noValue(a.Op)
		}
	case r.Set == nil || r.Model == "":
	case asksForValue(in):
		doubt = r.interpretRead(a, in, shape)
	case a.Outcome == sim.OK && r.Set.Done[in.Do] != nil && !has(r.Set.Done[in.Do], shape):
		doubt = r.doubt(a, in, shape)
	}
	if doubt == nil && a.Outcome == sim.Unknown && !isDeclared {
		doubt = r.refusal(a, in, shape)
	}
	r.note(a, in, a.Outcome == sim.OK || doubt != nil && doubt.Outcome == sim.OK)
	if a.Outcome == sim.OK {
		return nil
	}
	return &attempts.Unknown{Doubt: doubt, IsUsual: r.Set == nil || a.Noncommittal || r.isUsual(shape)}
}

// IsError implements [node.Replies].
func (r *Reader) IsError(reply string) bool {
	shape := Of(reply)
	return r.Set != nil && r.isUsual(shape) && !has(r.Successes, shape) && !has(r.Set.Ambiguous, shape)
}

// IsAbsence implements [node.Replies].
func (r *Reader) IsAbsence(reply string) bool { return r.Set != nil && has(r.Set.Absent, Of(reply)) }

func (r *Reader) isUsual(shape string) bool {
	return has(r.Set.Errors, shape) || has(r.Set.Dropped, shape)
}

func (r *Reader) contentOf(a *node.Attempt) content { return contentOf(r.Model, replyOf(a)) }

// note records an attempt, which has probably succeeded if looksDone is set.
func (r *Reader) note(a *node.Attempt, in model.Request, looksDone bool) {
	k := r.keys[in.Key]
	switch {
	case in.Do == "delete":
		k.mayBeRemoved = true
	case asksForValue(in):
		k.mayBeRemoved = k.mayBeRemoved || in.Do == "dequeue"
		k.hadValue = k.hadValue || a.Outcome == sim.OK && r.contentOf(a) == data
	default:
		k.hadValue = k.hadValue || looksDone
	}
	r.keys[in.Key] = k
	if isUpdate(in) && r.servers[a.Server].acknowledges != looksDone {
		r.servers[a.Server] = serverState{acknowledges: looksDone, since: a.Ended}
	}
}

// interpretRead decides the outcome of a read or a dequeue whose reply has no data. It returns its doubt, or nil.
func (r *Reader) interpretRead(a *node.Attempt, in model.Request, shape string) *attempts.Doubt {
	s := r.Set
	isEmpty := a.Outcome == sim.OK && r.contentOf(a) == empty
	isAmbiguous := has(s.Ambiguous, shape)
	isError := has(s.Errors, shape) || has(s.Dropped, shape)
	switch {
	case !s.HasValues, isEmpty && len(s.Absent)+len(s.Ambiguous) == 0, isEmpty && has(s.Absent, shape):
	case has(s.Absent, shape), (isEmpty || isAmbiguous) && r.mayHaveNoValue(a, in, isError):
		r.findNothing(a, isEmpty)
	case isError:
		r.reject(a, "a server that serves no reads answers in this way")
	case isAmbiguous:
		r.findNothing(a, isEmpty)
		return r.doubt(a, in, shape)
	case a.Outcome == sim.OK:
		return r.doubt(a, in, shape)
	}
	return nil
}

// findNothing makes an attempt a success without a value. isEmpty is set if the default rules have done so already.
func (r *Reader) findNothing(a *node.Attempt, isEmpty bool) {
	if isEmpty {
		return
	}
	a.Outcome = sim.OK
	a.Output = noValue(a.Op)
	if r.Model == "counter" {
		a.Output = model.Reply{Value: "0"}
	}
}

// mayHaveNoValue reports whether a reply that may be an error can count as "no value" without blaming a correct server.
// That is so while the key has had no value. The final reads also need an answer for a key whose value was removed, and
// get it once the faults are over. isError is set if followers give the same reply.
func (r *Reader) mayHaveNoValue(a *node.Attempt, in model.Request, isError bool) bool {
	k := r.keys[in.Key]
	if !k.hadValue {
		return r.Model != "bank" // accounts have a balance from the start
	}
	return k.mayBeRemoved && a.Began >= r.Healed && (!isError || r.servers[a.Server].acknowledges)
}

func (r *Reader) reject(a *node.Attempt, problem string) {
	if a.Outcome == sim.OK {
		a.Outcome = sim.Unknown
		a.Output = nil
		a.Problem = problem + ": " + a.Reply
	}
}

// doubt makes the outcome of an attempt unknown, which the default rules take for a success. It returns the doubt, or
// nil if the test has answered its question.
func (r *Reader) doubt(a *node.Attempt, in model.Request, shape string) *attempts.Doubt {
	d := &attempts.Doubt{Outcome: sim.OK, Output: a.Output, Seq: a.Seq, IsRefuted: has(r.Set.Dropped, shape)}
	r.reject(a, "no run without faults has proven this reply")
	if len(r.Successes) > 0 {
		r.Notice(fmt.Sprintf("the reply %q counts as an error, since Replies.Successes lacks it; if it reports "+
			"success, lost updates can go unnoticed", shape))
		return nil
	}
	evidence := "No run without faults has proven it. If it reports the success of " + withArticle(in.Do)
	if d.IsRefuted {
		d.Outcome = sim.Failed // so the client moves on, and the run can still find other bugs
		d.Output = nil
		evidence = "Updates that get it are lost even without faults. If it reports success"
	}
	var proven []string
	for _, name := range slices.Sorted(maps.Keys(r.Set.Done)) {
		for _, done := range r.Set.Done[name] {
			add(&proven, done)
		}
	}
	if proven == nil { // the default rules decide for all updates, as they do for transactions
		proven = slices.Concat(r.Set.Absent, r.Set.Ambiguous)
	}
	d.Question = fmt.Sprintf("what does the reply %q mean? %s, the server has a bug; to see it, give the "+
		"clients %s. If it is an error, give them %s, which makes every unproven reply one.",
		shape, evidence, SuccessesField(append(slices.Clip(proven), shape)...), SuccessesField(proven...))
	return d
}

// SuccessesField returns the field of the clients that lists the given replies, ready to paste.
func SuccessesField(shapes ...string) string {
	list := strings.Join(shapes, " "+separator+" ")
	literal := strconv.Quote(list)
	if strings.Contains(list, `"`) && strconv.CanBackquote(list) {
		literal = "`" + list + "`"
	}
	return promise.SuccessesField(literal)
}

// refusal returns the doubt of an update that has probably been refused, or nil. A leader may give the reply of a
// follower when it loses its role, so the server must have stopped acknowledging updates before the attempt began.
func (r *Reader) refusal(a *node.Attempt, in model.Request, shape string) *attempts.Doubt {
	s := r.servers[a.Server]
	if r.Set == nil || in.Do == "" || !isUpdate(in) || s.acknowledges || s.since > a.Began {
		return nil
	}
	if !has(r.Set.Refusals, shape) && !has(r.Set.Dropped, shape) {
		return nil
	}
	d := &attempts.Doubt{Outcome: sim.Failed, Seq: a.Seq}
	if _, isRepeatable := attempts.Fresh(in, 1); isRepeatable || in.Do == "cas" { // reads show whether it was done
		return d
	}
	remedy := "match the reply with Replies.Refused, or else with Replies.Unknown"
	if r.Model == "" {
		remedy = "let the client program return programs.ErrRefused for it"
	}
	d.Question = fmt.Sprintf("can %s take effect after the reply %q? If it cannot, the server has a bug: %s",
		withArticle(in.Do), shape, remedy)
	return d
}

// withArticle returns the name of an operation after its indefinite article: "a write", "an append".
func withArticle(name string) string {
	if strings.IndexAny(name, "aeiou") == 0 {
		return "an " + name
	}
	return "a " + name
}
