package systemtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/plans/faultplan"
	"schism/scenarios/steps"
	"schism/sim"
)

// lagger is a server that answers at once, but stops for good if a request arrives between two times.
type lagger struct {
	from, to  sim.Time
	isStopped bool
}

func (l *lagger) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	r, isRequest := ev.Msg.(*scenarios.Request[string])
	l.isStopped = l.isStopped || isRequest && l.from <= now && now < l.to
	if isRequest && !l.isStopped {
		out.Send(r.Client, r.Answer("ok"))
	}
}

func judgeNothing([]sim.Op, checker.Budget) []checker.Report { return nil }

// echoes returns a scenario with the default client, and one server that always answers.
func echoes() *scenarios.Scenario {
	return scenarios.Hosting(scenarios.Scenario{Name: "echo", Servers: 1, Clients: 1}, scenarios.System{
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return new(lagger) },
		Service: scenarios.ServiceOf[string, string]{
			Op:    func(_ func(int) int, unique string) string { return unique },
			Judge: judgeNothing,
		},
	})
}

func TestDistantClientsGetAllTheirAnswers(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		s       *scenarios.Scenario
		latency string
	}{
		{scenarios.Must("raft/kv/calm"), "300ms"},
		{scenarios.Must("raft/kv/calm"), "2s"},
		{scenarios.Must("etcd/defaults"), "3s"},
		{scenarios.Must("zab/zk/calm"), "250ms"},
		{scenarios.Must("zookeeper/defaults"), "3s"},
		{echoes(), "3s"},
	} {
		t.Run(tt.s.Name+"/"+tt.latency, func(t *testing.T) {
			s := tt.s.WithFaults("0s sites clients <-> all latency " + tt.latency)
			r := s.Run(1, scenarios.Options{})
			if ok, failed, unknown := r.Outcomes(); r.Verdict != checker.Valid || ok == 0 || failed+unknown > 0 {
				t.Errorf("%s%s", r.Story(), r.Reasons())
			}
		})
	}
}

func TestStepsWaitForDistantClients(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"raft/kv/calm", "zookeeper/defaults"} {
		t.Run(name, func(t *testing.T) {
			s := scenarios.Must(name).WithFaults("0s sites clients <-> all latency 3s")
			steps.Run(t, s, func(t *testing.T, c *steps.Cluster) {
				c.Must(c.Put("x", "near"))
				c.StartFaults()
				c.Sleep(time.Second)

				begin := c.Now()
				c.Must(c.Put("x", "far"))
				if took := c.Now() - begin; took < 6*time.Second {
					t.Errorf("the write took only %v", took)
				}
				c.Want("x", "far")
			}, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 2}))
		})
	}
}

func TestReportBeginsWithTimeoutsThatAreTooShortForTheSites(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ scenario, faults, want string }{
		{"zab/zk/calm", "0s sites all latency 150ms", "(tick 100ms, sync limit 500ms, session timeout 2s) are " +
			"probably too short for the round trip of 300ms"},
		{"raft/kv/calm", "0s sites all latency 300ms; 2s crash n1 for 1s", "(election timeout 300ms, heartbeat " +
			"100ms) are probably too short for the round trip of 600ms"},
	} {
		t.Run(tt.scenario+"/"+tt.faults, func(t *testing.T) {
			r := scenarios.Must(tt.scenario).WithFaults(tt.faults).Run(1, scenarios.Options{})
			headline, _, _ := strings.Cut(r.Opening(r.Causes()), "\n")
			if r.Verdict != checker.Invalid || !strings.Contains(headline, tt.want) {
				t.Errorf("%v: %s", r.Verdict, headline)
			}
		})
	}
}

func TestRunWithoutAVerdictBeginsWithTimeoutsThatAreTooShortForTheSites(t *testing.T) {
	t.Parallel()
	r := scenarios.Must("zab/zk/calm").WithFaults("0s sites all latency 400ms").Run(1, scenarios.Options{})
	if r.Verdict != checker.Unknown || !strings.HasPrefix(r.Reasons(), "sites: the servers' timeouts (tick 100ms") {
		t.Errorf("%v: %s", r.Verdict, r.Reasons())
	}
}

// A hunt makes most of its runs without a digest.
func TestHuntNamesShortTimeoutsInEachRun(t *testing.T) {
	t.Parallel()
	s := scenarios.Must("zab/zk/calm").WithFaults("0s sites all latency 130ms; 2s crash leader for 3s")
	r := s.Run(2, scenarios.Options{Audit: true, NoDigest: true})
	if r.Verdict == checker.Valid || harness.SitesCauseOf(r) == "" {
		t.Errorf("%v: %s", r.Verdict, r.Reasons())
	}
}

func TestMissedDeadlinesBeginWithTimeoutsThatAreTooShortForTheSites(t *testing.T) {
	t.Parallel()
	s := scenarios.Must("etcd/lease-reads").WithServers(4).WithFaults("0s sites all latency 40ms..50ms")
	var slow []string
	for _, o := range huntreport.SummaryOf(s.Run(2, scenarios.Options{}), 2, nil).Obligations {
		if o.SlowRuns > 0 {
			slow = append(slow, o.String())
		}
	}
	if len(slow) == 0 || !strings.HasPrefix(slow[0], s.Name+": the servers' timeouts (election timeout 300ms") {
		t.Errorf("the missed deadlines are %q", slow)
	}
}

func TestDrawnSessionsSuitTheSites(t *testing.T) {
	t.Parallel()
	r := scenarios.Must("zab/zk/dense").WithFaults("0s sites all latency 80ms..100ms").Run(2, scenarios.Options{})
	isShortest := func(s scenarios.Setting) bool { return s.String() == "session-timeout 600ms" }
	if r.Verdict != checker.Valid || !slices.ContainsFunc(r.Settings, isShortest) {
		t.Errorf("%s, with %v", r.ID(), r.Settings)
	}
}

func TestSitesAreNotBlamedForABug(t *testing.T) {
	t.Parallel()
	const ms = sim.Time(time.Millisecond)
	for _, tt := range []struct {
		name, faults string
		server       lagger
	}{
		{"it fails without the sites too", "0s sites * latency 300ms", lagger{to: 9000 * ms}},
		{"nearby sites only shift a fault", "0s sites * latency 20ms\n990ms pause c1 for 100ms",
			lagger{from: 1105 * ms, to: 1200 * ms}},
		{"so do sites across a continent", "0s sites * latency 50ms\n990ms pause c1 for 100ms",
			lagger{from: 1200 * ms, to: 1300 * ms}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := echoes()
			s.System.Service = scenarios.ServiceOf[string, string]{
				Draw: func(sim.Chooser, sim.NodeID) []scenarios.Call[string] {
					return []scenarios.Call[string]{{Pause: time.Second, Op: "first"}}
				},
				Probes: []string{"probe"},
				Judge:  judgeNothing,
			}
			s.System.Server = func(sim.NodeID, []sim.NodeID) sim.Machine { server := tt.server; return &server }
			s.Network = sim.Link{Min: time.Millisecond, Max: time.Millisecond}
			s.Plan = faultplan.Script(tt.faults) // WithFaults would move the operation
			r := s.Run(1, scenarios.Options{})
			if !strings.HasPrefix(r.ID(), "liveness-") || harness.SitesCauseOf(r) != "" {
				t.Errorf("%s: %s; the history is %v", r.ID(), r.Headline(nil), r.History)
			}
		})
	}
}

func TestSitesRefuseRoles(t *testing.T) {
	t.Parallel()
	const refusal = "a site is a place"
	calm := scenarios.Must("raft/kv/calm")
	for _, ends := range []string{"leader <-> rest", "n1 <-> follower", "n1 -> followers", "{n1 leader}", "minority"} {
		t.Run(ends, func(t *testing.T) {
			defer func() {
				if text := fmt.Sprint(recover()); !strings.Contains(text, refusal) {
					t.Errorf("WithFaults ends with %s", text)
				}
			}()
			calm.WithFaults("0s sites " + ends + " latency 50ms")
		})
	}

	t.Run("plan", func(t *testing.T) {
		s := echoes()
		s.Plan = nemesis.Script(nemesis.Schedule{{Do: nemesis.Sites{From: nemesis.Leader, To: nemesis.Clients,
			Min: time.Millisecond, Max: time.Millisecond}}})
		if r := s.Run(1, scenarios.Options{}); !strings.Contains(r.Reasons(), refusal) {
			t.Errorf("%v: %s", r.Verdict, r.Reasons())
		}
	})

	t.Run("a saved case still runs", func(t *testing.T) {
		c := harness.DrawCase(calm.WithFaults("0s sites n1 <-> rest latency 5ms"), 1, sim.NewSeeded(1))
		if err := c.Settle(); err != nil {
			t.Fatal(err)
		}
		text := strings.ReplaceAll(string(c.Text()), "sites n1", "sites leader")
		saved, err := scenarios.ParseCase([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		r, err := saved.Run(scenarios.Options{})
		if err != nil {
			t.Fatal(err)
		}
		isAboutRole := func(notice string) bool { return strings.Contains(notice, refusal) }
		if r.Verdict != checker.Valid || !slices.ContainsFunc(r.Notices, isAboutRole) {
			t.Errorf("%v, with the notices %q", r.Verdict, r.Notices)
		}
	})
}
