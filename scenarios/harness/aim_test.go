package harness

import (
	"fmt"
	"testing"

	"schism/nemesis"
	"schism/scenarios/internal/cases/recorded"
	"schism/sim"
)

func TestOneFaultIsEnoughForAnAim(t *testing.T) {
	for _, tt := range []struct {
		schedule string
		want     aims
	}{
		{"1s crash n1\n2s isolate n1", aims{}},
		{"1s crash minority\n2s isolate n1", aims{minority: true}},
		{"1s isolate minority\n2s crash n1", aims{minority: true}},
		{"0s when inherited crash n1\n2s heal", aims{inherited: true}},
	} {
		rigWant(t, tt.schedule, NewRunner(rigScenario()).forecast(rigSchedule(t, tt.schedule)).aims, tt.want)
	}
}

func TestLeaderIsInferredOnlyIfItWouldBeDrawn(t *testing.T) {
	for _, tt := range []struct {
		name                string
		isDrawn, byElection bool
		inferred            string
		want                bool
	}{
		{name: "by the setting", isDrawn: true, inferred: "true", want: true},
		{name: "by elections", isDrawn: true, byElection: true, inferred: "false", want: true},
		{name: "neither", isDrawn: true, inferred: "false"},
		{name: "servers show their leaders", byElection: true, inferred: "true"},
	} {
		h := rigRunner(rigScenario()).Host
		if tt.isDrawn {
			h.Run.DrawLeaders("leaders are drawn")
		}
		h.Run.given = []Setting{{Name: recorded.InferredLeader, Value: tt.inferred}}
		Pick(&h.Run, recorded.LeaderByElection, tt.byElection)
		h.drawInference()
		rigWant(t, tt.name, h.infersLeader, tt.want)
		rigWant(t, tt.name+": values are followed", h.newTracker() != nil, tt.want)
		h.aims.minority = true
		rigWant(t, tt.name+": values are followed for an aim", h.newTracker() != nil, true)
	}
}

func TestNoticeOfHiddenValuesNeedsManyWritesAndSeveralServers(t *testing.T) {
	v := rigWorld{}.view(t)
	for _, tt := range []struct {
		name            string
		servers, writes int
		holders         []int
		want            bool
	}{
		{"hidden values", 3, 20, nil, true},
		{"few writes", 3, 19, nil, false},
		{"one server", 1, 20, nil, false},
		{"visible values", 3, 20, []int{1}, false},
	} {
		holders := make([][]int, tt.writes)
		for i := range holders {
			holders[i] = tt.holders
		}
		h := &host{Run: Run{Servers: v.Servers()[:tt.servers]}, stage: stage{copies: rigCopies(v, holders...)}}
		h.Run.stage = &h.stage
		h.Run.noteAiming()
		rigWant(t, tt.name, len(h.Run.notices) > 0, tt.want)
	}
}

func TestStandInIsTheInferredLeaderOrARunningServer(t *testing.T) {
	onlyN3 := rigWorld{faults: "1s crash {n1 n2}"}.view(t)
	for _, tt := range []struct {
		name    string
		infers  bool
		holders []int
		want    int
	}{
		{"n2 had the value first", true, []int{2, 1}, 2},
		{"the setting is off", false, []int{2, 1}, 3},
		{"no value is known", true, nil, 3},
	} {
		h := &host{infersLeader: tt.infers, stage: stage{copies: rigCopies(onlyN3)}}
		if tt.holders != nil {
			h.stage.copies = rigCopies(onlyN3, tt.holders)
		}
		rigWant(t, tt.name, h.standIn(sim.NewSeeded(1))(onlyN3), sim.Server(tt.want))
	}
}

func TestStandInIsDrawnOnceForEachEvent(t *testing.T) {
	standIn := new(host).standIn(&playback{answers: []int64{0, 1, 2}})
	first := rigWorld{}.view(t)
	later := rigWorld{faults: "1s heal"}.view(t)
	rigWant(t, "the servers", fmt.Sprint(standIn(first), standIn(first), standIn(later)), "n1 n1 n2")
}

func TestValueWithFewCopiesIsMarkedWhileFaultsCanFollow(t *testing.T) {
	for _, tt := range []struct {
		name    string
		holders int
		change  func(*stage)
		want    string
	}{
		{"one copy", 1, func(*stage) {}, nemesis.MarkFewCopies},
		{"two copies", 2, func(*stage) {}, ""},
		{"no fault waits for the mark", 1, func(s *stage) { s.marksFewCopies = false }, ""},
		{"soon after another mark", 1, func(s *stage) { s.nextSuspicion = 11 * rigSecond }, ""},
		{"after the heal", 1, func(s *stage) { s.healed = 10 * rigSecond }, ""},
	} {
		v := rigWorld{}.view(t)
		holders := []int{1, 2}[:tt.holders]
		s := &stage{view: v, copies: rigCopies(v, holders, holders), marksFewCopies: true, healed: 20 * rigSecond}
		tt.change(s)
		var out sim.Effects
		rigClient(s).acknowledgeWrite(sim.Server(1), &out)
		rigWant(t, tt.name, rigEffects(&out), tt.want)
	}
}
