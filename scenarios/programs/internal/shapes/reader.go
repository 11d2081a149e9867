package shapes

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"schism/checker/model"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/clients/promise"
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
	// Successes and Errors hold the shapes of these fields of programs.Replies.
	Successes, Errors []string
	// Healed and Notice are those of the run. Promises is nil unless the run has a ready workload.
	Healed   sim.Time
	Notice   func(text string)
	Promises *promise.Run

	// history holds the operations of the run up to the current attempt.
	history []sim.Op
	// values holds the values that the first operations of the history have sent, by key. indexed counts those
	// operations. A server that refuses every request causes thousands of attempts, so no attempt reads them all.
	values  map[string][]string
	indexed int
	keys    map[string]keyState
	servers map[sim.NodeID]serverState
	duties  map[duty]serverState
	// isRefused is set for a duty whose last reply was an error of a healthy cluster.
	isRefused map[duty]bool
	// errorsOfUpdates lists the replies that have not acknowledged an update.
	errorsOfUpdates []string
	// recovered lists the servers that have returned a value or acknowledged an update since the heal.
	recovered []sim.NodeID
}

// Interpret implements [node.Replies].
func (r *Reader) Interpret(a *node.Attempt, history []sim.Op) *attempts.Unknown {
	if r.keys == nil {
		r.keys = map[string]keyState{}
		r.values = map[string][]string{}
		r.servers = map[sim.NodeID]serverState{}
		r.duties = map[duty]serverState{}
		r.isRefused = map[duty]bool{}
	}
	r.history = history

	in := requestOf(a.Op)
	r.isRefused[duty{a.Server, in.Do}] = false
	if a.Outcome == sim.Failed {
		return nil
	}
	if a.Outcome == sim.OK && (r.Model == "" || in.Do == "txn" || asksForValue(in) && r.contentOf(a) == data) {
		r.note(a, in, true)
		return nil
	}
	shape := r.shapeOf(a, in)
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
	r.isRefused[duty{a.Server, in.Do}] = r.Set != nil && r.isUsual(shape)
	if !asksForValue(in) {
		add(&r.errorsOfUpdates, shape)
	}
	return &attempts.Unknown{Doubt: doubt, IsUsual: r.Set == nil || a.Noncommittal || r.isUsual(shape)}
}

// IsError implements [node.Replies].
func (r *Reader) IsError(reply string) bool {
	shape := Of(reply)
	return r.Set != nil && r.isUsual(shape) && !has(r.Successes, shape) && !has(r.Set.Ambiguous, shape)
}

// IsAbsence implements [node.Replies].
func (r *Reader) IsAbsence(reply string) bool {
	return r.Set != nil && has(r.Set.Absent, r.shapeWith(reply, r.usedKeys))
}

func (r *Reader) isUsual(shape string) bool {
	return has(r.Set.Errors, shape) || has(r.Set.Dropped, shape)
}

func (r *Reader) contentOf(a *node.Attempt) content {
	kind := contentOf(r.Model, replyOf(a))
	if kind == text && r.hasWrittenWord(a) {
		return data
	}
	return kind
}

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

	works := a.Outcome == sim.OK && (!asksForValue(in) || r.contentOf(a) == data)
	if works && a.Began >= r.Healed && !slices.Contains(r.recovered, a.Server) {
		r.recovered = append(r.recovered, a.Server)
	}
	if isUpdate(in) {
		d := duty{a.Server, in.Do}
		r.servers[a.Server] = r.servers[a.Server].after(looksDone, a.Ended)
		r.duties[d] = r.duties[d].after(looksDone, a.Ended)
	}
}

// interpretRead decides the outcome of a read or a dequeue whose reply has no data. It returns its doubt, or nil.
func (r *Reader) interpretRead(a *node.Attempt, in model.Request, shape string) *attempts.Doubt {
	s := r.Set
	isEmpty := a.Outcome == sim.OK && r.contentOf(a) == empty
	isAmbiguous := has(s.Ambiguous, shape)
	isError := has(s.Errors, shape) || has(s.Dropped, shape)
	mayBeAnswer := s.mayBeValue(shape) && !has(r.Errors, shape)
	switch {
	case !s.HasValues, isEmpty && len(s.Absent)+len(s.Ambiguous) == 0, isEmpty && has(s.Absent, shape):
	case has(s.Absent, shape):
		r.findNothing(a, isEmpty)
	case mayBeAnswer && a.Outcome == sim.OK && r.isAnswer(a, in.Key, shape):
	case (isEmpty && !has(r.Errors, shape) || isAmbiguous) && r.mayHaveNoValue(a, in, isError):
		r.findNothing(a, isEmpty)
		r.noteGuess(a, in, shape)
	case isError:
		r.reject(a, "a server that serves no reads answers in this way")
	case isAmbiguous:
		r.findNothing(a, isEmpty)
		return r.doubt(a, in, shape)
	case a.Outcome == sim.OK:
		return r.doubt(a, in, shape)
	case mayBeAnswer && statusOf(shape) != "":
		return r.interpretUnparsed(a, in, shape)
	}
	return nil
}

// written returns the values that clients have sent for a key.
func (r *Reader) written(key string) []string {
	for ; r.indexed < len(r.history); r.indexed++ {
		if in := requestOf(r.history[r.indexed].Input); in.Value != "" {
			r.values[in.Key] = append(r.values[in.Key], in.Value)
		}
	}
	return slices.Clip(r.values[key])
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
	answer := r.answerFor(a, in, shape)
	r.reject(a, "no run without faults has proven this reply")
	if answer != "" {
		r.Notice(fmt.Sprintf("the reply %q counts as an error, since %s; if it reports success, lost updates can go "+
			"unnoticed", shape, answer))
		return nil
	}

	evidence := "No run without faults has proven it. If it reports the success of " + withArticle(in.Do)
	if d.IsRefuted {
		d.Outcome = sim.Failed // so the client moves on, and the run can still find other bugs
		d.Output = nil
		evidence = "Updates that get it are lost even without faults. If it reports success"
	}
	proven := slices.Clone(r.Successes)
	for _, name := range slices.Sorted(maps.Keys(r.Set.Done)) {
		for _, done := range r.Set.Done[name] {
			add(&proven, done)
		}
	}
	if proven == nil { // the default rules decide for all updates, as they do for transactions
		proven = slices.Concat(r.Set.Absent, r.Set.Ambiguous)
	}
	add(&proven, shape)
	errors := literalOf(append(slices.Clip(r.Errors), shape))
	d.Question = fmt.Sprintf("what does the reply %q mean? %s, the server has a bug; to see it, give the "+
		"clients %s. If it is an error, give them %s.", shape, evidence, SuccessesField(proven...),
		promise.ErrorsField(errors))
	return d
}

// answerFor returns the reason why the test makes an unproven reply an error, or "" if it does not.
func (r *Reader) answerFor(a *node.Attempt, in model.Request, shape string) string {
	switch {
	case has(r.Errors, shape):
		return "Replies.Errors lists it"
	case len(r.Successes) > 0 && (!asksForValue(in) || r.looksLikeError(a, in.Key, shape)):
		return "Replies.Successes lacks it"
	}
	return ""
}

// looksLikeError reports whether Successes settles the reply to a read. That field is mostly an answer about updates,
// so it must not hide a lost or damaged value, such as "200 null". It settles a reply that has the status of an error,
// or that an update has got too, and any other that shows no damage. But a server that works again after the heal
// more likely means "no value" by the reply that it has for that.
func (r *Reader) looksLikeError(a *node.Attempt, key, shape string) bool {
	if has(r.Set.Ambiguous, shape) && slices.Contains(r.recovered, a.Server) {
		return false
	}
	value := textOf(replyOf(a))
	written := r.written(key)
	isSentence := hasWords(shape) && strings.Contains(value, " ")
	isWord := !isNull(value) && !r.Set.isDamaged(shape, value, written)
	isMessage := (isSentence || isWord) && !r.Set.isCutOff(shape) && !namesValue(value, written)
	return hasErrorStatus(shape) || slices.Contains(r.errorsOfUpdates, shape) || isMessage
}

// SuccessesField returns the field of the clients that lists the given replies, ready to paste.
func SuccessesField(shapes ...string) string { return promise.SuccessesField(literalOf(shapes)) }

// literalOf returns a list of shapes as a string of Go.
func literalOf(shapes []string) string {
	list := strings.Join(shapes, " "+separator+" ")
	if strings.Contains(list, `"`) && strconv.CanBackquote(list) {
		return "`" + list + "`"
	}
	return strconv.Quote(list)
}

// withArticle returns the name of an operation after its indefinite article: "a write", "an append".
func withArticle(name string) string {
	if strings.IndexAny(name, "aeiou") == 0 {
		return "an " + name
	}
	return "a " + name
}
