package record

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
)

// joiner makes whole operations of a file that has one line for each call and one for each return, with the fields of
// JSON Lines. It passes on all other entries as they are. Jepsen's events have other rules; see events.go.
type joiner struct {
	*builder
	sink sink
	// open maps the identity of each operation in flight to its call.
	open map[string]half
	// seq counts the halves, and joins is set once one has been seen, or if the mapping announces them.
	seq   int
	joins bool
	// returned maps each client to the number of its last return.
	returned map[string]int
	// whole and merged hold the operation that is being passed on.
	whole  entry
	merged value
}

// identityFields lists the names of the field that pairs a call with its return.
var identityFields = []string{"id", "op_id", "opid", "request_id", "requestid"}

// half is the call of an operation.
type half struct {
	entry *entry
	// seq is the number of the half in the file.
	seq int
}

func newJoiner(b *builder, s sink) joiner {
	joins := slices.ContainsFunc(b.mapping.rules, func(r rule) bool {
		return r.field == "type" && (r.meaning == "call" || r.meaning == "return")
	})
	return joiner{builder: b, sink: s, open: make(map[string]half), returned: make(map[string]int), joins: joins}
}

// add adds an entry.
func (j *joiner) add(e *entry) error {
	if !e.isEvent() {
		return j.sink.add(e)
	}
	kind := e.kind.word()
	j.joins = j.joins || kind == "call"
	if !j.joins {
		return j.sink.add(e)
	}
	j.seq++
	client := e.clientName().String()
	identity := client + " " + e.all.field(identityFields...).String()
	call, called := j.open[identity]
	if !called && kind != "call" && kind != "invoke" {
		identity, call, called = j.onlyCall(client)
	}
	switch {
	case isNemesis(client), !called && kind == "info":
		j.remark(e)
	case called && (kind == "call" || kind == "invoke"):
		return ask(e.line, "client=NAME", "client %s calls an operation before the one in line %d has ended; if "+
			"another field pairs calls and returns, use it as the client", quote(client), call.entry.line)
	case kind == "call" || kind == "invoke":
		j.open[identity] = half{e.clone(), j.seq}
	case kind != "return" && !isOutcomeWord(kind):
		return askMeaning(e.line, "type", kind, "want the type %s, not %s", typeMeanings, quote(kind))
	case !called:
		return wrong(e.line, "client %s ends an operation that it has not called", quote(client))
	default:
		delete(j.open, identity)
		if j.returned[client] > call.seq {
			j.overlapping[client] = true
		}
		j.returned[client] = j.seq
		return j.join(call, e)
	}
	return nil
}

// onlyCall returns the call that a client has in flight, if it has exactly one. A field such as "id" may number the
// lines instead of the operations.
func (j *joiner) onlyCall(client string) (identity string, call half, ok bool) {
	count := 0
	for other, h := range j.open { // order: the result is used only if one element matches
		if h.entry.clientName().String() == client {
			identity = other
			call = h
			count++
		}
	}
	return identity, call, count == 1
}

// flush adds the operations that have not returned.
func (j *joiner) flush() {
	calls := slices.SortedFunc(maps.Values(j.open), func(a, b half) int { return a.seq - b.seq })
	for _, call := range calls {
		j.report(j.join(call, nil))
	}
}

// join passes on the operation with a call and a return, which may be nil. The call gives the request, and the return
// the reply. Their times are those of the field time, or else their numbers in the file.
func (j *joiner) join(call half, ret *entry) error {
	c := call.entry
	j.merged = value{kind: kindMap, line: c.line, items: j.merged.items[:0]}
	e := &j.whole
	*e = entry{all: &j.merged, line: c.line, client: c.clientName(), op: c.op, do: c.do, key: c.key, value: c.value,
		input: c.input, call: cmp.Or(c.time, numberValue(call.seq, c.line)), others: e.others[:0], untyped: c.untyped,
		version: c.version, ifMissing: c.ifMissing}
	j.merged.items = append(j.merged.items, c.all.items...)
	for _, f := range c.others {
		// A struct that both halves share has its flags in the call, too, where they mean nothing.
		isFlag := f.value.is(kindBool) && (f.value.isZero() || flagKinds[j.fields.plain(f.path)] != noFlag ||
			ret != nil && ret.all.field(f.path).word() == "false")
		if !isFlag && (ret == nil || ret.all.field(f.path) == nil || !f.value.isZero()) {
			e.others = append(e.others, f)
		}
	}
	if ret == nil {
		return j.sink.add(e)
	}
	e.ret = cmp.Or(ret.time, numberValue(j.seq, ret.line))
	e.outcome = ret.outcome
	e.status = ret.status
	e.failure = ret.failure
	if e.outcome.empty() && ret.kind.word() != "return" && (ret.kind.word() != "ok" || e.status.empty()) {
		e.outcome = ret.kind
	}
	e.output = j.outputOf(c, ret)
	e.outputVersion = ret.returnedVersion(c.version.String())
	for _, f := range ret.others {
		f.inReturn = c.all.field(f.path) == nil || f.value.is(kindBool) || !f.value.isZero()
		if !slices.ContainsFunc(e.others, func(other unknownField) bool { return other.path == f.path }) {
			e.others = append(e.others, f)
		}
	}
	return j.sink.add(e)
}

// outputOf returns the output in the return of an operation, or nil. A struct that both halves share may hold it in
// place of the request.
func (j *joiner) outputOf(call, ret *entry) *value {
	if output := outputOf(ret); output != nil {
		return output
	}
	for _, pair := range [][2]*value{{call.value, ret.value}, {call.input, ret.input}} {
		if pair[1] != nil && pair[1].edn(true) != pair[0].edn(true) {
			return pair[1]
		}
	}
	return nil
}

// numberValue returns the value of an integer.
func numberValue(n, line int) *value {
	return &value{kind: kindNumber, text: strconv.Itoa(n), line: line}
}
