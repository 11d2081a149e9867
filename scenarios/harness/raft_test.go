package harness

import (
	"slices"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/clients/maintenance"
	"schism/scenarios/internal/observe/raftrules"
	"schism/sim"
)

func TestFaultsTurnOffTheRulesThatTheyUndermine(t *testing.T) {
	h := &host{y: System{Assumes: nemesis.TakesUnsynced}}
	h.system.Protocol.Deployment.Operator = maintenance.Requests{
		{Name: "add", Adds: true}, {Name: "remove", Removes: true}, {Name: "snapshot"}}
	for text, want := range map[string]raftrules.Premise{
		"crash n1":               0,
		"disk n1 write-error 1%": 0,
		"provoke n1 snapshot":    0,
		"provoke n1 remove":      raftrules.AllVote,
		"provoke n1 add":         raftrules.FaultModel,
		"crash n1 losing 100%":   raftrules.FaultModel,
		"disk n1 lying":          raftrules.FaultModel,
	} {
		fault, err := nemesis.ParseFault(text)
		if err != nil {
			t.Fatal(err)
		}
		f := raftFaults{h, raftrules.NewTranscript(3)}
		f.addFault(fault, 0)
		if got := f.transcript.Check(); lostPremises(&got) != want {
			t.Errorf("%s: got the gaps %v", text, got.Gaps)
		}
	}
}

func TestRestartOfAMaelstromNodeHasItsOwnReason(t *testing.T) {
	f := raftFaults{&host{}, raftrules.NewTranscript(3)}
	f.host.y.Protocol.Deployment.FromFlags = true
	f.checkDurability()
	if got := f.transcript.Check().Gaps; len(got) != 1 || got[0].Reason != gapUnsaved {
		t.Errorf("got the gaps %v", got)
	}
}

// reportWithRule returns the report of a valid run of a minute, before its rule from the first second is added.
func reportWithRule() (*Report, *sim.Violation) {
	rule := &sim.Violation{ID: raftrules.OneVote, At: sim.Time(time.Second)}
	raft := &raftReport{violations: []*sim.Violation{rule}}
	raft.Alarms = make([]raftrules.Alarm, 1)
	result := &sim.Result{End: sim.Time(time.Minute)}
	r := &Report{Result: result, Scenario: &Scenario{}, raft: raft}
	r.conclude([]Judgement{{"passes", checker.Passed("other", 1)}})
	return r, rule
}

func TestKnownExitHidesNoBrokenRule(t *testing.T) {
	r, rule := reportWithRule()
	r.add(metViolation{Violation: &sim.Violation{ID: "exit:main"}, source: ofExit, known: new(KnownFinding)})
	r.passed = []passedExit{{violation: r.Violations[0], finding: r.Known}}
	r.addBrokenRules(nil)
	r.noteUnlisted()
	if r.Known != nil || !slices.Equal(r.Violations, []*sim.Violation{rule}) || len(r.Notices) != 1 {
		t.Errorf("got %v, the finding %v and the notices %q", r.Violations, r.Known, r.Notices)
	}
}

func TestMarksOfAKnownRuleCountFromItsViolation(t *testing.T) {
	for at, want := range map[time.Duration]bool{900 * time.Millisecond: true, 0: false, time.Minute: false} {
		r, rule := reportWithRule()
		r.Reached = []sim.Reached{{Mark: "m", At: sim.Time(at)}}
		k := KnownFinding{ID: rule.ID, Marks: []string{"m"}, Within: time.Second / 2}
		if got := k.matches(rule, r, nil); got != want {
			t.Errorf("a mark at %v matches: %t", at, got)
		}
	}
}
