package situations

import (
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/crashlines"
	"schism/scenarios/internal/plans/faultplan"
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
		y.Availability.MayBeDown = 2
		all := append(For(y), Small(y))
		if assumes != nemesis.TakesProcesses {
			all = append(all, Damage(y, []string{"wal-*"}))
		}
		for _, template := range all {
			for seed := range uint64(12) {
				size := 1 + int(seed%6)
				s := schedule(EndInTurns(template, y), size, seed)
				names := nemesis.Names{Servers: size, End: template.HealAt + time.Minute,
					States:       nemesis.NameList{More: true},
					Provocations: nemesis.NameList{More: true},
					Marks:        nemesis.NameList{Names: []string{nemesis.MarkFewCopies, nemesis.MarkTurn}}}
				back, err := names.ParseSchedule(s.String())
				if err == nil {
					err = template.Budget.Exceeded(s)
				}
				if err != nil || back.String() != s.String() || s.Takes()&assumes != 0 ||
					harness.LastInstant(s) != sim.Time(template.HealAt) {
					t.Fatalf("%s, seed %d, assuming %v: %v\n%s", template.Name, seed, assumes, err, s)
				}
			}
		}
	}
}

func TestSituationsFitTheSystem(t *testing.T) {
	for want, y := range map[string]harness.System{ // order: the cases are independent
		"new-leaders blackout far-behind late-votes bare-quorum few-copies long-outage hung-disk": {},
		"blackout few-copies failover hung-disk": {Sizes: []int{2}, Assumes: nemesis.TakesDelivery,
			Availability: checker.Availability{MayBeDown: 1}},
		"blackout few-copies rolling-restart hung-disk full-disk stalls": {Sizes: []int{1},
			Protocol: harness.Protocol{Goroutines: true}},
		"blackout bare-quorum few-copies long-outage hung-disk": {Assumes: nemesis.TakesDelivery},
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

func TestTurnsFitThePromise(t *testing.T) {
	program := harness.Protocol{Goroutines: true}
	promise := func(n int) checker.Availability { return checker.Availability{MayBeDown: n} }
	for _, tt := range []struct {
		name, want string
		system     harness.System
	}{
		{"a machine without a promise", "", harness.System{}},
		{"a bare quorum", "isolate isolate", harness.System{Availability: checker.Availability{BareQuorum: true}}},
		{"a majority", "isolate isolate", harness.System{Availability: promise(1)}},
		{"a primary and a backup", "crash crash", harness.System{Availability: promise(1), Sizes: []int{2}}},
		{"no cuts", "crash crash", harness.System{Availability: promise(1), Assumes: nemesis.TakesDelivery}},
		{"safety only", "", harness.System{Availability: promise(1), SafetyOnly: true}},
		{"a program shows a second leader", "isolate", harness.System{Protocol: program}},
	} {
		size := slices.Max(append([]int{2}, tt.system.Sizes...))
		if tt.system.Sizes == nil {
			size = 3
		}
		template := EndInTurns(faultplan.CrashStorm, &tt.system)
		longest := ""
		for seed := range uint64(8) {
			var verbs []string
			for _, e := range schedule(template, size, seed) {
				if e.When.Mark == nemesis.MarkTurn {
					verbs = append(verbs, strings.Fields(e.Do.String())[0])
				}
			}
			longest = max(longest, strings.Join(verbs, " "))
		}
		if longest != tt.want {
			t.Errorf("%s: the turns are %q, want %q", tt.name, longest, tt.want)
		}
	}
}

// Most machines have neither connections nor a visible leader to mute.
func TestOnlyProgramsGetScriptedReignsAndResets(t *testing.T) {
	for _, isProgram := range []bool{false, true} {
		newLeaders := For(&harness.System{Protocol: harness.Protocol{Goroutines: isProgram}})[0]
		var all strings.Builder
		for seed := range uint64(12) {
			all.WriteString(schedule(newLeaders, 3, seed).String())
		}
		for _, fault := range []string{"mute leader", "reset channels all"} {
			if strings.Contains(all.String(), fault) != isProgram {
				t.Errorf("for programs %v, the presence of %q is wrong", isProgram, fault)
			}
		}
	}
}

func TestOnlyProgramsGetShortTermsAndTruncations(t *testing.T) {
	for _, isProgram := range []bool{false, true} {
		var all strings.Builder
		for _, template := range For(&harness.System{Protocol: harness.Protocol{Goroutines: isProgram}}) {
			for seed := range uint64(12) {
				all.WriteString(schedule(template, 5, seed).String())
			}
		}
		for _, fault := range []string{
			"1µs when took-over#2 before 12s split leader+1 | rest", "0s when inherited#2 before 12s mute leader",
			"rule truncate", "deafen leader",
		} {
			if strings.Contains(all.String(), fault) != isProgram {
				t.Errorf("for programs %v, the presence of %q is wrong", isProgram, fault)
			}
		}
	}
}

func TestEachStallOfABatchHasItsPowerLoss(t *testing.T) {
	p := newPlanBuilder(sim.NewSeeded(1), new(harness.System), []sim.NodeID{sim.Server(1)}, lifeLength)
	var batch []crashlines.Entry
	for _, line := range []string{"a.go:1", "b.go:2", "c.go:3"} {
		batch = append(batch, crashlines.Entry{At: line, Passes: []crashlines.Pass{{Number: 1}}, LosesPower: true})
	}
	p.crashAtLines(batch)
	var losses []int
	for _, e := range p.Schedule {
		if strings.Contains(e.Do.String(), "losing") && e.When.State == sim.StateStalled {
			losses = append(losses, e.When.Nth)
		}
	}
	if !slices.Equal(losses, []int{1, 2, 3}) || strings.Count(p.Schedule.String(), "stall goroutine") != len(batch) {
		t.Errorf("the schedule is:\n%v", p.Schedule)
	}
}
