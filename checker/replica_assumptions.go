package checker

import (
	"fmt"

	"schism/sim"
)

// useDecisions is the advice for a log that does not meet the assumptions of [Replica].
const useDecisions = "if the protocol does not guarantee this, use the view Decisions"

// assumptions maps the violations that a correct protocol can cause to the assumption of [Replica] behind each.
var assumptions = map[string]string{
	"log-matching":          "logs that share an entry are equal up to it",
	"dual-commit":           "a committed entry has the same reign on every server",
	"committed-truncated":   "a committed entry keeps its place and its reign",
	"commit-without-quorum": "a quorum holds the whole log up to a committed entry, with equal reigns",
	"ack-without-quorum":    "a quorum holds the whole log up to an acknowledged entry, with equal reigns",
	"lost-ack":              "a new leader already holds all acknowledged entries",
}

// invalidReplica returns the violation of a [Replica] whose log is not a sequence.
func invalidReplica(format string, args ...any) *sim.Violation {
	return sim.Violatef(InvalidView, "%s (the view Replica assumes consecutive positions from 1; %s)",
		fmt.Sprintf(format, args...), useDecisions)
}

// withAssumption adds to a violation the assumption that it rests on. It omits the advice for a replica that is
// [Reconfigurable] or [Described], since [Decisions] could not replace that view.
func (s *SplitBrain) withAssumption(found *sim.Violation) *sim.Violation {
	assumption, basic := assumptions[found.ID], false
	for i := range s.ghosts {
		switch s.ghosts[i].replica.(type) {
		case nil, logless, Reconfigurable, Described:
		default:
			basic = true
		}
	}
	if basic && assumption != "" {
		found.Detail += fmt.Sprintf(" (the view Replica assumes that %s; %s)", assumption, useDecisions)
	}
	return found
}
