package survey

import (
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/sim"
)

const forever = promise.Forever

// runOf returns a complete run that needs the given windows at the levels "strong" and "weak". A crash has met updates
// that were a minute old.
func runOf(class promise.Class, strong, weak time.Duration, changes ...func(*sample)) *sample {
	s := &sample{plannedRun: plannedRun{class, &harness.Scenario{Name: "s/swarm"}, 1}, struck: class,
		levels: []measure{{strong, true}, {weak, true}}, isComplete: true, isExposed: true, oldest: time.Minute}
	for _, change := range changes {
		change(s)
	}
	return s
}

func failing(ids ...string) func(*sample) {
	return func(s *sample) {
		for _, id := range ids {
			s.failures = append(s.failures, &sim.Violation{ID: id})
		}
	}
}

func inFailover(s *sample) { s.scenario.Name = "s/" + failover }

func incomplete(s *sample) { s.isComplete = false }

func resultOf(y harness.System, isInterrupted bool, runs ...*sample) *Result {
	w := claimOf(strongClaim)
	w.Levels = w.Levels[:2]
	subject := &Subject{system: y, workload: w, claim: w}
	return subject.result(runs, isInterrupted, func(string) string { return "" })
}

func TestRowsShowWhatHeld(t *testing.T) {
	const first, second = promise.NoFaults, promise.Network
	unproven := func(s *sample) { s.levels[0].isProven = false }
	unexposed := func(s *sample) { s.isExposed = false }
	asks := func(s *sample) { s.question = "what does it mean?" }
	for _, tt := range []struct {
		runs []*sample
		want string
	}{
		{[]*sample{runOf(first, 0, 0), runOf(second, 0, 0), runOf(second, 0, 0), runOf(second, 0, 0, asks)},
			"strong, NO VERDICT: a reply is in doubt"},
		{[]*sample{runOf(first, 0, 0), runOf(second, forever, 0)}, "strong, weak"},
		{[]*sample{runOf(first, forever, 0), runOf(second, 0, 0)}, "weak, weak"},
		{[]*sample{runOf(first, forever, forever), runOf(second, 0, 0)}, "NONE, NONE"},
		{[]*sample{runOf(first, forever, 0, incomplete), runOf(second, 0, 0)}, "NO VERDICT: too few runs judged, weak"},
		{[]*sample{runOf(first, 0, 0, unproven)}, "NO VERDICT: too few runs judged, not tested: no runs"},
		{[]*sample{runOf(first, 0, 0, unexposed), runOf(second, forever, 0, unexposed)},
			"NO VERDICT: no update read back, weak"},
	} {
		rows := resultOf(harness.System{}, false, tt.runs...).Rows
		if got := rows[0].level() + ", " + rows[1].level(); got != tt.want {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}

func TestRunWithoutALevelHidesNoLossOfAnother(t *testing.T) {
	const class = promise.PowerLosses
	for _, tt := range []struct {
		name string
		loss *sample
	}{
		{"at the strongest level", runOf(class, time.Second, 0)},
		{"at a weaker level", runOf(class, forever, time.Second)},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := resultOf(harness.System{}, false, runOf(class, forever, forever), tt.loss, runOf(class, 0, 0))
			row := r.Rows[class-promise.NoFaults]
			if row.level() != "NONE" || row.RunsWithLoss != 1 || row.losses() != "-" {
				t.Errorf("want no level, and one loss without an age: %+v", row)
			}
			text := r.Text()
			if !strings.Contains(text, lostUpdates+", in 1 run") || !strings.Contains(text, "not weak") {
				t.Errorf("want an example of each weakness:\n%s", text)
			}
		})
	}
}

func TestInterruptedSurveyOffersOnlyWithEnoughRuns(t *testing.T) {
	onlyNetwork := harness.System{Assumes: promise.Network.Above()}
	for _, tt := range []struct {
		runs                  int
		isInterrupted, isDone bool
	}{{leastRuns, true, true}, {leastRuns - 1, true, false}, {leastRuns - 1, false, true}} {
		runs := []*sample{runOf(promise.NoFaults, 0, 0)}
		for range tt.runs {
			runs = append(runs, runOf(promise.Network, 0, 0))
		}
		if r := resultOf(onlyNetwork, tt.isInterrupted, runs...); (len(r.Promises) > 0) != tt.isDone {
			t.Errorf("%+v: %q", tt, r.Promises)
		}
	}
}

func TestOnlyExitsOfJudgedClassesBecomeKnown(t *testing.T) {
	r := resultOf(harness.System{}, false,
		runOf(promise.NoFaults, 0, 0, failing("exit:a", "fatal:b", "panic:c", "hang")),
		runOf(promise.Network, 0, 0, failing("exit:d"), incomplete))
	if got := strings.Join(r.Known, " "); len(r.Known) != 3 || strings.Contains(got, "exit:d") {
		t.Error(got)
	}
}

func TestFailoversAreCountedIfTheyHappened(t *testing.T) {
	const class = promise.Crashes
	milder := func(s *sample) { s.class = promise.PowerLosses }
	stopped := runOf(class, 0, 0, inFailover, failing(noWrite), incomplete)
	for _, tt := range []struct {
		runs         []*sample
		mayBeDown    int
		want         string
		hasStatement bool
	}{
		{[]*sample{runOf(class, 0, 0, inFailover)}, 1, "continued", false},
		{[]*sample{runOf(class, 0, 0)}, 1, "-", false},
		{[]*sample{runOf(class, 0, 0, inFailover, milder)}, 1, "-", false},
		{[]*sample{runOf(class, 0, 0, inFailover, incomplete)}, 1, "-", false},
		{[]*sample{stopped}, 1, "STOPPED in 1 of 1 run", true},
		{[]*sample{stopped}, 0, "STOPPED in 1 of 1 run", false},
		{[]*sample{stopped, runOf(class, 0, 0, inFailover)}, 1, "STOPPED in 1 of 2 runs", false},
	} {
		var y harness.System
		y.Availability.MayBeDown = tt.mayBeDown
		r := resultOf(y, false, tt.runs...)
		if got := r.Rows[class-1].failovers(); got != tt.want || (len(r.Statements) > 0) != tt.hasStatement {
			t.Errorf("got %q and %q, want %q", got, r.Statements, tt.want)
		}
	}
}

func TestClassThatIsAssumedAwayIsNamed(t *testing.T) {
	r := resultOf(harness.System{Assumes: nemesis.TakesUnsynced}, false)
	if got := r.Rows[promise.PowerLosses-1].level(); got != "not tested: assumed away" {
		t.Error(got)
	}
}

func TestRowSaysWhetherTheClaimHeld(t *testing.T) {
	const class = promise.Crashes
	weak := promise.Promise{UpTo: promise.DiskErrors, Level: "weak"}
	windowed := promise.Promise{UpTo: promise.DiskErrors, Level: "strong", MayLose: time.Second}
	for i, tt := range []struct {
		claim promise.Promise
		runs  []*sample
		want  string
	}{
		{strongClaim, []*sample{runOf(class, 0, 0)}, "held"},
		{strongClaim, []*sample{runOf(class, 0, 0), runOf(class, 0, 0), runOf(class, forever, 0)}, "BROKEN in 1 run"},
		{strongClaim, []*sample{runOf(class, 1, 0, incomplete)}, "BROKEN in 1 run"},
		{strongClaim, []*sample{runOf(class, 0, 0, incomplete)}, "no verdict"},
		{strongClaim, []*sample{runOf(class, 0, 0, func(s *sample) { s.isExposed = false })}, "no verdict"},
		{strongClaim, nil, "not tested"},
		{weak, []*sample{runOf(class, forever, 0)}, "held"},
		{weak, []*sample{runOf(promise.Network, forever, forever), runOf(class, forever, 1)}, "BROKEN in 1 run"},
		{windowed, []*sample{runOf(class, time.Second, 0)}, "held"},
		{windowed, []*sample{runOf(class, 2*time.Second, 0)}, "BROKEN in 1 run"},
		{promise.Promise{UpTo: promise.Pauses, Level: "strong"}, []*sample{runOf(class, forever, 0)}, "not claimed"},
	} {
		w := claimOf(tt.claim)
		w.Levels = w.Levels[:2]
		r := (&Subject{workload: w, claim: w}).result(tt.runs, false, func(string) string { return "" })
		row := r.Rows[class-1]
		isBroken := strings.HasPrefix(tt.want, "BROKEN")
		if row.claim() != tt.want || strings.Contains(r.Text(), "That is a bug, unless") != isBroken ||
			isBroken && len(row.Weaknesses) == 0 {
			t.Errorf("case %d: want %s in\n%s", i, tt.want, r.Text())
		}
	}
}
