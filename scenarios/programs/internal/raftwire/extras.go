package raftwire

import (
	"math"
	"slices"

	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/programs/internal/decode"
	"schism/sim"
)

// This file judges the unread fields of successful replies. A success may be that of an envelope, which a flag or a
// status overrules. Or it may cover only the entries up to some index, or a number of them. Any name can have these
// meanings, so the values of the whole run decide.

// extras describes the successes of one method.
type extras struct {
	fields []*extra
	// rank is that of the spelling of the verdict by which the replies have counted as successes; see [verdicts].
	rank uint8
	// senders lists the servers that have sent a success, and hasEntries is set once one has answered entries.
	senders    []sim.NodeID
	hasEntries bool
	// hasTooMany is set once a field has found no room in fields.
	hasTooMany bool
}

// extra describes the values that an unread field has had in the successes of a method. An absent field counts as zero.
// Its gap is recorded exactly while these values leave its meaning open.
type extra struct {
	*label
	method *method
	// isStatus is set if the field may overrule the verdict. Otherwise it may limit an acknowledgement.
	isStatus bool

	// first holds the fingerprint of the first value from each server, so that a server's own number counts as
	// constant. A status has a single entry for all servers. varies is set once a value has differed from it.
	first  map[sim.NodeID]string
	varies bool
	// highest is the highest number, or 0. margin is the least amount by which a number has exceeded the last index of
	// a request with entries.
	highest, margin int64
	// isReached is set once a leader has committed the index highest, and isOutrun once it has committed beyond it.
	isReached, isOutrun bool
	// exceedsEntries is set once the number has been greater than the number of entries in a request that has any.
	exceedsEntries bool

	// withdraw is not nil while the gap is recorded.
	withdraw func()
}

// noMargin is the margin of an extra before the first request with entries.
const noMargin = math.MaxInt64

// addSuccess records the unread fields of the success m.
func (r *Reader) addSuccess(m *raftrules.Message, method *method, fs fields) {
	all := &method.successes
	if all.rank != method.verdicts.rank { // the earlier replies have turned out to be rejections
		r.forget(all.fields)
		*all = extras{rank: method.verdicts.rank}
	}
	for _, f := range fs {
		isKnown := func(e *extra) bool { return e.label == f.label }
		if f.isRead || f.has(namesConflict|isStamp|namesTerm) || slices.ContainsFunc(all.fields, isKnown) {
			continue
		}
		switch e := r.newExtra(m, method, f, fs); {
		case e == nil:
		case len(all.fields) < maxListed:
			all.fields = append(all.fields, e)
			r.extras = append(r.extras, e)
		case !all.hasTooMany:
			all.hasTooMany = true
			r.refute(raftrules.Verdicts, manyFields.of(e.label, method))
		}
	}

	for _, e := range all.fields {
		e.add(m, fs.valueOf(e.label))
		r.judge(e)
	}
	if !slices.Contains(all.senders, m.From) {
		all.senders = append(all.senders, m.From)
	}
	all.hasEntries = all.hasEntries || len(m.Request.Entries) > 0
}

// forget removes some fields, and their gaps.
func (r *Reader) forget(some []*extra) {
	for _, e := range some {
		if e.withdraw != nil {
			e.withdraw()
		}
	}
	r.extras = slices.DeleteFunc(r.extras, func(e *extra) bool { return slices.Contains(some, e) })
}

// newExtra returns the record for the first occurrence of f in the success m, or nil if f cannot affect its meaning.
func (r *Reader) newExtra(m *raftrules.Message, method *method, f field, fs fields) *extra {
	isInConflict := func(outer field) bool { return outer.has(namesConflict) && f.isWithin(outer.label) }
	if f.value.IsRecord() || slices.ContainsFunc(fs, isInConflict) {
		return nil
	}
	if f.has(mayEcho) && slices.Contains(method.request, f.label) {
		return nil
	}
	// In hashicorp/raft, LastLog is the last index before the request. Only a rejection uses it.
	if f.key == "lastlog" && slices.ContainsFunc(fs, func(f field) bool { return f.key == "noretrybackoff" }) {
		return nil
	}

	e := &extra{label: f.label, method: method, first: map[sim.NodeID]string{}, margin: noMargin,
		isOutrun: r.committed > 0}
	_, isFlag := f.value.Bool()
	_, isNumber := f.value.Int()
	switch {
	case isFlag && isNumber: // null has no type yet
		return nil
	case isFlag || f.has(namesStatus):
		e.isStatus = true
	case !isNumber && !f.value.IsList():
		// A reply without a term may be the envelope of an encoded one.
		if m.Term > 0 {
			return nil
		}
		e.isStatus = true
	case m.Request.Kind == raftrules.Vote:
		return nil
	}

	// The earlier successes have omitted the field.
	for _, server := range method.successes.senders {
		e.first[e.keyOf(server)] = ""
	}
	if method.successes.hasEntries {
		e.margin = -1
	}
	return e
}

func (e *extra) keyOf(server sim.NodeID) sim.NodeID {
	if e.isStatus {
		return 0
	}
	return server
}

// add records the value of the field in the success m.
func (e *extra) add(m *raftrules.Message, v decode.Value) {
	value := fingerprint(v)
	if first, ok := e.first[e.keyOf(m.From)]; ok {
		e.varies = e.varies || value != first
	} else {
		e.first[e.keyOf(m.From)] = value
	}

	n, isNumber := v.Int()
	if !isNumber || n < 0 {
		n = 0
	}
	e.highest = max(e.highest, n)
	if q := m.Request; len(q.Entries) > 0 {
		e.exceedsEntries = e.exceedsEntries || n > int64(len(q.Entries))
		e.margin = min(e.margin, n-int64(q.Log.Index)-int64(len(q.Entries)))
	}
}

// followsLog reports whether the number behaves as an index, which grows with the committed one. A count, such as that
// of the synced entries of a request, stays small, so a leader soon commits beyond it although it has waited for it.
func (e *extra) followsLog(committed int64) bool { return e.exceedsEntries && 2*e.highest >= committed }

// isHarmless reports whether the values show that the field leaves each success whole. committed is the highest index
// that a leader has committed. hasMatch is set once the replies have stated their limit as a matchIndex.
func (e *extra) isHarmless(committed int64, hasMatch bool) bool {
	switch {
	case !e.varies && committed > 0:
		// A leader has counted such a success, and all the others are alike.
		return true
	case e.isStatus:
		// Many envelopes have "ok":true, which needs no commit to confirm it.
		return !e.varies && e.has(namesSuccess) && e.first[0] != ""
	case e.margin == noMargin:
		return true
	case e.has(mayLag) && (hasMatch || e.isOutrun && e.followsLog(committed) || e.highest == 0 && !e.varies):
		// Another field is the limit, a leader has not waited for this one, or it has never been filled.
		return true
	}
	// The number has covered each request, as the next index or as the last one. But a next index that is one short
	// looks like a last one, until a leader commits the entry that it names.
	return e.margin == 1 || e.margin == 0 && e.isReached
}

// judge records or withdraws the gap for e.
func (r *Reader) judge(e *extra) {
	committed := int64(r.committed)
	e.isReached = e.isReached || committed > 0 && committed >= e.highest
	e.isOutrun = e.isOutrun || committed > e.highest

	hasMatch := r.fillsMatch || r.usages[matchIndex].hasOccurred
	switch isHarmless := e.isHarmless(committed, hasMatch); {
	case isHarmless && e.withdraw != nil:
		e.withdraw()
		e.withdraw = nil
	case isHarmless || e.withdraw != nil:
	case e.isStatus:
		e.withdraw = r.refute(raftrules.Verdicts, unreadStatus.of(e.label, e.method))
	default:
		e.withdraw = r.refute(raftrules.Acknowledgements, unreadLimit.of(e.label, e.method))
	}
}

// judgeExtras judges all fields again, after a new commit.
func (r *Reader) judgeExtras() {
	for _, e := range r.extras {
		r.judge(e)
	}
}
