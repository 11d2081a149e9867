package raftwire

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/decode"
	"schism/sim/lazyregexp"
)

// trait is a set of facts that the name of a field suggests.
type trait uint32

const (
	namesGroup trait = 1 << iota
	namesTerm
	namesSnapshot
	namesVoters
	namesKind
	// namesTransfer marks the flag of an election that the leader has asked for.
	namesTransfer
	// isRoutine marks a field of a request that cannot be a part of a log's position.
	isRoutine
	// isPayload marks a field of an entry that holds its command. isLocal marks one that a server may set in its copy.
	isPayload
	isLocal
	// isNumbered marks a field of a protocol buffer whose type is unknown.
	isNumbered
	isOwnIndex
	// isParent marks a record within which the test has given a name.
	isParent
	// namesStatus marks a field of a reply that may hold the real verdict, whatever its type.
	namesStatus
	// namesSuccess marks a flag of a reply that is true if all is well.
	namesSuccess
	// namesConflict marks a field of a reply that explains a rejection, and isStamp one that holds a time, or
	// identifies a message or a server. Neither can limit a success.
	namesConflict
	isStamp
	// mayEcho marks a counter of requests, which a reply may repeat. In a reply alone, it may be an index of the log.
	mayEcho
	// mayLag marks an index that followers commonly report, and that may trail the entries of a full success.
	mayLag
)

// traitPattern matches the normalized names of the fields that have a trait.
type traitPattern struct {
	trait   trait
	pattern *lazyregexp.Regexp
}

// traits holds patterns for the whole names of fields.
var traits = []traitPattern{
	{namesGroup, lazyregexp.New(`(group|shard|partition|region|range|cluster|tablet)(id|name)?$|^gid$`)},
	{namesTerm, lazyregexp.New(`term$`)},
	{namesSnapshot, lazyregexp.New(`snap(shot)?(data|bytes)?$`)},
	{namesVoters, lazyregexp.New(`^(is|new|old)?(conf|config|servers|peers|members|voters|learners|nodes)$|` +
		changesVoters)},
	{namesKind, lazyregexp.New(`type$|kind$|^(op|operation|action|command|cmd|commandname|phase)$`)},
	{namesTransfer, lazyregexp.New(`transfer|force|disrupt|timeoutnow`)},
	{isRoutine, lazyregexp.New(`^(id|from|to|src|dest|dst)$|version$|time|transfer|force|disrupt|` +
		`(candidate|leader|node|server|peer|sender|source|target|msg|request|from|to)(id)?$`)},
	{isPayload, lazyregexp.New(`command|cmd|data|key|val|^op|type|kind|payload|content|body|msg|message|request|` +
		`arg|entry|action|record|item|query|^[kv]$`)},
	{isLocal, lazyregexp.New(`edat$|time|date$|^ts$|expir|deadline|ttl|offset|position|commit|applied|count|` +
		`^ack|acks$|replica|votes|status|state$|result|reply|response|^err|meta|trace|checksum|crc|index$|term$`)},
	{isNumbered, lazyregexp.New(`^[0-9]+$`)},
	{isOwnIndex, lazyregexp.New(`^(log|entry)?(index|idx)$`)},
}

// replyTraits holds patterns for the last part of a name such as "header.id".
var replyTraits = []traitPattern{
	{namesStatus, lazyregexp.New(`(status|state|code|result|outcome)$|` +
		`^(err|error|data|payload|body|reply|response)$`)},
	{namesSuccess, lazyregexp.New(`^(ok|success|handled)$`)},
	{namesConflict, lazyregexp.New(`conflict|mismatch|backoff|^reject(ed)?(hint|index|term)$|^x(term|index|len)$`)},
	{isStamp, lazyregexp.New(`^(id|ts|now|inreplyto|(is)?heartbeat)$|(protocol|proto|api)version$|` +
		`(time|timestamp|latency|duration|elapsed)(ms|us|ns)?$|(msg|message|request|req|rpc|call|trace|span)id$|` +
		`^(from|src|dest|dst|votedfor)$|^(current)?(leader|node|server|peer|follower|sender)(id|hint)?$`)},
	{mayEcho, lazyregexp.New(`^(seq|sequence|nonce|round)$`)},
	{mayLag, lazyregexp.New(`^lastlog$|commit|applied|retry|hint`)},
}

// label describes the name of a field. A run has few names and many messages, so each name is examined only once.
type label struct {
	spelling, key string
	traits        trait
	// ranks holds the place of key among the spellings of each name, counted from 1, or else 0.
	ranks [nameCount]uint8
}

// String returns the name for the reason of a gap.
func (l *label) String() string { return quote(l.spelling) }

func (l *label) has(t trait) bool { return l.traits&t != 0 }

func (r *Reader) label(spelling string) *label {
	if l := r.labels[spelling]; l != nil {
		return l
	}
	l := &label{spelling: spelling, key: normalize(spelling)}
	for _, t := range traits {
		if t.pattern.MatchString(l.key) {
			l.traits |= t.trait
		}
	}
	last := normalize(spelling[strings.LastIndexByte(spelling, '.')+1:])
	for _, t := range replyTraits {
		if t.pattern.MatchString(last) {
			l.traits |= t.trait
		}
	}
	if r.names.isParent(l.key) {
		l.traits |= isParent
	}
	for n, keys := range r.names.keys {
		l.ranks[n] = uint8(slices.Index(keys, l.key) + 1)
	}
	r.labels[spelling] = l
	return l
}

// field is a field of a message. It is spare until it has been read as one of the paper's.
type field struct {
	*label
	value  decode.Value
	isRead bool
}

// fields lists the fields of a record, and those of the records in it under names such as "prevLog.index".
type fields []field

// The numbers of nested records whose fields are listed.
const requestDepth, replyDepth = 1, 3

// flatten appends the fields of v to all, except those that the test ignores. It enters records up to the given depth.
func (r *Reader) flatten(all fields, prefix string, v decode.Value, depth int) fields {
	for spelling, value := range v.Fields {
		l := r.label(prefix + spelling)
		if l.ranks[ignore] > 0 {
			continue
		}
		all = append(all, field{label: l, value: value})
		if value.IsRecord() && depth > 0 {
			all = r.flatten(all, l.spelling+".", value, depth-1)
		}
	}
	return all
}

// isWithin reports whether l names a field of the record parent, at any depth.
func (l *label) isWithin(parent *label) bool {
	rest, ok := strings.CutPrefix(l.spelling, parent.spelling)
	return ok && strings.HasPrefix(rest, ".")
}

// find returns the field with the best spelling of n, or nil.
func (fs fields) find(n name) (best *field) {
	for i := range fs {
		if rank := fs[i].ranks[n]; rank > 0 && (best == nil || rank < best.ranks[n]) {
			best = &fs[i]
		}
	}
	return best
}

func (fs fields) hasAny(names ...name) bool {
	return slices.ContainsFunc(names, func(n name) bool { return fs.find(n) != nil })
}

// with returns the first field with a trait, or nil.
func (fs fields) with(t trait) *field {
	for i := range fs {
		if fs[i].has(t) {
			return &fs[i]
		}
	}
	return nil
}

// valueOf returns the value of the field with the name l, which is zero if there is none.
func (fs fields) valueOf(l *label) decode.Value {
	for _, f := range fs {
		if f.label == l {
			return f.value
		}
	}
	return decode.Value{}
}

// fingerprint returns a text that is equal for equal values. It is "" for a zero value, which a format may omit.
func fingerprint(v decode.Value) string {
	switch {
	case v.IsZero():
		return ""
	case v.Text() != "":
		return v.Text()
	}
	return fmt.Sprint(v)
}

// isSpare reports whether f has a value whose meaning is unknown.
func (f field) isSpare() bool { return !f.isRead && !f.has(isRoutine|namesGroup) && !f.value.IsZero() }

// take returns the value for n, which is zero if the message has no such field.
func (r *Reader) take(fs fields, n name) decode.Value {
	f := fs.find(n)
	if f == nil {
		return decode.Value{}
	}
	f.isRead = true

	u := &r.usages[n]
	u.occur()
	u.hasFirstSpelling = u.hasFirstSpelling || f.ranks[n] == 1
	return f.value
}

// maxNumber bounds terms and indexes, so that the rules can add to them.
const maxNumber = 1 << 62

func (r *Reader) integer(fs fields, n name) int64 {
	i, ok := r.take(fs, n).Int()
	if !ok || i < -1 || i > maxNumber {
		r.refuseType(n)
		return 0
	}
	return i
}

func (r *Reader) boolean(fs fields, n name) bool {
	b, ok := r.take(fs, n).Bool()
	if !ok {
		r.refuseType(n)
	}
	return b
}
