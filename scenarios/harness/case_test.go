package harness

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios/internal/clients/promise"
	"schism/sim"
)

func TestDrawnCaseRecordsItsClassOnlyIfPromisesDependOnIt(t *testing.T) {
	for _, tt := range []struct {
		name     string
		promises *promise.Run
		want     bool
	}{
		{"no promises", nil, false},
		{"no workload", new(promise.Run), false},
		{"one promise", &promise.Run{Workload: &promise.Workload{Promises: make([]promise.Promise, 1)}}, false},
		{"two promises", &promise.Run{Workload: &promise.Workload{Promises: make([]promise.Promise, 2)}}, true},
	} {
		s := rigScenario()
		s.System.Setup = func(r *Run) System {
			r.promises = tt.promises
			return System{}
		}
		rigWant(t, tt.name, slices.ContainsFunc(DrawCase(s, 1, sim.NewSeeded(1)).Settings, isClassAsStruck), tt.want)
	}
}

func TestSettleExplainsOnlyTheFailureOfAnEquippedScenario(t *testing.T) {
	explain := func(*Case) (*Report, *Slice, error) { return nil, nil, errors.New("explained") }
	for _, tt := range []struct {
		name    string
		verdict checker.Verdict
		tools   Tools
		want    string
	}{
		{"a failure", checker.Invalid, Tools{Explain: explain}, "explained"},
		{"a clean run", checker.Valid, Tools{Explain: explain}, ""},
		{"no tools", checker.Invalid, Tools{}, ""},
	} {
		s := rigScenario()
		s.System.SafetyOnly = true
		s.System.Judge = func([]sim.Op, checker.Budget) []checker.Report {
			return []checker.Report{{Check: "mine", Verdict: tt.verdict, Blocked: -1}}
		}
		s.Equip(tt.tools, false)
		_, err := CaseOf(s, 1)
		rigFails(t, tt.name, err, tt.want)
	}
}

func TestDriftNamesOnlyWhatMayHaveChangedTheRun(t *testing.T) {
	const arguments, build, checkpoint = "the arguments", "the build", "between events"
	for _, tt := range []struct {
		name  string
		saved Case
		words string
		want  bool
	}{
		{"other arguments and digest", Case{arguments: "-old", Digest: 2}, arguments, true},
		{"other arguments and result", Case{arguments: "-old", Digest: 1, Expect: "lost"}, arguments, true},
		{"other arguments without an effect", Case{arguments: "-old", Digest: 1}, arguments, false},
		{"the same arguments", Case{arguments: "-new", Digest: 2}, arguments, false},
		{"no recorded arguments", Case{Digest: 2}, arguments, false},
		{"another build", Case{Build: "old", Digest: 2}, build, true},
		{"the same build", Case{Build: "new", Digest: 2}, build, false},
		{"no recorded build", Case{Digest: 2}, build, false},
		{"another checkpoint", Case{Checkpoints: []sim.Digest{8}, Digest: 2}, checkpoint + " 1 ", true},
		{"a shorter run", Case{Checkpoints: []sim.Digest{7, 8}, Digest: 2}, checkpoint + " 1025 ", true},
		{"the same checkpoints", Case{Checkpoints: []sim.Digest{7}, Digest: 2}, checkpoint, false},
	} {
		c := tt.saved
		c.Expect = cmp.Or(c.Expect, Clean)
		c.Scenario = rigScenario()
		c.Scenario.System.Build = "new"
		c.Scenario.System.Protocol.Deployment.Arguments = "-new"
		drift := c.Drift(&Report{Verdict: checker.Valid, Result: &sim.Result{Digest: 1, Checkpoints: []sim.Digest{7}}})
		rigMentions(t, tt.name, strings.Join(drift, "\n"), tt.words, tt.want)
		rigWant(t, tt.name+": has an empty line", slices.Contains(drift, ""), false)
	}
}
