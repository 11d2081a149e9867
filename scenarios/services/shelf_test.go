package services_test

import (
	"slices"
	"strings"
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
