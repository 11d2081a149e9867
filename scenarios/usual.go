package scenarios

import (
	"path"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/failure/explain"
	"schism/scenarios/internal/failure/waypast"
	"schism/scenarios/internal/plans/deployment"
	"schism/scenarios/internal/plans/faultplan"
	"schism/scenarios/internal/plans/situations"
	"schism/sim"
)

// Usual returns the default scenarios for the system y: calm, split-2-3, split-2-2-1, isolate-leader, one-way, bridge,
// ring, crash-storm, clock-skew, swarm, which has many kinds of faults at once, and dense and aimed, which have fast
// clients and the faults of [nemesis.Dense] and [nemesis.Aimed]. Their names begin with name, as in "name/calm". A
// system with a Startup also gets startup, whose faults hit the cluster while it forms.
//
// More have busy clients, and steer into the situations in which consensus fails: new-leaders, blackout, far-behind,
// late-votes, bare-quorum, few-copies and small. Whole programs also get short-terms, stalls and every-line, which
// crashes the servers at each line that changes a file. No scenario damages a file; see [DamagedFiles].
//
// A system with a built-in workload of package services also gets one-crash and late-crash, which crash all servers
// after a quiet time. If the workload has promises, the classes of faults beyond the last one are added to y.Assumes.
//
// Whole programs with dependencies also get cut-off, late-replies, outage and mixed; with a lease, paused-holder,
// early-heal, crashed-holder, stalled-holder, candidates, handover, wrong-clocks and late-request; and with a next
// release, upgrade. Those without clients get only these, and calm.
//
// Whole programs with an operator's requests also get maintenance, whose faults aim at these. The other scenarios with
// faults, apart from startup, send them at random times.
//
// From edition 2 on, there are also long-outage, hung-disk and, for whole programs, rolling-restart and full-disk. The
// scenarios are then stretched for a system with a slow failover; see System.TimeScale. Usual panics if that field is
// not valid. Programs with StopsWithin or a promise of GracefulRestarts get rolling-restart in any edition.
//
// If y promises Availability.MayBeDown, the scenario failover takes each server down in turn, and the other scenarios
// with faults end with two such turns; see [nemesis.MarkTurn].
//
// Usual leaves out the scenarios and the kinds of faults that take away what y.Assumes lists, and the situations that
// need more servers than y has. The scenarios have five servers, or the numbers in y.Sizes; small has three if the
// system allows that. They have four or five clients, or none if y describes none.
func Usual(name string, y System) []*Scenario {
	y.Assumes |= harness.WorkloadOf(&y).Assumes()
	if y.Protocol.Goroutines && y.Assumes&nemesis.TakesProcesses != 0 {
		// A program also restarts after a disk error or a signal.
		y.Assumes |= nemesis.TakesDiskSuccess
		if harness.WorkloadOf(&y).GracefulClass() == 0 {
			y.Assumes |= nemesis.TakesCause
		}
	}
	var all []*Scenario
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
		tools.Scale = scale
		tools.IsDefault = true
		s.Equip(tools, false)
	}
	return all
}

// fixTimes keeps the time scale from stretching the plan of s.
func fixTimes(s *Scenario) {
	tools := harness.ToolsOf(s)
	tools.HasFixedTimes = true
	s.Equip(tools, false)
}

// addRequests makes the operator send its requests in a default scenario, if the system has any. They need a cluster
// that has formed.
func addRequests(s *Scenario) {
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
func aimedAt(y *System, faults nemesis.SwarmConfig) faultplan.Template {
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
func consensusScenarios(name string, y System) []*Scenario {
	var all []*harness.Scenario
	for _, t := range []faultplan.Template{faultplan.Calm, twoThreeSplit(&y), faultplan.SplitThreeWays,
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
	if situations.CanSweep(&y) {
		all = append(all, sweepScenario(y))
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
	var plain func(f nemesis.Fault) nemesis.Fault
	plain = func(f nemesis.Fault) nemesis.Fault {
		switch f := f.(type) {
		case nemesis.Before:
			return nemesis.Before{At: f.At, Do: plain(f.Do)}
		case nemesis.Crash:
			return nemesis.Crash{Target: f.Target}
		}
		return f
	}
	plan := t.Plan
	t.Plan = func(c sim.Chooser, servers, clients []sim.NodeID) nemesis.Schedule {
		schedule := plan(c, servers, clients)
		for i := range schedule {
			schedule[i].Do = plain(schedule[i].Do)
		}
		return schedule
	}
	t.Budget.Takes &^= nemesis.TakesUnsynced
	t.Doc = strings.NewReplacer(", often with a loss of power", "", " and lose power", "").Replace(t.Doc)
	return t
}

// usualFaults returns the faults of the random scenarios of the system y.
func usualFaults(y *System) nemesis.SwarmConfig {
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
func hostUsual(t faultplan.Template, clients int, y System) *Scenario {
	t.Clients = clientsOf(&y, clients)
	if y.Protocol.Goroutines && y.Setup != nil && !t.Busy && t.HealAt > 0 && !t.DuringStartup {
		y.Setup = mostlyBusy(y.Setup)
	}
	if t.Name == situations.ShortTerms && y.Setup != nil {
		y.Setup = seeingElections(y.Setup)
	}
	if t.Name == situations.RollingRestart && y.Setup != nil {
		y.Setup = sometimesIdle(y.Setup)
	}
	return Hosting(harness.Scenario(situations.EndInTurns(t, &y)), y)
}

// mostlyBusy adds the setting clients.busy to a System.Setup; it has the effect of Scenario.Busy. Idle programs cost
// much, and a run without busy clients spends half of its time after the faults. One run in four keeps that quiet time,
// in which late disruptions show.
func mostlyBusy(setUp func(*Run) System) func(*Run) System {
	return func(r *Run) System {
		y := setUp(r)
		harness.Vary(r, recorded.BusyClients, false, true, true, true)
		return y
	}
}

// seeingElections adds a setting to a System.Setup, with which a program without log patterns takes over at its
// election, and not only with its first value.
func seeingElections(setUp func(*Run) System) func(*Run) System {
	return func(r *Run) System {
		y := setUp(r)
		harness.Pick(r, recorded.LeaderByElection, true)
		return y
	}
}

// sometimesIdle adds a setting to a System.Setup, with which one run in three stops servers that are idle. A fault that
// silenced the clients would not do, since Program.StopsWithin counts only the time without faults.
func sometimesIdle(setUp func(*Run) System) func(*Run) System {
	return func(r *Run) System {
		y := setUp(r)
		harness.Revise(r, recorded.IdleAtStops, false, false, false, true)
		return y
	}
}

// DamagedFiles returns the scenario "name/damaged-files" for a system that promises to detect damage to its files, by
// checksums for example. Several times, one server restarts with flipped bits, or with unreadable or misplaced sectors.
// It may refuse to start, but must not give wrong answers or spread the damage, and the other servers must go on. If
// y can have fewer than three servers, only safety is checked.
//
// Each fault hits one of the given files, or any if there are none. A name that ends with "*" means the last file that
// begins so, such as "data/wal-*". DamagedFiles panics if y.Assumes lists nemesis.TakesDurable or TakesProcesses.
//
// Even a careful server can fail this scenario, because a damaged record at the end of a log looks like a write that a
// crash has interrupted. The server discards that record, and may thereby forget a vote that it had synced.
func DamagedFiles(name string, y System, files ...string) *Scenario {
	if y.Assumes&(nemesis.TakesDurable|nemesis.TakesProcesses) != 0 {
		panic("scenarios: DamagedFiles needs a system that assumes neither durable files nor lasting processes")
	}
	y.SafetyOnly = y.SafetyOnly || len(y.Sizes) > 0 && slices.Min(y.Sizes) < 3
	o := situations.Damage(&y, files)
	o.Clients = clientsOf(&y, o.Clients)
	s := Hosting(harness.Scenario(o), y)
	fit(s, name)
	return s
}

// fit gives a scenario that was made from a template its weight, its full name and the size of its system.
func fit(s *Scenario, name string) {
	s.Weight = weightOf(s)
	s.Name, s.Plan = name+"/"+s.Name, fitting(s.Plan)
	if sizes := s.System.Sizes; len(sizes) > 0 {
		s.Servers = sizes[0]
	}
}

// clientsOf returns n, or 0 if y describes no clients.
func clientsOf(y *System, n int) int {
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

// LAN returns the network of most scenarios. Messages take 0.5 to 10 ms, a few up to 100 ms, and 1 % of them are
// lost.
func LAN() sim.Link { return faultplan.LAN }

// SSD returns the disk of most scenarios, which syncs in 0.1 to 2 ms.
func SSD() sim.DiskProfile { return faultplan.SSD }

// EpisodeSlot is the longest time for one fault of [Episodes] and the pause before it.
const EpisodeSlot time.Duration = faultplan.EpisodeSlot

// Episodes returns a plan in which the faults happen one after the other, each healed before the next. Each run draws
// when they begin and how long they last. All are healed after len(faults) * EpisodeSlot: use this as HealAt of the
// scenario.
func Episodes(faults ...nemesis.Fault) nemesis.Plan { return faultplan.Episodes(faults...) }

// Scripted returns a plan with the faults in text, one on each line, such as "8s split {n1 n2} | rest". It panics if
// text is not a valid schedule; [nemesis.ParseSchedule] returns an error instead.
//
// The lines of one instant happen in the written order, and "restart leader" restarts the server that "crash leader"
// has hit. Neither holds in a run that also has faults from another kind of plan.
func Scripted(text string) nemesis.Plan {
	schedule := faultplan.Script(text)(nil, nil, nil)
	for i := range schedule {
		schedule[i].IsWritten = true
	}
	return nemesis.Script(schedule)
}

// CommonFaults returns the budget of the scenario swarm in [Usual]: the faults under which a system must keep its
// guarantees.
func CommonFaults() nemesis.Budget { return faultplan.CommonFaults }

// allTools are the functions that methods of [Case] and [Report] call.
var allTools = harness.Tools{Explain: explain.Explain, Failure: failureOf, WayPast: waypast.Text}

// isBuiltIn reports whether s is a scenario of [All], or a copy of one.
func isBuiltIn(s *Scenario) bool { return s.System.Protocol.Deployment.IsBuiltIn }

// Hosting returns a copy of s with the system y. Without a Plan there are no faults. Everything that schism does with
// its own scenarios works with the result: [Hunt], [Shrink], explanations, cases and coverage.
//
// It panics if y lacks a required part: Server or Setup, and those of its Service. With a Service, s needs at least
// one client.
func Hosting(s Scenario, y System) *Scenario {
	hosting := s.WithSystem(y)
	// A copy of a default scenario keeps its plan, and so the time scale and the lines that belong to that plan.
	tools, own := allTools, harness.ToolsOf(&s)
	tools.Scale = own.Scale
	tools.HasFixedTimes = own.HasFixedTimes
	tools.Lines = own.Lines
	tools.IsDefault = own.IsDefault
	hosting.Equip(tools, false)
	return hosting
}
