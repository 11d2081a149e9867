package declared

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/checker"
	"schism/sim/printable"
)

// This file has the rules of legality that Raft and ZAB share.
//
// Each rule holds in every correct run, so no reachable state is refused. Together the rules imply the invariants by
// which the protocols are proved, so correct servers keep all their promises from an accepted state. An accepted state
// may still be unreachable, since the rules do not search for a whole history that leads to it.

// Rule is a condition that each reachable state meets.
type Rule string

// The rules. OneVote and Election are Raft's, and Discovery and Synchronization are ZAB's.
const (
	Order           Rule = "order"
	LogMatching     Rule = "log matching"
	OneVote         Rule = "one vote"
	Election        Rule = "election"
	Discovery       Rule = "discovery"
	Synchronization Rule = "synchronization"
	Completeness    Rule = "leader completeness"
)

// lessons explains each rule to a student.
var lessons = map[Rule]string{
	Order:       "terms and epochs only rise, and a server enters that of a leader before it takes its entries",
	LogMatching: "the entries of one term or epoch come from one leader, so they follow the same entries in every log",
	OneVote:     "a server votes only for a candidate of its own term, and each candidate votes for itself",
	Election: "the leader that made an entry had the votes of a quorum, and no server votes for a log that is " +
		"behind its own",
	Discovery:       "an epoch begins only once a quorum has accepted its number",
	Synchronization: "a leader proposes only once a quorum has taken over exactly the history with which it began",
	Completeness:    "an entry is committed only once no server without it can be elected any more",
}

// Illegal is the error for a state that breaks a rule.
type Illegal struct {
	Rule Rule
	// Evidence names the servers and the entries that show it.
	Evidence string
}

// Error returns the rule with its reason, and then the evidence.
func (e *Illegal) Error() string {
	return fmt.Sprintf("no correct run reaches this state, since it breaks the rule %q\n  the rule: %s\n  here: %s",
		e.Rule, lessons[e.Rule], e.Evidence)
}

func illegal(rule Rule, format string, args ...any) error {
	return &Illegal{rule, fmt.Sprintf(format, args...)}
}

// names returns "n1 and n3", or "no server".
func names(set checker.ServerSet) string {
	if set == 0 {
		return "no server"
	}
	return printable.List(strings.Split(set.String(), ", "))
}

// Quorum reports whether a set of servers is enough.
type Quorum func(checker.ServerSet) bool

// reign is the longest log that ends in a term, with the index of a server that has it.
type reign struct {
	log    Log
	holder int
}

// base returns the log with which the leader of r was elected.
func (r reign) base() Log { return r.log.before(r.log.lastTerm()) }

// reigns maps each term that has entries to its reign.
type reigns map[int]reign

func (r reigns) terms() []int { return slices.Sorted(maps.Keys(r)) }

// match checks the order and the matching of the logs, and gives each entry its write on all servers. noun is the
// protocol's word for a term.
func (s State) match(noun string) (reigns, error) {
	all := reigns{}
	for i, v := range s {
		for k, e := range v.Log {
			if k > 0 && e.Term < v.Log[k-1].Term {
				return nil, illegal(Order, "entry %d of n%d is from %s %d, and follows one from %[3]s %[5]d", k+1, i+1,
					noun, e.Term, v.Log[k-1].Term)
			}
			if k >= len(all[e.Term].log) {
				all[e.Term] = reign{v.Log[:k+1], i}
			}
		}
	}

	// If each entry has the same term, and the same predecessor, as in the log of its reign, then by induction all
	// entries before it are the same too.
	writes := map[[2]int]string{}
	for i, v := range s {
		for k, e := range v.Log {
			r := all[e.Term]
			if r.log[k].Term != e.Term || r.log[:k].lastTerm() != v.Log[:k].lastTerm() {
				return nil, illegal(LogMatching, "the entries of %s %d follow %s on n%d, but %s on n%d", noun, e.Term,
					v.Log.before(e.Term).Terms(), i+1, r.base().Terms(), r.holder+1)
			}

			place := [2]int{k, e.Term}
			if other := writes[place]; other == "" {
				writes[place] = e.Write
			} else if e.Write != "" && e.Write != other {
				return nil, illegal(LogMatching, "entry %d from %s %d writes %s on n%d, but %s on another server", k+1,
					noun, e.Term, printable.Excerpt(e.Write), i+1, printable.Excerpt(other))
			}
		}
	}

	for _, v := range s {
		for k := range v.Log {
			v.Log[k].Write = writes[[2]int{k, v.Log[k].Term}]
		}
	}
	return all, nil
}
