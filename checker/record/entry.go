package record

import (
	"cmp"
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
	}
	return nil
}

// parse sets e to the fields of the map v. A key with a namespace counts if the map lacks the plain key, and the
// namespace is Jepsen's or the type of the event has one, too: :jepsen/process does, but :cache/value does not.
// The mapping f translates the words of the fields; it has moved them before.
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
		case name == "index": // Jepsen numbers its events
		case slot == nil:
			path := v.items[i].text
			e.others = append(e.others, unknownField{path, &v.items[i+1], strings.Contains(path, ".")})
		case *slot != nil && slot != &e.failure && (*slot).edn(true) != v.items[i+1].edn(true):
			return wrong(v.line, "the field %s has two different values; remove one", name)
		case (*slot).empty():
			*slot = &v.items[i+1]
		}
	}
	e.op, e.do, e.kind = f.translate("op", e.op), f.translate("op", e.do), f.translate("type", e.kind)
	e.outcome, e.status = f.translate("outcome", e.outcome), f.translate("outcome", e.status)
	if meaning := f.translate("outcome", e.failure); meaning != e.failure && e.outcome.empty() {
		e.outcome = meaning
	}
	return nil
}

// clientName returns the client of an operation, or nil.
func (e *entry) clientName() *value { return cmp.Or(e.client, e.clientID, e.process) }

// isNote reports whether e is a note about a fault or another event, and not an operation with a note.
func (e *entry) isNote() bool {
	return e.note != nil && e.call.empty() && (e.kind.empty() || e.all.field("at") != nil)
}
