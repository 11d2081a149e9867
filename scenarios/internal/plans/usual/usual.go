// Package usual makes the default scenarios of a system, and fits them to its size and its timeouts.
package usual

import (
	"path"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/failure/explain"
	"schism/scenarios/internal/failure/waypast"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/faults/extreme"
	"schism/scenarios/internal/plans/deployment"
	"schism/scenarios/internal/plans/faultplan"
	"schism/scenarios/internal/plans/situations"
	"schism/sim"
)

// Usual implements [schism/scenarios.Usual].
func Usual(name string, y harness.System) []*harness.Scenario {
	y.Assumes |= harness.WorkloadOf(&y).Assumes()
	if y.Protocol.Goroutines && y.Assumes&nemesis.TakesProcesses != 0 {
		// A program also restarts after a disk error or a signal.
		y.Assumes |= nemesis.TakesDiskSuccess
		if harness.WorkloadOf(&y).GracefulClass() == 0 {
			y.Assumes |= nemesis.TakesCause
		}
	}
	return scenariosOf(name, y)
}

// scenariosOf is Usual for a system whose Assumes is complete.
func scenariosOf(name string, y harness.System) []*harness.Scenario {
	var all []*harness.Scenario
	if !y.Protocol.Deployment.NoClients {
		all = consensusScenarios(name, y)
	}
	for _, t := range deployment.For(&y) {
		t.Clients = clientsOf(&y, usualClients)
		s := Hosting(harness.Scenario(t), y)
		fit(s, name)
		s.Weight = max(1, t.Weight)
		if y.Protocol.Lease > 0 { // these plans scale with the lease
			fixTimes(s)
		}
		all = append(all, s)
	}
	scale := scaleOf(y)
	for _, s := range all {
		addRequests(s)
		tools := harness.ToolsOf(s)
		if path.Base(s.Name) == faultplan.Calm.Name && situations.OwesFailover(&y) {
			s.Plan = calmPlan(y, scale)
			s.Doc = "No faults, unless the promised failover is missing: then each server is lost in turn"
		}
		tools.Scale = scale
		tools.IsDefault = true
		// A run of every-line must repeat the run that has listed its lines.
		tools.HasExtremes = y.Protocol.Goroutines && s.HealAt > 0 && tools.Lines == nil
		if tools.HasExtremes {
			s.Budget.Takes |= extreme.Takes &^ y.Assumes
		}
		s.Equip(tools, false)
	}
	return all
}

// fixTimes keeps the time scale from stretching the plan of s.
func fixTimes(s *harness.Scenario) {
	tools := harness.ToolsOf(s)
	tools.HasFixedTimes = true
	s.Equip(tools, false)
}

// addRequests makes the operator send its requests in a default scenario, if the system has any. They need a cluster
// that has formed.
func addRequests(s *harness.Scenario) {
	if len(s.System.Protocol.Deployment.Operator) == 0 || s.DuringStartup || s.HealAt == 0 {
		return
	}
	s.Budget.Takes |= nemesis.TakesCause
	plansItsOwn := slices.Contains([]string{situations.Maintenance, situations.EveryLine}, path.Base(s.Name))
	if !plansItsOwn {
		s.Plan = situations.WithRequests(&s.System, s.Plan, s.HealAt)
	}
}

// aimedAt returns the template of the scenario aimed. A whole program never enters sim.StateSentUnsynced, so the faults
// for that window wait for a write instead, which begins the time in which a power loss can undo something.
func aimedAt(y *harness.System, faults nemesis.SwarmConfig) faultplan.Template {
	t := faultplan.Aimed(faults)
	if !y.Protocol.Goroutines {
		return t
	}

	plan := t.Plan
	t.Plan = func(c sim.Chooser, servers, clients []sim.NodeID) nemesis.Schedule {
		schedule := plan(c, servers, clients)
		for i := range schedule {
			if when := &schedule[i].When; when.State == sim.StateSentUnsynced {
				when.State = sim.StateWrote
			}
		}
		return schedule
	}
	return t
}

// consensusScenarios returns the scenarios of [Usual] whose faults hit the servers and the links between them.
func consensusScenarios(name string, y harness.System) []*harness.Scenario {
	var all []*harness.Scenario
	for _, t := range []faultplan.Template{faultplan.Calm, faultplan.MinoritySplit(), faultplan.SplitThreeWays,
		faultplan.IsolateLeader, faultplan.OneWay, faultplan.Bridge, faultplan.Ring, faultplan.CrashStorm,
		faultplan.ClockSkew} {
		t.Doc = docFor(t, &y)
		t = withPlainCrashes(t, y.Assumes)
		if t.Budget.Takes&y.Assumes == 0 {
			all = append(all, hostUsual(t, usualClients, y))
		}
	}
	swarm := usualFaults(&y)
	for _, t := range []faultplan.Template{{
		Name: "swarm", Servers: 5,
		Doc:  "Random faults (partitions, crashes, wrong clocks and more), many at once, a new mix in each run",
		Plan: nemesis.Swarm(swarm), Swarm: &swarm, Budget: faultplan.CommonFaults,
		HealAt: 30 * time.Second, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
	}, faultplan.Dense(swarm), aimedAt(&y, swarm)} {
		all = append(all, hostUsual(t, usualClients, y))
	}
	startup := withPlainCrashes(faultplan.Startup(y.Startup), y.Assumes)
	if y.Startup > 0 && startup.Budget.Takes&y.Assumes == 0 {
		all = append(all, hostUsual(startup, usualClients, y))
	}
	if harness.WorkloadOf(&y) != nil {
		for _, t := range situations.RareCrashes(&y) {
			all = append(all, Hosting(harness.Scenario(t), y))
		}
	}
	if situations.CanCrashAtLines(&y) {
		all = append(all, everyLineScenario(y))
	}
	for _, t := range situations.For(&y) {
		all = append(all, hostUsual(t, t.Clients, y))
	}
	all = append(all, smallScenario(y))
	for _, s := range all {
		if s.DuringStartup || s.Name == situations.LateCrash || s.Name == situations.LongOutage {
			fixTimes(s)
		}
		fit(s, name)
	}
	return all
}

// withPlainCrashes turns the power losses of a template into crashes of the process if the system assumes that there
// are none. Otherwise that assumption would also remove the scenarios with the most crashes.
func withPlainCrashes(t faultplan.Template, assumes nemesis.Takes) faultplan.Template {
	if t.Budget.Takes&assumes != nemesis.TakesUnsynced {
		return t
	}
	plan := t.Plan
	t.Plan = func(c sim.Chooser, servers, clients []sim.NodeID) nemesis.Schedule {
		return classify.PowerLoss.RemoveFrom(plan(c, servers, clients))
	}
	t.Budget.Takes &^= nemesis.TakesUnsynced
	t.Doc = strings.NewReplacer(", often with a loss of power", "", " and lose power", "").Replace(t.Doc)
	return t
}

// usualFaults returns the faults of the random scenarios of the system y.
func usualFaults(y *harness.System) nemesis.SwarmConfig {
	kinds := nemesis.Common()
	if len(y.Protocol.States) > 0 {
		kinds = append(kinds, nemesis.KindStateCrash, nemesis.KindStateIsolate, nemesis.KindStatePause)
	}
	if len(y.Protocol.Provocations) > 0 {
		kinds = append(kinds, nemesis.KindProvoke)
	}
	return y.Protocol.Faults(slices.DeleteFunc(kinds, func(k nemesis.Kind) bool { return k.Takes()&y.Assumes != 0 }))
}

// hostUsual returns the default scenario of a template, with the given number of clients if y describes any.
func hostUsual(t faultplan.Template, clients int, y harness.System) *harness.Scenario {
	t.Clients = clientsOf(&y, clients)
	if y.Protocol.Goroutines && y.Setup != nil && !t.Busy && t.HealAt > 0 && !t.DuringStartup {
		y.Setup = followedBy(y.Setup, mostlyBusy)
	}
	if t.Name == situations.ShortTerms && y.Setup != nil {
		y.Setup = followedBy(y.Setup, seeingElections)
	}
	if t.Name == situations.RollingRestart && y.Setup != nil {
		y.Setup = followedBy(y.Setup, sometimesIdle)
	}
	return Hosting(harness.Scenario(situations.EndInTurns(t, &y)), y)
}

// followedBy returns a System.Setup that calls setUp, and then draws further settings.
func followedBy(setUp func(*harness.Run) harness.System, draw func(*harness.Run)) func(*harness.Run) harness.System {
	return func(r *harness.Run) harness.System {
		y := setUp(r)
		draw(r)
		return y
	}
}

// mostlyBusy draws the setting clients.busy, which has the effect of Scenario.Busy. Idle programs cost much, and a run
// without busy clients spends half of its time after the faults. One run in four keeps that quiet time, in which late
// disruptions show.
func mostlyBusy(r *harness.Run) {
	if r.Setting(recorded.BusyClients) == "" { // LeftOut may wrap the Setup of another scenario
		harness.Vary(r, recorded.BusyClients, false, true, true, true)
	}
}

// seeingElections adds a setting with which a program without log patterns takes over at its election, and not only
// with its first value.
func seeingElections(r *harness.Run) { harness.Pick(r, recorded.LeaderByElection, true) }

// sometimesIdle draws a setting with which one run in three stops servers that are idle. A fault that silenced the
// clients would not do, since Program.StopsWithin counts only the time without faults.
func sometimesIdle(r *harness.Run) { harness.Vary(r, recorded.IdleAtStops, false, false, true) }

// DamagedFiles implements [schism/scenarios.DamagedFiles].
func DamagedFiles(name string, y harness.System, files ...string) *harness.Scenario {
	if y.Assumes&(nemesis.TakesDurable|nemesis.TakesProcesses) != 0 {
		panic("scenarios: DamagedFiles needs a system that assumes neither durable files nor lasting processes")
	}
	y.SafetyOnly = y.SafetyOnly || len(y.Sizes) > 0 && slices.Min(y.Sizes) < 3
	o := situations.Damage(&y, files)
	o.Clients = clientsOf(&y, o.Clients)
	s := Hosting(harness.Scenario(o), y)
	s.System.Protocol.Deployment.DamagedFiles = slices.Clone(files)
	fit(s, name)
	return s
}

// fit gives a scenario that was made from a template its weight, its full name and the size of its system.
func fit(s *harness.Scenario, name string) {
	s.Weight = WeightOf(s)
	s.Name, s.Plan = name+"/"+s.Name, fitting(s.Plan)
	if sizes := s.System.Sizes; len(sizes) > 0 {
		s.Servers = sizes[0]
	}
}

// clientsOf returns n, or 0 if y describes no clients.
func clientsOf(y *harness.System, n int) int {
	if y.Service == nil && y.Client == nil && y.Setup == nil || y.Protocol.Deployment.NoClients {
		return 0
	}
	return n
}

// usualClients is the number of clients of the usual scenarios.
const usualClients = 4

// fitting returns the plan without servers that the run does not have.
func fitting(plan nemesis.Plan) nemesis.Plan {
	return func(c sim.Chooser, servers, clients []sim.NodeID) nemesis.Schedule {
		there := func(nodes []sim.NodeID) []sim.NodeID {
			return slices.DeleteFunc(slices.Clone(nodes), func(n sim.NodeID) bool {
				return !n.IsClient() && !slices.Contains(servers, n)
			})
		}
		s := plan(c, servers, clients)
		for i := range s {
			switch f := s[i].Do.(type) {
			case nemesis.Split:
				groups := make([][]sim.NodeID, 0, len(f.Groups))
				for _, g := range f.Groups {
					if g = there(g); len(g) > 0 {
						groups = append(groups, g)
					}
				}
				s[i].Do = (nemesis.Split{Groups: groups})
				if len(groups) < 2 {
					s[i].Do = nemesis.Heal{} // the run has too few servers for this split
				}
			case nemesis.Bridge:
				f.Over.Nodes = there(f.Over.Nodes)
				s[i].Do = f
			case nemesis.Ring:
				f.Of.Nodes = there(f.Of.Nodes)
				s[i].Do = f
			}
		}
		return s
	}
}

// Scripted implements [schism/scenarios.Scripted].
func Scripted(text string) nemesis.Plan {
	schedule := faultplan.Script(text)(nil, nil, nil)
	for i := range schedule {
		schedule[i].IsWritten = true
	}
	return nemesis.Script(schedule)
}

// Tools are the functions that methods of [harness.Case] and [harness.Report] call.
var Tools = harness.Tools{Explain: explain.Explain, Failure: corpus.FailureOf, WayPast: waypast.Text}

// IsBuiltIn reports whether s is a scenario of [schism/scenarios.All], or a copy of one.
func IsBuiltIn(s *harness.Scenario) bool { return s.System.Protocol.Deployment.IsBuiltIn }

// Hosting implements [schism/scenarios.Hosting].
func Hosting(s harness.Scenario, y harness.System) *harness.Scenario {
	hosting := s.WithSystem(y)
	// A copy of a default scenario keeps its plan, and so the time scale and the lines that belong to that plan.
	tools, own := Tools, harness.ToolsOf(&s)
	tools.Scale = own.Scale
	tools.HasFixedTimes = own.HasFixedTimes
	tools.Lines = own.Lines
	tools.IsDefault = own.IsDefault
	tools.HasExtremes = own.HasExtremes
	hosting.Equip(tools, false)
	return hosting
}
