package raftwire

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"schism/scenarios/internal/observe/raftrules"
	"schism/sim"
)

// readVote completes a request for a vote or a pre-vote.
func (r *Reader) readVote(m *raftrules.Message, isPreVote bool, fs fields) {
	m.Log = r.position(fs, lastLogTerm, lastLogIndex)
	hasPreKind := slices.ContainsFunc(fs, func(f field) bool {
		return f.has(namesKind) && builtInPurpose(normalize(f.value.Text())) == preVoting
	})
	m.Kind = raftrules.PreVote
	if r.take(fs, preVote).IsZero() && !isPreVote && !hasPreKind {
		m.Kind = raftrules.Vote
		r.campaigns[campaign{m.From, m.Term}] = true
		r.checkFlags(m, fs)
		r.checkNamesOfLog(m, fs)
	}
	if r.counts[raftrules.Append] == 0 {
		r.founding = max(r.founding, m.Log.Index)
	}
}

// hasPreVoteParameter reports whether the query of an HTTP target sets the flag of a pre-vote.
func (r *Reader) hasPreVoteParameter(target string) bool {
	_, query, _ := strings.Cut(target, "?")
	parameters, _ := url.ParseQuery(query)
	for key, values := range parameters { // order: any match will do
		if isSet, _ := strconv.ParseBool(values[0]); isSet && r.label(key).ranks[preVote] > 0 {
			return true
		}
	}
	return false
}

// checkNamesOfLog requires the names for a candidate's log, unless that log may be empty and its zeros omitted. JSON
// may do so, and many runs have no second election that would show the names.
func (r *Reader) checkNamesOfLog(m *raftrules.Message, fs fields) {
	if r.entriesSince > 0 && m.Term > r.entriesSince {
		r.require(lastLogIndex, lastLogTerm)
	}
	for _, f := range fs {
		n, isNumber := f.value.Int()
		switch {
		case !isNumber || f.value.Text() == "" || f.isRead || f.has(isRoutine|namesGroup):
		case n <= 0: // this format does not omit an empty log
			r.require(lastLogIndex, lastLogTerm)
		default:
			r.hasUnknownNumber = true
		}
	}
}

// checkEmptyElection requires the names for a candidate's log if the append m shows that its sender was elected with
// some entries. An unknown number in its requests for votes may then have described them.
func (r *Reader) checkEmptyElection(m *raftrules.Message) {
	if r.hasUnknownNumber && m.Log.Index > 0 && m.Log.Term < m.Term {
		r.require(lastLogIndex, lastLogTerm)
	}
}

// voteKind holds the values of the fields that name the kind of a request for a vote, and the name of the last one.
type voteKind struct{ values, spelling string }

// checkFlags turns all rules off if a request for a vote has an unknown flag, or is of another kind than the previous
// one. A pre-vote that is read as a vote would break even the rules that need no other message.
func (r *Reader) checkFlags(m *raftrules.Message, fs fields) {
	if given, isGiven := r.names.given[preVote]; isGiven && given == "" || fs.hasAny(preVote) {
		return
	}

	var kind voteKind
	suspect := ""
	for _, f := range fs {
		isSet, _ := f.value.Bool()
		switch {
		case isSet && !f.has(namesTransfer):
			suspect = f.spelling
		case f.has(namesKind) && !f.value.IsZero():
			kind = voteKind{kind.values + f.value.Text() + " ", f.spelling}
		}
	}
	if r.counts[raftrules.Vote] > 0 && kind.values != r.voteKind.values {
		suspect = cmp.Or(suspect, kind.spelling, r.voteKind.spelling)
	}
	r.voteKind = kind

	if suspect != "" {
		r.usages[preVote].suspect = suspect
		r.refute(raftrules.FaultModel, unknownFlag.of(quote(suspect)))
		return
	}
	r.checkRepeatedVote(m, fs)
}

// ballot holds the unread fields of a request for a vote.
type ballot struct {
	term   raftrules.Term
	fields fields
}

// checkRepeatedVote turns all rules off if a candidate asks a server again in one term, and an unread field has
// changed. That field may mark a pre-vote, as in "mode":"probe", whatever its name and its type.
func (r *Reader) checkRepeatedVote(m *raftrules.Message, fs fields) {
	link := [2]sim.NodeID{m.From, m.To}
	before := r.ballots[link]
	now := ballot{m.Term, slices.DeleteFunc(slices.Clone(fs), func(f field) bool {
		return f.isRead || f.has(isStamp|mayEcho|namesTransfer|namesGroup|mayLag) || f.value.IsRecord()
	})}
	r.ballots[link] = now
	if before.term != now.term {
		return
	}

	for _, f := range slices.Concat(before.fields, now.fields) {
		if fingerprint(before.fields.valueOf(f.label)) != fingerprint(now.fields.valueOf(f.label)) {
			r.refute(raftrules.FaultModel, unknownFlag.of(f))
			return
		}
	}
}
