//go:build expensive && linux

package programs_test

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/extreme"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/programs"
	"schism/scenarios/services"
	"schism/scenarios/steps"
	"schism/sim"
)

// extremeStore returns testdata/extremes in one of its modes.
func extremeStore(mode string) programs.Cluster {
	return programs.Cluster{Sizes: []int{1}, Settings: map[string][]string{"lag": {"0s"}},
		Server: programs.Program{Package: "./testdata/extremes", Args: []string{mode}},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key} {value}",
			Workload: services.Workload{ValueSize: []int{16}}}}
}

// withKills returns a default scenario without power losses, since the store has no checksums.
func withKills(t *testing.T, c programs.Cluster, title string) *scenarios.Scenario {
	y := c.System(t)
	y.Assumes |= nemesis.TakesUnsynced
	return scenarios.Table(scenarios.Usual("example", y)).Must("example/" + title)
}

// conditionOf returns the extreme condition of a seed.
func conditionOf(s *scenarios.Scenario, seed uint64) extreme.Condition {
	c := scenarios.DrawCase(s, seed, sim.NewSeeded(seed))
	if strings.Contains(fmt.Sprint(c.Workload), " "+extreme.Key+" ") {
		return extreme.LargeValue
	}
	for _, e := range c.Schedule {
		if condition := extreme.Of(e.Do); condition != extreme.None {
			return condition
		}
	}
	return extreme.None
}

// seedsWith returns the first n seeds that have a condition.
func seedsWith(t *testing.T, s *scenarios.Scenario, condition extreme.Condition, n int) (seeds []uint64) {
	t.Helper()
	for seed := uint64(1); len(seeds) < n; seed++ {
		if seed > 500 {
			t.Fatalf("only the seeds %v have %q", seeds, condition)
		}
		if conditionOf(s, seed) == condition {
			seeds = append(seeds, seed)
		}
	}
	return seeds
}

func TestExtremeConditionsFindBugsAndShrink(t *testing.T) {
	before, _, _ := strings.Cut(readFile(t, "testdata/extremes/main.go"), "// the window")
	window := fmt.Sprint("main.go:", 1+strings.Count(before, "\n"))
	for _, tt := range []struct {
		mode, scenario string
		condition      extreme.Condition
		want           []string
	}{
		{"loads-late", "crash-storm", extreme.SlowStart, []string{`a slow start \(a stall at ` + window + `\)`,
			`stall goroutine n1 at ` + window + `( from \S+)? across restarts`}},
		{"long-line", "blackout", extreme.LargeValue, []string{`a write of a large value \(65536 bytes\)`,
			`state the limit in Workload.MaxValueSize`}},
		{"watchdog-panics", "clock-skew", extreme.SlowDisk, []string{`a slowdown of a disk`, `disk n1 sync`}},
	} {
		t.Run(tt.mode, func(t *testing.T) {
			s := withKills(t, extremeStore(tt.mode), tt.scenario)
			var failed *scenarios.Report
			for _, seed := range seedsWith(t, s, tt.condition, 10) {
				if failed = s.Run(seed, scenarios.Options{}); failed.Verdict != checker.Valid {
					break
				}
			}
			if failed.Verdict != checker.Invalid {
				t.Fatalf("got the verdict %v with %s", failed.Verdict, tt.condition)
			}

			control := withKills(t, extremeStore("correct"), tt.scenario)
			if r := control.Run(failed.Seed, scenarios.Options{}); r.Verdict != checker.Valid {
				t.Errorf("the correct server: %v %v", r.Verdict, r.Violations)
			}

			c, err := scenarios.CaseOf(s, failed.Seed)
			if err != nil || c.Digest != failed.Digest {
				t.Fatalf("the case has another run than its seed: %v", err)
			}
			r, explanation, err := c.Explain()
			if err != nil {
				t.Fatal(err)
			}
			if headline := r.Headline(explanation); strings.Contains(headline, string(tt.condition)) {
				t.Errorf("the run is not yet known to need its condition: %s", headline)
			}
			replays(t, c, s)
			contains(t, reportOfShrunk(t, c, failed), tt.want...)
		})
	}
}

func TestAHeadlineOmitsANeedlessCondition(t *testing.T) {
	s := withKills(t, extremeStore("watchdog-panics"), "clock-skew")
	slowStart, err := nemesis.ParseSchedule("0s stall goroutine n1 starting 1s at 25% for 10ms")
	if err != nil {
		t.Fatal(err)
	}

	for _, seed := range seedsWith(t, s, extreme.SlowDisk, 10) {
		c := scenarios.DrawCase(s, seed, sim.NewSeeded(seed))
		c.Schedule = slices.DeleteFunc(c.Schedule, func(e nemesis.Entry) bool {
			return e.Do.Takes() != 0 && extreme.Of(e.Do) == extreme.None
		})
		c.Schedule = slices.Concat(slowStart, c.Schedule)
		original := *c
		c.Guard = &harness.Guard{Original: &original, Aborted: true}

		r, explanation, err := c.Explain()
		if errors.Is(err, harness.ErrClean) {
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		contains(t, r.Headline(explanation), `, after a slowdown of a disk$`)
		return
	}
	t.Fatal("no run has failed")
}

// reportOfShrunk shrinks the case of a failed run, and returns the main parts of its report.
func reportOfShrunk(t *testing.T, c *scenarios.Case, failed *scenarios.Report) string {
	small, err := scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Runs: 250, Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	r, explanation, err := small.Case.Explain()
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintln(r.Headline(explanation), small.Case.Schedule, explanation,
		fmt.Sprint(harness.ToolsOf(c.Scenario).WayPast(r, failed, small.Case.Guard)))
}

func TestOnlyADelayedSyncExcusesAnExit(t *testing.T) {
	const (
		ops     = "c1 1s n1 write x 1;c1 1s n1 write x 2;c1 8s n1 read x"
		slow    = "1500ms disk n1 sync 2s;3s reset disk n1;9s recover"
		stalled = "1500ms stall disk n1;9s recover"
		exit    = "exit:main.giveUp"
	)
	for _, tt := range []struct{ name, mode, faults, want string }{
		{"a slow sync", "watchdog", slow, scenarios.Clean},
		{"a stalled sync", "watchdog", stalled, scenarios.Clean},
		{"a sync that stalls from the start", "watchdog", "0s stall disk n1;9s recover", scenarios.Clean},
		{"the end of a slow sync", "stopwatch", slow, scenarios.Clean},
		{"a panic", "watchdog-panics", slow, "panic:main.giveUp"},
		{"a failed change of a file", "fails-if-slow", slow, exit},
		{"a request during a long sync", "reads-watch", "1500ms stall disk n1;20s recover", scenarios.Clean},
		{"a request on a healthy disk", "fails-at-reads", "9s recover", exit},
		{"a request well after a long sync", "fails-at-reads", slow, exit},
		{"a lost write", "watchdog-loses", slow, checker.Linearizability},
		{"no fault", "never-stops-watchdog", "9s recover", exit},
		{"long after a slow sync", "never-stops-watchdog", "1500ms disk n1 sync 1s for 1s;9s recover", exit},
		{"a slow disk without a sync", "never-stops-watchdog", "4s disk n1 sync 2s;9s recover", exit},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := mustRun(t, handwritten(t, extremeStore(tt.mode), ops, tt.faults))
			if r.ID() != tt.want || tt.want == scenarios.Clean && r.Restarts == 0 {
				t.Errorf("got %s after %d restarts, want %s: %s", r.ID(), r.Restarts, tt.want, r.Reasons())
			}
		})
	}
}

func TestRaceEarlyInASlowSyncIsNoWatchdog(t *testing.T) {
	const ops = "c1 2s n1 write x 1;c2 2200ms n1 read x"
	r := mustRun(t, handwritten(t, extremeStore("fails-if-busy"), ops, "1500ms stall disk n1;9s recover"))
	if r.ID() != "exit:main.giveUp" || r.End > sim.Time(2500*time.Millisecond) {
		t.Errorf("got %s at %v: %s", r.ID(), r.End, r.Reasons())
	}
}

func TestStoreWithAWatchdogPassesOnSlowDisks(t *testing.T) {
	s := withKills(t, extremeStore("watchdog"), "clock-skew") // it has no crashes
	restarts := 0
	for _, seed := range seedsWith(t, s, extreme.SlowDisk, 6) {
		r := s.Run(seed, scenarios.Options{})
		restarts += r.Restarts
		if r.Verdict != checker.Valid {
			t.Errorf("seed %d: %v %s", seed, r.Violations, r.Reasons())
		}
	}
	if restarts == 0 {
		t.Error("the watchdog has never fired")
	}
}

func TestExitThatIsExcusedOnlyInTheOriginalRunWeakensItsCase(t *testing.T) {
	c := handwritten(t, extremeStore("watchdog"), "", "1s call put x 1;5s recover")
	original := handwritten(t, extremeStore("watchdog"), "", "500ms disk n1 sync 2s;1s call put x 1;5s recover")
	c.Guard = &harness.Guard{Violation: "exit:main.giveUp", Original: original}
	c.Expect = scenarios.Clean

	result, err := (&scenarios.CorpusCase{File: "exit.txtar", Case: c}).Check(t.Context(), false)
	if err != nil {
		t.Fatal(err)
	}
	if result.Status != scenarios.CaseWeakened {
		t.Error(result.Summary())
	}
}

// The case cannot tell its exit from the excused one, so it must not pass.
func TestExcusedExitWeakensTheCaseThatGuardsAgainstIt(t *testing.T) {
	for _, tt := range []struct {
		name       string
		cluster    programs.Cluster
		faults, id string
	}{
		{"a delayed sync", extremeStore("watchdog"), "500ms disk n1 sync 2s;1s call put x 1;5s recover",
			"exit:main.giveUp"},
		{"a disk that is being filled", exitingStore("-needs-space"), "500ms fill disk n1 4000 in 4s;5s recover",
			"exit:main.watchSpace"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := handwritten(t, tt.cluster, "", tt.faults)
			c.Guard = &harness.Guard{Violation: tt.id}
			c.Expect = scenarios.Clean
			result, err := (&scenarios.CorpusCase{File: "exit.txtar", Case: c}).Check(t.Context(), false)
			if err != nil {
				t.Fatal(err)
			}
			if result.Status != scenarios.CaseWeakened || !strings.Contains(result.Summary(), tt.name+" excuses") {
				t.Error(result.Summary())
			}
		})
	}
}

func TestScriptsAndEveryLineHaveNoCondition(t *testing.T) {
	s := withKills(t, extremeStore("correct"), "crash-storm")
	scripted := withKills(t, extremeStore("correct"), "crash-storm")
	scripted.Plan = scenarios.Scripted("2s crash n1\n3s recover")
	for _, exempt := range []*scenarios.Scenario{scripted, s.WithFaults("2s crash n1"),
		withKills(t, extremeStore("correct"), "calm"), withKills(t, extremeStore("correct"), "every-line")} {
		for seed := range uint64(20) {
			if got := conditionOf(exempt, seed); got != extreme.None {
				t.Errorf("seed %d of %s has %s", seed, exempt.Name, got)
			}
		}
	}
}

func TestConditionsObeyTheClaim(t *testing.T) {
	for title, promise := range map[string]services.Promise{
		"swarm":           {UpTo: services.Network},
		"rolling-restart": {UpTo: services.Pauses, GracefulRestarts: true},
	} {
		s := usual(t, withHTTP(extremeStore("correct"), func(h *programs.HTTP) {
			h.Workload.Promises = []services.Promise{promise}
			h.Workload.MaxValueSize = 16
		}), title)
		for seed := range uint64(40) {
			if got := conditionOf(s, seed); got != extreme.None {
				t.Errorf("seed %d of %s has %s", seed, title, got)
			}
		}
	}
}

func TestDocumentedLimitsTakeOneLine(t *testing.T) {
	bounded := withHTTP(extremeStore("truncates"), func(h *programs.HTTP) { h.Workload.MaxValueSize = 10_000 })
	announced := extremeStore("fails-if-slow")
	announced.Server.Log.Exits = "too slow"
	for _, tt := range []struct {
		declared  programs.Cluster
		scenario  string
		condition extreme.Condition
	}{{bounded, "one-crash", extreme.LargeValue}, {announced, "clock-skew", extreme.SlowDisk}} {
		mode := tt.declared.Server.Args[0]
		t.Run(mode, func(t *testing.T) {
			s := withKills(t, tt.declared, tt.scenario)
			seed := seedsWith(t, s, tt.condition, 1)[0]
			with := s.Run(seed, scenarios.Options{})
			without := withKills(t, extremeStore(mode), tt.scenario).Run(seed, scenarios.Options{})
			if with.Verdict != checker.Valid || without.Verdict != checker.Invalid {
				t.Errorf("got %v with the line, and %v without it: %v", with.Verdict, without.Verdict, with.Violations)
			}
		})
	}
}

// The large write meets a healthy server, which owes an answer to every other write.
func TestServerMayRefuseALargeValue(t *testing.T) {
	for _, tt := range []struct {
		mode    string
		refused []int
		want    checker.Verdict
	}{
		{"refuses", nil, checker.Valid},
		{"refuses", []int{413}, checker.Valid},
		{"closes", nil, checker.Valid},
		{"logs", nil, checker.Valid},
		{"never-answers", nil, checker.Invalid},
	} {
		t.Run(fmt.Sprint(tt.mode, tt.refused), func(t *testing.T) {
			y := withHTTP(extremeStore(tt.mode), func(h *programs.HTTP) { h.Refused = tt.refused }).System(t)
			y.Availability.Answer = checker.Allowance{Usual: time.Second}
			s := scenarios.Table(scenarios.Usual("example", y)).Must("example/calm")
			c := scenarios.DrawCase(s, 1, sim.NewSeeded(1))
			c.Workload = scenarios.Workload{{"1s write x 1.1~16B", "20s write large 1.2~1048576B", "1s read x"}}
			if r := mustRun(t, c); r.Verdict != tt.want {
				t.Errorf("got %v, want %v: %v", r.Verdict, tt.want, r.Violations)
			}
		})
	}
}

func TestScriptNamesALargeValueThatItHasNotTested(t *testing.T) {
	for _, tt := range []struct {
		name, mode, value string
		deadline          time.Duration
		verdict           checker.Verdict
		notice            string
	}{
		{"stored", "correct", "1.1~300000B", 0, checker.Valid, `\A\z`},
		{"oversized", "correct", "1.1~10000000B", 0, checker.Valid, "1.1~10000000B is sent as this short text"},
		{"unanswered", "never-answers", "1.1~300000B", 0, checker.Valid, "300000 bytes has an unknown outcome"},
		{"deadline", "never-answers", "1.1~300000B", time.Second, checker.Invalid, `\A\z`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			y := extremeStore(tt.mode).System(t)
			if tt.deadline > 0 {
				y.Availability.Answer = checker.Allowance{Usual: tt.deadline}
			}
			s := scenarios.Table(scenarios.Usual("example", y)).Must("example/calm")

			r := s.WithFaults("1s call write x 1; 20s call write large "+tt.value).Run(1, scenarios.Options{})
			if r.Verdict != tt.verdict {
				t.Errorf("got %v, want %v: %v", r.Verdict, tt.verdict, r.Violations)
			}
			contains(t, strings.Join(r.Notices, "\n"), tt.notice)
		})
	}
}

func TestHuntNamesTheConditionsThatHadNoRun(t *testing.T) {
	const (
		noStart  = "a slow start: no run had one"
		noDisk   = "a slow disk: no run had one"
		ruledOut = "the promises or the assumptions of the test rule it out"
		noValue  = "a large value: no write of 70 KiB or more is known to have succeeded"
	)
	correct := extremeStore("correct")
	withWorkload := func(w services.Workload) programs.Cluster {
		return withHTTP(correct, func(h *programs.HTTP) { h.Workload = w })
	}
	for _, tt := range []struct {
		name      string
		cluster   programs.Cluster
		condition extreme.Condition
		want      []string
	}{
		{"start", correct, extreme.SlowStart, []string{noValue, noDisk}},
		{"disk", correct, extreme.SlowDisk, []string{noValue, noStart}},
		{"value", withWorkload(services.Workload{MaxValueSize: 70 << 10}), extreme.LargeValue,
			[]string{noDisk, noStart}},
		{"one size", withWorkload(services.Workload{ValueSize: []int{70 << 10}, PerClient: []int{3}}), extreme.None,
			[]string{strings.Replace(noValue, "70", "300", 1), noDisk, noStart}},
		{"ruled out", withWorkload(services.Workload{Promises: []services.Promise{{UpTo: services.Network}}}),
			extreme.None, []string{noValue, "a slow disk: " + ruledOut, "a slow start: " + ruledOut}},
		{"refused", extremeStore("refuses"), extreme.LargeValue, []string{noValue, noDisk, noStart}},
		{"bounded", withWorkload(services.Workload{MaxValueSize: 100}), extreme.SlowDisk,
			[]string{"a large value: Workload.MaxValueSize allows only 100 bytes", noStart}},
		{"high bound", withWorkload(services.Workload{MaxValueSize: 10 << 20}), extreme.SlowDisk, []string{
			"a large value: Workload.MaxValueSize allows 10485760 bytes, but the large value has at most 1024 KiB",
			noValue, noStart}},
		{"no workload", withWorkload(services.Workload{}), extreme.SlowDisk,
			[]string{"a large value: schism draws one only among the operations of a services.Workload", noStart}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			title := "one-way"
			if tt.condition == extreme.SlowStart { // the store has so few places that a single start may have no stall
				title = "blackout"
			}
			s := withKills(t, tt.cluster, title)
			s.System.Trial = nil
			seed := seedsWith(t, s, tt.condition, 1)[0]
			h := scenarios.HuntAll(t.Context(), scenarios.Table{s},
				scenarios.HuntOptions{Seeds: scenarios.Seeds{First: seed, Last: seed}, NoRepeat: true})
			gaps := strings.Join(h.Result(huntreport.ResultOptions{}).NotTested, "\n")
			got := regexp.MustCompile(`(?m)^a (slow|large) .*`).FindAllString(gaps, -1)
			if fmt.Sprint(got) != fmt.Sprint(tt.want) || h.Verdict() != checker.Valid {
				t.Errorf("got %v with %q, want %q", h.Verdict(), got, tt.want)
			}
		})
	}
}

func TestConditionsInScriptsAndSteps(t *testing.T) {
	const slowStart = "stall goroutine n1 starting 4s at 100% for 160ms"
	s := usual(t, extremeStore("correct"), "calm")
	r := s.WithFaults("0s "+slowStart+"; 3s call write large 1.1~300000B; 5s crash n1; 6s restart n1; "+
		"11s crash n1; 12s recover").Run(1, scenarios.Options{Story: true})
	starts := map[time.Duration]bool{}
	for _, stall := range r.Stalls {
		starts[time.Duration(stall.Started).Truncate(time.Second)] = true
	}
	if got := fmt.Sprint(r.Verdict, starts); got != "valid map[0s:true 6s:true]" {
		t.Errorf("got the verdict and the slow starts %s:\n%s", got, r.Story())
	}
	contains(t, r.Story(), `slow start: a goroutine of n1 stalls at main.go:\d+`, `logs list the further stalls`)

	t.Setenv("SCHISM_RUNS", "1")
	steps.Run(t, s, func(_ *testing.T, c *steps.Cluster) {
		c.Fault("disk n1 sync 1ms..200ms")
		c.Must(c.Put("large", "1.1~300000B"))
		c.Fault("%s", slowStart)
		c.Fault("crash n1")
		c.Fault("restart n1")
		c.Sleep(5 * time.Second)
		c.Want("large", "1.1~300000B")
	})
}

func TestCaseDoesNotDependOnUnusedSecrets(t *testing.T) {
	textWith := func(secret string) string {
		c := extremeStore("watchdog")
		c.Server.Env = []string{"PASSWORD=" + secret}
		c.Server.Files = map[string]string{"key": secret}
		saved, err := scenarios.CaseOf(withKills(t, c, "calm"), 1)
		if err == nil {
			err = saved.Settle()
		}
		if err != nil {
			t.Fatal(err)
		}
		return string(saved.Text())
	}
	if first, second := textWith("one"), textWith("two"); first != second {
		t.Errorf("the cases differ:\n%s\n%s", first, second)
	}
}
