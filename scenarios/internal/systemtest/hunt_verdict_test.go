package systemtest

import (
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/services"
	"schism/sim"
)

// sharedMemory is a server whose values all servers of a run share.
type sharedMemory map[string]string

func (m sharedMemory) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	r, isRequest := ev.Msg.(*scenarios.Request[model.Request])
	switch {
	case !isRequest:
	case r.Op.Do == "write":
		m[r.Op.Key] = r.Op.Value
		out.Send(r.Client, r.Answer(model.Reply{}))
	default:
		out.Send(r.Client, r.Answer(model.Reply{Value: m[r.Op.Key]}))
	}
}

func TestClusterNeedsAPromiseForNetworkFaults(t *testing.T) {
	for _, tt := range []struct {
		servers int
		upTo    services.Class
		want    checker.Verdict
	}{
		{3, services.NoFaults, checker.Unknown},
		{1, services.NoFaults, checker.Valid},
		{3, services.Network, checker.Valid},
	} {
		y := scenarios.System{Sizes: []int{tt.servers}, TimeScale: 1,
			Service: services.Workload{Promises: []services.Promise{{UpTo: tt.upTo}}}.Service(),
			Setup: func(*scenarios.Run) scenarios.System {
				m := sharedMemory{}
				return scenarios.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return m }}
			}}
		r := scenarios.HuntAll(t.Context(), scenarios.Usual("s", y)[:1],
			scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1}})
		text := r.Result(huntreport.ResultOptions{}).Summary()
		hasAdvice := strings.Contains(text, `Promises: []services.Promise{{UpTo: services.DiskErrors, Level: "lin`)
		if r.Verdict() != tt.want || hasAdvice != (tt.want == checker.Unknown) ||
			!strings.Contains(text, "checked the claim linearizable without faults; writes lost in ") ||
			strings.Contains(text, "lost in a partition") != (tt.servers > 1 || tt.upTo == services.NoFaults) {
			t.Errorf("%+v:\n%s", tt, text)
		}
	}
}

func TestVerdictNamesTheMilderFaultsOfARunIfTheyHaveTheSameClaim(t *testing.T) {
	weaker := []services.Promise{{UpTo: services.Network}, {UpTo: services.DiskErrors, Level: "local-reads"}}
	for want, promises := range map[string][]services.Promise{
		"checked the claim linearizable under network faults": nil,
		"under pauses and clocks;":                            weaker,
	} {
		y := scenarios.System{Service: services.Workload{Promises: promises}.Service(),
			Setup: func(*scenarios.Run) scenarios.System {
				m := sharedMemory{}
				return scenarios.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return m }}
			}}
		s := scenarios.Hosting(scenarios.Scenario{Name: "s/mixed", Servers: 3, Clients: 2, HealAt: 3 * time.Second,
			Plan: scenarios.Scripted("1s isolate n1\n2s pause n2\n3s recover")}, y)
		r := scenarios.HuntAll(t.Context(), []*scenarios.Scenario{s},
			scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1}})
		if text := r.Result(huntreport.ResultOptions{}).Sentence(); !strings.Contains(text, want) {
			t.Errorf("got %q, want %q", text, want)
		}
	}
}

func TestVerdictNamesCrashesAndPowerLossesBesideHarsherFaults(t *testing.T) {
	const damage = "1s crash n1 losing 100%\n2s wipe n1"
	weaker := []services.Promise{{UpTo: services.PowerLosses}, {UpTo: services.DiskErrors, Level: "local-reads"}}
	for _, tt := range []struct {
		faults   string
		promises []services.Promise
		want     string
	}{
		{"1s crash n1 losing 100%", nil, "under power losses;"},
		{"1s crash n1 losing 100%\n2s crash n2", nil, "under crashes and power losses;"},
		{damage, nil, "under power losses and disk errors;"},
		{damage, weaker, "under disk errors;"},
	} {
		t.Run(tt.want, func(t *testing.T) {
			y := scenarios.System{Service: services.Workload{Promises: tt.promises}.Service(),
				Setup: func(*scenarios.Run) scenarios.System {
					m := sharedMemory{}
					return scenarios.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return m }}
				}}
			s := scenarios.Hosting(scenarios.Scenario{Name: "s/mixed", Servers: 3, Clients: 2, HealAt: 3 * time.Second,
				Plan: scenarios.Scripted(tt.faults + "\n3s recover")}, y)
			// Some run must read an update from before its last crash, or else the verdict names no fault.
			r := scenarios.HuntAll(t.Context(), []*scenarios.Scenario{s},
				scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 5}})
			if text := r.Result(huntreport.ResultOptions{}).Sentence(); !strings.Contains(text, tt.want) {
				t.Errorf("got %q", text)
			}
		})
	}
}

func TestFaultThatNeverHappensSelectsNoPromise(t *testing.T) {
	// The servers write nothing and have no goroutines, so these faults wait in vain.
	weaker := []services.Promise{{UpTo: services.Network}, {UpTo: services.DiskErrors, Level: "convergent"}}
	for _, fault := range []string{"crash n2 midway", "stall goroutine n2 at none.go:1 for 1s then crash",
		"disk n2 sync-error 100% write-error 100%", "disk n2 capacity 1", "fill disk n2 1 in 1ms", "disk n2 lying"} {
		for _, promises := range [][]services.Promise{nil, weaker} {
			y := scenarios.System{Service: services.Workload{Promises: promises}.Service(),
				Setup: func(*scenarios.Run) scenarios.System {
					m := sharedMemory{}
					return scenarios.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return m }}
				}}
			s := scenarios.Hosting(scenarios.Scenario{Name: "s/idle", Servers: 3, Clients: 2, HealAt: 3 * time.Second,
				Plan: scenarios.Scripted("1s isolate n1\n2s " + fault + "\n3s recover")}, y)
			r := scenarios.HuntAll(t.Context(), []*scenarios.Scenario{s},
				scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1}})

			const want = "linearizable under network faults; writes lost in a crash"
			if text := r.Result(huntreport.ResultOptions{}).Sentence(); !strings.Contains(text, want) {
				t.Errorf("%s: got %q, want %q", fault, text, want)
			}
		}
	}
}

func TestVerdictNamesNoFaultUnderWhichNoLossCouldHaveShown(t *testing.T) {
	for _, tt := range []struct {
		name, want string
		mayLose    time.Duration
	}{
		{"a loss would show", "linearizable under crashes", 0},
		{"each loss is excused", ", but none of its runs could have shown a lost update; writes lost in ", time.Minute},
	} {
		t.Run(tt.name, func(t *testing.T) {
			promises := []services.Promise{{UpTo: services.Pauses}, {UpTo: services.DiskErrors, MayLose: tt.mayLose}}
			y := scenarios.System{Service: services.Workload{Promises: promises}.Service(),
				Setup: func(*scenarios.Run) scenarios.System {
					m := sharedMemory{}
					return scenarios.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return m }}
				}}
			s := scenarios.Hosting(scenarios.Scenario{Name: "s/crash", Servers: 1, Clients: 2, HealAt: 3 * time.Second,
				Plan: scenarios.Scripted("1s crash n1\n2s recover")}, y)
			r := scenarios.HuntAll(t.Context(), []*scenarios.Scenario{s},
				scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 3}})
			if text := r.Result(huntreport.ResultOptions{}).Sentence(); !strings.Contains(text, tt.want) {
				t.Errorf("got %q, want %q", text, tt.want)
			}
		})
	}
}
