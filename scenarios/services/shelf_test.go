package services_test

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/services"
	"schism/sim"
)

// staleness selects when a shelf begins to answer reads with the previous value of a key.
type staleness int

const (
	never staleness = iota
	always
	afterSnapshot
	afterRestart
)

// shelf is a single server whose state belongs to the run, so that a crash loses nothing.
type shelf struct {
	now, before map[string]string
	when        staleness
	starts      int
	isStale     bool
}

// order is the message of the provocations snapshot and shutdown.
type order string

func (order) Kind() string                 { return "Order" }
func (o order) String() string             { return string(o) }
func (order) Fold(d sim.Digest) sim.Digest { return d }

func (s *shelf) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start {
		s.starts++
		s.isStale = s.when == always || s.when == afterRestart && s.starts > 1
	}
	switch m := ev.Msg.(type) {
	case order:
		if m == "shutdown" {
			out.Exit("as ordered")
		}
		s.isStale = s.isStale || s.when == afterSnapshot
	case *scenarios.Request[model.Request]:
		var reply model.Reply
		switch key := m.Op.Key; {
		case m.Op.Do == "write":
			s.before[key] = s.now[key]
			s.now[key] = m.Op.Value
		case s.isStale && m.Op.Server == "":
			reply.Value = s.before[key]
		default:
			reply.Value = s.now[key]
		}
		out.Send(m.Client, m.Answer(reply))
	}
}

func shelfSystem(s service, when staleness) scenarios.System {
	y := scenarios.System{Service: s, Setup: func(*scenarios.Run) scenarios.System {
		server := &shelf{now: map[string]string{}, before: map[string]string{}, when: when}
		return scenarios.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return server }}
	}}
	for _, name := range []string{"snapshot", "shutdown"} {
		y.Protocol.Provocations = append(y.Protocol.Provocations, scenarios.Provocation{Name: name,
			Message: func(id sim.NodeID, _ sim.Machine) (sim.NodeID, sim.Message) { return id, order(name) }})
	}
	return y
}

// withFaults returns a table with one scenario, which has a single server and the given faults.
func withFaults(y scenarios.System, faults string) scenarios.Table {
	return scenarios.Table{scenarios.Hosting(scenarios.Scenario{Name: "shelf/one", Servers: 1, Clients: 3,
		Network: scenarios.LAN(), Disk: scenarios.SSD(), Plan: scenarios.Scripted(faults), HealAt: 3 * time.Second}, y)}
}

func TestProvocationIsACrashOnlyIfItEndsTheProcess(t *testing.T) {
	const shutdown = "1s provoke n1 shutdown\n2s restart n1"
	weakerAfterCrashes := []services.Promise{{UpTo: services.Pauses}, {UpTo: services.DiskErrors, Level: "local-reads"}}
	for _, tt := range []struct {
		promises []services.Promise
		when     staleness
		faults   string
		want     checker.Verdict
	}{
		{weakerAfterCrashes, afterSnapshot, "1s provoke n1 snapshot", checker.Invalid},
		{weakerAfterCrashes, never, "1s provoke n1 snapshot", checker.Valid},
		{weakerAfterCrashes, afterRestart, "1s crash n1\n2s restart n1", checker.Valid},
		{weakerAfterCrashes, afterRestart, shutdown, checker.Valid},
		{weakerAfterCrashes[:1], afterRestart, shutdown, checker.Unknown},
	} {
		y := shelfSystem(services.Workload{Keys: []int{3}, Promises: tt.promises}.Service(), tt.when)
		if r := huntAll(t, withFaults(y, tt.faults), 2); r.Verdict() != tt.want {
			t.Errorf("%+v: %v, %s", tt, r.Verdict(), summary(r))
		}
	}
}

func TestPromisesUpToPausesKeepOnlyTheProvocationsOfMachines(t *testing.T) {
	for _, isProgram := range []bool{false, true} {
		y := shelfSystem(services.Workload{Promises: []services.Promise{{UpTo: services.Pauses}}}.Service(), never)
		y.Protocol.Goroutines = isProgram
		table := scenarios.Usual("s", y)
		i := slices.IndexFunc(table, func(s *scenarios.Scenario) bool { return strings.HasSuffix(s.Name, "/swarm") })
		if got := slices.Contains(table[i].Swarm.Kinds, nemesis.KindProvoke); got == isProgram {
			t.Errorf("whole programs: %t, provocations: %t", isProgram, got)
		}
	}
}

func TestJudgeOfAnotherWorkloadIsUsed(t *testing.T) {
	promises := []services.Promise{{UpTo: services.DiskErrors}}
	for _, tt := range []struct {
		promises []services.Promise
		when     staleness
		want     checker.Verdict
	}{
		{promises, always, checker.Invalid},
		{nil, always, checker.Invalid},
		{promises, never, checker.Valid},
	} {
		s := services.Workload{Level: "local-reads", Keys: []int{3}, Promises: tt.promises}.Service()
		s.Judge = services.Workload{Level: "linearizable"}.Service().Judge
		r := huntAll(t, withFaults(shelfSystem(s, tt.when), ""), 2)
		if r.Verdict() != tt.want || strings.Contains(summary(r), "your own Judge") {
			t.Errorf("%+v: %v, %s", tt, r.Verdict(), summary(r))
		}
	}
}

func TestJudgeOfAnotherWorkloadKeepsItsPromises(t *testing.T) {
	strict := services.Workload{Promises: []services.Promise{{UpTo: services.DiskErrors}}}
	y := system(strict, variant{wipes: true})
	s := strict.Service()
	s.Judge = mayLose("kv").Service().Judge
	y.Service = s
	for faults, want := range map[string]checker.Verdict{
		"2s crash n1\n3s recover":               checker.Valid,
		"2s pause n1\n9s crash n1\n10s recover": checker.Valid,
		"9s crash n1\n10s recover":              checker.Invalid,
	} {
		if r := run(t, scripted(t, y, faults, "1s n1 write x 1.1")); r.Verdict != want {
			t.Errorf("%q: got %v, want %v", faults, r.Verdict, want)
		}
	}
}

func TestOpOfAnotherWorkloadIsUsed(t *testing.T) {
	s := services.Workload{Operations: []string{"read"}}.Service()
	s.Op = services.Workload{Operations: []string{"write"}}.Service().Op
	c := scenarios.DrawCase(withFaults(shelfSystem(s, never), "")[0], 1, sim.NewSeeded(1))
	if first := c.Workload[0][0]; !strings.Contains(first, "write") {
		t.Errorf("the first operation is %q", first)
	}
}

func TestWrapperOfJudgeGetsOnlyHistoriesThatHappened(t *testing.T) {
	for _, isWrappedInSetup := range []bool{false, true} {
		for when, want := range map[staleness]checker.Verdict{never: checker.Valid, always: checker.Invalid} {
			var violations atomic.Int64
			wrap := func(s *service) {
				inner := s.Judge
				s.Judge = func(history []sim.Op, budget checker.Budget) []checker.Report {
					reports := inner(history, budget)
					if reports[0].Verdict == checker.Invalid {
						violations.Add(1)
					}
					return reports
				}
			}
			s := services.Workload{}.Service()
			if setUp := s.Setup; isWrappedInSetup {
				s.Setup = func(r *scenarios.Run, s *service) {
					setUp(r, s)
					wrap(s)
				}
			} else {
				wrap(&s)
			}
			r := huntAll(t, withFaults(shelfSystem(s, when), ""), 2)
			if r.Verdict() != want || (violations.Load() > 0) != (when == always) {
				t.Errorf("the wrapper has seen %d violations: %s", violations.Load(), summary(r))
			}
			if when == never {
				wantText(t, summary(r), "the workload's own judge would have shown a lost update: 2 of 2",
					"whether your own Judge reports a lost update")
			}
		}
	}
}

func TestReplacedJudgeIsNotTested(t *testing.T) {
	for _, judge := range []func([]sim.Op, checker.Budget) []checker.Report{
		nil,
		func([]sim.Op, checker.Budget) []checker.Report { return []checker.Report{checker.Passed("mine", 1)} },
		// This one passes the stale reads that the workload's own judge refutes.
		func([]sim.Op, checker.Budget) []checker.Report {
			return []checker.Report{checker.Passed(checker.Linearizability, 1)}
		},
	} {
		for _, when := range []staleness{never, always} {
			s := services.Workload{}.Service()
			s.Judge = judge
			r := huntAll(t, withFaults(shelfSystem(s, when), ""), 1)
			agrees := judge != nil && judge(nil, 0)[0].Check == checker.Linearizability && when == never
			if strings.Contains(summary(r), "would have shown") != agrees {
				t.Error(summary(r))
			}
			wantText(t, summary(r), "whether your own Judge reports a lost update")
		}
	}
}

func TestConditionOfKnownFindingSeesTheSeed(t *testing.T) {
	known := scenarios.KnownFinding{ID: checker.Linearizability, Reason: "one seed",
		If: func(r *scenarios.Report, _ *sim.Violation) bool { return r.Seed == 2 }}
	s := withFaults(shelfSystem(services.Workload{}.Service(), always), "").WithKnown(known)[0]
	for _, seed := range []uint64{1, 2} {
		ofSeed := s.Run(seed, scenarios.Options{})
		ofCase := run(t, scenarios.DrawCase(s, seed, sim.NewSeeded(seed)))
		if want := seed == 2; (ofSeed.Known != nil) != want || (ofCase.Known != nil) != want {
			t.Errorf("seed %d: the run is known as %v, and its case as %v", seed, ofSeed.Known, ofCase.Known)
		}
	}
}
