package harness

import (
	"testing"
	"time"

	"schism/nemesis"
	"schism/sim"
)

func TestViolationMustMeetEachConditionOfAFinding(t *testing.T) {
	const second = sim.Time(time.Second)
	n1, n2 := sim.Server(1), sim.Server(2)
	v := &sim.Violation{ID: "a", Subkind: "lost", Detail: "the term 3 of a reign file", Source: "panic(err)", Node: n1}
	r := &Report{Scenario: &Scenario{Servers: 3}, Schedule: nemesis.Schedule{{Do: nemesis.Crash{}}},
		Result: &sim.Result{End: 10 * second, Reached: []sim.Reached{
			{Mark: "early", Node: n1, At: second}, {Mark: "late", Node: n2, At: 9 * second}}},
		observed: []sim.Reached{{Mark: "again", Node: n1, At: 9 * second}}}
	r.Scenario.System.Protocol.Reign = "term"
	settings := []Setting{{Name: "sync", Value: "off"}}
	constant := func(b bool) func(*Report, *sim.Violation) bool {
		return func(*Report, *sim.Violation) bool { return b }
	}
	for want, findings := range map[bool][]KnownFinding{
		true: {
			{}, {Subkind: "lost"}, {Detail: "reign file"}, {Detail: "the reign 3"}, {Source: "panic(err)"},
			{Servers: 3},
			{Takes: nemesis.TakesProcesses}, {Settings: []string{"sync off"}}, {Marks: []string{"early", "again"}},
			{Marks: []string{"late"}, Within: time.Second}, {NodeMarks: []string{"early"}}, {If: constant(true)},
		},
		false: {
			{ID: "b"}, {Subkind: "order"}, {Detail: "other"}, {Source: "panic(err2)"}, {Servers: 5},
			{Takes: nemesis.TakesProcesses | nemesis.TakesUnsynced}, {Settings: []string{"sync on"}},
			{Settings: []string{"cache off"}}, {Marks: []string{"never"}}, {NodeMarks: []string{"late"}},
			{Marks: []string{"early"}, Within: time.Second}, {If: constant(false)},
		},
	} {
		for _, k := range findings {
			if k.ID == "" {
				k.ID = v.ID
			}
			if got := k.matches(v, r, settings); got != want {
				t.Errorf("%+v matches: %t", k, got)
			}
		}
	}
}

func TestMalformedFindingsAreRefused(t *testing.T) {
	for want, findings := range map[bool][]KnownFinding{
		true: {
			{ID: "a", Reason: "r"},
			{ID: "a", Reason: "r", Within: time.Second, NodeMarks: []string{"m"}},
		},
		false: {
			{ID: "a"}, {Reason: "r"},
			{ID: UnknownID, Reason: "r"}, {ID: NotDeterministic, Reason: "r"}, {ID: Clean, Reason: "r"},
			{ID: "a", Reason: "r", Within: time.Second},
			{ID: "a", Reason: "r", Within: -time.Second, Marks: []string{"m"}},
		},
	} {
		for _, k := range findings {
			if err := k.check(); (err == nil) != want {
				t.Errorf("%+v: %v", k, err)
			}
		}
	}
}

func TestOnlyNewViolationOfAUsersSystemHasAWayPast(t *testing.T) {
	for want, changes := range map[string][]func(*Report){
		"": {
			func(r *Report) { r.Violations = nil },
			func(r *Report) { r.Known = new(KnownFinding) },
			func(r *Report) { r.Scenario.Finds = []string{"a"} },
			func(r *Report) { r.Scenario.listed = r.Scenario },
			func(r *Report) { r.Scenario.tools.WayPast = nil },
		},
		"original": {
			func(*Report) {},
			func(r *Report) { r.of = &Case{} },
			func(r *Report) { r.of = &Case{Guard: &Guard{}} },
		},
		"shrunk": {func(r *Report) { r.of = &Case{Guard: &Guard{Original: &Case{}}} }},
	} {
		for i, change := range changes {
			r := &Report{Scenario: &Scenario{}, Violations: []*sim.Violation{{ID: "a"}}}
			r.Scenario.tools.WayPast = func(_, _ *Report, shrunk *Guard) (_, _ string) {
				if shrunk != nil {
					return "shrunk", ""
				}
				return "orig", "inal"
			}
			change(r)
			if got := r.WayPast(nil); got != want {
				t.Errorf("change %d: got %q, want %q", i, got, want)
			}
		}
	}
}
