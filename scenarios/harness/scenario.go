package harness

import (
	"fmt"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/cases/constants"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/faults/crashlines"
	"schism/scenarios/internal/faults/timescale"
	"schism/sim"
)

// Scenario is a system with its workload, a plan of faults, and the results that are expected.
type Scenario struct {
	// Name has the form "protocol/service/title", such as "raft/kv/split-2-3".
	Name string
	// Doc describes on one line what the scenario shows.
	Doc string
	// Servers and Clients are the numbers of nodes. A system with a Service needs at least one client.
	Servers, Clients int
	// Plan draws the faults of a run. All of them must be healed by HealAt, which counts from the start of the run.
	Plan   nemesis.Plan
	HealAt time.Duration
	// Swarm has the parameters of Plan if it is a [nemesis.Swarm]; else it is nil. The message about a failing run
	// prints them.
	Swarm *nemesis.SwarmConfig
	// Budget bounds the faults that Plan may cause. The system must keep all its guarantees under them.
	Budget nemesis.Budget
	// Settle is the time after HealAt at which a run ends at the latest; 0 is 1 minute unless Whole is set. A run ends
	// earlier once all operations have ended and the system has settled. If Whole is set, every run lasts until then.
	Settle time.Duration
	Whole  bool
	// Network and Disk are the properties of links and disks while there are no faults.
	Network sim.Link
	Disk    sim.DiskProfile
	// Want lists marks that at least one run of a hunt should reach: a scenario that never reaches the situation it is
	// for shows nothing. An unreached mark fails a test with 30 seeds or more. After 30 runs, it also leaves the
	// subcommands hunt, merge and ci without a verdict.
	Want []string
	// Finds is empty for a correct system. For a mutant, which has a known bug, it lists the IDs of the violations that
	// the bug causes: a hunt must find at least one of them, and reports every other violation that is first in its run
	// as unexpected.
	Finds []string
	// Known lists bugs that are not fixed yet. Their violations do not fail a hunt, and a hunt need not find them.
	Known []KnownFinding
	// Weight is the scenario's share of the time in a hunt that shares its time, relative to the others; 0 is 1.
	Weight int
	// Pace makes the clients of a [ServiceOf] faster: their longest pause is Pause divided by Pace; 0 is 1.
	Pace int
	// DuringStartup makes the times of Plan and HealAt count from the start of the run even if the system has a
	// Startup.
	DuringStartup bool
	// Busy keeps the default clients busy until HealAt with the operations that ServiceOf.Op draws: there are more of
	// them, or, if the service sets their number, Pace shortens their pauses less. During the faults a client may
	// abandon a write before GiveUp. It skips the operations that it has not begun by HealAt, and the run ends as soon
	// as the system has recovered.
	Busy bool

	// System is the system under test. Use scenarios.Hosting to set it.
	System System

	// properties are the additional conditions on a finished run; see WithProperty.
	properties []property
	tools      Tools
	// hostedServers is Servers as WithSystem has got it. The shrinker lowers Servers in its copies.
	hostedServers int
	// hostedSettle is the result of ownSettle after WithSystem. Cases record a longer one of a copy.
	hostedSettle time.Duration
	// hostedAssumes is System.Assumes as WithSystem has first got it, which the plan of a default scenario follows.
	hostedAssumes nemesis.Takes
	// constants holds those of the parsed case to which this copy belongs.
	constants []constants.Constant
	// mostListed is the largest size that the test lists if a case has added to System.Sizes, or else 0.
	mostListed int
	// scale is the time scale that HealAt and Settle have already, or 0 if none was applied; see [Scenario.scaled].
	scale int
	// listed points to the scenario itself if it is in the built-in table. In a copy it points elsewhere.
	listed *Scenario
	// builtInMarks is the Want of that scenario, also in its copies.
	builtInMarks []string
	// equipped is like listed, for any scenario; see [IsNamesake].
	equipped *Scenario
	// changes holds the arguments of WithServers, WithFaults and WithSetting. unchanged is the scenario before the
	// first two, or nil.
	changes   experiment.Changes
	unchanged *Scenario
}

// Tools are functions of other packages of schism, which methods of [Case] and [Report] call. It is exported for these
// packages only.
type Tools struct {
	Explain func(c *Case) (*Report, *Slice, error)
	Failure func(r *Report) string
	WayPast func(r, original *Report, shrunk *Guard) (first, others string)
	// Servers, if not nil, returns the number of servers for the runs of s, at most s.Servers. It returns 0 if the
	// run that determines this number was aborted.
	Servers func(s *Scenario) int
	// Lines, if not nil, returns the lines at which the plan of the scenario crashes servers.
	Lines func() *crashlines.List
	// Scale, if not nil, returns the time scale of the system. HasFixedTimes is set if that scale must leave the plan
	// and the pauses of the clients as they are, because they do not depend on the timeouts of elections.
	Scale         func() timescale.Scale
	HasFixedTimes bool
	// IsDefault is set for the scenarios of scenarios.Usual.
	IsDefault bool
	// HasExtremes is set for those of them whose runs may get an extreme condition; see [DrawsExtremes].
	HasExtremes bool
}

// ToolsOf returns the tools of s. It is exported for schism's own packages only.
func ToolsOf(s *Scenario) Tools { return s.tools }

// WithSystem returns a copy of s with the system y. Without a Plan there are no faults. It panics if y lacks a required
// part. Use scenarios.Hosting instead, which also calls Equip.
func (s Scenario) WithSystem(y System) *Scenario {
	if s.Servers < 0 || s.Clients < 0 {
		panic(fmt.Sprintf("the scenario %s has %d Servers and %d Clients: want no negative numbers", s.Name, s.Servers,
			s.Clients))
	}
	if s.Weight < 0 || s.Pace < 0 {
		panic("the Weight and the Pace of the scenario " + s.Name + " must not be negative")
	}
	s.checkKnown()
	if y.Setup == nil {
		s.check(&y)
		s.checkLogPromises(&y)
	}
	if y.Service != nil {
		s.checkService(y.Service)
		if s.Settle == 0 && !s.Whole {
			s.Settle = time.Minute
		}
	}
	if !s.Whole {
		s.Settle = max(s.Settle, y.Protocol.Deployment.Settle)
	}
	if s.Plan == nil {
		s.Plan = nemesis.Script(nil)
	}
	if !s.tools.IsDefault {
		s.hostedAssumes = y.Assumes
	}
	s.System = y
	s.hostedServers = s.Servers
	s.hostedSettle = s.ownSettle()
	return &s
}

// check panics if the system y lacks a part that s needs. y is complete: it has the parts that Setup returns.
func (s *Scenario) check(y *System) {
	s.checkPromises(y)
	s.checkViews(y)
	switch {
	case y.Server == nil && s.Servers > 0:
		panic("the system of the scenario " + s.Name + " needs Server, or Setup that returns it")
	case y.Service != nil:
		s.checkService(y.Service)
	case y.Client == nil && s.Clients > 0:
		panic("the scenario " + s.Name + " has Clients, so its system needs a Service or a Client")
	}
}

// checkService panics if service lacks a part, or if s has no client for it.
func (s *Scenario) checkService(service Service) {
	service.check()
	if s.Clients == 0 {
		panic("the scenario " + s.Name + " needs Clients, since its system has a Service")
	}
}

// Equip sets the functions that Case.Explain and Report.Failure call. inTable is true for a scenario of the built-in
// table. Equip is exported for schism's own packages only.
func (s *Scenario) Equip(t Tools, inTable bool) {
	s.tools = t
	s.equipped = s
	s.listed = nil
	if inTable {
		s.listed = s
		s.builtInMarks = slices.Clone(s.Want)
	}
}

// Equipped reports whether Equip was called. It is exported for schism's own packages only.
func (s *Scenario) Equipped() bool { return s.tools.Explain != nil }

// InTable reports whether s is in the built-in table; a copy is not. It is exported for schism's own packages only.
func (s *Scenario) InTable() bool { return s.listed == s }

// Length returns the longest virtual time that a run takes, apart from its final reads.
func (s *Scenario) Length() time.Duration { return s.HealTime() + s.Settle }

// Schedule returns the faults of the run with the given seed.
func (s *Scenario) Schedule(seed uint64) nemesis.Schedule {
	s = s.scaled()
	c := sim.NewSeeded(s.baseSeedOf(seed))
	r := NewRunner(s.withServers(s.size(c)))
	return s.DrawSchedule(planChooser(c, seed), r.servers, r.clients)
}

// mostServers returns the greatest number of servers that a run can have.
func (s *Scenario) mostServers() int {
	if s.changes.FixesSizes() {
		return slices.Max(s.chosenSizes())
	}
	most := s.Servers
	for _, size := range s.System.Sizes {
		most = max(most, size)
	}
	return most
}

// Mutant reports whether the system of s has a known bug, which a hunt must find.
func (s *Scenario) Mutant() bool { return len(s.Finds) > 0 }

// roundTrip returns the longest time for a request to another server and its answer, with one write to the disk.
func (s *Scenario) roundTrip() time.Duration {
	return 2*(max(s.Network.Max, s.Network.TailMax)+s.Network.ReorderMax) + s.Disk.SyncMax
}

// Found reports whether the first violation of r is one that s must find. It is exported for schism's own packages
// only.
func (s *Scenario) Found(r *Report) bool {
	return len(r.Violations) > 0 && slices.Contains(s.Finds, r.Violations[0].ID)
}

// IsBuiltInMark reports whether a mark is in the Want of the built-in scenario of which s may be a copy. It is exported
// for schism's own packages only.
func IsBuiltInMark(s *Scenario, mark string) bool {
	return slices.Contains(s.builtInMarks, mark)
}
