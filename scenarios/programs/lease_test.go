//go:build expensive && linux

package programs_test

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/scenarios/tool/recording"
)

func workers(args ...string) programs.Cluster {
	return programs.Cluster{
		Server:       programs.Program{Package: "./testdata/worker", Args: args},
		Dependencies: []programs.Dependency{programs.KubernetesDependency()},
		Lease:        &programs.Lease{Duration: 3 * time.Second, Holds: `leads`, Acts: `works`},
	}
}

// huntClean runs each scenario with the first seed, and returns the summary.
func huntClean(t *testing.T, table ...*scenarios.Scenario) string {
	r := scenarios.HuntAll(t.Context(), table,
		scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1}, Workers: 1, KeepGoing: true})
	if r.Runs != len(table) || len(r.Groups()) > 0 {
		t.Errorf("%d runs have found %v; the trial's error is %v", r.Runs, r.Groups(), r.TrialError)
	}
	return workAndGaps(r)
}

func TestCorrectWorkersPass(t *testing.T) {
	c := workers()
	c.Upgrade = &c.Server
	c.Rollback = true
	summary := huntClean(t, scenarios.Usual("w", c.System(t))...)
	contains(t, summary, `\d+ actions in \d+ tenures.* for [1-9]\d? % of the time`, `set Lease.Accepted`)
	if strings.Contains(summary, "one holder at a time") {
		t.Errorf("the check for two holders is listed as off:\n%s", summary)
	}
}

func TestSummaryNamesTheLackOfASecondHolder(t *testing.T) {
	c := workers()
	c.Sizes = []int{1}
	contains(t, huntClean(t, usual(t, c, "cut-off")), `no run has had a second holder`)
}

func TestReportShowsAWrongWallClock(t *testing.T) {
	plan := scenarios.Scripted("0s jump n2 by -1m\n1s cut leader\n15s recover")
	s := scenarios.Scenario{Name: "w/s", Servers: 3, Plan: plan, HealAt: 15 * time.Second}
	r := scenarios.Hosting(s, workers("-bug=ignore-loss").System(t)).Run(1, scenarios.Options{})
	contains(t, r.Violations, `works\s+the wall clock of n2 is 1m0s behind`)
}

func TestReportShowsTwoHolders(t *testing.T) {
	c, err := scenarios.CaseOf(usual(t, workers("-bug=ignore-loss"), "cut-off"), 1)
	if err != nil {
		t.Fatal(err)
	}
	shrunk, err := scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Runs: 30, Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	c = shrunk.Case
	t.Log(c.Story)
	if len(c.Schedule) > 2 || strings.Contains(c.Story, "had no effect") {
		t.Errorf("want one fault with an effect, and its end, not %v", c.Schedule)
	}
	contains(t, c.Story, `two-holders`, `n\d takes the lease at .* last acts at`, `the dependency kubernetes`,
		`(?s)d1 logs at .* after\s+its\s+expiry`)
	film, err := recording.Report(c, scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	contains(t, fmt.Sprint(film.Nodes, film.Tenures), `n3 d1.* holder .* holder .* two holders .* two holders`)
}

func TestWorkersStartAtDifferentTimes(t *testing.T) {
	c := workers()
	c.Lease.Done = `starts at (?P<item>\d+)` // two equal times are a violation
	huntClean(t, usual(t, c, "calm"))
}

func TestTrialAdvisesSpreadClocksIfTheyHelp(t *testing.T) {
	for arg, want := range map[string]string{"-bug=time-as-name": `{"spread"}`, "-bug=second-as-name": `{"seconds"}`,
		"-unknown": ""} {
		c := workers(arg)
		c.Lease = nil
		c.Clients = kv("").Clients
		c.Dependencies = append(c.Dependencies, programs.Dependency{Host: "db", Program: kv("").Server})
		err := scenarios.Table{usual(t, c, "calm")}.Try(io.Discard)
		if err == nil || strings.Contains(err.Error(), `"clock.offsets": `+want) != (want != "") {
			t.Errorf("%s: got %v", arg, err)
		}
	}
}

func TestTakeoverIsOwedOnlyAfterTheFaults(t *testing.T) {
	y := workers("-bug=no-expiry").System(t)
	for faults, want := range map[string]string{
		"1s crash leader\n2s recover": "liveness-takeover", "1s crash all": "unknown", "1s cut d1": "unknown",
	} {
		s := scenarios.Scenario{Name: "w/s", Servers: 3, Plan: scenarios.Scripted(faults), HealAt: 2 * time.Second}
		if got := scenarios.Hosting(s, y).Run(1, scenarios.Options{}).ID(); got != want {
			t.Errorf("%q: got %s, want %s", faults, got, want)
		}
	}
}

func TestUpgradeFindsIncompatibleFiles(t *testing.T) {
	for _, tt := range []struct {
		reads    string
		rollback bool
		want     string
	}{{"2", false, "cannot read format 1"}, {"12", true, "cannot read format 2"}, {"12", false, `^\[\]$`}} {
		c := workers()
		c.Upgrade = new(workers("-writes=2", "-reads="+tt.reads).Server)
		c.Rollback = tt.rollback
		s := usual(t, c, "upgrade")
		var found []string
		for seed := uint64(1); seed <= 3; seed++ {
			if r := s.Run(seed, scenarios.Options{}); r.ID() != scenarios.Clean {
				found = append(found, fmt.Sprint(seed, r.Violations))
			}
		}
		contains(t, fmt.Sprint(found), tt.want)
	}
}

func TestReplicasBeforeADatabasePass(t *testing.T) {
	c := workers()
	c.Clients = kv("").Clients
	c.Upgrade = &c.Server
	c.Dependencies = append(c.Dependencies,
		programs.Dependency{Host: "db", Program: kv("").Server, Faults: nemesis.TakesProcesses})
	table := scenarios.Table(scenarios.Usual("w", c.System(t)))
	huntClean(t, table.Must("w/swarm"), table.Must("w/outage"), table.Must("w/upgrade"), table.Must("w/new-leaders"))
}

func TestTrialFindsMistakesInALease(t *testing.T) {
	for want, change := range map[string]func(*programs.Cluster){
		`No line has matched Lease.Holds`: func(c *programs.Cluster) { c.Lease.Holds = "elected" },
		`No line has matched Lease.Acts`:  func(c *programs.Cluster) { c.Lease.Acts = "toils" },
		`(?s)Lease.Done.*d1: lease`:       func(c *programs.Cluster) { c.Lease.Done = "did (?P<item>.)" },
		`set Program.MayExit`:             func(c *programs.Cluster) { c.Server.Args = []string{"-unknown"} },
		`set Lease.Done instead`:          func(c *programs.Cluster) { c.Lease.Holds = "works" },
		`needs a group order`:             func(c *programs.Cluster) { c.Lease.Accepted = `(?P<token>\d) works` },
		`d1 .kubernetes. is not ready`:    func(c *programs.Cluster) { c.Dependencies[0].Ready = "serves" },
		`no other server has acted`:       func(c *programs.Cluster) { c.Server.Args = []string{"-bug=no-expiry"} },
		`has acted only \S+ later`:        func(c *programs.Cluster) { c.Lease.Duration = time.Second / 10 },
	} {
		c := workers()
		change(&c)
		contains(t, scenarios.Table{usual(t, c, "calm")}.Try(io.Discard), want)
	}
}

func TestTrialCrashesNoHolderThatIsAssumedToLive(t *testing.T) {
	c := workers("-bug=no-expiry")
	y := c.System(t)
	y.Assumes |= nemesis.TakesProcesses
	if err := scenarios.Table(scenarios.Usual("w", y)[:1]).Try(io.Discard); err != nil {
		t.Error(err)
	}
}
