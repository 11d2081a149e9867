package fields

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/raft"
	"schism/raft/kvserver"
	"schism/raft/quorum"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
	"schism/zab/zkserver"
)

// noLeader is an invariant that every correct cluster soon breaks.
type noLeader struct{}

func (noLeader) Observe(v sim.View, _ *sim.StepInfo) error {
	if n, ok := v.Leader(); ok {
		return sim.Violatef("mine", "%v leads", n)
	}
	return nil
}

func objections() []sim.Observer { return []sim.Observer{noLeader{}} }

func objection([]sim.Op, checker.Budget) []checker.Report {
	return []checker.Report{{Check: "mine", Verdict: checker.Invalid, Blocked: -1}}
}

// changed returns a copy of a built-in scenario with a changed system.
func changed(name string, change func(*scenarios.System)) *scenarios.Scenario {
	s := scenarios.Must(name)
	y := s.System
	change(&y)
	return scenarios.Hosting(*s, y)
}

// inSetup returns a change that applies another one to the result of Setup.
func inSetup(change func(*scenarios.System)) func(*scenarios.System) {
	return func(y *scenarios.System) { y.Setup = wrapped(y.Setup, change) }
}

func TestCaseHasNoVerdictWithoutItsAddedCheck(t *testing.T) {
	hasty := checker.Allowance{Usual: time.Microsecond}
	for _, tt := range []struct {
		field, id string
		add       func(*scenarios.System)
	}{
		{"Observers", "mine", func(y *scenarios.System) { y.Observers = objections }},
		{"Conformance", "mine", func(y *scenarios.System) { y.Conformance = objections }},
		{"Judge", "mine", func(y *scenarios.System) { y.Judge = objection }},
		{"Bounds", "liveness-leader", func(y *scenarios.System) {
			y.Bounds = checker.Bounds{Leader: time.Millisecond, Answer: time.Second, Converge: time.Second}
		}},
		{"Availability", "service-leader", func(y *scenarios.System) {
			y.Availability = checker.Availability{Leader: hasty, Answer: hasty, Lag: time.Second}
		}},
	} {
		for way, add := range map[string]func(*scenarios.System){"field": tt.add, "setup": inSetup(tt.add)} {
			t.Run(tt.field+"/"+way, func(t *testing.T) {
				c := scenarios.DrawCase(changed("raft/kv/calm", add), 1, sim.NewSeeded(1))
				if err := c.Settle(); err != nil || c.Expect != tt.id {
					t.Fatalf("got %s and %v, want %s", c.Expect, err, tt.id)
				}

				without, err := scenarios.ParseCase(c.Text())
				if err != nil {
					t.Fatal(err)
				}
				_, err = (&scenarios.CorpusCase{Case: without}).Accept(t.Context())
				if err == nil || !strings.Contains(err.Error(), "needs check added:System."+tt.field) {
					t.Errorf("saving the case without its check: got %v", err)
				}
			})
		}
	}
}

func TestRegressionCaseKeepsItsAddedCheck(t *testing.T) {
	judge := objection
	s := changed("zab/zk/calm", func(y *scenarios.System) {
		y.Cost = 100 // so the case has few variants
		y.Judge = func(history []sim.Op, b checker.Budget) []checker.Report { return judge(history, b) }
	})
	c := scenarios.DrawCase(s, 1, sim.NewSeeded(1))
	if err := c.Settle(); err != nil {
		t.Fatal(err)
	}

	judge = func([]sim.Op, checker.Budget) []checker.Report { return []checker.Report{checker.Passed("mine", 1)} }
	result, err := (&scenarios.CorpusCase{Case: c}).Accept(t.Context())
	if err != nil || !c.Regression() || len(result.Doubts) > 0 {
		t.Fatalf("after the fix: %v, %+v", err, result)
	}

	c.Scenario = scenarios.Must(s.Name)
	if r, err := c.Run(scenarios.Options{}); err != nil || r.Verdict != checker.Unknown {
		t.Errorf("the case has a verdict without its judge, or the error %v", err)
	}
}

func TestEveryBuiltInScenarioRecordsOnlyAddedChecks(t *testing.T) {
	brief := scenarios.Options{MaxEvents: 30}
	for _, s := range scenarios.All {
		r := s.Run(1, brief)
		if needs := r.Checklist.Needs("mine", false); needs != nil || mentions(r.Notices, "System.") {
			t.Errorf("%s needs %v, and has the notices %q", s.Name, needs, r.Notices)
		}

		c := new(cell)
		r = changed(s.Name, func(y *scenarios.System) { y.Observers = c.observers }).Run(1, brief)
		if needs := r.Checklist.Needs("mine", false); !c.isCalled || len(needs) != 1 {
			t.Errorf("%s calls an added observer: %v; it needs %v", s.Name, c.isCalled, needs)
		}
	}
}

func TestAddedChecksLeaveTheBuiltInOnes(t *testing.T) {
	for _, name := range []string{"raft/kv/canary", "zab/zk/canary", "raft/kv/split-brain", "zab/zk/calm"} {
		c := new(cell)
		s := changed(name, func(y *scenarios.System) {
			y.Observers = c.observers
			y.Conformance = c.observers
			y.Judge = func([]sim.Op, checker.Budget) []checker.Report { return nil }
			y.Pending = func(sim.View) string { return "" }
		})
		got := s.Run(1, scenarios.Options{})
		want := scenarios.Must(name).Run(1, scenarios.Options{})
		if got.ID() != want.ID() || got.Digest != want.Digest || len(got.Judgements) != len(want.Judgements) {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got.Story(), want.Story())
		}
		if mentions(got.Notices, "System.Conformance") != s.Mutant() {
			t.Errorf("%s has the notices %q", name, got.Notices)
		}
	}
}

func TestDefaultScenariosOfABuiltInSystemHaveAddedChecks(t *testing.T) {
	y := scenarios.Must("raft/kv/calm").System
	y.Observers = objections
	if r := usual(y, "swarm").Run(1, scenarios.Options{}); r.ID() != "mine" {
		t.Error(r.Story())
	}
}

func TestOneDeadlineLeavesTheOthers(t *testing.T) {
	s := changed("zab/zk/calm", func(y *scenarios.System) {
		y.Bounds.Answer = patient
		y.Availability.Lag = patient
	})
	runner := scenarios.NewRunner(s)
	if r := runner.Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
		t.Error(r.Story())
	}

	got := runner.Host.System()
	want := s.System.Setup(scenarios.NewRun(s, 1))
	want.Bounds.Answer = patient
	want.Availability.Lag = patient
	if got.Availability.Disrupts == nil {
		t.Error("the operator's actions are lost")
	}

	got.Availability.Disrupts = nil // functions are never equal
	want.Availability.Disrupts = nil
	if got.Bounds != want.Bounds || !reflect.DeepEqual(got.Availability, want.Availability) {
		t.Errorf("got %+v and %+v, want %+v and %+v", got.Bounds, got.Availability, want.Bounds, want.Availability)
	}
}

// mutedByRestart is a server that answers nothing after its first restart.
type mutedByRestart struct {
	sim.Machine
	isMuted bool
}

func (m *mutedByRestart) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start && now > 0 {
		m.isMuted = true
	}
	if !m.isMuted {
		m.Machine.Step(now, ev, out)
	}
}

func TestRaisedDeadlineFailsOnlyAStuckMachine(t *testing.T) {
	y := counters()
	y.Bounds.Leader = 20 * time.Second
	for seed := range uint64(3) {
		if r := usual(y, "crash-storm").Run(1+seed, scenarios.Options{}); r.Verdict != checker.Valid {
			t.Error(r.Story())
		}
	}

	correct := y.Server
	y.Server = func(id sim.NodeID, servers []sim.NodeID) sim.Machine {
		return &mutedByRestart{Machine: correct(id, servers)}
	}
	if r := usual(y, "crash-storm").Run(1, scenarios.Options{}); r.ID() != "liveness-answer" {
		t.Error(r.Story())
	}
}

func TestOwnSetupReplacesAField(t *testing.T) {
	c := new(cell)
	y := counters()
	y.Observers = objections
	y.Setup = func(*scenarios.Run) scenarios.System { return scenarios.System{Observers: c.observers} }
	if r := usual(y, "calm").Run(1, scenarios.Options{}); r.Verdict != checker.Valid || !c.isCalled {
		t.Error(r.Story())
	}
}

func TestWrappingSetupReplacesAField(t *testing.T) {
	s := changed("raft/kv/calm", func(y *scenarios.System) {
		y.Judge = objection
		inSetup(func(parts *scenarios.System) {
			parts.Judge = func([]sim.Op, checker.Budget) []checker.Report { return nil }
		})(y)
	})
	if r := s.Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
		t.Error(r.Story())
	}
}

func TestHostedCopyIsANamesake(t *testing.T) {
	s := usual(counters(), "calm")
	if harness.IsNamesake(s) || !harness.IsNamesake(scenarios.Hosting(*s, counters())) {
		t.Error("want that only the runs of the copy need their test")
	}
}

func TestOtherServersNeedSetupAndHarmOnly(t *testing.T) {
	type server = func(sim.NodeID, []sim.NodeID) sim.Machine
	raftWith := func(rules *raft.Rules) server {
		return func(id sim.NodeID, servers []sim.NodeID) sim.Machine {
			c := kvserver.DefaultConfig(id, servers)
			c.Raft.Rules = rules
			return kvserver.NewServer(c)
		}
	}
	twoCommit := &raft.Rules{Committed: func(_ quorum.Joint, acked []raft.Index) raft.Index {
		return slices.Sorted(slices.Values(acked))[max(0, len(acked)-2)]
	}}

	for _, tt := range []struct {
		name, scenario string
		server         server
		want           checker.Verdict
	}{
		{"Raft", "raft/kv/split-2-3", raftWith(nil), checker.Valid},
		{"Raft with rare snapshots", "raft/kv/aimed", raftWith(nil), checker.Valid},
		{"two of five commit", "raft/kv/split-2-3", raftWith(twoCommit), checker.Invalid},
		{"ZAB", "zab/zk/split-2-3", func(id sim.NodeID, servers []sim.NodeID) sim.Machine {
			return zkserver.NewServer(zkserver.DefaultConfig(id, servers))
		}, checker.Valid},
	} {
		t.Run(tt.name, func(t *testing.T) {
			set := func(y *scenarios.System) { y.Server = tt.server }
			wantRefusal(t, changed(tt.scenario, set), "wrap its Setup")
			wantRefusal(t, changed(tt.scenario, inSetup(set)), "set HarmOnly")

			advised := changed(tt.scenario, inSetup(func(y *scenarios.System) {
				y.Server = tt.server
				y.HarmOnly = true
			}))
			if r := advised.Run(1, scenarios.Options{}); r.Verdict != tt.want {
				t.Error(r.Story())
			}
			if tt.want == checker.Invalid {
				wantNeedOfServers(t, advised)
			}
		})
	}
}

// wantNeedOfServers requires that the failure of s has no verdict with the built-in servers.
func wantNeedOfServers(t *testing.T, s *scenarios.Scenario) {
	t.Helper()
	saved, err := scenarios.CaseOf(s, 1)
	if err != nil {
		t.Fatal(err)
	}
	plain, err := scenarios.ParseCase(saved.Text())
	if err != nil {
		t.Fatal(err)
	}
	if err := plain.Settle(); err == nil || !strings.Contains(err.Error(), "System.Server") {
		t.Errorf("saving the case with the built-in servers: %v", err)
	}
}

// wantRefusal requires that a seed of s has no verdict for the given reason, and that its case cannot be saved.
func wantRefusal(t *testing.T, s *scenarios.Scenario, reason string) {
	t.Helper()
	if r := s.Run(1, scenarios.Options{}); r.Verdict != checker.Unknown || !strings.Contains(r.Reasons(), reason) {
		t.Errorf("want a refusal with %q:\n%s", reason, r.Story())
	}
	if scenarios.DrawCase(s, 1, sim.NewSeeded(1)).Settle() == nil {
		t.Error("the case can be saved")
	}
}

// reimage has the text of a crash, but wipes a disk.
type reimage struct{ nemesis.Crash }

func (reimage) Apply(f sim.Faults) { f.Wipe(sim.Server(1)) }

// renamed has a text of its own.
type renamed struct{ nemesis.Crash }

func (renamed) String() string { return "explode leader" }

func TestFaultThatDoesNotReadBackIsRefused(t *testing.T) {
	crash := nemesis.Crash{Target: nemesis.Leader}
	for _, tt := range []struct {
		name   string
		fault  nemesis.Fault
		reason string
	}{
		{"embedded", reimage{crash}, "fields.reimage"},
		{"pointer", &reimage{crash}, "fields.reimage"},
		{"nested", nemesis.Before{At: time.Minute, Do: reimage{crash}}, "fields.reimage"},
		{"own text", renamed{crash}, "fields.renamed"},
		{"invalid", nemesis.Split{}, "does not read back"},
		{"other text", nemesis.Provoke{Target: nemesis.Leader, What: "Snapshot"}, "it becomes"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := *scenarios.Must("raft/kv/calm")
			s.Plan = scenarios.Episodes(tt.fault)
			s.HealAt = scenarios.EpisodeSlot
			wantRefusal(t, &s, tt.reason)
		})
	}
}

func TestDrawnFaultWithoutAnEffectReadsBack(t *testing.T) {
	s := *scenarios.Must("raft/kv/calm")
	s.Plan = scenarios.Episodes(nemesis.Split{Groups: [][]sim.NodeID{{1, 2}, {}}})
	s.HealAt = scenarios.EpisodeSlot
	if _, err := scenarios.ParseCase(scenarios.DrawCase(&s, 1, sim.NewSeeded(1)).Text()); err != nil {
		t.Error(err)
	}
}

func TestOwnFaultIsRefusedInAnySeed(t *testing.T) {
	crash := nemesis.Crash{Target: nemesis.Leader}
	var fault nemesis.Fault
	s := *scenarios.Must("raft/kv/calm")
	s.HealAt = scenarios.EpisodeSlot
	s.Plan = func(c sim.Chooser, servers, clients []sim.NodeID) nemesis.Schedule {
		return scenarios.Episodes(fault)(c, servers, clients)
	}

	runner := scenarios.NewRunner(&s)
	var got []checker.Verdict
	for _, fault = range []nemesis.Fault{crash, reimage{crash}, &crash} {
		got = append(got, runner.Run(1, scenarios.Options{}).Verdict)
	}
	if want := []checker.Verdict{checker.Valid, checker.Unknown, checker.Valid}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
