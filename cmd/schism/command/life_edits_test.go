//go:build expensive

package command_test

import (
	"fmt"
	"testing"

	"schism/scenarios"
)

func TestSaveKeepsAFailingRegressionCase(t *testing.T) {
	s := newStory(t, machineStore, 1, "")
	for _, arguments := range []string{"DIR/cases -o DIR/cases/", "DIR/cases/bug.txtar -o DIR/cases/bug.txtar",
		"DIR/bug.txtar -o DIR/cases/"} {
		s.expect("forgets", "save "+arguments, 1, "is not saved, and stays a regression case")
		s.expect("forgets", "replay DIR/cases", 1, "is back")
	}
	s.expect("forgets", "save DIR/cases/bug.txtar -o DIR/copy.txtar", 0, "now expects linearizability")
}

func TestAdviceOnARemovedSettingWorks(t *testing.T) {
	s := newStory(t, machineStore, 0, "")
	const ci = "ci store/calm" + storyFlags
	s.expect("modeless", ci, 3, `delete\s+that\s+line\s+"setting"`)
	s.edit("cases/bug.txtar", "^setting mode fast\n", "")
	s.expect("modeless", ci, 0, "1 passed")
}

func TestNewArgumentsDoNotUndoAConfirmedFix(t *testing.T) {
	setUpLives(t)
	s := &story{T: t, store: machineStore, dir: t.TempDir()}
	s.store.system = func(r revision) scenarios.System {
		y := cabinetSystem(r)
		y.Protocol.Deployment.Arguments = fmt.Sprintf(`Server ["-verbose=%v"]`, r["verbose"])
		return y
	}

	const ci = "ci store/faulty --artifacts DIR/out --seeds-per-scenario 1 --workers 1 --shrink-time 0"
	for range 2 { // a bug that is back needs a new confirmation
		s.expect("panics", ci, 1, "panic")
		s.expect("verbose", ci, 3, `no\s+verdict`)
		s.expect("", ci, 0, `no\s+longer\s+fails`)
		s.expect("verbose", ci, 0, `no\s+longer\s+fails`)
	}
}

func TestCaseNeedsItsSnapshotButNoSymptom(t *testing.T) {
	setUpLives(t)
	s := &story{T: t, store: machineStore, dir: t.TempDir()}
	s.expect("forgets wavers", "save store/faulty -o DIR/bug.txtar", 0, "linearizability$")
	s.expect("wavers", "save DIR/bug.txtar -o DIR/cases/", 0, "guards against linearizability$")
	s.expect("", "replay DIR/cases", 0, "passed")

	// An earlier release has stored its symptoms.
	s.edit("cases/bug.txtar", "^guards .*", "$0\nneeds mark noncommittal-answer")
	s.expect("", "replay DIR/cases", 0, "passed")
	s.expect("forgets", "replay DIR/cases", 1, "is back")
	s.expect("forgets no-snapshots", "replay DIR/cases", 3, "weakened: it never reaches the mark snapshot-installed")

	s.edit("cases/bug.txtar", "^-- schedule --$", "$0\n0s after noncommittal-answer heal")
	s.expect("", "replay DIR/cases", 3, "weakened: it never reaches the mark noncommittal-answer")
}

func TestSaveRefusesAMisspelledGuardAndListsDroppedNeeds(t *testing.T) {
	s := newStory(t, machineStore, 1, "")
	const save = "save DIR/cases/bug.txtar -o DIR/cases/bug.txtar --guards "
	before := s.read("cases/bug.txtar")
	s.expect("", save+"linearisability", 2, `did you mean linearizability\?`)
	if s.read("cases/bug.txtar") != before {
		t.Error("the refused save has changed the case")
	}

	s.expect("", save+"linearizability", 0, `\A\S+: clean;`)
	s.expect("", save+"wrong-counts", 0, "drops a need: the check Workload.Level=linearizable, which")

	// The test's own ID resembles the one in the file, and so counts only if the run has it.
	s.edit("cases/bug.txtar", "^-- schedule --$", "$0\n500ms provoke n1 miscounts")
	const other = "save DIR/cases/bug.txtar -o DIR/other.txtar --guards wrong-count"
	s.expect("", other, 2, `did you mean wrong-counts\?`)
	s.expect("miscounts", other, 0, "other.txtar: wrong-count$")
}
