package harness

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/model"
	"schism/sim"
)

func TestDefaultsApplyOnlyToPlainSetsAndRegisters(t *testing.T) {
	for _, tt := range []struct {
		model, requests string
		want            bool
	}{
		{"set", "add read", true},
		{"set", "add remove", false},
		{"kv", "write read", true},
		{"kv", "write cas", false},
		{"counter", "add read", false},
		{"queue", "write read", false},
	} {
		j := new(eventualJudge)
		for _, do := range strings.Fields(tt.requests) {
			j.history = append(j.history, sim.Op{Input: model.Request{Do: do}})
		}
		rigWant(t, tt.model+": "+tt.requests, j.defaults(tt.model).Sees != nil, tt.want)
	}
}

func TestPutSupersedesEarlierOnesOfItsServerOrSession(t *testing.T) {
	for _, tt := range []struct {
		name    string
		scope   SessionScope
		history string
		change  func(j *eventualJudge)
		want    bool
	}{
		{"one server", SameServer, "c1 n1 put a, c2 n1 put b", nil, true},
		{"two servers", AnyServer, "c1 n1 put a, c2 n2 put b", nil, false},
		{"one session", AnyServer, "c1 n1 put a, c1 n2 put b", nil, true},
		{"a session at each server", SameServer, "c1 n1 put a, c1 n2 put b", nil, false},
		{"an unknown outcome", AnyServer, "c1 n1 put a, c1 ? put b", nil, false},
		{"unknown servers", SameServer, "c1 n1 put a, c2 n1 put b", func(j *eventualJudge) { clear(j.answeredBy) },
			false},
		{"concurrent puts", SameServer, "c1 n1 put a, c2 n1 put b",
			func(j *eventualJudge) { j.history[0].ReturnSeq = 9 }, false},
	} {
		j := newEventualJudge(kvHost(tt.scope), kvHistory(tt.history))
		if tt.change != nil {
			tt.change(j)
		}
		rigWant(t, tt.name, newPutOrder(j).precedes(&j.history[0], &j.history[1]), tt.want)
	}
}

func TestStateHoldsAPutByItsValueOrThatOfARival(t *testing.T) {
	history := kvHistory("c1 n1 put a, c2 ? put unknown, c3 ? put failed, c1 n1 get")
	history[2].Outcome = sim.Failed
	j := newEventualJudge(kvHost(0), history)
	for item, want := range map[string]bool{
		"x=a": true, "x=unknown": true, "x=failed": false, "x=": false, "a": false,
	} {
		rigWant(t, item, j.Holds([]string{item}, &j.history[0]), want)
	}
}

func TestReadShowsAPutOnlyByAValueThatWasWrittenOnce(t *testing.T) {
	for history, want := range map[string]checker.Visibility{
		"c1 n1 get a, c1 n1 put a":              checker.Visible,
		"c1 n1 get a, c1 n1 put a, c2 n2 put a": checker.NoEvidence,
		"c1 n1 get b, c1 n1 put a, c2 n2 put b": checker.NoEvidence,
		"c1 n1 get, c1 n1 put a":                checker.Invisible,
	} {
		j := newEventualJudge(kvHost(SameServer), kvHistory(history))
		rigWant(t, history, j.Sees(&j.history[0], &j.history[1]), want)
	}
}
