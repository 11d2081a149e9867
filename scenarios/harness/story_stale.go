package harness

import (
	"fmt"
	"strings"

	"schism/checker"
	"schism/scenarios/internal/observe/scripted"
	"schism/sim/printable"
)

// This file says which answers a verdict covers. A stale read above the word "valid" would otherwise deny the main
// difference between ZooKeeper and etcd.

// markStaleReads marks the stale reads in the timeline of handwritten operations, and counts them.
func (r *Report) markStaleReads() {
	isStale := r.Scenario.System.Protocol.Deployment.IsStale
	if isStale == nil {
		return
	}
	for i := range r.Moments {
		if m := &r.Moments[i]; m.Kind == MomentAnswer && m.Op > 0 && isStale(r.History, &r.History[m.Op-1]) {
			m.Text += ", which is stale"
			r.staleReads++
		}
	}
}

// allowedStaleness returns the sentence on the marked reads of a valid run, or "".
func (r *Report) allowedStaleness() string {
	if r.Verdict != checker.Valid || r.staleReads == 0 {
		return ""
	}
	return fmt.Sprintf("%s %s stale, which the system's claim allows: %s", printable.Count(r.staleReads, "read"),
		printable.Plural(r.staleReads, "was", "were"), scripted.WhyStale(r.Scenario.System.Protocol.Reign == "epoch"))
}

// resultText returns the verdict of one check with its reason.
func (r *Report) resultText(j *Judgement) string {
	exempt := ""
	if j.Check == checker.Linearizability && r.allowedStaleness() != "" {
		exempt = ", but stale reads are exempt"
	}
	return fmt.Sprintf("%s: %s%s%s", j.Verdict, j.Reason, exempt, r.auditRemark(j))
}

// OrderLines returns the lines of a story on the order of its operations, for labels of the given width. It is exported
// for schism's own packages only.
func OrderLines(r *Report, width int) string {
	var b strings.Builder
	if text := r.allowedStaleness(); text != "" {
		fmt.Fprintf(&b, "  %-*s %s\n", width, "staleness", text)
	}
	for _, j := range r.Judgements {
		text := r.resultText(&j)
		if j.Verdict == checker.Invalid { // the line of the violation has the reason
			text = "invalid: no order of the operations fits their answers" +
				remarkOnPorcupine(j.Agreed&checker.ByPorcupine != 0)
		}
		if j.isOfLinearizability() {
			fmt.Fprintf(&b, "  %-*s %s\n", width, j.Name, text)
		}
	}
	return b.String()
}
