package harness

import (
	"testing"

	"schism/sim"
)

func TestUncommittedEntriesNeedALeaderWithALog(t *testing.T) {
	for _, tt := range []struct {
		name   string
		server sim.Machine
		want   bool
	}{
		{"an entry past the commit", &rigLog{entries: []string{"put x 1"}}, true},
		{"all committed", new(rigLog), false},
		{"no log", claiming{leads: true}, false},
	} {
		set := new(host).situation(rigWorld{server: tt.server}.view(t))
		rigWant(t, tt.name, set&stateUncommitted != 0, tt.want)
	}
}

func TestSituationAsksOnlyStatesWithAColumn(t *testing.T) {
	p := Protocol{States: []State{
		{Situation: Election, In: func(sim.Machine) bool { return true }},
		{Situation: Snapshot, In: func(sim.Machine) bool { return false }},
		{In: func(sim.Machine) bool { panic("a state without a column was asked") }},
	}}
	rigWant(t, "states", p.situation(idleMachine{}), stateElection)
}
