package raftwire

import (
	"regexp"
	"slices"

	"schism/scenarios/programs/internal/decode"
)

// trait is a set of facts that the name of a field suggests.
type trait uint16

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
	isMatch
)

// traits holds patterns for the normalized names of fields.
var traits = []struct {
	trait   trait
	pattern *regexp.Regexp
}{
	{namesGroup, regexp.MustCompile(`(group|shard|partition|region|range|cluster|tablet)(id|name)?$|^gid$`)},
	{namesTerm, regexp.MustCompile(`term$`)},
	{namesSnapshot, regexp.MustCompile(`snap(shot)?(data|bytes)?$`)},
	{namesVoters, regexp.MustCompile(`^(is|new|old)?(conf|config|servers|peers|members|voters|learners|nodes)$|` +
		changesVoters)},
	{namesKind, regexp.MustCompile(`type$|kind$|^(op|operation|action|command|cmd|commandname|phase)$`)},
	{namesTransfer, regexp.MustCompile(`transfer|force|disrupt|timeoutnow`)},
	{isRoutine, regexp.MustCompile(`^(id|from|to|src|dest|dst)$|version$|time|transfer|force|disrupt|` +
		`(candidate|leader|node|server|peer|sender|source|target|msg|request|from|to)(id)?$`)},
	{isPayload, regexp.MustCompile(`command|cmd|data|key|val|^op|type|kind|payload|content|body|msg|message|request|` +
		`arg|entry|action|record|item|query|^[kv]$`)},
	{isLocal, regexp.MustCompile(`edat$|time|date$|^ts$|expir|deadline|ttl|offset|position|commit|applied|count|` +
		`^ack|acks$|replica|votes|status|state$|result|reply|response|^err|meta|trace|checksum|crc|index$|term$`)},
	{isNumbered, regexp.MustCompile(`^[0-9]+$`)},
	{isOwnIndex, regexp.MustCompile(`^(log|entry)?(index|idx)$`)},
	{isMatch, regexp.MustCompile(`^match(ed)?(index|idx)$`)},
}

// label describes the name of a field. A run has few names and many messages, so each name is examined only once.
type label struct {
	spelling, key string
	traits        trait
	// ranks holds the place of key among the spellings of each name, counted from 1, or else 0.
	ranks [nameCount]uint8
}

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

// flatten appends the fields of v to all.
func (r *Reader) flatten(all fields, prefix string, v decode.Value) fields {
	for spelling, value := range v.Fields {
		all = append(all, field{label: r.label(prefix + spelling), value: value})
		if value.IsRecord() && prefix == "" {
			all = r.flatten(all, spelling+".", value)
		}
	}
	return all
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

// number returns the value of the first field with a trait, and reports whether that is an integer.
func (fs fields) number(t trait) (int64, bool) {
	for _, f := range fs {
		if f.has(t) {
			return f.value.Int()
		}
	}
	return 0, false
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
