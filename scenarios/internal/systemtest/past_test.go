//go:build expensive

package systemtest

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

const (
	split = "2s split leader+1 | rest; 9s heal"
	// In noWrite, two servers elect a leader, which commits the first entry of its term.
	noWrite = "1s crash {n3 n4 n5}; 4s end"
)

func idsOf(r *scenarios.Report) (ids []string) {
	for _, v := range r.Violations {
		ids = append(ids, v.ID)
	}
	return ids
}

func TestRunPastViolationsKeepsTheInvariant(t *testing.T) {
	broken := func(name string) *scenarios.Scenario {
		return scenarios.Must(name).WithSetting("half-is-enough", "true").WithFaults(split)
	}
	const bothSides = "2s split leader+1 | rest; 2.1s call put a 1; 6s call put b 2; 9s heal"
	tests := []struct {
		name       string
		scenario   *scenarios.Scenario
		isAsked    bool
		want       []string
		splitBrain string
	}{
		{"the first command", scenarios.Must("raft/kv/split-brain"), false,
			[]string{"linearizability", "raft-commit-quorum"}, `n5 acknowledged "put color green" at 2.12`},
		{"its twin", scenarios.Must("zab/zk/split-brain"), false,
			[]string{"linearizability", "zab-commit-quorum"}, `n5 acknowledged "set /color green" at 2.12`},
		{"writes on both sides", scenarios.Must("raft/kv/split-brain").WithFaults(bothSides), false,
			[]string{"linearizability", "raft-commit-quorum"}, `n5 acknowledged "put a 1" at 2.11`},
		{"no harm that clients see", broken("zab/zk/calm"), true,
			[]string{"zab-commit-quorum"}, `n5 acknowledged "set /steady-c1 s17" at 2.26`},
		{"no write", scenarios.Must("raft/kv/split-brain").WithFaults(noWrite), false,
			[]string{"raft-commit-quorum"}, "the first broken commit is that of n"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := tt.scenario.Run(1, harness.Options{Story: true, PastViolations: tt.isAsked})
			if diff := cmp.Diff(tt.want, idsOf(r)); diff != "" || r.Verdict != checker.Invalid {
				t.Errorf("the run is %v, and its violations differ:\n%s", r.Verdict, diff)
			}
			if !strings.HasPrefix(r.SplitBrain, "invalid: "+tt.splitBrain) {
				t.Errorf("the line on split-brain is %q", r.SplitBrain)
			}
			if blind := tt.scenario.Run(1, harness.Options{Outside: true}); blind.Digest != r.Digest {
				t.Errorf("the digest is %v, and %v under Outside", r.Digest, blind.Digest)
			}
			if r.Causes() == nil {
				t.Error("the violation is not explained")
			}
		})
	}
}

// One server has a quorum also without the rule, so these runs are correct.
func TestSplitBrainScenariosJudgeAnyOperation(t *testing.T) {
	scripts := map[string]string{
		"raft/kv/split-brain": "1s call txn {} then {put a 1; put b 2} else {}; 2s call get a to c; " +
			"3s call delete a to c",
		"zab/zk/split-brain": "1s call multi {create /a 1; create /a/b 2}; 2s call get a",
	}
	for name, script := range scripts {
		r := scenarios.Must(name).WithServers(1).WithFaults(script).Run(1, harness.Options{})
		if r.Verdict != checker.Valid {
			t.Errorf("%s: %v %s", name, r.Violations, r.Reasons())
		}
	}
}

func TestCaseOfAKeptViolationReplays(t *testing.T) {
	s := scenarios.Must("raft/kv/split-brain").WithFaults(noWrite)
	c, err := harness.CaseOf(s, 1)
	if err != nil {
		t.Fatal(err)
	}
	parsed, err := scenarios.Table{s}.ParseCase(c.Text())
	if err != nil {
		t.Fatal(err)
	}
	r, err := parsed.Run(harness.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if drift := parsed.Drift(r); drift != nil || c.Expect != "raft-commit-quorum" || c.Needed == nil {
		t.Errorf("the case expects %s, and has the differences %q:\n%s", c.Expect, drift, c.Story)
	}
}

// A chooser that is no seed cannot be reset for the second run.
func TestRunPastViolationsWithAnyChooser(t *testing.T) {
	s := scenarios.Must("raft/kv/split-brain")
	run := func(o harness.Options) *scenarios.Report {
		return harness.NewRunner(s).RunWith(sim.NewSwitch(sim.NewSeeded(3)), s.Schedule(3), o)
	}
	r, blind := run(harness.Options{}), run(harness.Options{Outside: true})
	if r.Digest != blind.Digest || !slices.Contains(idsOf(r), "raft-commit-quorum") {
		t.Errorf("the run has the digest %v and the violations %q; want %v", r.Digest, idsOf(r), blind.Digest)
	}
}

func TestKnownFindingsMatchAKeptViolation(t *testing.T) {
	tests := []struct {
		known     []string
		wantFirst string
		isKnown   bool
	}{
		{[]string{"linearizability"}, "raft-commit-quorum", false},
		{[]string{"raft-commit-quorum"}, "linearizability", false},
		{[]string{"linearizability", "raft-commit-quorum"}, "linearizability", true},
	}
	for _, tt := range tests {
		t.Run(strings.Join(tt.known, ","), func(t *testing.T) {
			s := *scenarios.Must("raft/kv/split-brain")
			for _, id := range tt.known {
				s.Known = append(s.Known, scenarios.KnownFinding{ID: id, Reason: "planted"})
			}
			r := s.Run(1, harness.Options{})
			if r.ID() != tt.wantFirst || (r.Known != nil) != tt.isKnown {
				t.Errorf("the violations are %q, and the finding is %v", idsOf(r), r.Known)
			}
		})
	}
}

func TestOutsideNamesTheChecksThatAreOff(t *testing.T) {
	s := scenarios.Must("zab/zk/calm").WithSetting("half-is-enough", "true").WithFaults(split)
	blind := *s
	blind.System.Outside = true
	reports := []*scenarios.Report{
		s.Run(1, harness.Options{Outside: true}),
		blind.Run(1, harness.Options{}),
		blind.Run(1, harness.Options{PastViolations: true}),
	}
	for i, r := range reports {
		isNamed := strings.Contains(r.Story(), "not checked") && strings.Contains(r.Story(), "invariants")
		if r.Verdict != checker.Valid || !isNamed || len(r.JSON().ChecksOff) == 0 {
			t.Errorf("run %d:\n%s", i, r.Story())
		}
	}

	hunt := scenarios.HuntAll(t.Context(), []*scenarios.Scenario{&blind},
		scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1}})
	if off := strings.Join(hunt.ChecksOff, "\n"); !strings.Contains(off, "invariants") {
		t.Errorf("a hunt names the checks %q", off)
	}

	if r := s.Run(1, harness.Options{PastViolations: true}); strings.Contains(r.Story(), "not checked") {
		t.Errorf("a run with all checks denies them:\n%s", r.Story())
	}
}

// observedScenarios lists scenarios whose judges rest on observers. The build tag nightly adds all others.
var observedScenarios = []*scenarios.Scenario{scenarios.Must("etcd/watch"), scenarios.Must("etcd/late-apply"),
	scenarios.Must("zab/zk/crowd")}

func TestCorrectServersAreNotBlamedWithoutObservers(t *testing.T) {
	for _, s := range observedScenarios {
		if s.Mutant() {
			continue
		}
		if r := s.Run(1, harness.Options{Outside: true}); r.Verdict == checker.Invalid {
			t.Errorf("%s under Outside: %v", s.Name, r.Violations)
		}
		if r := s.Run(1, harness.Options{PastViolations: true}); r.Verdict != checker.Valid {
			t.Errorf("%s under PastViolations: %v %s", s.Name, r.Violations, r.Reasons())
		}
	}
}
