package raftwire

import (
	"cmp"
	"slices"
	"strings"

	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/programs/internal/decode"
	"schism/sim"
	"schism/sim/lazyregexp"
)

// Undecoded records that a server has sent bytes to another one that are in no message.
func (r *Reader) Undecoded() { r.miss(undecoded) }

// missBody records a gap for the body of a request or a reply, which was not decoded.
func (r *Reader) missBody(m *method, body decode.Value) {
	const gzipHeader = "\x1f\x8b\x08"
	c := undecodedBody.of(m)
	if strings.HasPrefix(body.Text(), gzipHeader) {
		c = compressed.of(m)
	}
	r.miss(c)
	if m.purpose == voting || m.purpose == appending {
		r.unreadable = cmp.Or(r.unreadable, c.reason)
	}
}

// miss records that a message of Raft may be missing from the transcript.
func (r *Reader) miss(c cause) { r.lose(raftrules.AllMessages, c) }

// lose turns rules off for the rest of the run.
func (r *Reader) lose(p raftrules.Premise, c cause) { r.transcript.Lose(p, r.explain(c)) }

// refute turns rules off for the whole run, since earlier messages may have been misread too.
func (r *Reader) refute(p raftrules.Premise, c cause) (withdraw func()) {
	return r.transcript.Refute(p, r.explain(c))
}

// require turns rules off unless each name occurs at some time in the run. An absent field is read as zero, which is
// right if the format omits zeros, and wrong if the program has another name for it.
func (r *Reader) require(names ...name) {
	for _, n := range names {
		if u := &r.usages[n]; !u.hasOccurred && u.withdraw == nil {
			u.withdraw = r.transcript.Doubt(raftrules.AllMessages, r.explain(missingName.of(n)))
		}
	}
}

// refuseType records that the field for n has a value that n cannot have.
func (r *Reader) refuseType(n name) {
	r.usages[n].hasWrongType = true
	r.miss(wrongType.of(n))
}

// door is the address at which a server takes one kind of request.
type door struct {
	port   int
	method *method
}

// group holds the values of the fields and parameters that name the group of a request, and the name of the last one.
type group struct{ values, spelling string }

type doorKey struct {
	server  sim.NodeID
	purpose purpose
}

// checkGroup turns all rules off once the requests belong to several groups, which have their own terms and logs. A
// program can tell its groups apart by a field, or by the port, the path or the service.
func (r *Reader) checkGroup(q Request, m *method, fs fields) {
	if m.purpose == installing { // a transfer may have several methods, and name the group only once
		return
	}
	var g group
	for _, f := range fs {
		if f.has(namesGroup) && !f.value.IsZero() {
			g = group{g.values + f.value.Text() + " ", f.spelling}
		}
	}
	if parameter := groupParameter.FindStringSubmatch(q.Method[len(m.spelling):]); parameter != nil {
		g = group{g.values + parameter[0], parameter[1]}
	}

	key := doorKey{q.To, m.purpose}
	if _, ok := r.groups[m.purpose]; !ok {
		r.groups[m.purpose] = g
	}
	if _, ok := r.doors[key]; !ok {
		r.doors[key] = door{q.Port, m}
	}
	switch first, d := r.groups[m.purpose], r.doors[key]; {
	case first.values != g.values:
		r.refute(raftrules.FaultModel, severalGroups.of(quote(cmp.Or(g.spelling, first.spelling))))
	case d.method != m:
		r.refute(raftrules.FaultModel, severalMethods.of(min(d.method.shown, m.shown)+" and "+
			max(d.method.shown, m.shown)))
	case d.port != q.Port:
		r.refute(raftrules.FaultModel, severalPorts.of(m))
	}
}

var (
	groupParameter = lazyregexp.New(`(?i)[?&]((?:group|shard|partition|gid)\w*)=[^&]*`)
	// mentionsTerm reports whether a text, such as a query or a form, has a field for a term.
	mentionsTerm = lazyregexp.New(`(?i)term\\?"? *[=:>]`).MatchString
	// isPaperMethod reports whether a normalized method has a name that no client's request has.
	isPaperMethod = lazyregexp.New(`requestvote|appendentries|installsnapshot`).MatchString
)

// checkOtherRequest records the gaps for a request that was not read as one of Raft.
func (r *Reader) checkOtherRequest(m *method, query string, body decode.Value, fs fields) {
	hasTerm := r.hasTerm(body) || mentionsTerm(query)
	switch {
	case m.purpose == reconfiguring:
		r.lose(raftrules.AllVote, newVoters.of(m))
	case m.purpose == answering:
		r.miss(separateReply.of(m))
	case m.purpose == harmless || m.purpose == ignored:
	case hasTerm || m.isOfPaper || fs.hasAny(prevLogIndex, lastLogIndex, lastIncludedIndex):
		r.miss(unreadMethod.of(m))
	}
	r.checkOther(m, body, fs)
}

// maxAcknowledgement is the length of a text such as "OK", which is too short for a snapshot.
const maxAcknowledgement = 4

// checkOther records the gaps for the body of a request that is not one of Raft, or of its reply.
func (r *Reader) checkOther(m *method, body decode.Value, fs fields) {
	if m.purpose == ignored {
		return
	}

	hasData := len(body.Text()) > maxAcknowledgement || body.Text() == "" && !body.IsZero()
	switch {
	case body.IsBinary() || len(fs) > 0 && fs[0].has(isNumbered):
		r.missBody(m, body)
	case hasData && (m.purpose == installing || m.purpose == copying):
		r.miss(unreadMethod.of(m))
	case mentionsTerm(body.Text()) || r.hasLog(body) || slices.ContainsFunc(fs, field.maySnapshot):
		r.miss(unreadMethod.of(m))
	case m.purpose == unknown && r.unreadPart(fs) != nil:
		r.miss(unreadMethod.of(m))
	}
}

// maySnapshot reports whether f is unread, and named like a snapshot.
func (f field) maySnapshot() bool { return f.isSpare() && f.has(namesSnapshot) }

// checkSpare records a gap if an unread field of a request of Raft may hold entries or a snapshot.
func (r *Reader) checkSpare(m *method, fs fields) {
	if f := r.unreadPart(fs); f != nil {
		r.miss(unreadField.of(f, m))
	}
}

// unreadPart returns the first unread field that is named like a snapshot, or is a list or a record with a term. Such a
// part may be a message of its own. It returns nil if there is none.
func (r *Reader) unreadPart(fs fields) *field {
	var conflict *label
	for i, f := range fs {
		isReadWithin := func(inner field) bool { return inner.isRead && inner.isWithin(f.label) }
		switch {
		case f.isRead || conflict != nil && f.isWithin(conflict):
		case f.maySnapshot() || f.value.IsList() && r.hasTerm(f.value):
			return &fs[i]
		case !f.value.IsRecord():
		case f.has(namesConflict): // such as {"conflict":{"term":3,"index":7}}
			conflict = f.label
		case !f.has(isParent) && r.hasTerm(f.value) && !slices.ContainsFunc(fs, isReadWithin):
			return &fs[i]
		}
	}
	return nil
}

// hasTerm reports whether v has a term other than 0 at any depth.
func (r *Reader) hasTerm(v decode.Value) bool {
	for spelling, inner := range v.Fields {
		l := r.label(spelling)
		if l.ranks[ignore] > 0 {
			continue
		}
		isTerm := l.has(namesTerm) || l.ranks[term] > 0 || l.ranks[entryTerm] > 0
		if isTerm && !inner.IsZero() || r.hasTerm(inner) {
			return true
		}
	}
	for element := range v.Elements {
		if r.hasTerm(element) {
			return true
		}
	}
	return false
}

// hasLog reports whether v has a list with terms at any depth.
func (r *Reader) hasLog(v decode.Value) bool {
	for spelling, inner := range v.Fields {
		if r.label(spelling).ranks[ignore] == 0 && r.hasLog(inner) {
			return true
		}
	}
	return v.IsList() && r.hasTerm(v)
}
