package survey

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/promise"
	"schism/sim"
)

func TestOnlySimilarLossesShareAWindow(t *testing.T) {
	for loss, want := range map[time.Duration]string{
		0:                       `Crashes, Level: "linearizable"}`,
		time.Millisecond:        `Crashes, Level: "linearizable", MayLose: 200 * time.Millisecond}`,
		1200 * time.Millisecond: `PowerLosses, Level: "linearizable", MayLose: 3 * time.Second}`,
	} {
		lines := pins([]*Row{
			{Class: promise.Crashes, Level: "linearizable", OldestLoss: loss},
			{Class: promise.PowerLosses, Level: "linearizable", OldestLoss: 1900 * time.Millisecond},
		})
		if !strings.HasSuffix(lines[0], want) {
			t.Errorf("with a loss of %v at crashes: %q", loss, lines)
		}
	}
}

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
	subject := &Subject{system: y, workload: &promise.Workload{Levels: []string{"strong", "weak"}}}
	return subject.result(runs, isInterrupted, func(string) string { return "" })
}

func TestRowsShowWhatHeld(t *testing.T) {
	const first, second = promise.NoFaults, promise.Network
	unproven := func(s *sample) { s.levels[0].isProven = false }
	unexposed := func(s *sample) { s.isExposed = false }
	for _, tt := range []struct {
		runs []*sample
		want string
	}{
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

func TestPinsEndAtTheFirstRowWithNothingToPromise(t *testing.T) {
	const calm = `{UpTo: services.Pauses, Level: "strong"}`
	const window = calm + ` {UpTo: services.Crashes, Level: "strong", MayLose: %d * time.Second}`
	for _, tt := range []struct {
		row  Row
		want string
	}{
		{Row{Level: "strong"}, `{UpTo: services.Crashes, Level: "strong"}`},
		{Row{Level: "weak"}, calm + ` {UpTo: services.Crashes, Level: "weak"}`},
		{Row{Level: "strong", DirtyReads: true}, calm + ` {UpTo: services.Crashes, Level: "strong", DirtyReads: true}`},
		{Row{Level: "strong", OldestLoss: time.Second}, fmt.Sprintf(window, 2)},
		{Row{Level: "strong", OldestLoss: 8 * time.Minute}, fmt.Sprintf(window, 600)},
		{Row{Level: "strong", OldestLoss: 11 * time.Minute}, calm},
		{Row{}, calm},
		{Row{Level: promise.Convergent}, calm},
		{Row{Level: "strong", AnyAge: true}, calm},
		{Row{Level: "strong", LosesSaved: true}, calm},
	} {
		tt.row.Class = promise.Crashes
		lines := pins([]*Row{{Class: promise.Network, Status: assumed}, {Class: promise.Pauses, Level: "strong"},
			&tt.row})
		if got := strings.Join(lines, " "); got != tt.want {
			t.Errorf("got %s, want %s", got, tt.want)
		}
	}
}

func TestLossOfAnyAgeDoesNotWidenAWindow(t *testing.T) {
	row := &Row{OldestLoss: 20 * time.Second}
	if got := pooledLoss(row, []*Row{row, {OldestLoss: 30 * time.Second, AnyAge: true}}); got != row.OldestLoss {
		t.Error(got)
	}
}

func TestInterruptedSurveyPinsOnlyWithEnoughRuns(t *testing.T) {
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

func TestOnlyExitsOfPinnedClassesBecomeKnown(t *testing.T) {
	r := resultOf(harness.System{}, false,
		runOf(promise.NoFaults, 0, 0, failing("exit:a", "fatal:b", "panic:c", "hang")),
		runOf(promise.Network, forever, forever, failing("exit:d")))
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
