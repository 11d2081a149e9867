package raftwire

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"schism/sim/lazyregexp"
)

// name is a name of the Raft paper, which a program may spell differently.
type name uint8

const (
	requestVote name = iota
	appendEntries
	installSnapshot
	preVote
	term
	lastLogIndex
	lastLogTerm
	voteGranted
	prevLogIndex
	prevLogTerm
	entries
	entryTerm
	leaderCommit
	success
	lastIncludedIndex
	lastIncludedTerm
	matchIndex
	// ignore is no name of the paper. It lists the methods and fields that the test declares irrelevant to the rules.
	ignore
	nameCount
)

// spellings lists each name, and then the synonyms of a field in the order of preference.
var spellings = [nameCount]string{
	requestVote:     "RequestVote",
	appendEntries:   "AppendEntries",
	installSnapshot: "InstallSnapshot",
	preVote:         "preVote isPreVote pre isPre preCandidate isPreCandidate preElection isPreElection",
	term:            "term currentTerm leaderTerm candidateTerm curTerm currTerm header.term",
	lastLogIndex:    "lastLogIndex lastLogIdx lastIndex lastEntryIndex candidateLastLogIndex",
	lastLogTerm:     "lastLogTerm lastTerm lastEntryTerm candidateLastLogTerm",
	voteGranted:     "voteGranted granted isVoteGranted isGranted grant success ok accepted",
	prevLogIndex:    "prevLogIndex prevLogIdx prevIndex prevLogEntry previousLogIndex previousIndex preLogIndex",
	prevLogTerm:     "prevLogTerm prevTerm previousLogTerm previousTerm preLogTerm",
	entries:         "entries logEntries logs",
	entryTerm:       "entryTerm term logTerm",
	leaderCommit: "leaderCommit leaderCommitIndex leaderCommitIdx commitIndex commitIdx committedIndex " +
		"leaderCommitted commit",
	success: "success isSuccess succeeded successful ok accepted",
	lastIncludedIndex: "lastIncludedIndex lastIncludeIndex lastSnapshotIndex snapshotIndex " +
		"snapshot.lastIncludedIndex lastLogIndex lastIndex",
	lastIncludedTerm: "lastIncludedTerm lastIncludeTerm lastSnapshotTerm snapshotTerm snapshot.lastIncludedTerm " +
		"lastLogTerm lastTerm",
	matchIndex: "matchIndex matchIdx matchedIndex matchedIdx",
	ignore:     "ignore",
}

// String returns the paper's spelling.
func (n name) String() string {
	first, _, _ := strings.Cut(spellings[n], " ")
	return first
}

// Names holds the spellings by which a [Reader] finds methods and fields. It is immutable, so runs can share it.
type Names struct {
	// given holds the names of the test as it has written them.
	given map[name]string
	// keys lists the normalized spellings of each name, the test's first.
	keys [nameCount][]string
}

// ParseNames checks a map from the paper's names to a program's. It never fails for an empty map.
func ParseNames(own map[string]string) (*Names, error) {
	names := &Names{given: map[name]string{}}
	var known []string
	for n := range nameCount {
		known = append(known, n.String())
		names.keys[n] = normalizeAll(spellings[n])
	}
	names.keys[ignore] = nil

	for _, key := range slices.Sorted(maps.Keys(own)) {
		i := slices.IndexFunc(known, func(k string) bool { return normalize(k) == normalize(key) })
		if i < 0 {
			return nil, fmt.Errorf("unknown name %q; want one of %s", key, strings.Join(known, ", "))
		}
		n := name(i)
		if _, isRepeated := names.given[n]; isRepeated {
			return nil, fmt.Errorf("the name %s is given twice", n)
		}
		names.given[n] = own[key]
		switch spelling := normalize(own[key]); {
		case spelling != "" && n == ignore:
			names.keys[n] = normalizeAll(own[key])
		case spelling != "":
			names.keys[n] = slices.Insert(names.keys[n], 0, spelling)
		case n != preVote:
			return nil, fmt.Errorf("want the program's name for %s, not %q", n, own[key])
		}
	}
	if err := names.checkDistinct(); err != nil {
		return nil, err
	}
	return names, nil
}

// AreGiven reports whether the test has given any name.
func (ns *Names) AreGiven() bool { return len(ns.given) > 0 }

// distinct lists the methods, and then the fields of each kind of message.
var distinct = [][]name{
	{requestVote, appendEntries, installSnapshot, preVote},
	{term, lastLogIndex, lastLogTerm, preVote},
	{term, prevLogIndex, prevLogTerm, entries, leaderCommit},
	{term, lastIncludedIndex, lastIncludedTerm},
	{term, voteGranted},
	{term, success, matchIndex},
}

// checkDistinct refuses a spelling that would have two meanings in one message. A trial run need not notice that, since
// its only election is between empty logs.
func (ns *Names) checkDistinct() error {
	for _, group := range distinct {
		for i, a := range group {
			for _, b := range group[i+1:] {
				if ns.keys[a][0] == ns.keys[b][0] {
					spelling := cmp.Or(ns.given[a], ns.given[b])
					return fmt.Errorf("%s and %s are both named %q; want a different name for each", a, b, spelling)
				}
			}
		}
	}
	return nil
}

// normalize returns the letters and digits of s, in lower case.
func normalize(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, s)
}

// normalizeAll returns the normalized words of a list, which spaces or commas separate.
func normalizeAll(list string) (keys []string) {
	for word := range strings.FieldsSeq(strings.ReplaceAll(list, ",", " ")) {
		if key := normalize(word); key != "" {
			keys = append(keys, key)
		}
	}
	return keys
}

// ignores reports whether the test ignores a method by its whole name, or by a part between dots or slashes.
func (ns *Names) ignores(method string) bool {
	parts := strings.FieldsFunc(method, func(r rune) bool { return r == '.' || r == '/' })
	return slices.ContainsFunc(append(parts, method), func(part string) bool {
		return slices.Contains(ns.keys[ignore], normalize(part))
	})
}

// isParent reports whether the test gives a name within the record with the normalized name key, as "Data.OK" is
// within "data".
func (ns *Names) isParent(key string) bool {
	for n, spelling := range ns.given { // order: any match will do
		isField := preVote < n && n < ignore
		if i := strings.LastIndexByte(spelling, '.'); i > 0 && isField && normalize(spelling[:i]) == key {
			return true
		}
	}
	return false
}

// purpose is the meaning that the name of a method suggests.
type purpose uint8

const (
	unknown purpose = iota
	voting
	preVoting
	appending
	beating
	installing
	// answering is a reply that travels as a request of its own.
	answering
	// copying may move entries or a snapshot in a way that the paper does not have.
	copying
	reconfiguring
	// harmless may have a term, but moves neither votes nor entries.
	harmless
	// ignored is a method that the test has listed under the name ignore.
	ignored
)

// changesVoters matches the normalized name of a method, or of a kind of entry, that changes the configuration.
const changesVoters = `join|leave|conf(ig)?change|changeconf|configuration|membership|` +
	`(add|remove|promote|demote)(non)?(voter|server|peer|node|member|learner)`

// purposes holds patterns for the normalized names of methods. The first match counts.
var purposes = []struct {
	pattern *lazyregexp.Regexp
	purpose purpose
}{
	{lazyregexp.New(changesVoters), reconfiguring},
	{lazyregexp.New(`(vote|append|entries|heartbeat|snapshot)(reply|res|ack|ok|granted)`), answering},
	{lazyregexp.New(`(get|fetch|pull|request)(snapshot|log|entries)`), copying},
	{lazyregexp.New(`prevote|prerequestvote|preelect`), preVoting},
	{lazyregexp.New(`vote`), voting},
	{lazyregexp.New(`snapshot`), installing},
	{lazyregexp.New(`append`), appending},
	{lazyregexp.New(`heartbeat`), beating},
	{lazyregexp.New(`timeoutnow|readindex|transferleader|leader(ship)?transfer|forward|propose`), harmless},
	{lazyregexp.New(`snap|sync|catchup|restore|recover|replicate|install|entries|logs?$`), copying},
}

// methodPurposes holds the purpose of each name that may be that of a method.
var methodPurposes = [...]purpose{
	requestVote: voting, appendEntries: appending, installSnapshot: installing, preVote: preVoting,
}

// purposeOf classifies a method or a path. A name of the test must be its end, and replaces the built-in pattern.
func (ns *Names) purposeOf(method string) purpose {
	if ns.ignores(method) {
		return ignored
	}

	key := normalize(method)
	// The name of a service, as in "VoteService.Append", says nothing about its methods.
	found := builtInPurpose(normalize(method[strings.LastIndexAny(method, "./")+1:]))
	if found == unknown || found == copying {
		found = builtInPurpose(key)
	}

	for n, p := range slices.Backward(methodPurposes[:]) {
		switch {
		case ns.given[name(n)] == "":
		case strings.HasSuffix(key, ns.keys[n][0]) && (found != preVoting || p != voting):
			return p
		case found == p && p != preVoting:
			found = copying
		}
	}
	return found
}

func builtInPurpose(key string) purpose {
	for _, p := range purposes {
		if p.pattern.MatchString(key) {
			return p.purpose
		}
	}
	return unknown
}
