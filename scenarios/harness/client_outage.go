package harness

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/sim"
)

// This file reports an outage before the incomplete final state that it explains. For example, a primary refuses
// everything after its restart, with all writes on its disk. If reads may be stale, the final reads then reach only the
// replicas that it no longer updates, and the writes look lost.

// silentServers returns the servers that have answered no read of the round.
func (f *finalReader) silentServers() (names []string) {
	for _, s := range f.round {
		if len(s.answered) == 0 {
			names = append(names, s.server.String())
		}
	}
	return names
}

// withOutage returns the reports on the answers of a run whose reads may be stale, with an outage before the first
// violation if it explains that. It never changes the verdict, since a server may refuse reads.
func (s *stage) withOutage(answers []checker.Report, history []sim.Op, isWrite func(any) bool) []checker.Report {
	first := slices.IndexFunc(answers, func(a checker.Report) bool { return a.Verdict == checker.Invalid })
	isIncomplete := first >= 0 && slices.Contains([]string{"lost", "diverged"}, answers[first].Subkind)
	if !isIncomplete || len(s.silent) == 0 {
		return answers
	}

	isLateWrite := func(op sim.Op) bool { return op.Call >= s.healed && isWrite(op.Input) }
	hasSucceeded := func(op sim.Op) bool { return op.Outcome == sim.OK && isLateWrite(op) }
	if !slices.ContainsFunc(history, isLateWrite) || slices.ContainsFunc(history, hasSucceeded) {
		return answers
	}

	reason := fmt.Sprintf("no write has succeeded since the last fault, and after %v of final reads, there is no "+
		"answer from %s, which may have the updates that the others lack", s.window, strings.Join(s.silent, " "))
	return slices.Insert(answers, first, checker.Report{Check: "liveness-answer", Title: "outage",
		Verdict: checker.Invalid, Reason: reason, Blocked: -1, Seen: s.view.Seq(), SeenAt: s.view.Now()})
}
