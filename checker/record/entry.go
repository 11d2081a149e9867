package record

import (
	"cmp"
	"slices"
	"strings"
)

// entry is a line of a history in any format: one of Jepsen's events, a whole operation with its times, or a note.
// Absent fields are nil.
type entry struct {
	all  *value
	line int
	// The fields of events.
	process, kind, do, key, value, time *value
	// The further fields of whole operations.
	client, clientID, call, ret, seconds, input, op, output, reply, outcome, status, failure *value
	// index is the number of one of Jepsen's events.
	index *value
	// These fields are set by a mapping only.
	version, ifMissing, outputVersion *value
	// note is the text of a note.
	note *value
	// others lists the fields that the formats do not have.
	others []unknownField
	// untyped is set if the format has no types. legacy is set for a line without an error in the log layout of 2014,
	// in which a compare-and-set fails only if it finds another value.
	untyped, legacy bool
}

// slot returns the field with a name, or nil.
func (e *entry) slot(name string) **value {
	switch name {
	case "process":
		return &e.process
	case "type":
		return &e.kind
	case "f":
		return &e.do
	case "key":
		return &e.key
	case "value":
		return &e.value
	case "time":
		return &e.time
	case "index":
		return &e.index
	case "client":
		return &e.client
	case "clientid", "client_id":
		return &e.clientID
	case "call":
		return &e.call
	case "return":
		return &e.ret
	case "seconds":
		return &e.seconds
	case "input":
		return &e.input
	case "op":
		return &e.op
	case "output":
		return &e.output
	case "reply":
		return &e.reply
	case "outcome":
		return &e.outcome
	case "status":
		return &e.status
	case "error", "err":
		return &e.failure
	case "note":
		return &e.note
	case mappedPrefix + inputVersion:
		return &e.version
	case mappedPrefix + ifMissing:
		return &e.ifMissing
	case mappedPrefix + outputVersion:
		return &e.outputVersion
	}
	return nil
}

// parse sets e to the fields of the map v. A key with a namespace counts if the map lacks the plain key, and the
// namespace is Jepsen's or the type of the event has one, too: :jepsen/process does, but :cache/value does not.
// The mapping f translates the words of op and type; it has moved the fields before.
func (e *entry) parse(v *value, f Fields) error {
	*e = entry{all: v, line: v.line, others: e.others[:0]}
	if v.kind != kindMap {
		return wrong(v.line, "want a map with an operation, not %s", v.excerpt())
	}
	for i := 0; i < len(v.items); i += 2 {
		name := v.items[i].text
		slot := e.slot(name)
		if slot == nil {
			name = v.items[i].word()
			space, plain, qualified := strings.Cut(name, "/")
			if qualified && v.field(plain) == nil && (strings.HasPrefix(space, "jepsen") ||
				v.field("type", "call") == nil) {
				name = plain
			}
			slot = e.slot(name)
		}
		switch {
		case slot == nil:
			path := v.items[i].text
			inner := strings.Contains(path, ".")
			e.others = append(e.others, unknownField{path: path, value: &v.items[i+1], inner: inner})
		case *slot != nil && slot != &e.failure && (*slot).edn(true) != v.items[i+1].edn(true):
			return wrong(v.line, "the field %s has two different values; remove one", name)
		case (*slot).empty():
			*slot = &v.items[i+1]
		}
	}
	if e.op.is(kindMap) && e.input == nil {
		e.input = e.op
		e.op = nil
	}
	e.op = f.translate("op", e.op)
	e.do = f.translate("op", e.do)
	e.kind = f.translate("type", e.kind)
	return nil
}

// clone returns a copy of e that stays valid after the next entry has been read.
func (e *entry) clone() *entry {
	c := *e
	for _, field := range []**value{&c.all, &c.process, &c.kind, &c.do, &c.key, &c.value, &c.time, &c.client,
		&c.clientID, &c.call, &c.ret, &c.seconds, &c.input, &c.op, &c.output, &c.reply, &c.outcome, &c.status,
		&c.failure, &c.note, &c.index, &c.version, &c.ifMissing, &c.outputVersion} {
		*field = (*field).clone()
	}
	c.others = slices.Clone(e.others)
	for i := range c.others {
		c.others[i].value = c.others[i].value.clone()
	}
	return &c
}

// clientName returns the client of an operation, or nil.
func (e *entry) clientName() *value { return cmp.Or(e.client, e.clientID, e.process) }

// opName returns the name of the operation of e, or nil, and the map that holds its arguments.
func (e *entry) opName() (name, from *value) {
	from = e.input
	if from.is(kindMap) {
		name = from.field("op", "f", "do", "type")
	} else {
		from = e.all
	}
	switch {
	case name != nil:
	case e.op != nil && e.op.kind != kindMap:
		name = e.op
	case e.do != nil:
		name = e.do
	case !e.isEvent():
		name = e.kind
	}
	return name, from
}

// isEvent reports whether e is only the call or the end of an operation.
func (e *entry) isEvent() bool {
	return e.call == nil && e.kind != nil && !isOperation(operationOf(e.kind.word()))
}

// isNote reports whether e is a note about a fault or another event, and not an operation with a note.
func (e *entry) isNote() bool {
	return e.note != nil && e.call.empty() && (e.kind.empty() || e.all.field("at") != nil)
}

// isRemark reports whether e is a line of a program's own that is no operation, such as {"event": "network healed"}.
// The mapping f may say so. Otherwise such a line has neither a client nor any part of an operation.
func (e *entry) isRemark(f Fields) bool {
	if len(f.rules) > 0 {
		name, _ := e.opName()
		if e.kind.word() == noteWord || f.translate("op", name).word() == noteWord {
			return true
		}
	}
	if !e.clientName().empty() || e.call != nil || e.ret != nil || e.input != nil || outputOf(e) != nil {
		return false
	}
	name, _ := e.opName()
	if name != nil && (name != e.kind && !name.is(kindText) && !name.is(kindKeyword) ||
		isOperation(operationOf(f.translate("op", name).word()))) {
		return false
	}
	switch e.kind.word() {
	case "invoke", "call", "return", "ok", "fail":
		return false
	case "info":
		return !e.value.is(kindList) || name != nil
	}
	return e.key == nil && e.value == nil
}
