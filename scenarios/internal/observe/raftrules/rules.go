package raftrules

import "strings"

// Prefix begins the ID of every rule.
const Prefix = "raft:"

// The IDs of the rules. They are IDs of violations, so they never change.
const (
	OneVote           = Prefix + "one-vote"
	OneLeader         = Prefix + "one-leader"
	Elected           = Prefix + "elected"
	OlderTerm         = Prefix + "older-term"
	VoteUpToDate      = Prefix + "vote-up-to-date"
	KeepsEntries      = Prefix + "keeps-entries"
	PreviousEntry     = Prefix + "previous-entry"
	LogMatching       = Prefix + "log-matching"
	LeaderAppendsOnly = Prefix + "leader-appends-only"
	CommitMajority    = Prefix + "commit-majority"
	CommitOwnTerm     = Prefix + "commit-own-term"
	CommittedStays    = Prefix + "committed-stays"
)

// IsRule reports whether id is the ID of a rule's violation.
func IsRule(id string) bool { return strings.HasPrefix(id, Prefix) }

// Premise is a set of facts about a run on which a rule rests.
type Premise uint8

// The premises of the rules.
const (
	// FaultModel holds while the servers keep what they have synced, and no fault exceeds the claim of the test. Every
	// rule rests on it.
	FaultModel Premise = 1 << iota
	// AllMessages holds while the transcript has every message of Raft. A rule needs it if it argues that some message
	// has not arrived.
	AllMessages
	// AllVote holds while the voters are exactly the servers of the run.
	AllVote
	// Contents holds while the contents of entries can be compared. Without it, [LogMatching] still compares their
	// parents, so no rule is off as a whole.
	Contents
	// Verdicts holds if no unread part of a reply can turn its success into a rejection.
	Verdicts
	// Acknowledgements holds if no unread part of a success can limit it to some of its request's entries. Without it,
	// a success may still justify a commit, but does not bind its sender to any entry.
	Acknowledgements
)

// Rule describes a rule. The function that checks it explains why a correct Raft cannot break it.
type Rule struct {
	ID string
	// Section is the section of the extended Raft paper that states the rule.
	Section string
	Needs   Premise
}

// Rules lists all rules.
var Rules = []Rule{
	{OneVote, "§5.2", FaultModel | Verdicts},
	{OneLeader, "§5.2", FaultModel},
	{Elected, "§5.2", FaultModel | AllMessages | AllVote | Verdicts},
	{OlderTerm, "§5.1", FaultModel | Verdicts},
	{VoteUpToDate, "§5.4.1", FaultModel | AllMessages | Verdicts | Acknowledgements},
	{KeepsEntries, "§5.3", FaultModel | AllMessages | Verdicts | Acknowledgements},
	{PreviousEntry, "§5.3", FaultModel | AllMessages | Verdicts | Acknowledgements},
	{LogMatching, "§5.3", FaultModel | AllMessages},
	{LeaderAppendsOnly, "§5.3", FaultModel | AllMessages},
	{CommitMajority, "§5.3", FaultModel | AllMessages | AllVote | Verdicts},
	{CommitOwnTerm, "§5.4.2", FaultModel | AllMessages | AllVote | Verdicts},
	{CommittedStays, "§5.4.3", FaultModel | AllMessages},
}

// Rules returns the IDs of the rules that are off without p.
func (p Premise) Rules() (ids []string) {
	for _, r := range Rules {
		if r.Needs&p != 0 {
			ids = append(ids, r.ID)
		}
	}
	return ids
}
