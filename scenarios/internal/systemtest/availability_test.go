//go:build expensive

package systemtest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
)

// sleeper is a server that ignores requests before the time wakes, and answers later ones after a delay.
type sleeper struct {
	wakes   sim.Time
	delay   time.Duration
	request sim.Event
}

func (s *sleeper) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	switch {
	case ev.Kind == sim.Receive && now >= s.wakes:
		s.request = ev
		out.SetTimer(0, s.delay, s.delay)
	case ev.Kind == sim.Timeout:
		out.SendOn(s.request.Chan, s.request.Msg.(*harness.Request[harness.KVOp]).Answer(""))
	}
}

// sleepers returns a scenario with copies of one server and one client, whose answers are not judged.
func sleepers(servers int, server sleeper, a checker.Availability, faults string) *scenarios.Scenario {
	service := scenarios.KV(1)
	service.Judge = nil
	return scenarios.Hosting(scenarios.Scenario{Name: "sleepers", Servers: servers, Clients: 1,
		Plan: faultplan.Script(faults), HealAt: 10 * time.Second,
	}, scenarios.System{Service: service, Availability: a,
		Observers: func() []sim.Observer { return nil }, // the servers store nothing, so there is no safety to check
		Server:    func(sim.NodeID, []sim.NodeID) sim.Machine { s := server; return &s }})
}

var promised = checker.Timing{Election: 300 * time.Millisecond, RoundTrip: 20 * time.Millisecond,
	Retry: 100 * time.Millisecond}.Availability()

func TestAnswersAreMetWaivedOrMissed(t *testing.T) {
	asleep, slow := sleeper{wakes: sim.Time(8 * time.Second)}, sleeper{delay: 150 * time.Millisecond}
	strictest := checker.Availability{Leader: promised.Leader, Answer: checker.Allowance{Usual: 100 * time.Millisecond}}
	estimate, excepting := promised, promised
	estimate.Baseline, excepting.Except = checker.DefaultBaseline, func(any) bool { return true }
	for _, c := range []struct {
		name         string
		servers      int
		server       sleeper
		a            checker.Availability
		faults       string
		result, says string
	}{
		{"prompt", 5, sleeper{}, promised, "", "clean", " 0 waived, 0 missed"},
		{"asleep", 5, asleep, promised, "", "service-answer", "1 missed"},
		{"13 servers", 13, asleep, promised, "", "service-answer", "1 missed"},
		{"40 servers, one cut off", 40, asleep, promised, "0s isolate n9\n9s recover", "service-answer", "1 missed"},
		{"answers alone", 5, asleep, checker.Availability{Answer: promised.Answer}, "", "service-answer", "1 missed"},
		{"no reserve", 5, asleep, strictest, "", "service-answer", "1 missed"},
		{"excepted", 5, asleep, excepting, "", "clean", "excepted"},
		{"no quorum", 3, asleep, promised, "0s crash {n2 n3}\n9s recover", "clean", "fault"},
		{"slow", 5, slow, promised, "", "service-answer", "1 missed"},
		{"slow, with a baseline", 5, slow, estimate, "", "clean", "service-answer: t="},
		{"asleep, with a baseline", 5, asleep, estimate, "", "clean", "the recovery is slow"},
		{"never awake, with a baseline", 5, sleeper{wakes: sim.MaxTime}, estimate, "", "service-answer", "stuck"},
	} {
		r := sleepers(c.servers, c.server, c.a, c.faults).Run(1, scenarios.Options{})
		if r.ID() != c.result || !strings.Contains(r.Story(), c.says) {
			t.Errorf("%s: want %s and %q:\n%s", c.name, c.result, c.says, r.Story())
		}
		for _, o := range r.Obligations {
			if o.ID == "service-answer" && o.Met+o.Waived+o.Missed != len(r.History) {
				t.Errorf("%s: %v, of %d operations", c.name, o, len(r.History))
			}
		}
	}
}

func TestUncheckablePromisesAreRefused(t *testing.T) {
	for _, c := range []struct {
		servers int
		a       checker.Availability
		want    string
	}{
		{65, promised, "at most 64"},
		{3, checker.Availability{Lag: time.Second}, "needs Replica"},
		{3, checker.Availability{Answer: checker.Allowance{Usual: -1}}, "negative"},
		{3, checker.Availability{Baseline: sim.Percent}, "no bound"},
		{3, checker.Availability{Answer: promised.Answer, Baseline: 2 * sim.Always}, "at most 100%"},
	} {
		t.Run(c.want, func(t *testing.T) {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, c.want) {
					t.Errorf("the panic is %s", got)
				}
			}()
			sleepers(c.servers, sleeper{}, c.a, "")
		})
	}
}

// errorLog is a test that keeps its errors.
type errorLog struct {
	*testing.T
	text string
}

func (l *errorLog) Errorf(format string, args ...any) { l.text += fmt.Sprintf(format, args...) }

func TestHuntFailsAboveTheBaseline(t *testing.T) {
	a := promised
	for baseline, fails := range map[sim.Ratio]bool{checker.DefaultBaseline: true, sim.Always: false} {
		a.Baseline = baseline
		log := &errorLog{T: t}
		scenarios.Hunt(log, sleepers(3, sleeper{delay: 150 * time.Millisecond}, a, ""),
			scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 10}), scenarios.WithArtifacts(t.TempDir()),
			scenarios.WithShrinking(20))
		for _, want := range []string{"service-answer is missed in 10 of 10 runs", "again    SCHISM_SEEDS=1-10 go test",
			"VIOLATION service-answer", "replay   SCHISM_CASE=", "1 scenario fails as a whole"} {
			if strings.Contains(log.text, want) != fails {
				t.Errorf("baseline %v, %q: %s", baseline, want, log.text)
			}
		}
	}
}

func TestOnlyASignificantExcessCounts(t *testing.T) {
	for _, c := range []struct {
		slow, runs int
		want       bool
	}{{0, 0, false}, {2, 2, false}, {4, 4, true}, {9, 100, false}, {10, 100, true}, {1100, 100_000, false},
		{1200, 100_000, true}, {1, 100_000, false}} {
		tally := huntreport.ObligationTally{Runs: c.runs, SlowRuns: c.slow}
		if tally.Baseline = sim.Percent; tally.Exceeds() != c.want {
			t.Errorf("%d of %d runs exceed 1%%: want %v", c.slow, c.runs, c.want)
		}
	}
}
