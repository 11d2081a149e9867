package scenarios

import "schism/scenarios/harness"

// huntNotes collects the results of a [Hunt] that do not fail its test: known findings, and faults that never fired.
type huntNotes struct {
	known   HuntReport
	firings firingTally
}

// add adds a run.
func (n *huntNotes) add(r *harness.Report) {
	n.firings.add(firingOf(r))
	if r.Known != nil {
		n.known.Findings = append(n.known.Findings, *knownFinding(r))
	}
}

// log writes the notes to the log of the test, if it has one.
func (n *huntNotes) log(t TB) {
	t.Helper()
	for _, line := range n.known.KnownSummary() {
		logf(t, "%s", line)
	}
	for _, faults := range n.firings.neverFired() {
		logf(t, "never fired: %s", faults)
	}
}
