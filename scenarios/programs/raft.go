package programs

import (
	"errors"
	"fmt"
	"regexp"
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/programs/internal/raftwire"
)

// Raft checks the rules of Raft, such as one vote in each term, on the messages between the servers. So a hunt finds a
// mistake even in a run in which it harms no client. The check changes no event of a run.
//
// It reads net/rpc, HTTP with JSON, gRPC and the transport of hashicorp/raft, all without TLS. The servers must form
// one group, in which a majority decides. It cannot read a protocol that has one method for all messages, whose
// requests have the fields of replies, or that sends its replies as separate requests or in a stream.
//
// A run continues after a broken rule. Its report explains the first broken rule, names the others, and says whether a
// client was harmed. If one rule is a known finding, other broken rules and wrong answers still fail the run.
//
// A violation has the subkind across-restart if the server has restarted between the messages that contradict each
// other, which suggests that it has not saved its state. Otherwise the subkind is no-restart.
//
// # Assumptions
//
// Some variants of Raft are safe for reasons that no message shows, and can still break a rule. The rules assume that
// the servers follow the paper in these points:
//
//   - Only the leader of a term sends its appends, and each request names the true end or position of its sender's log.
//   - A quorum is a majority, and every server stores whole entries.
//   - A rejection acknowledges nothing. A granted vote, or a success for entries, is no rejection even if it names a
//     later term than its request.
//   - A leader commits an entry of an earlier term by counting its copies only if all servers have one.
//
// # When rules are off
//
// Each of these events turns some rules off for the rest of its run. The last four apply to the whole run, since they
// show that earlier messages may have been misread.
//
//   - The voters may change. The cluster has Formation.Join, JoinArgs or an argument such as -join, an operator changes
//     the membership, or an entry looks like a new configuration. This turns off raft:elected, raft:commit-majority and
//     raft:commit-own-term.
//   - The elections do not show that all servers vote. The first leader has asked for no vote, or some server has not
//     yet taken part in an election; in the latter case, the rules apply once it has. This turns off the same three.
//   - Traffic between the servers cannot be decoded, a reply has no request, or an unknown message may carry entries or
//     a snapshot. An unread record or list with a term counts as such a message. This turns off all but raft:one-vote,
//     raft:one-leader and raft:older-term.
//   - A message lacks a field whose name never occurs in the run, its entries cannot be read, or the index of an entry
//     does not follow from prevLogIndex. This turns off all but raft:one-vote, raft:one-leader and raft:older-term.
//   - A disk is wiped or damaged, a disk lies, or a fault exceeds the claim of the test. This turns off all rules.
//   - Nodes or Upgrade has another program than Server, or no entry has a field that is named like a command. This
//     turns off the comparison of contents in raft:log-matching.
//   - The requests belong to several groups, or followers send the same heartbeats as leaders. A request for a vote has
//     an unknown flag or kind, or is repeated with another value in an unread field. This turns off all rules.
//   - A reply has an unread record or list with a term. A reply without a term of its own is read from a record that
//     has both a term and a verdict. This turns off all but raft:one-leader.
//   - An unread flag or status differs between the successes of a method. This turns off all but raft:one-leader,
//     raft:log-matching, raft:leader-appends-only and raft:committed-stays.
//   - An unread number or list differs between one server's successes for appends, and has not covered each request as
//     its last or its next index. This turns off raft:vote-up-to-date, raft:keeps-entries and raft:previous-entry.
//
// A constant field is cleared only by the first commit. Fields that are named like a conflict, a time or an ID are
// never a gap. Those named like LastLog, a commit index or a hint are none if they stay 0, if the replies have a
// matchIndex, or if they grow with the log and a leader commits beyond them. The LastLog of hashicorp/raft is
// recognized by the field NoRetryBackoff.
//
// Two copies of an entry are compared only in the fields that are named like a command, such as Command, Data, Key and
// Value. Flags, times and the order of lists are ignored.
type Raft struct {
	// Names maps the names of the Raft paper to the program's, where they differ: {"prevLogIndex": "Index"}. Case and
	// punctuation are ignored, and common synonyms are built in. The trial run refuses names that do not fit.
	//
	// The methods are RequestVote, AppendEntries and InstallSnapshot. The fields are term, lastLogIndex, lastLogTerm,
	// voteGranted, prevLogIndex, prevLogTerm, entries, leaderCommit, success, lastIncludedIndex and lastIncludedTerm.
	// entryTerm is the term within an entry, and preVote the flag or the method of a pre-vote. matchIndex is the
	// last entry that a success acknowledges, if that need not be the last entry of its request.
	//
	// For a method, give the end of its name or of its HTTP path. For a field within a struct, write "Header.Term". If
	// the requests for votes have flags, but none of them marks a pre-vote, set preVote to "". A reply may be wrapped,
	// as in {"success":true,"data":{…}}.
	//
	// The key ignore lists methods and fields that have no bearing on votes and entries: {"ignore": "Status Load"}. An
	// unread method or field may turn rules off otherwise; the trial run then warns, and names it.
	Names map[string]string
}

// check returns the checked names, or nil if r is nil.
func (r *Raft) check(sizes []int) (*raftwire.Names, error) {
	if r == nil {
		return nil, nil
	}
	if slices.Max(sizes) < 2 {
		return nil, errors.New("want at least 2 servers with Raft, since it checks the messages between them")
	}
	names, err := raftwire.ParseNames(r.Names)
	if err != nil {
		return nil, fmt.Errorf("in Raft.Names: %w", err)
	}
	return names, nil
}

// raftReader turns the rules on for a run, and returns the reader of its messages. It returns nil without Cluster.Raft.
func (b *blueprint) raftReader(r *harness.Run) *raftwire.Reader {
	if b.raft == nil {
		return nil
	}
	transcript := harness.RaftRules(r)
	if b.hasJoins() {
		transcript.Lose(raftrules.AllVote, "servers may join the cluster, so the voters are unknown")
	}
	reader := raftwire.NewReader(b.raft, transcript)
	reader.IgnoresContent = slices.ContainsFunc(b.serverPrograms(), func(p *compiled) bool {
		return p.binary.Hash != b.server.binary.Hash
	})
	return reader
}

var mentionsJoin = regexp.MustCompile(`(?i)join|voter|learner|add.?(peer|node|server|member)`).MatchString

// hasJoins reports whether the description of the cluster shows that some server may not vote from the beginning.
func (b *blueprint) hasJoins() bool {
	if f := b.formation; f != nil && (f.Join != "" || mentionsJoin(fmt.Sprint(f.Ready, f.Setup))) {
		return true
	}
	return slices.ContainsFunc(b.serverPrograms(), func(p *compiled) bool {
		return len(p.JoinArgs) > 0 || mentionsJoin(fmt.Sprint(p.Args, p.Env))
	})
}
