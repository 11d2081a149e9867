//go:build expensive && linux

package programs_test

import (
	"io"
	"strings"
	"syscall"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/survey"
	"schism/scenarios/programs"
	"schism/scenarios/services"
	"schism/scenarios/tool"
)

// flusher returns the server of testdata/flusher, whose true guarantees follow from its flags. With peers, it has three
// servers.
func flusher(t testing.TB, w services.Workload, flags string) scenarios.System {
	return flusherCluster(w, flags).System(t)
}

func flusherCluster(w services.Workload, flags string) programs.Cluster {
	size := 1
	if strings.Contains(flags, "-peers") {
		size = 3
	}
	return programs.Cluster{Server: programs.Program{Package: "./testdata/flusher", Args: strings.Fields(flags)},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}", Workload: w},
		Sizes:   []int{size}}
}

// loss is the range in which the oldest lost write of a row must lie.
type loss struct{ least, most time.Duration }

// surveyRuns is the number of runs for each class of faults. The build tag nightly raises it to manySurveyRuns.
var surveyRuns = 8

const manySurveyRuns = 16

// anyAge is the loss of a server that may lose all its data.
var anyAge = loss{25 * time.Second, time.Minute}

// guarantees holds the losses of a server. A goroutine may lag for 100 ms at each of its steps, which adds to every
// period.
type guarantees struct{ crashes, power loss }

func TestSurveyFindsGuaranteesOfSmallServers(t *testing.T) {
	period := loss{time.Second, 2500 * time.Millisecond}
	testSurveys(t, map[string]guarantees{"-mode flush": {period, period}})
}

// testSurveys surveys the flushing server with each of some flags.
func testSurveys(t *testing.T, servers map[string]guarantees) {
	for flags, want := range servers {
		t.Run(flags, func(t *testing.T) {
			t.Parallel()
			table := scenarios.Table(scenarios.Usual("s", flusher(t, services.Workload{Level: "linearizable"}, flags)))
			subject, trialError, err := tool.SubjectOfSurvey(table, io.Discard)
			if trialError != nil || err != nil {
				t.Fatal(trialError, err)
			}
			runs := surveyRuns
			if strings.Contains(flags, "-peers") { // only a few runs show the weakest level of the cluster
				runs = manySurveyRuns
			}
			r, err := subject.Survey(t.Context(), survey.Options{Runs: runs, Workers: 1,
				Command: func(reference string) string { return reference }})
			if err != nil {
				t.Fatal(err)
			}
			t.Log(r.Text())
			losses := map[services.Class]loss{services.Crashes: want.crashes, services.PowerLosses: want.power}
			for _, row := range r.Rows[:services.PowerLosses] {
				level := "linearizable"
				if strings.Contains(flags, "-peers") && row.Class < services.Pauses {
					level = "local-reads"
				} else if strings.Contains(flags, "-peers") {
					level = "eventual" // the latest wall clock wins
				}
				lost := losses[row.Class]
				if row.Level != level || row.OldestLoss < lost.least || row.OldestLoss > lost.most ||
					row.AnyAge != (lost == anyAge) {
					t.Errorf("with %s: want %s and a loss of %v, got %+v", row.Class, level, lost, row)
				}
			}
		})
	}
}

func huntTable(t *testing.T, table scenarios.Table, seeds int) *scenarios.HuntReport {
	return scenarios.HuntAll(t.Context(), table, scenarios.HuntOptions{NoRepeat: true,
		Seeds: scenarios.Seeds{First: 1, Last: uint64(seeds)}})
}

// flushPromises are those that the survey offers for the server that flushes every 2 s.
var flushPromises = services.Workload{Promises: []services.Promise{
	{UpTo: services.Pauses, Level: "linearizable"},
	{UpTo: services.DiskErrors, Level: "linearizable", MayLose: 3 * time.Second},
}}

// testFlushingServerPasses makes at least the given number of runs.
func testFlushingServerPasses(t *testing.T, runs int) {
	table := scenarios.Usual("s", flusher(t, flushPromises, "-mode flush"))
	r := huntTable(t, table, (runs+len(table)-1)/len(table))
	if r.Verdict() != checker.Valid || r.Runs < runs {
		t.Error(r.Result(huntreport.ResultOptions{}).Summary())
	}
}

func TestFlushingServerKeepsItsPromises(t *testing.T) { testFlushingServerPasses(t, 18) }

func TestTrialRunTakesPlaceUnderPromises(t *testing.T) {
	s := scenarios.Usual("s", flusher(t, flushPromises, "-mode flush"))[0]
	if warnings, err := s.System.Trial(s); err != nil || len(warnings) > 0 {
		t.Error(warnings, err)
	}
}

func TestServerThatDeletesItsDataBreaksPromises(t *testing.T) {
	r := huntTable(t, scenarios.Usual("s", flusher(t, flushPromises, "-mode flush -wipe")), 2)
	if r.First() == nil || r.Runs > 20 {
		t.Error(r.Result(huntreport.ResultOptions{}).Summary())
	}
}

// huntedSetup is a test of the flushing server, with the result of its hunt.
type huntedSetup struct {
	flags, level string
	assumes      nemesis.Takes
	known        []scenarios.KnownFinding
	want         checker.Verdict
	// text must be in the summary. If it is "", the summary must have no notice about lost updates.
	text string
}

// poisoned lists the panic of the flag -poison.
var poisoned = []scenarios.KnownFinding{{ID: "panic:main.poisoned", Detail: "poisoned value", Reason: "poison"}}

// Package services tests the rules for blind setups on machines. These rows need a whole program, or have a text of
// their own.
func TestHuntsOfBlindAndSoundSetups(t *testing.T) {
	testSetups(t, []huntedSetup{
		{"-mode sync", "linearizable", 0, nil, checker.Valid, ""},
		{"-mode late", "linearizable", 0, nil, checker.Invalid, ""},
		{"-poison 2.7 -wipe", "linearizable", 0, poisoned, checker.Invalid, ""},
		{"-boot 11s", "linearizable", 0, nil, checker.Valid, "most runs would not have shown a lost update"},
		{"-fail 96", "linearizable", 0, nil, checker.Invalid, "liveness-answer"},
	})
}

func testSetups(t *testing.T, setups []huntedSetup) {
	const valid = checker.Valid
	for _, tt := range setups {
		t.Run(tt.flags+" "+tt.level, func(t *testing.T) {
			y := flusher(t, services.Workload{Level: tt.level}, tt.flags)
			y.Assumes = tt.assumes
			// One seed gives only three runs with crashes, and two of them may rightly show no loss, for example
			// because they crash before the first write. The absence of a notice needs a larger sample.
			seeds := 1
			if tt.want == valid && tt.text == "" {
				seeds = 2
			}
			r := huntTable(t, scenarios.Table(scenarios.Usual("s", y)).WithKnown(tt.known...), seeds)
			summary := r.Result(huntreport.ResultOptions{}).Summary()
			// Only about half of this server's runs with disk errors read an update after their last crash. A notice on
			// those alone is therefore right in some samples.
			hasNotice := tt.want == valid && strings.Contains(summary, "would not have shown") &&
				!strings.Contains(summary, "was read after it (with disk errors)\n")
			if r.Verdict() != tt.want || !strings.Contains(summary, tt.text) || tt.text == "" && hasNotice {
				t.Errorf("want %v and %q, got\n%s", tt.want, tt.text, summary)
			}
		})
	}
}

// This server fails 96 % of the requests until the first probe. Its hunt fails, since in some runs it still does so
// long after the faults. If the user lists that as known, the hunt must not look like a good test.
func TestHuntOfServerThatFailsMostRequestsHasNotice(t *testing.T) {
	c := flusherCluster(services.Workload{Level: "linearizable"}, "-fail 96")
	c.Settings = map[string][]string{"client.replies": {"strict"}} // other clients repeat an update until it succeeds
	table := scenarios.Table(scenarios.Usual("s", c.System(t)))
	r := huntTable(t, table.WithKnown(scenarios.KnownFinding{ID: "liveness-answer", Reason: "overload"}), 1)
	if summary := r.Result(huntreport.ResultOptions{}).Summary(); !strings.Contains(summary, "tested little") {
		t.Error(summary)
	}
}

func TestTrialRunRefusesClientsThatReadEveryValueAsEmpty(t *testing.T) {
	deaf := programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}",
		Workload: services.Workload{Level: "convergent"}, Value: func([]byte) (string, error) { return "", nil }}
	c := programs.Cluster{Server: programs.Program{Package: "./testdata/flusher"}, Clients: deaf, Sizes: []int{1}}
	if _, err := try(t, c); err == nil || !strings.Contains(err.Error(), "Correct HTTP.Value") {
		t.Error(err)
	}
}

// BenchmarkPlantedLoss reports the CPU time in which a hunt plants and judges a loss, as a share of that of its runs.
// It leaves out the time of the server's own processes, so the true share is smaller.
// The figure in docs/contributing/measurements.md was measured with -cpu 1 -benchtime 40x.
func BenchmarkPlantedLoss(b *testing.B) {
	timeOf := func(f func()) int64 {
		var before, after syscall.Rusage
		syscall.Getrusage(syscall.RUSAGE_SELF, &before)
		f()
		syscall.Getrusage(syscall.RUSAGE_SELF, &after)
		return after.Utime.Nano() + after.Stime.Nano() - before.Utime.Nano() - before.Stime.Nano()
	}
	table := scenarios.Usual("s", flusher(b, flushPromises, "-mode flush"))
	var running, planting int64
	for i := 0; b.Loop(); i++ {
		var r *scenarios.Report
		running += timeOf(func() { r = table[i%len(table)].Run(uint64(i), scenarios.Options{NoDigest: true}) })
		planting += timeOf(func() { harness.ReadyRunOf(r).WithLoss() })
	}
	b.ReportMetric(100*float64(planting)/float64(running), "%planting")
}

func TestDiskFaultSelectsItsPromiseOnceACallHasFailed(t *testing.T) {
	// The server never syncs, so it loses its first write.
	losing := withHTTP(neverSyncing(), func(h *programs.HTTP) {
		h.Workload.Promises = []services.Promise{
			{UpTo: services.PowerLosses}, {UpTo: services.DiskErrors, MayLose: time.Minute}}
	})
	for _, tt := range []struct{ fault, want string }{
		{"disk n1 sync-error 100%", "linearizability"},
		{"disk n1 capacity 1000000", "linearizability"},
		{"disk n1 write-error 100%", scenarios.Clean},
	} {
		t.Run(tt.fault, func(t *testing.T) {
			c := handwritten(t, losing, "c1 500ms n1 write only 1;c1 2s n1 write other 2",
				"1s "+tt.fault+";4s crash n1 losing 100%;5s recover")
			if r := mustRun(t, c); r.ID() != tt.want {
				t.Errorf("got %s, want %s: %s", r.ID(), tt.want, r.Reasons())
			}
		})
	}
}
