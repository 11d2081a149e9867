package situations

import (
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faultplan"
	"schism/sim"
)

func schedule(t faultplan.Template, size int, seed uint64) nemesis.Schedule {
	var servers []sim.NodeID
	for i := range size {
		servers = append(servers, sim.Server(i+1))
	}
	return t.Plan(sim.NewSeeded(seed), servers, nil)
}

func TestSchedulesAreValidAndRespectAssumptions(t *testing.T) {
	for _, assumes := range []nemesis.Takes{0, nemesis.TakesUnsynced | nemesis.TakesSpeed | nemesis.TakesOnce,
		nemesis.TakesDelivery, nemesis.TakesProcesses} {
		y := &harness.System{Assumes: assumes, Protocol: harness.Protocol{Goroutines: true,
			Provocations: []harness.Provocation{{Name: harness.TakeSnapshot}}}}
		all := For(y)
		if assumes != nemesis.TakesProcesses {
			all = append(all, Damage(y, []string{"wal-*"}))
		}
		for _, template := range all {
			for seed := range uint64(12) {
				size := 1 + int(seed%6)
				s := schedule(template, size, seed)
				names := nemesis.Names{Servers: size, End: heal + time.Minute, States: nemesis.NameList{More: true},
					Provocations: nemesis.NameList{More: true}}
				back, err := names.ParseSchedule(s.String())
				if err == nil {
					err = template.Budget.Exceeded(s)
				}
				if err != nil || back.String() != s.String() || s.Takes()&assumes != 0 ||
					harness.LastInstant(s) != sim.Time(heal) {
					t.Fatalf("%s, seed %d, assuming %v: %v\n%s", template.Name, seed, assumes, err, s)
				}
			}
		}
	}
}

func TestSituationsFitTheSystem(t *testing.T) {
	for want, y := range map[string]harness.System{ // order: the cases are independent
		"new-leaders blackout far-behind late-votes bare-quorum": {},
		"blackout stalls":      {Sizes: []int{1}, Protocol: harness.Protocol{Goroutines: true}},
		"blackout bare-quorum": {Assumes: nemesis.TakesDelivery},
	} {
		var names []string
		for _, template := range For(&y) {
			names = append(names, template.Name)
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestOnlyAPromiseLetsARunEndWithABareQuorum(t *testing.T) {
	for want, a := range map[string]checker.Availability{ // order: the cases are independent
		"recover crash recover": {}, "core crash": {BareQuorum: true},
	} {
		all := For(&harness.System{Availability: a})
		i := slices.IndexFunc(all, func(t faultplan.Template) bool { return t.Name == "bare-quorum" })
		s := schedule(all[i], 5, 1)
		var verbs []string
		for _, e := range s[len(s)-len(strings.Fields(want)):] {
			verbs = append(verbs, strings.Fields(e.Do.String())[0])
			if crash, ok := e.Do.(nemesis.Crash); ok && len(crash.Target.Nodes) != 2 {
				t.Errorf("%v, want two of five servers", crash)
			}
		}
		if got := strings.Join(verbs, " "); got != want {
			t.Errorf("the schedule ends with %s, want %s", got, want)
		}
	}
}
