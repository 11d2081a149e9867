package record

import (
	"cmp"
	"strconv"
	"strings"

	"schism/checker/internal/literal"
	"schism/sim"
)

// event is a line of Jepsen's histories: a process calls an operation, or learns its outcome.
type event struct {
	process string
	// kind is "invoke" or the name of an outcome, and do the name of the operation as the file has it.
	kind, do string
	// key is nil if the history has no keys, or has them in the values.
	key, value *value
	at         stamp
	line       int
	// entry holds the other fields. Its output, unlike value, never repeats the argument.
	entry *entry
	// isTransaction is set if the value is a list of accesses, or the pair of a key and such a list.
	isTransaction bool
}

// eventOf returns the event that e is.
func (b *builder) eventOf(e *entry) (event, error) {
	process := cmp.Or(e.process, e.clientName())
	if process.empty() {
		return event{}, b.askField(e, "client=NAME", "the process or client of the event")
	}
	ev := event{process: strings.TrimSpace(process.String()), kind: e.kind.word(), do: cmp.Or(e.do, e.op).word(),
		value: cmp.Or(e.value, e.output), at: stampOf(e), line: e.line, entry: e}
	hasResult := ev.kind != "invoke" && (returnsValue(operationOf(ev.do)) || isTransaction(e.output))
	if !e.output.empty() && (e.value.empty() || hasResult) {
		ev.value = e.output
	}
	if !e.key.empty() {
		ev.key = e.key
	}
	if ev.value == nil {
		ev.value = &value{line: e.line}
	}
	if !isNemesis(ev.process) {
		b.noteIgnored(e.others)
		if cmp.Or(e.input, e.reply, e.outcome, e.status) != nil {
			b.noteIgnored([]unknownField{{path: "input", value: e.input}, {path: "reply", value: e.reply},
				{path: "outcome", value: e.outcome}, {path: "status", value: e.status}})
		}
	}
	return ev, b.clock.count(e)
}

// isNemesis reports whether a process is Jepsen's nemesis.
func isNemesis(process string) bool { return strings.Contains(strings.ToLower(process), "nemesis") }

// mayBeFault reports whether the process of e may be something else than a client. Jepsen's own clients are numbers.
func (e *event) mayBeFault() bool { return !literal.Digits(e.process) }

// isFault reports whether e is about a fault. operation is set if its function is one that clients call.
func (b *builder) isFault(e *event, operation bool) bool {
	if !e.mayBeFault() {
		return false
	}
	_, called := b.open[e.process]
	return !called && (isNemesis(e.process) || !operation || e.kind == "info")
}

// fault adds an event about a fault.
func (b *builder) fault(e *event) {
	b.seq++
	text := e.do + " " + e.value.String()
	b.h.Faults = append(b.h.Faults, Fault{Seq: b.seq, Line: e.line, Text: strings.TrimSpace(text)})
}

// openCall is an operation that has been called and has not ended.
type openCall struct {
	index int
	// do is the name of the operation as the file has it.
	do string
	// at is the time of the call, and after was eventClock.called then.
	at, after stamp
}

// call adds the operation that e calls. noun is the word for it in errors.
func (b *builder) call(e *event, in any, noun string) error {
	if c, called := b.open[e.process]; called {
		return wrong(e.line, "process %s calls %s before the one in line %d has ended", e.process, noun,
			b.h.Lines[c.index])
	}
	b.seq++
	b.open[e.process] = openCall{len(b.h.Ops), e.do, e.at, b.clock.called}
	op := b.append(in, e.process, e.line)
	op.CallSeq = b.seq
	op.Call = e.at.ns
	return nil
}

// end sets the outcome of the operation that e ends, and returns its index. It completes the envelope that open returns
// for that operation.
func (b *builder) end(e *event, noun string, open func(*sim.Op) *envelope) (int, error) {
	c, called := b.open[e.process]
	switch {
	case !isOutcomeWord(e.kind):
		return 0, askMeaning(e.line, "type", e.kind, "want the type invoke, ok, fail or info, not %s", quote(e.kind))
	case !called:
		return 0, wrong(e.line, "process %s ends %s that it has not called", e.process, noun)
	}

	op := &b.h.Ops[c.index]
	env := open(op)
	env.meaning, _ = meaningNamed(e.kind)
	if isError(e.entry.failure) {
		env.failure = e.entry.failure
		env.meaning = b.errorMeaning(env, env.meaning, true)
	}

	b.seq++
	delete(b.open, e.process)
	op.Outcome = env.outcome()
	if op.Outcome == sim.Unknown {
		delete(b.current, e.process) // the next operation belongs to another process, whatever its number
		return c.index, nil
	}
	op.ReturnSeq = b.seq
	op.Return = e.at.ns
	return c.index, b.clock.finish(e.at, c)
}

// stamp is the time of an event with its line, which is 0 if the event has no time.
type stamp struct {
	at   moment
	ns   sim.Time
	line int
}

func stampOf(e *entry) stamp {
	switch at, form := parseMoment(cmp.Or(e.time, &value{}).text); form {
	case "":
		return stamp{}
	case numbers:
		return stamp{at, sim.Time(at.whole), e.line}
	default:
		return stamp{at, at.time(), e.line}
	}
}

// raise sets s to the later of s and t.
func (s *stamp) raise(t stamp) {
	if t.line != 0 && (s.line == 0 || t.at.compare(s.at) > 0) {
		*s = t
	}
}

// maxJitter is the time by which a return may be earlier than one before it in the file. Jepsen's threads take the time
// before they log an event. A call may be much earlier: older versions take its time before they connect.
const maxJitter sim.Time = 1e9

// eventClock checks that the order of the lines is the order in time, which it is not in logs that were concatenated.
type eventClock struct {
	// called and returned are the latest times of the operations that have ended.
	called, returned stamp
	// index is the highest :index so far, and indexLine its line, or 0.
	index, indexLine int
}

// count checks the :index of an event without a time. In JSON, a field of that name may be a result, such as the place
// in a log. So it counts only once a call has had one, and the zero value never does.
func (c *eventClock) count(e *entry) error {
	if e.time != nil || !e.index.is(kindNumber) {
		return nil
	}
	index, _ := strconv.Atoi(e.index.text)
	switch {
	case index <= 0, c.indexLine == 0 && !e.kind.is(kindKeyword) && e.kind.word() != "invoke":
	case index < c.index:
		return wrong(e.line, ":index is lower than in line %d, so the lines are not in the order of the events; "+
			"sort them by :index, or add --fields ignore=index if their order is right", c.indexLine)
	default:
		c.index = index
		c.indexLine = e.line
	}
	return nil
}

// finish checks the time of a return. Whatever the unit, an operation that follows another one in the file must not
// have ended before that one began. A return that repeats the time of its call shows nothing.
func (c *eventClock) finish(now stamp, call openCall) error {
	c.called.raise(call.at)
	c.returned.raise(now)
	switch {
	case now.line == 0 || call.at.line == 0 || now.at == call.at.at:
	case call.after.line != 0 && now.at.compare(call.after.at) < 0:
		return outOfOrder(now, call.after)
	case c.returned.ns-now.ns > maxJitter:
		return outOfOrder(now, c.returned)
	}
	return nil
}

func outOfOrder(now, before stamp) error {
	return wrong(now.line, ":time is earlier than in line %d, so the lines are not in the order of the events; "+
		"sort them by :time, or remove :time if their order is right", before.line)
}
