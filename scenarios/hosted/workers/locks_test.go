//go:build expensive && linux

package workers

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/sim"
)

var (
	leader = programs.Lease{Holds: `elected`, Acts: `swept`}
	rare   = programs.Lease{Holds: `elected`, Acts: `swept`, Takeover: 150 * time.Second}
	cron   = programs.Lease{Done: `billed (?P<item>\d+)`}
	jobs   = programs.Lease{Holds: `locked (?P<lock>\w+)`, Acts: `(begins|ends) (?P<lock>\w+)`}
	outbox = programs.Lease{Holds: `elected`, Acts: `swept`,
		Due: `queued (?P<item>\w+)`, Done: `sent (?P<item>\w+)`, MayRepeat: true}
)

// locks returns a cluster of testdata/locks.
func locks(args string, lease programs.Lease) programs.Cluster {
	lease.Duration = 5 * time.Second
	return programs.Cluster{
		Server:       programs.Program{Package: "./testdata/locks", Args: strings.Fields(args)},
		Dependencies: []programs.Dependency{programs.RedisDependency()},
		Lease:        &lease,
	}
}

// verdict makes the trial run, and then runs seeds of a default scenario. It returns the first error or violation, or
// else "valid" with the warnings and the checks that were off.
func verdict(t *testing.T, c programs.Cluster, name string, seeds uint64) string {
	s := scenarios.Table(scenarios.Usual("locks", c.System(t))).Must("locks/" + name)
	remarks, err := s.System.Trial(s)
	if err != nil {
		return err.Error()
	}
	for seed := range seeds {
		r := s.Run(seed+1, scenarios.Options{})
		if r.ID() != scenarios.Clean {
			t.Logf("seed %d fails", seed+1)
			return fmt.Sprint(r.ID(), r.Violations)
		}
		remarks = append(remarks, r.ChecksOff...)
	}
	return fmt.Sprint("valid", remarks)
}

func TestVerdictsOnLocks(t *testing.T) {
	for _, tt := range []struct {
		args     string
		lease    programs.Lease
		scenario string
		seeds    uint64
		want     string
	}{
		{"-logs-late leader", leader, "late-replies", 2, `^valid`},
		{"-bug=eager leader", leader, "calm", 1, `^acts-without-lease`},
		{"-every=1m leader", rare, "crashed-holder", 1, `^valid.*few faults hit them at work`},
		{"-every=1m -bug=ignore-renewal leader", rare, "cut-off", 5, `^two-holders`},
		{"-every=1m -notify leader", leader, "calm", 0, `raise Lease.Takeover.*not support keyspace notifications`},
		{"-notify leader", leader, "calm", 0, `^valid.*lacks features.*not support keyspace notifications`},
		{"-exit leader", leader, "cut-off", 1, `^valid`},
		{"cron", cron, "wrong-clocks", 2, `^valid.*set Lease.Holds`},
		{"-bug=release cron", cron, "wrong-clocks", 20, `^item-repeated`},
		{"-locks=mail,bills -bug=two-steps jobs", jobs, "late-request", 40, `^liveness-takeover.*"mail" acts`},
		{"-locks=mail,bills,setup jobs", jobs, "outage", 1, `^valid.*progress under the lock "setup":`},
		{"-bug=drop outbox", outbox, "calm", 1, `^liveness-item`},
		{"outbox", outbox, "cut-off", 1, `^valid`},
		{"-bug=get-then-del jobs", jobs, "late-request", 40, `^two-holders.*reaches redis only at \S+ DEL "mail"`},
		{"-timeout=0 -bug=get-then-set watchdog", leader, "late-request", 40, `^two-holders.*only at \S+ SET "job"`},
	} {
		t.Run(tt.args, func(t *testing.T) {
			got := verdict(t, locks(tt.args, tt.lease), tt.scenario, tt.seeds)
			if !regexp.MustCompile("(?s)" + tt.want).MatchString(got) {
				t.Errorf("got %s, want %s", got, tt.want)
			}
		})
	}
}

func TestHolderMayExitByDesign(t *testing.T) {
	for _, tt := range []struct {
		mayExit bool
		want    string
	}{{false, `exit:.*keep exiting.*MayExit`}, {true, `^valid`}} {
		c := locks("-exit -bug=wrong-owner leader", leader)
		c.Server.MayExit = tt.mayExit
		got := verdict(t, c, "calm", 1)
		if !regexp.MustCompile("(?s)" + tt.want).MatchString(got) {
			t.Errorf("%+v: got %s", tt, got)
		}
	}
}

// The late SET replaces the successor's lock. Its sender then finishes its job, and rightly releases the lock that
// bears its name. So a third worker starts while the successor still works.
func TestLateRenewalDoesHarmUnlessItIsAtomic(t *testing.T) {
	for _, tt := range []struct {
		bug  string
		nth  int
		want string
	}{{"get-then-set", 2, "two-holders"}, {"", 1, scenarios.Clean}} {
		plan := nemesis.Script(nemesis.Schedule{
			{When: sim.Trigger{Mark: "holder-request", Nth: tt.nth},
				Do: nemesis.Hold{From: nemesis.Leader, To: nemesis.All}},
			{When: sim.Trigger{Mark: "holder-overtaken"}, Do: nemesis.Recover{}},
		})
		s := scenarios.Scenario{Name: "locks/late-renewal", Servers: 3, Plan: plan, HealAt: 10 * time.Second,
			Network: sim.Link{Min: time.Millisecond, Max: 10 * time.Millisecond}}
		y := locks("-timeout=0 -every=100ms -bug="+tt.bug+" watchdog", leader).System(t)
		r := scenarios.Hosting(s, y).Run(1, scenarios.Options{Story: true})
		if r.ID() != tt.want || len(r.Applied) < 2 {
			t.Errorf("%q: want %s after both faults, not:\n%s", tt.bug, tt.want, r.Story())
		}
	}
}
