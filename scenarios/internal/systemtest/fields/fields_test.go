package fields

import (
	"io"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/pool"
	"schism/sim"
)

// kinds is a set of kinds of systems.
type kinds uint8

const (
	builtIn kinds = 1 << iota
	plainMachine
	wholeProgram
	allKinds = builtIn | plainMachine | wholeProgram
)

// column is a correct system.
type column struct {
	name     string
	kind     kinds
	scenario func(*testing.T) *scenarios.Scenario
}

// columns also has a whole program under the tag expensive.
var columns = []column{
	{"raft", builtIn, func(*testing.T) *scenarios.Scenario { return scenarios.Must("raft/kv/calm") }},
	{"zab", builtIn, func(*testing.T) *scenarios.Scenario { return scenarios.Must("zab/zk/calm") }},
	{"machine", plainMachine, func(*testing.T) *scenarios.Scenario { return usual(counters(), "calm") }},
}

// cell is the run of a column with the field of a row.
type cell struct {
	*scenarios.System
	scenario *scenarios.Scenario
	runner   *scenarios.Runner
	report   *scenarios.Report
	// isCalled is set by the functions that a row puts into the System.
	isCalled bool
}

// called returns the result of such a function.
func called[T any](c *cell, result T) T {
	c.isCalled = true
	return result
}

func (c *cell) Observe(sim.View, *sim.StepInfo) error { return called[error](c, nil) }

func (c *cell) observers() []sim.Observer { return []sim.Observer{c} }

// row describes one field of System.
type row struct {
	field string
	// set gives the field a value under which a correct system must pass.
	set func(*cell)
	// hasEffect examines the finished run. Nil means cell.isCalled. It must be false without set.
	hasEffect func(*cell) bool
	// The field has an effect on all kinds but these.
	refusedBy, noticedBy kinds
	// isEarly is set if the field is needed before Setup is called.
	isEarly bool
}

// members is a membership that records its use.
type members struct {
	checker.Membership
	cell *cell
}

func (m members) Members() checker.ServerSet { return called(m.cell, m.Membership.Members()) }

var rows = []row{
	{field: "Server", refusedBy: builtIn | wholeProgram, set: func(c *cell) {
		c.Server = func(id sim.NodeID, all []sim.NodeID) sim.Machine { return called(c, counters().Server(id, all)) }
	}},
	{field: "Service", refusedBy: builtIn | wholeProgram, set: func(c *cell) {
		c.Service = scenarios.ServiceOf[string, int]{PerClient: 2,
			Op: func(func(int) int, string) string { return called(c, "add 1") }}
	}},
	{field: "Sizes", isEarly: true, noticedBy: allKinds, set: func(c *cell) { c.Sizes = []int{2} }},
	{field: "Assumes", isEarly: true, noticedBy: allKinds, set: func(c *cell) { c.Assumes = nemesis.TakesSpeed }},
	{field: "Cost", isEarly: true, set: func(c *cell) { c.Cost = 50 },
		hasEffect: func(c *cell) bool { return pool.ScaledRuns(c.scenario, 100, 1) == 2 }},
	{field: "Build", isEarly: true, set: func(c *cell) { c.Build = "mine" }, hasEffect: func(c *cell) bool {
		saved := scenarios.DrawCase(c.scenario, 1, sim.NewSeeded(1))
		return saved.Settle() == nil && saved.Build == "mine"
	}},
	{field: "Startup", isEarly: true, set: func(c *cell) { c.Startup = 3 * time.Second },
		hasEffect: func(c *cell) bool { return c.report.Schedule[0].When.After > 3*time.Second }},
	{field: "TimeScale", isEarly: true, noticedBy: allKinds, set: func(c *cell) { c.TimeScale = 2 }},
	{field: "Trial", isEarly: true,
		set: func(c *cell) {
			c.Trial = func(*scenarios.Scenario) ([]string, error) { return nil, called[error](c, nil) }
		},
		hasEffect: func(c *cell) bool { return scenarios.Table{c.scenario}.Try(io.Discard) == nil && c.isCalled }},
	{field: "Setup", isEarly: true, set: func(c *cell) {
		c.Setup = wrapped(c.Setup, func(*scenarios.System) { c.isCalled = true })
	}},
	{field: "Replica", set: func(c *cell) {
		view := c.Replica
		if view == nil {
			view = checker.Plain
		}
		c.Replica = func(m sim.Machine) checker.Replica { return called(c, view(m)) }
	}},
	{field: "Decisions", set: func(c *cell) {
		c.Decisions = checker.Decisions{Partial: true,
			Of: func(sim.Machine) []checker.Decision { return called[[]checker.Decision](c, nil) }}
	}},
	// Only the explanation of a failure calls these two, which takes them from the host.
	{field: "Contents", noticedBy: plainMachine | wholeProgram,
		set:       func(c *cell) { c.Contents = func(sim.Machine) map[string]string { return nil } },
		hasEffect: func(c *cell) bool { return isOfTest(c.runner.Host.System().Contents) }},
	{field: "Entry", noticedBy: plainMachine | wholeProgram,
		set:       func(c *cell) { c.Entry = func(sim.Machine, checker.Position) (_, _ string) { return "", "" } },
		hasEffect: func(c *cell) bool { return isOfTest(c.runner.Host.System().Entry) }},
	{field: "Eventual", set: func(c *cell) {
		c.Eventual.State = func(sim.Machine) []string { return called[[]string](c, nil) }
		c.Eventual.Holds = func([]string, *sim.Op) bool { return true }
	}},
	{field: "Replies", noticedBy: builtIn, set: func(c *cell) {
		c.Replies = func(_, _ any) (checker.Reply, bool) { return checker.Reply{Position: 1}, called(c, true) }
	}},
	{field: "Members", set: func(c *cell) { c.Members = members{checker.MajorityOf(1<<c.scenario.Servers - 1), c} }},
	{field: "Bounds",
		set:       func(c *cell) { c.Bounds = checker.Bounds{Leader: patient, Answer: patient, Converge: patient} },
		hasEffect: func(c *cell) bool { return c.report.Virtual > patient }},
	{field: "Availability", set: func(c *cell) {
		c.Availability.Answer.Usual = 3 * time.Second
		c.Availability.Except = func(any) bool { return called(c, false) }
	}},
	{field: "SafetyOnly", set: func(c *cell) { c.SafetyOnly = true }, hasEffect: func(c *cell) bool {
		isRecovery := func(j harness.Judgement) bool { return j.Name == "live again" }
		return !slices.ContainsFunc(c.report.Judgements, isRecovery)
	}},
	{field: "Protocol", isEarly: true, set: func(c *cell) {
		c.Protocol.States = []harness.State{{Name: "mine", Situation: harness.Own,
			In: func(sim.Machine) bool { return called(c, false) }}}
	}},
	{field: "Observers", set: func(c *cell) { c.Observers = c.observers }},
	{field: "Topics", noticedBy: builtIn, set: func(c *cell) {
		c.Topics = func(*sim.StepInfo) sim.Topics { return called(c, sim.AllTopics) }
	}},
	{field: "Conformance", set: func(c *cell) { c.Conformance = c.observers }},
	{field: "HarmOnly", set: func(c *cell) { c.HarmOnly = true }, hasEffect: func(c *cell) bool {
		c.scenario.System.Conformance = c.observers
		c.scenario.Run(1, scenarios.Options{})
		return !c.isCalled
	}},
	{field: "Outside", isEarly: true, set: func(c *cell) { c.Outside = true },
		hasEffect: func(c *cell) bool { return mentions(c.report.ChecksOff, "unset Outside") }},
	{field: "Timeline", isEarly: true, set: func(c *cell) {
		c.Timeline = func(r *scenarios.Report) []harness.TimelineEvent { return called(c, r.Moments) }
	}},
	{field: "Judge", set: func(c *cell) {
		c.Judge = func([]sim.Op, checker.Budget) []checker.Report { return called[[]checker.Report](c, nil) }
	}},
	{field: "Pending", set: func(c *cell) { c.Pending = func(sim.View) string { return called(c, "") } }},
	{field: "Workload", refusedBy: allKinds, set: func(c *cell) {
		c.Workload = func(sim.Chooser, sim.NodeID) []string { return nil }
	}},
	{field: "Client", refusedBy: allKinds, set: func(c *cell) {
		c.Client = func(sim.NodeID, []sim.NodeID, []string) sim.Machine { return nil }
	}},
}

// patient is longer than the runs of the columns with their own bounds.
const patient = 40 * time.Second

// isOfTest reports whether a function belongs to this package.
func isOfTest(function any) bool {
	return strings.Contains(runtime.FuncForPC(reflect.ValueOf(function).Pointer()).Name(), "systemtest/fields.")
}

type setup = func(*scenarios.Run) scenarios.System

// wrapped returns a Setup that changes the result of inner, which may be nil.
func wrapped(inner setup, change func(*scenarios.System)) setup {
	return func(r *scenarios.Run) (parts scenarios.System) {
		if inner != nil {
			parts = inner(r)
		}
		change(&parts)
		return parts
	}
}

// runWith runs a copy of s with one short fault, after set has changed its System in place.
func runWith(s scenarios.Scenario, set func(*cell)) *cell {
	s.HealAt = 1100 * time.Millisecond
	s.Plan = nemesis.Script(nemesis.Schedule{
		{When: sim.Trigger{After: time.Second}, Do: nemesis.Pause{Target: nemesis.Nodes(sim.Server(1))}},
		{When: sim.Trigger{After: s.HealAt}, Do: nemesis.Recover{}},
	})
	c := &cell{System: &s.System, scenario: &s}
	set(c)
	c.runner = scenarios.NewRunner(&s)
	c.report = c.runner.Run(1, scenarios.Options{Story: true, Coverage: true})
	return c
}

// check requires the outcome that the row states for a kind of system.
func (r row) check(t *testing.T, c *cell, kind kinds) {
	t.Helper()
	name := "System." + r.field
	isNoticed := mentions(c.report.Notices, name)
	switch {
	case r.refusedBy&kind != 0:
		if c.report.Verdict != checker.Unknown || !strings.Contains(c.report.Reasons(), name+" cannot be used") {
			t.Errorf("want a refusal:\n%s", c.report.Story())
		}
	case c.report.Verdict != checker.Valid:
		t.Errorf("the correct system does not pass:\n%s", c.report.Story())
	case isNoticed != (r.noticedBy&kind != 0):
		t.Errorf("the notices are %q", c.report.Notices)
	case isNoticed:
	case r.hasEffect == nil && !c.isCalled, r.hasEffect != nil && !r.hasEffect(c):
		t.Error("the field is ignored")
	}
}

func TestEveryFieldHasARow(t *testing.T) {
	for _, f := range reflect.VisibleFields(reflect.TypeFor[scenarios.System]()) {
		if f.IsExported() && !slices.ContainsFunc(rows, func(r row) bool { return r.field == f.Name }) {
			t.Errorf("System.%s has no row", f.Name)
		}
	}
}

func TestEachFieldIsUsedOrRefused(t *testing.T) {
	for _, column := range columns {
		s := *column.scenario(t)
		for _, r := range rows {
			t.Run(column.name+"/"+r.field, func(t *testing.T) {
				r.check(t, runWith(s, r.set), column.kind)
				if r.hasEffect != nil && r.hasEffect(runWith(s, func(*cell) {})) {
					t.Error("the row shows its effect without the field too")
				}
			})
		}
	}
}

func TestEachFieldFromSetupIsUsedOrNoticed(t *testing.T) {
	s := *usual(counters(), "calm")
	for _, r := range rows {
		t.Run(r.field, func(t *testing.T) {
			c := runWith(s, func(c *cell) {
				c.System = new(scenarios.System)
				r.set(c)
				c.scenario.System.Setup = func(*scenarios.Run) scenarios.System { return *c.System }
			})
			if r.isEarly {
				r.noticedBy = plainMachine
			}
			r.check(t, c, plainMachine)
		})
	}
}

func TestUsualReadsTheFieldsOfThePlan(t *testing.T) {
	y := counters()
	y.Sizes = []int{3}
	y.TimeScale = 2
	y.Assumes = nemesis.TakesRunning
	y.Setup = func(*scenarios.Run) scenarios.System { return y }
	for _, title := range []string{"swarm", "small"} {
		r := usual(y, title).Run(1, scenarios.Options{NoChecks: true})
		if mentions(r.Notices, "System.") || r.Scenario.Servers != 3 || r.Schedule.Takes()&y.Assumes != 0 {
			t.Errorf("%s has %d servers, and the notices %q:\n%v", title, r.Scenario.Servers, r.Notices, r.Schedule)
		}
	}
}
