package raftwire

import (
	"fmt"
	"regexp"
	"slices"

	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/programs/internal/decode"
	"schism/sim"
)

// The reasons of gaps.
const (
	undecoded     = "some traffic between the servers was not decoded"
	encrypted     = "the servers use TLS between them"
	unpaired      = "a message between the servers was neither a request nor the reply to one"
	unread        = "an unknown kind of message may have carried votes, entries or a snapshot"
	badEntries    = "the entries of an append could not be read"
	badSnapshot   = "a snapshot did not name its last entry"
	misplaced     = "the index of an entry did not follow from prevLogIndex"
	severalGroups = "the servers seem to run several groups of Raft"
	unknownFlag   = "a request for a vote had an unknown flag, which may mark a pre-vote"
	newVoters     = "a message between the servers may have changed the voters"
	mixedPrograms = "the servers may run different programs"
	noCommand     = "no entry had a field that is named like a command"
)

// Undecoded records that a server has sent bytes to another one that are in no message.
func (r *Reader) Undecoded() { r.miss(undecoded) }

func (r *Reader) miss(reason string) { r.transcript.Lose(raftrules.AllMessages, reason) }

// require turns rules off unless each name occurs at some time in the run. An absent field is read as zero, which is
// right if the format omits zeros, and wrong if the program has another name for it.
func (r *Reader) require(names ...name) {
	for _, n := range names {
		if u := &r.usages[n]; !u.hasOccurred && u.withdraw == nil {
			u.withdraw = r.transcript.Doubt(raftrules.AllMessages, fmt.Sprint("no message had a field for ", n))
		}
	}
}

// refuseType records that the field for n has a value that n cannot have.
func (r *Reader) refuseType(n name) {
	r.usages[n].hasWrongType = true
	r.miss(fmt.Sprintf("the field for %s had an unexpected value", n))
}

// door is the address at which a server takes one kind of request.
type door struct {
	port   int
	method *method
}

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
	group := ""
	for _, f := range fs {
		if f.has(namesGroup) && !f.value.IsZero() {
			group += f.value.Text() + " "
		}
	}
	group += groupParameter.FindString(q.Method[len(m.spelling):])

	key := doorKey{q.To, m.purpose}
	if _, ok := r.groups[m.purpose]; !ok {
		r.groups[m.purpose] = group
	}
	if _, ok := r.doors[key]; !ok {
		r.doors[key] = door{q.Port, m}
	}
	if r.groups[m.purpose] != group || r.doors[key] != (door{q.Port, m}) {
		r.transcript.Lose(raftrules.FaultModel, severalGroups)
	}
}

var (
	groupParameter = regexp.MustCompile(`(?i)[?&](group|shard|partition|gid)\w*=[^&]*`)
	// mentionsTerm reports whether a text, such as a query or a form, has a field for a term.
	mentionsTerm = regexp.MustCompile(`(?i)term\\?"? *[=:>]`).MatchString
	// isPaperMethod reports whether a normalized method has a name that no client's request has.
	isPaperMethod = regexp.MustCompile(`requestvote|appendentries|installsnapshot`).MatchString
)

// checkOtherRequest records the gaps for a request that was not read as one of Raft.
func (r *Reader) checkOtherRequest(m *method, query string, body decode.Value, fs fields) {
	hasTerm := r.hasTerm(body) || mentionsTerm(query)
	switch {
	case m.purpose == reconfiguring:
		r.transcript.Lose(raftrules.AllVote, newVoters)
	case m.purpose == answering:
		r.miss(unpaired)
	case m.purpose == harmless:
	case hasTerm || m.isOfPaper || fs.hasAny(prevLogIndex, lastLogIndex, lastIncludedIndex):
		r.miss(unread)
	}
	r.checkOther(m, body, fs)
}

// maxAcknowledgement is the length of a text such as "OK", which is too short for a snapshot.
const maxAcknowledgement = 4

// checkOther records the gaps for the body of a request that is not one of Raft, or of its reply.
func (r *Reader) checkOther(m *method, body decode.Value, fs fields) {
	hasData := len(body.Text()) > maxAcknowledgement || body.Text() == "" && !body.IsZero()
	switch {
	case body.IsBinary() || len(fs) > 0 && fs[0].has(isNumbered):
		r.Undecoded()
	case hasData && (m.purpose == installing || m.purpose == copying):
		r.miss(unread)
	case mentionsTerm(body.Text()) || r.hasLog(body):
		r.miss(unread)
	}
	r.checkSpare(fs)
}

// checkSpare records a gap if a field that was not read may hold entries or a snapshot.
func (r *Reader) checkSpare(fs fields) {
	if slices.ContainsFunc(fs, func(f field) bool {
		return f.isSpare() && (f.has(namesSnapshot) || f.value.IsList() && r.hasTerm(f.value))
	}) {
		r.miss(unread)
	}
}

// hasTerm reports whether v has a term other than 0 at any depth.
func (r *Reader) hasTerm(v decode.Value) bool {
	for spelling, inner := range v.Fields {
		l := r.label(spelling)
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
	for _, inner := range v.Fields {
		if r.hasLog(inner) {
			return true
		}
	}
	return v.IsList() && r.hasTerm(v)
}
