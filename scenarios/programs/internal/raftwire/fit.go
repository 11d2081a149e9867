package raftwire

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/scenarios/internal/observe/raftrules"
	"schism/sim/lazyregexp"
)

// usage records how well a name fits the messages of a run.
type usage struct {
	// hasFirstSpelling is set if the name has occurred as the test spells it, or else as the paper does.
	hasOccurred, hasFirstSpelling bool
	hasWrongType                  bool
	// withdraw is not nil while rules are off because the name has not occurred.
	withdraw func()
	// suspect is an unknown field that may have this meaning.
	suspect string
}

// occur records that the name has occurred.
func (u *usage) occur() {
	u.hasOccurred = true
	if u.withdraw != nil {
		u.withdraw()
		u.withdraw = nil
	}
}

// method describes the calls with one name.
type method struct {
	spelling       string
	purpose        purpose
	isOfPaper      bool
	request, reply labelSet
	verdicts       verdicts
	wrapping       wrapping
	// successes describes the unread fields of the successful replies.
	successes extras
	// isOfLeader is set once a heartbeat has been read as a leader's, and isOfFollower once a follower has sent one.
	isOfLeader, isOfFollower bool
	// shown is the name for the reasons of gaps.
	shown string
}

// String returns the name for the reason of a gap.
func (m *method) String() string { return m.shown }

// pathParameter matches a segment of a path that is likely to be a value, and would give each run its own reasons.
var pathParameter = lazyregexp.New(`/[0-9][^/]*`)

// maxMethods bounds the methods that gaps name, since a path may contain any key.
const maxMethods = 64

func (r *Reader) method(spelling string) *method {
	m := r.methods[spelling]
	if m == nil {
		m = &method{spelling: spelling, purpose: r.purposeOf(spelling),
			isOfPaper: isPaperMethod(normalize(spelling)), shown: "a further method"}
		if len(r.methods) < maxMethods {
			m.shown = quote(pathParameter.ReplaceAllString(spelling, "/*"))
		}
		r.methods[spelling] = m
	}
	return m
}

// purposeOf returns the purpose of a method. A remedy shows the path /raft/2/poll as /raft/*/poll, so the test may have
// given it in that form.
func (r *Reader) purposeOf(spelling string) purpose {
	own := r.names.purposeOf(spelling)
	shown := r.names.purposeOf(pathParameter.ReplaceAllString(spelling, "/*"))
	if own == unknown || own != ignored && (shown == ignored || shown == preVoting) {
		return shown
	}
	return own
}

// labelSet lists the first fields that have occurred in one kind of message.
type labelSet []*label

// maxListed bounds the fields of a labelSet and of extras, and the methods in a report.
const maxListed = 24

func (s *labelSet) add(fs fields) {
	for _, f := range fs {
		if len(*s) < maxListed && !slices.Contains(*s, f.label) {
			*s = append(*s, f.label)
		}
	}
}

// String returns "{Term Success}".
func (s labelSet) String() string {
	var all []string
	for _, l := range s {
		all = append(all, l.spelling)
	}
	return "{" + strings.Join(all, " ") + "}"
}

// SeesRaft reports whether the run has had appends of Raft.
func (r *Reader) SeesRaft() bool { return r.counts[raftrules.Append] > 0 }

// Seen describes the calls of the run, each on one line: "Raft.Vote {Term Index} -> {Term OK}".
func (r *Reader) Seen() (lines []string) {
	var others []string
	for _, spelling := range slices.Sorted(maps.Keys(r.methods)) {
		m := r.methods[spelling]
		line := fmt.Sprintf("%s %s -> %s", spelling, m.request, m.reply)
		if m.purpose == unknown || m.purpose == ignored {
			others = append(others, line)
		} else {
			lines = append(lines, line)
		}
	}
	if len(r.entryFields) > 0 {
		lines = append(lines, fmt.Sprint("an entry ", r.entryFields))
	}
	lines = append(lines, others...)
	return lines[:min(len(lines), maxListed)]
}

// Misfits describes each name that does not fit the messages, in a clause. The run must have replicated some entries.
func (r *Reader) Misfits() []string { return r.misfitsExcept() }

// FitsApartFromLastLog reports whether all misfits are about the fields that describe a candidate's log.
func (r *Reader) FitsApartFromLastLog() bool {
	return r.misfitsExcept(lastLogIndex, lastLogTerm) == nil
}

func (r *Reader) misfitsExcept(skipped ...name) (all []string) {
	if !r.SeesRaft() {
		all = append(all, "no request was read as AppendEntries with a term")
	}
	// A server that founds the cluster alone asks for no vote, so only an unread request shows a wrong name.
	if r.counts[raftrules.Vote] == 0 && r.hasUnreadVote() {
		all = append(all, "no request was read as RequestVote with a term")
	}
	for n := preVote; n < ignore; n++ {
		u := r.usages[n]
		given := r.names.given[n]
		switch {
		case slices.Contains(skipped, n):
		case u.suspect != "":
			all = append(all, fmt.Sprintf(`the flag %s may mark a pre-vote; give it as the name for %s, `+
				`or give "" if it does not`, u.suspect, n))
		case u.hasWrongType:
			all = append(all, fmt.Sprintf("the field for %s has a value of another type", n))
		case given != "" && !u.hasFirstSpelling && (u.hasOccurred || u.withdraw != nil):
			all = append(all, fmt.Sprintf("no message has the field %q, which is given for %s", given, n))
		case u.withdraw != nil:
			all = append(all, fmt.Sprint("no message has a field for ", n))
		}
	}
	return all
}

// hasUnreadVote reports whether some method is named like a request for a vote, or has the fields of one.
func (r *Reader) hasUnreadVote() bool {
	for _, m := range r.methods { // order: any match will do
		hasLog := slices.ContainsFunc(m.request, func(l *label) bool { return l.ranks[lastLogTerm] > 0 })
		if m.purpose == voting || builtInPurpose(normalize(m.spelling)) == voting || m.purpose == unknown && hasLog {
			return true
		}
	}
	return false
}

// hints holds, for the names that can be guessed, the requests that have them and a word in each likely spelling.
var hints = [nameCount]struct {
	purpose purpose
	word    string
}{
	term:         {appending, "term"},
	lastLogIndex: {voting, "index"}, lastLogTerm: {voting, "term"},
	prevLogIndex: {appending, "index"}, prevLogTerm: {appending, "term"},
	entries: {appending, "entr"}, leaderCommit: {appending, "commit"},
}

// guess returns the only field that may be the program's name for n, or "".
func (r *Reader) guess(n name) (spelling string) {
	hint := hints[n]
	if hint.word == "" || r.usages[n].hasOccurred {
		return ""
	}
	for _, m := range r.methods { // order: the result is the only match, or ""
		for _, l := range m.request {
			// A name may fit, and yet not have occurred, because its request was not read.
			if m.purpose == hint.purpose && l.ranks[n] > 0 {
				return ""
			}
			// Unlike the terms of entries, that of the request is in the reply too.
			isTaken := l.ranks[term] > 0 || l.ranks[leaderCommit] > 0 || n == term && !slices.Contains(m.reply, l)
			if m.purpose != hint.purpose || isTaken || !strings.Contains(l.key, hint.word) {
				continue
			}
			if spelling != "" && spelling != l.spelling {
				return ""
			}
			spelling = l.spelling
		}
	}
	return spelling
}

// Guesses returns the likely spellings of names that have not occurred, by the paper's names. It adds the names that
// the test has given for the others. It returns nil if it has no guess.
func (r *Reader) Guesses() map[string]string {
	guesses := map[string]string{}
	for n := range nameCount {
		if spelling := r.guess(n); spelling != "" {
			guesses[n.String()] = spelling
		}
	}
	if len(guesses) == 0 {
		return nil
	}
	for n, spelling := range r.names.given { // order: fills a map
		guesses[n.String()] = cmp.Or(guesses[n.String()], spelling)
	}
	return guesses
}
