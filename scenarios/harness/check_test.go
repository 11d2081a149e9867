package harness

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/clients/checklist"
	"schism/scenarios/internal/observe/lease"
	"schism/scenarios/internal/observe/overlap"
	"schism/sim"
)

// claimer is a server that answers at once, and claims to lead a reign. An event each second lets the checks see it.
type claimer struct {
	rigServer
	reign sim.Reign
	leads bool
}

func (c *claimer) Reign() (sim.Reign, bool) { return c.reign, c.leads }

func (c *claimer) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Receive {
		c.rigServer.Step(now, ev, out)
	} else {
		out.SetTimer(1, time.Second, time.Second)
	}
}

// failingObserver reports the violation "broken" at once.
type failingObserver struct{}

func (failingObserver) Observe(sim.View, *sim.StepInfo) error {
	return sim.Violatef("broken", "always")
}

func failingObservers() []sim.Observer { return []sim.Observer{failingObserver{}} }

func failingJudge([]sim.Op, checker.Budget) []checker.Report {
	return []checker.Report{{Check: "broken", Verdict: checker.Invalid, Blocked: -1}}
}

func withServers(s *Scenario, server func(id sim.NodeID) sim.Machine) {
	s.System.Server = func(id sim.NodeID, _ []sim.NodeID) sim.Machine { return server(id) }
}

func withService(s *Scenario, change func(*ServiceOf[string, string])) {
	service := s.System.Service.(ServiceOf[string, string])
	change(&service)
	s.System.Service = service
}

// busyRig is rigScenario with enough operations to have reads and writes.
func busyRig() *Scenario {
	s := rigScenario()
	withService(s, func(service *ServiceOf[string, string]) { service.PerClient = 20 })
	return s
}

// plantedBug is a bug that one row of checkTable finds.
type plantedBug struct {
	check, violation string
	// plant changes busyRig. If isOn is false, it leaves out the part of the System that turns the check on.
	plant func(s *Scenario, isOn bool)
}

var plantedBugs = []plantedBug{
	{"recovery", "liveness-answer", func(s *Scenario, isOn bool) {
		withServers(s, func(sim.NodeID) sim.Machine { return idleMachine{} })
		s.System.Bounds = checker.Bounds{Leader: time.Second, Answer: time.Second}
		s.System.SafetyOnly = !isOn
	}},
	{"availability", "service-leader", func(s *Scenario, isOn bool) {
		withServers(s, func(sim.NodeID) sim.Machine { return new(claimer) })
		if isOn {
			s.System.Availability.Leader.Usual = time.Second
		}
	}},
	{"answers", "broken", func(s *Scenario, isOn bool) {
		if isOn {
			withService(s, func(service *ServiceOf[string, string]) { service.Judge = failingJudge })
		}
	}},
	{"final reads", "convergence", func(s *Scenario, isOn bool) {
		withServers(s, func(id sim.NodeID) sim.Machine { return &rigServer{output: id.String()} })
		if isOn {
			withService(s, func(service *ServiceOf[string, string]) { service.Final = rigFinalReads() })
		}
	}},
	{"agreement", "agreement", func(s *Scenario, isOn bool) {
		withServers(s, func(id sim.NodeID) sim.Machine { return &rigServer{output: id.String()} })
		s.System.Setup = func(r *Run) (parts System) {
			ChecklistOf(r).Declare(checklist.LogApplied, 0) // as a cluster of programs does
			ChecklistOf(r).Witness(checklist.LogApplied)
			return parts
		}
		if isOn {
			s.System.Decisions.Of = func(m sim.Machine) []checker.Decision {
				return []checker.Decision{{Kind: checker.Decided, Position: 1, Value: m.(*rigServer).output.(string)}}
			}
		}
	}},
	{"sessions", "read-your-writes", func(s *Scenario, isOn bool) {
		if isOn {
			s.System.Eventual.ReadYourWrites = AnyServer
			s.System.Eventual.Sees = func(_, _ *sim.Op) checker.Visibility { return checker.Invisible }
		}
	}},
	{"convergence", "convergence", func(s *Scenario, isOn bool) {
		if isOn && !s.System.SafetyOnly { // the two exclude each other
			s.System.Eventual.State = differentStates()
		}
	}},
	{"turns", "liveness-write", func(s *Scenario, isOn bool) {
		s.System.Setup = func(r *Run) System { // the servers answer only while n2 runs
			return System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine {
				return rigMachine(func(ev sim.Event, out *sim.Effects) {
					if ev.Kind == sim.Receive && r.stage.view.Up(sim.Server(2)) {
						new(rigServer).Step(0, ev, out)
					}
				})
			}}
		}
		s.System.Availability.MayBeDown = 1
		if isOn {
			schedule, _ := nemesis.ParseSchedule("0s after closing-turn#1 crash n2")
			s.Plan = nemesis.Script(schedule)
		}
	}},
	{"lease", lease.TwoHolders, func(s *Scenario, isOn bool) {
		rules := &lease.Rules{Duration: time.Minute, Holds: regexp.MustCompile("holds")}
		if isOn {
			rules.Acts = regexp.MustCompile("acts")
		}
		s.System.Setup = func(r *Run) System { return leaseHolders(r, rules) }
	}},
	{"overlap", overlap.ID, func(s *Scenario, isOn bool) {
		withServers(s, func(id sim.NodeID) sim.Machine { return &claimer{reign: sim.Reign(id), leads: true} })
		s.System.Protocol.Goroutines = true
		if isOn {
			s.System.Protocol.Deployment.LeaderOverlap = time.Second
		}
	}},
	{"split-brain", "one-leader-per-reign", func(s *Scenario, isOn bool) {
		if isOn {
			withServers(s, func(sim.NodeID) sim.Machine { return &claimer{reign: 1, leads: true} })
		}
	}},
	{"conformance", "broken", func(s *Scenario, isOn bool) {
		if isOn {
			s.System.Conformance = failingObservers
		}
	}},
	{"own observers", "broken", func(s *Scenario, isOn bool) {
		if isOn {
			s.System.Observers = failingObservers
		}
	}},
	{"own judge", "broken", func(s *Scenario, isOn bool) {
		if isOn {
			s.System.Judge = failingJudge
		}
	}},
	{"panics", "panic:", func(s *Scenario, isOn bool) {
		server := rigMachine(func(sim.Event, *sim.Effects) { panic("bug") })
		withServers(s, func(sim.NodeID) sim.Machine { return server })
		s.System.Outside = s.System.Outside || !isOn
	}},
}

// leaseHolders returns servers that all hold a lease, and act ten times a second.
func leaseHolders(r *Run, rules *lease.Rules) System {
	monitor := lease.New(rules, 0)
	WatchLease(r, monitor)
	return System{Server: func(id sim.NodeID, _ []sim.NodeID) sim.Machine {
		return rigMachine(func(ev sim.Event, out *sim.Effects) {
			line := "acts"
			if ev.Kind == sim.Start {
				line = "holds"
			}
			monitor.Read(r.stage.view, id, line, strings.TrimSpace)
			out.SetTimer(0, time.Second/10, time.Second/10)
		})
	}}
}

// withoutViolations lists the rows of checkTable that can only give or withhold a verdict, so that no case needs them.
var withoutViolations = []string{"all done", "reads after calls", "stops", "added"}

func TestEachCheckHasAPlantedBug(t *testing.T) {
	for _, row := range checkTable {
		hasBug := slices.ContainsFunc(plantedBugs, func(b plantedBug) bool { return b.check == row.name })
		if hasBug == slices.Contains(withoutViolations, row.name) {
			t.Errorf("the check %q needs one row, in plantedBugs or in withoutViolations", row.name)
		}
	}
}

func TestCaseIsWeakenedIfItsCheckIsOff(t *testing.T) {
	ways := []struct {
		name   string
		change func(*Scenario, *Options)
		leaves bool
	}{
		{name: "without its part", leaves: true, change: func(*Scenario, *Options) {}},
		{name: "System.Outside", change: func(s *Scenario, _ *Options) { s.System.Outside = true }},
		{name: "Options.Outside", change: func(_ *Scenario, o *Options) { o.Outside = true }},
		{name: "PastViolations", change: func(_ *Scenario, o *Options) { o.PastViolations = true }},
		{name: "SafetyOnly", change: func(s *Scenario, _ *Options) { s.System.SafetyOnly = true }},
		{name: "HarmOnly", change: func(s *Scenario, _ *Options) { s.System.HarmOnly = true }},
		{name: "Finds", change: func(s *Scenario, _ *Options) { s.Finds = []string{"another"} }},
		{name: "Whole", change: func(s *Scenario, _ *Options) { s.Whole = true }},
	}
	for _, bug := range plantedBugs {
		t.Run(bug.check, func(t *testing.T) {
			s := busyRig()
			bug.plant(s, true)
			found := s.Run(1, Options{})
			id := found.ID()
			if !strings.HasPrefix(id, bug.violation) {
				t.Fatalf("the bug gives %s: %v", id, found.Judgements)
			}
			needs := found.Checklist.Needs(id, found.Violation == nil)

			for _, way := range ways {
				s := busyRig()
				var o Options
				way.change(s, &o)
				isSafetyOnly := s.System.SafetyOnly
				bug.plant(s, !way.leaves)
				s.System.SafetyOnly = s.System.SafetyOnly || isSafetyOnly

				r := s.Run(1, o)
				isFound := slices.ContainsFunc(r.Violations, func(v *sim.Violation) bool { return v.ID == id })
				if lacks := r.Checklist.Lacks(id, needs); isFound == (len(lacks) > 0) {
					t.Errorf("%s: the bug is found: %t, and of the needs %v, the run lacks %q", way.name, isFound,
						needs, lacks)
				}
			}
		})
	}
}

func TestCheckThatIsOffExaminesNothing(t *testing.T) {
	s := busyRig()
	s.System.Observers = rigObservers("own")
	rigWant(t, "with an observer, nothing checks", ChecksNoSafety(s.Run(1, Options{})), false)
	rigWant(t, "under Outside, nothing checks", ChecksNoSafety(s.Run(1, Options{Outside: true})), true)
}
