package raftwire

import (
	"fmt"
	"strconv"
	"strings"

	"schism/scenarios/internal/observe/raftrules"
)

// cause describes a gap. Both texts may have verbs for the same arguments, which name a field or a method.
type cause struct {
	// reason is the clause for [raftrules.Gap]. remedy says in sentences how to get the rules back.
	reason, remedy string
}

// Parts of several remedies.
const (
	formats      = "The rules need net/rpc, HTTP with JSON, gRPC or the transport of hashicorp/raft, without TLS."
	ignoreMethod = `If it moves neither votes nor entries, add "ignore": %[1]s to Raft.Names.`
	ignoreField  = `add "ignore": %[1]s to Raft.Names.`
	oneGroup     = "The rules need a single group, so run only one in this test."
	innerVerdict = `If the field holds the result, send its contents as a plain record, and give the name of ` +
		`the flag in it for voteGranted and success in Raft.Names, such as "Data.OK". If it has no bearing on the ` +
		`result, ` + ignoreField
)

// The causes of gaps.
var (
	undecoded     = cause{"some traffic between the servers was not decoded", formats}
	encrypted     = cause{"the servers use TLS between them", "Turn TLS off between the servers in this test."}
	undecodedBody = cause{"a message of %[1]s was not decoded", formats + " " + ignoreMethod}
	compressed    = cause{"a message of %[1]s was compressed", "Turn the compression of %[1]s off in this test."}
	unpaired      = cause{"a message between the servers was neither a request nor the reply to one",
		"Send each reply as the response to its own request."}
	tooLarge = cause{"a message between the servers was too large to be decoded",
		"Runs with smaller messages are not affected. If there are none, use smaller values or batches."}
	separateReply = cause{"%[1]s seems to send a reply as a request of its own",
		"Send each reply as the response to its own request. " + ignoreMethod}

	unreadMethod = cause{"%[1]s was not read, and may have carried votes, entries or a snapshot",
		`If it asks for pre-votes, add "preVote": %[1]s to Raft.Names. If it is a call of the paper, give it there ` +
			`for RequestVote, AppendEntries or InstallSnapshot. ` + ignoreMethod}
	followerBeats = cause{"%[1]s is sent by followers too, so it does not show who leads", ignoreMethod}
	unreadField   = cause{"the field %[1]s of %[2]s was not read, and may have carried entries or a snapshot",
		"If it carries neither, " + ignoreField}
	unreadWrapped = cause{"the record %[1]s in a reply to %[2]s had a term, but no known verdict", innerVerdict}
	unreadReply   = cause{"the field %[1]s in a reply to %[2]s had a term, and was not read", innerVerdict}
	unreadStatus  = cause{"the field %[1]s in a reply to %[2]s was not read, and may overrule its success",
		`If it is the flag that the caller counts, give it for voteGranted or success in Raft.Names. If the caller ` +
			`counts every success, ` + ignoreField}
	unreadLimit = cause{"the field %[1]s in a reply to %[2]s was not read, and may limit its success to some entries",
		`If it is the index of the last acknowledged entry, add "matchIndex": %[1]s to Raft.Names. If a success ` +
			`acknowledges all entries of its request, ` + ignoreField + ` If the field limits it in another way, ` +
			`ignore it too, and add a field MatchIndex to the reply.`}
	manyFields = cause{"a reply to %[2]s had too many fields to examine, such as %[1]s",
		"List the fields that have no bearing on the result, or the record with them, for \"ignore\" in Raft.Names."}

	missingName = cause{"no message had a field for %[1]s", "Give the program's name for %[1]s in Raft.Names."}
	wrongType   = cause{"the field for %[1]s had an unexpected value", missingName.remedy}
	badEntries  = cause{"the entries of %[1]s could not be read",
		"Send the entries as a list of records, each with its term, and give the names for entries and entryTerm in " +
			"Raft.Names."}
	badSnapshot = cause{"a snapshot in %[1]s did not name its last entry",
		"Give the names for lastIncludedIndex and lastIncludedTerm in Raft.Names."}
	misplaced = cause{"the field %[1]s of an entry did not follow from prevLogIndex",
		"Check the name for prevLogIndex in Raft.Names. If the field is not the entry's index, " + ignoreField}
	noCommand = cause{"no entry had a field that is named like a command, and %[1]s may be one",
		"Give the field with the command a name such as Command or Data. If entries have no command, " + ignoreField}
	mixedPrograms = cause{"the servers may run different programs",
		"To compare the contents, add a test in which all servers run the same program."}

	severalGroups = cause{"the values of %[1]s suggest several groups of Raft",
		oneGroup + " If the field names no group, " + ignoreField}
	severalPorts   = cause{"a server takes %[1]s on several ports, which suggests several groups of Raft", oneGroup}
	severalMethods = cause{"%[1]s seem to be the same call, which suggests several groups of Raft",
		`If one of them asks for pre-votes, give it for preVote in Raft.Names. If one moves neither votes nor ` +
			`entries, give it for "ignore". ` + oneGroup}
	unknownFlag = cause{"the field %[1]s of a request for a vote was not read, and may mark a pre-vote",
		`If only pre-votes set it, add "preVote": %[1]s to Raft.Names. If it marks none, add "preVote": "". ` +
			`Otherwise give pre-votes a method of their own.`}
	newVoters = cause{"a message of %[1]s may have changed the voters", fixedVoters}
)

// fixedVoters is the remedy for a gap in the premise [raftrules.AllVote].
const fixedVoters = "To check these rules too, add a test in which all servers vote from their first start."

// of returns c for the given field or method.
func (c cause) of(names ...any) cause {
	fill := func(text string) string {
		if !strings.Contains(text, "%[") {
			return text
		}
		return fmt.Sprintf(text, names...)
	}
	return cause{fill(c.reason), fill(c.remedy)}
}

// quote returns a name of the program for the text of a cause.
func quote(name string) string {
	const maxLength = 80
	return strconv.Quote(fmt.Sprintf("%.*s", maxLength, name))
}

// explain remembers the remedy of c, and returns its reason.
func (r *Reader) explain(c cause) (reason string) {
	r.remedies[c.reason] = c.remedy
	return c.reason
}

// Remedy says in sentences how to avoid a gap of the transcript. It returns "" if no change of the messages or of the
// test's names and servers can, as after a fault.
func (r *Reader) Remedy(gap raftrules.Gap) string {
	if remedy := r.remedies[gap.Reason]; remedy != "" || gap.Premise != raftrules.AllVote {
		return remedy
	}
	return fixedVoters
}

// Unreadable returns the reason and the remedy of the first gap for a vote or an append that was not decoded, or two
// empty strings. No names can make such a message readable.
func (r *Reader) Unreadable() (reason, remedy string) { return r.unreadable, r.remedies[r.unreadable] }
