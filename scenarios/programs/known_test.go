//go:build expensive && linux

package programs_test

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
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/programs"
	"schism/scenarios/services"
	"schism/sim"
)

// exitingStore returns one server of testdata/exits with its durable values.
func exitingStore(args ...string) programs.Cluster {
	return programs.Cluster{Server: programs.Program{Package: "./testdata/exits", Args: args}, Sizes: []int{1},
		Clients: programs.HTTP{Port: 8080, Get: "GET /v/{key}", Put: "PUT /v/{key}?v={value}"}}
}

// exitingSet returns three servers of testdata/exits with their set, which the given request reads.
func exitingSet(read string, args ...string) programs.Cluster {
	return programs.Cluster{
		Server: programs.Program{Package: "./testdata/exits", Args: append(args, "-peers={peers:{name}}")},
		Clients: programs.HTTP{Port: 8080, Requests: map[string]string{"add": "POST /add/{value}", "read": read},
			Workload: services.Workload{Model: "set", Level: "convergent"}},
	}
}

var (
	knownPanic = scenarios.KnownFinding{ID: "panic:main.metrics", Detail: "has no label", Reason: "metrics"}
	knownExit  = scenarios.KnownFinding{ID: "exit:main.main", Detail: "license", Reason: "license"}
)

func withKnown(s *scenarios.Scenario, known ...scenarios.KnownFinding) *scenarios.Scenario {
	return scenarios.Table{s}.WithKnown(known...)[0]
}

func huntSeeds(t *testing.T, s *scenarios.Scenario, last uint64) *scenarios.HuntReport {
	return scenarios.HuntAll(t.Context(), scenarios.Table{s},
		scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: last}, Workers: 1})
}

// reread returns the case after a round trip through its text, in the scenario s.
func reread(t *testing.T, c *scenarios.Case, s *scenarios.Scenario) *scenarios.Case {
	t.Helper()
	c, err := harness.ParseCase(c.Text(), func(string) (*scenarios.Scenario, error) { return s, nil })
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// replays requires that the case has its saved run in the scenario s.
func replays(t *testing.T, c *scenarios.Case, s *scenarios.Scenario) {
	t.Helper()
	c = reread(t, c, s)
	r, err := c.Run(scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if drift := c.Drift(r); drift != nil {
		t.Errorf("%q\n%s", drift, c.Text())
	}
}

func TestKnownPanicHidesNoLossOfAWrite(t *testing.T) {
	plain := usual(t, exitingStore("-no-sync", "-bug=metrics"), "crash-storm")
	s := withKnown(plain, knownPanic)
	found := huntSeeds(t, s, 3).First()
	if found == nil || found.ID != checker.Linearizability {
		t.Fatalf("found %v", found)
	}
	c, err := scenarios.CaseOf(s, found.Seed)
	if err != nil {
		t.Fatal(err)
	}
	contains(t, string(c.Text()), `(?m)^setting known-exits panic:main.metrics$`, `continued after the known finding`)
	if r := s.Run(found.Seed, scenarios.Options{}); r.Digest != c.Digest {
		t.Errorf("the seed has the digest %s, and its case %s", r.Digest, c.Digest)
	}
	replays(t, c, plain)
	small, err := scenarios.Shrink(t.Context(), reread(t, c, plain), scenarios.ShrinkOptions{Runs: 15, Workers: 1})
	if err != nil || small.Case.Expect != checker.Linearizability || small.Case.Events >= c.Events {
		t.Errorf("without the list: %v, %v", small, err)
	}
}

func TestRunsWithOnlyAKnownPanicAreJudgedAndCounted(t *testing.T) {
	for _, bug := range []string{"metrics", "handler"} {
		plain := usual(t, exitingStore("-bug="+bug), "crash-storm")
		s := withKnown(plain, knownPanic)
		if h := huntSeeds(t, s, 2); h.Verdict() != checker.Valid || h.Known != 2 || h.Operations.UpdatesSucceeded < 10 {
			t.Errorf("%s: %v, %v, %v", bug, h.Verdict(), h.Findings, h.Operations)
		}
		r := s.Run(1, scenarios.Options{})
		contains(t, r.Judgements, checker.Linearizability)
		if r.ID() != knownPanic.ID || r.Causes() == nil {
			t.Errorf("%s: %v has no causes", bug, r.Violations)
		}
		// The case of the known finding itself ends there, as one does that was saved before the finding was listed.
		c, err := scenarios.CaseOf(s, 1)
		if err != nil || c.Digest != plain.Run(1, scenarios.Options{}).Digest {
			t.Fatalf("%s: the case has another run than the seed without the list: %v", bug, err)
		}
		replays(t, c, s)
	}
}

func TestOnlyExitsThatMeetTheConditionsArePassed(t *testing.T) {
	plain := usual(t, exitingStore("-bug=metrics"), "calm")
	early := knownPanic
	early.If = func(r *scenarios.Report, _ *sim.Violation) bool { return r.Seed == 1 && len(r.History) < 15 }
	c, err := scenarios.CaseOf(withKnown(plain, early), 1)
	if err != nil || c.Expect != knownPanic.ID || c.Settled.Known != nil {
		t.Fatalf("%v: %s", err, c.Text())
	}
	contains(t, string(c.Text()), `(?m)^setting known-exits panic:main.metrics \d+$`)
	replays(t, c, plain)
}

func TestSystemThatAssumesLastingProcessesIsNotRestarted(t *testing.T) {
	y := exitingStore("-bug=metrics").System(t)
	y.Assumes = nemesis.TakesProcesses
	h := huntSeeds(t, withKnown(scenarios.Table(scenarios.Usual("s", y)).Must("s/calm"), knownPanic), 2)
	if h.Verdict() != checker.Unknown || h.Activity.Restarts > 0 {
		t.Errorf("%v, %v", h.Verdict(), h.Activity)
	}
	contains(t, h.Tallies[0].NoVerdict, "ended every run")
}

func TestServerThatAKnownFindingKeepsDownCausesNoViolation(t *testing.T) {
	for bug, known := range map[string]scenarios.KnownFinding{"start": knownExit, "late": knownPanic} {
		c := exitingSet("GET /list", "-bug="+bug)
		c.Settings = map[string][]string{"client.replies": {"strict"}} // an empty list is an answer
		s := withKnown(usual(t, c, "split-2-3"), known)
		r := s.Run(1, scenarios.Options{})
		if r.Known == nil || r.ID() != known.ID {
			t.Errorf("%s: %v after %d restarts, %s", bug, r.Violations, r.Restarts, r.Reasons())
		}
		if r.Virtual > 3*time.Minute { // without the early end, these runs take 6 and 24 minutes
			t.Errorf("%s: the run has waited for the server until %v", bug, r.Virtual)
		}
		contains(t, r.Notices, "recovery after the faults is not judged")
	}
}

func TestExpectedExitsBackOff(t *testing.T) {
	c := exitingSet("GET /list", "-bug=start")
	c.Server.MayExit = true
	s := usual(t, c, "calm")
	r := s.Run(1, scenarios.Options{})
	if r.ID() != harness.LivenessDown || r.Restarts > 40 {
		t.Errorf("%v after %d restarts", r.Violations, r.Restarts)
	}
}

func TestReadsThatReadNothingDoNotPass(t *testing.T) {
	for read, want := range map[string]string{
		"GET /list": "level:convergent", "GET /list -> set": "", "GET /elements": "returned written data",
	} {
		s := usual(t, exitingSet(read, "-give-up"), "split-2-3")
		s.System.Trial = nil // it finds both mistakes, but the hunt must not pass without it either
		h := huntSeeds(t, s, 2)
		if h.Verdict() == checker.Valid {
			t.Errorf("%s passes", read)
		}
		contains(t, fmt.Sprint(h.Findings, h.Tallies[0].NoVerdict), want)
		contains(t, h.ChecksOff, "or Log.State")
		if off := fmt.Sprint(h.ChecksOff); strings.Contains(off, "Log.Leads") || strings.Contains(off, "Log.Applied") {
			t.Errorf("a convergent set needs neither a leader nor a log: %s", off)
		}
	}
}

func TestReportsOfProgramsEndWithTheirWayPast(t *testing.T) {
	panics := usual(t, exitingStore("-bug=metrics"), "calm").Run(1, scenarios.Options{})
	contains(t, storyOf(t, panics),
		`KnownFinding\{ID: "panic:main.metrics", Detail: "has no label", Source: "func metrics.*", `+
			`Reason: "not fixed yet"\},?\s*\)\n\nverdict INVALID .*\n$`)

	c := plantedCluster("directory-order")
	f := &corpus.Failure{Report: failureOf(t, usual(t, c, "dense"), 0)}
	f.Keep(60, t.TempDir())
	contains(t, f, `setting  .*disk.listing hashed`)
	saved, err := scenarios.Table{f.Report.Scenario}.ReadCase(f.File)
	if err != nil {
		t.Fatal(err)
	}
	contains(t, storyOf(t, mustRun(t, saved)), `system.Assumes \|= nemesis.Takes`,
		`Settings: map\[string\]\[\]string\{.*"disk.listing": \{"sorted"\}`)
}

// storyOf returns the text that the subcommands run and replay print for r.
func storyOf(t *testing.T, r *scenarios.Report) string {
	t.Helper()
	var story strings.Builder
	if err := r.WriteStory(&story); err != nil {
		t.Fatal(err)
	}
	return story.String()
}

func TestFatalErrorIsExcusedOnlyAfterADiskError(t *testing.T) {
	for faults, want := range map[string]string{
		"2s disk n1 write-error 100%\n3s recover": harness.Clean,
		"": "fatal:main.main",
	} {
		bug := "-bug=unlock"
		if faults == "" {
			bug = "-bug=unlock-at-start"
		}
		s := scenarios.Hosting(scenarios.Scenario{Name: "s/disk", Servers: 1, Clients: 4, HealAt: 3 * time.Second,
			Plan: scenarios.Scripted(faults)}, exitingStore(bug).System(t))
		if r := s.Run(1, scenarios.Options{}); r.ID() != want || faults != "" && r.Restarts == 0 {
			t.Errorf("%s: %s after %d restarts, want %s", bug, r.ID(), r.Restarts, want)
		}
	}
}

func TestKnownFindingDoesNotHideASecondLineOfItsFunction(t *testing.T) {
	plain := usual(t, exitingStore("-bug=twins"), "calm")
	first := plain.Run(1, scenarios.Options{})
	v := first.Violations[0]
	const source = `case writes == 2 && *bug == "twins": panic("twin")`
	if suggestion := fmt.Sprintf("Source: %q", source); !strings.Contains(storyOf(t, first), suggestion) {
		t.Fatalf("want %s in\n%s", suggestion, storyOf(t, first))
	}
	known := scenarios.KnownFinding{ID: v.ID, Detail: "twin", Source: source, Reason: "the first twin"}
	second := huntSeeds(t, withKnown(plain, known), 1).First()
	if second == nil || second.ID != v.ID || second.Place == v.Place {
		t.Fatalf("after %s at %s, the hunt has found %v", v.ID, v.Place, second)
	}
	// A finding without the condition matches both lines, and the result names both.
	known.Source = ""
	h := huntSeeds(t, withKnown(plain, known), 1)
	if h.Verdict() != checker.Valid {
		t.Errorf("%v: %v", h.Verdict(), h.Findings)
	}
	contains(t, h.Result(huntreport.ResultOptions{}).Notes(), "known: .* at "+v.Place, "notice: .* at "+second.Place)
}

func TestExitsAtOneLineAreGroupedByTheirMessages(t *testing.T) {
	for bug, want := range map[string][]string{"either": {"open: bad block", "open: file missing"}, "silent": {""}} {
		s := usual(t, exitingStore("-bug="+bug), "calm")
		s.System.Trial = nil // it would end the hunt at the first exit
		h := scenarios.HuntAll(t.Context(), scenarios.Table{s},
			scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 8}, Workers: 1, KeepGoing: true})
		findings, _ := h.Result(huntreport.ResultOptions{}).Findings()
		var got []string
		for _, f := range findings {
			if f.ID == "exit:main.main" {
				got = append(got, f.Subkind)
			}
		}
		slices.Sort(got)
		if !slices.Equal(got, want) {
			t.Errorf("%s: the findings have the subkinds %q, want %q", bug, got, want)
		}
		contains(t, storyOf(t, s.Run(1, scenarios.Options{})), `KnownFinding\{ID: "exit:main.main", Detail: `)
	}
}

func TestFrozenClockDoesNotDelayTheRestartAfterADiskError(t *testing.T) {
	const faults = "2s disk n1 write-error 100%\n5s freeze n1\n200s recover"
	s := scenarios.Hosting(scenarios.Scenario{Name: "s/disk", Servers: 1, Clients: 4, HealAt: 200 * time.Second,
		Plan: scenarios.Scripted(faults)}, exitingStore("-bug=stuck").System(t))
	if r := s.Run(1, scenarios.Options{}); r.Verdict != checker.Valid || r.Restarts != 1 {
		t.Errorf("%s after %d restarts: %s", r.ID(), r.Restarts, r.Reasons())
	}
}
