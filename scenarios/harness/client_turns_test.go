package harness

import (
	"fmt"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/observe/copies"
	"schism/sim"
)

// idleMachine ignores all events.
type idleMachine struct{}

func (idleMachine) Step(sim.Time, sim.Event, *sim.Effects) {}

// viewAfter returns a world of five idle servers and one client, after the faults of a schedule.
func viewAfter(t *testing.T, schedule string) sim.View {
	t.Helper()
	faults, err := nemesis.ParseSchedule(schedule)
	if err != nil {
		t.Fatal(err)
	}
	idle := func(sim.NodeID) sim.Machine { return idleMachine{} }
	world := sim.NewWorld(sim.Config{Servers: 5, Clients: 1, NewServer: idle, NewClient: idle,
		Chooser: sim.NewSeeded(1), Faults: faults.Planned(), Limit: sim.Time(time.Minute)})
	world.Run()
	return world.View()
}

func TestWorkingServersAreHealthyAndConnected(t *testing.T) {
	for _, tt := range []struct{ schedule, want string }{
		{"", "[n1 n2 n3 n4 n5]"},
		{"1s crash n2", "[n1 n3 n4 n5]"},
		{"1s pause n2", "[n1 n3 n4 n5]"},
		{"1s split {n1} | {n2 n3 n4 n5 c1}", "[n2 n3 n4 n5]"},
		// No promise covers a broken link between the servers that are left, or between them and the client.
		{"1s cut n1 -> n2", "[]"},
		{"1s cut n2 -> n1", "[]"},
		{"1s cut c1 -> n3", "[]"},
	} {
		if got := fmt.Sprint(workingServers(viewAfter(t, tt.schedule))); got != tt.want {
			t.Errorf("after %q, the working servers are %s, want %s", tt.schedule, got, tt.want)
		}
	}
}

func TestTurnFailsOnlyIfAPromisedWriteIsOverdue(t *testing.T) {
	const (
		bound   = 10 * time.Second
		twoDown = "1s crash {n1 n2}\n"
	)
	for _, tt := range []struct {
		name string
		// faults begin the turn, and later ones happen during it.
		faults, later string
		mayBeDown     int
		elapsed       time.Duration
		succeeded     bool
		want          string
	}{
		{name: "time is left", faults: twoDown, mayBeDown: 2, elapsed: bound - 1, want: "writes"},
		{name: "time is up", faults: twoDown, mayBeDown: 2, elapsed: bound, want: "fails"},
		{name: "a write has succeeded", faults: twoDown, mayBeDown: 2, elapsed: bound, succeeded: true, want: "ends"},
		{name: "too many are down", faults: twoDown, mayBeDown: 1, elapsed: bound, want: "ends"},
		{name: "nothing is promised", elapsed: bound, want: "ends"},
		{name: "another server pauses", faults: twoDown, later: "2s pause n3", mayBeDown: 2, elapsed: bound,
			want: "ends"},
		{name: "another server restarts", faults: twoDown, later: "2s crash n3\n3s restart n3", mayBeDown: 2,
			elapsed: bound, want: "ends"},
	} {
		s := &stage{view: viewAfter(t, tt.faults), copies: copies.New(copies.Config{Servers: 5}),
			turns: turnRules{count: 1, mayBeDown: tt.mayBeDown, writing: bound}}
		taker := &turnTaker{stage: s, write: func(value string) (any, bool) { return value, true }}
		taker.survey(nil)
		s.view = viewAfter(t, tt.faults+tt.later)
		taker.since = s.view.Now().Add(-tt.elapsed)
		taker.succeeded = tt.succeeded

		got := "ends"
		if call, _ := taker.writeOnce(nil); call != nil {
			got = "writes"
		} else if s.turns.failure != nil {
			got = "fails"
		}
		if got != tt.want {
			t.Errorf("%s: the turn %s, want that it %s", tt.name, got, tt.want)
		}
	}
}

func TestTurnAsksEveryWorkingServerBeforeItPauses(t *testing.T) {
	taker := &turnTaker{stage: &stage{view: viewAfter(t, "1s crash {n1 n4}")}}
	taker.survey(nil)
	for _, want := range []string{"n3 after 0s", "n5 after 0s", "n2 after 100ms"} {
		taker.record(false)
		if got := fmt.Sprintf("%v after %v", taker.server(), taker.pause); got != want {
			t.Errorf("failure %d: the client asks %s, want %s", taker.tries, got, want)
		}
	}
}

func TestClusterThatRefusesEverythingStillOwesAWrite(t *testing.T) {
	for _, tt := range []struct {
		name, faults  string
		mayBeDown     int
		insists, want bool
	}{
		{name: "all servers work", mayBeDown: 2, insists: true, want: true},
		{name: "nothing is promised", insists: true},
		{name: "a server cannot start", faults: "1s crash n1", mayBeDown: 2, insists: true},
		{name: "a case without the setting", mayBeDown: 2},
	} {
		s := &stage{view: viewAfter(t, tt.faults), copies: copies.New(copies.Config{Servers: 5}),
			turns: turnRules{count: 2, mayBeDown: tt.mayBeDown}, clientHabits: clientHabits{insists: tt.insists}}
		taker := &turnTaker{stage: s, final: &finalReader{gaveUp: true}}
		taker.phase = taker.awaitRecovery
		taker.next(nil)
		if got := s.turns.failure != nil; got != tt.want {
			t.Errorf("%s: a write is overdue: %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestClusterThatOnlyAnswersReadsOwesAWrite(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*stage)
		want   bool
	}{
		{"no probe has succeeded", func(*stage) {}, true},
		{"a probe has succeeded", func(s *stage) { s.late.wroteAt = 6 * rigSecond }, false},
		{"a restart has followed that probe", func(s *stage) {
			s.late.wroteAt = 6 * rigSecond
			s.late.startedAt = 7 * rigSecond
		}, true},
		{"the run has no probes", func(s *stage) { s.late.needsWrite = false }, false},
		{"the servers may still converge", func(s *stage) { s.turns.catchUp = 3 * time.Second }, false},
		{"the run has settled", func(s *stage) { s.turns.begin = func(sim.View) bool { return true } }, false},
		{"nothing is promised", func(s *stage) { s.turns.mayBeDown = 0 }, false},
		{"a case without the setting", func(s *stage) { s.reprobes = false }, false},
	} {
		taker := rigTaker(rigWorld{history: []sim.Op{rigOp(6, "get x", sim.OK)}}.view(t))
		taker.healed = 5 * rigSecond
		taker.recovered = 8 * rigSecond
		taker.insists = true
		taker.reprobes = true
		taker.late.needsWrite = true
		taker.turns.catchUp = time.Second
		taker.turns.begin = func(sim.View) bool { return false }
		tt.change(taker.stage)
		taker.awaitRecovery(nil)
		rigWant(t, tt.name, taker.turns.areSkipped, tt.want)
	}
}

func TestTurnsNeedARunThatJudgesTheRecovery(t *testing.T) {
	for _, tt := range []struct {
		name             string
		revives, isWhole bool
		want             int
	}{
		{name: "the recovery is judged", revives: true, want: 2},
		{name: "safety only"},
		{name: "a run that lasts until its limit", revives: true, isWhole: true},
	} {
		h := NewRunner(rigScenario()).Host
		h.aims.turns = 2
		h.revives = tt.revives
		h.scenario.Whole = tt.isWhole
		rigWant(t, tt.name, h.turnRules().count, tt.want)
	}
}

func TestTurnsBeginWhenTheRunCouldEnd(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*host)
		want   bool
	}{
		{"all is done", func(*host) {}, true},
		{"the system has time left to recover", func(h *host) { h.stage.recovered = 11 * rigSecond }, false},
		{"another client is busy", func(h *host) { h.stage.view = rigWorld{isBusy: true}.view(t) }, false},
		{"the system is not live again", func(h *host) { h.live.Reset(0) }, false},
		{"work is pending", func(h *host) {
			h.y.Pending = func(sim.View) string { return "a lease" }
			h.checks = append(h.checks, startOwnJudge(h, nil))
		}, false},
	} {
		r := NewRunner(rigScenario())
		r.Run(1, Options{})
		h := r.Host
		h.live.NeedsWrite(nil)
		h.stage.view = rigWorld{}.view(t)
		tt.change(h)
		rigWant(t, tt.name, h.beginTurns(h.stage.view), tt.want)
	}
}

func TestPromiseThatNoClientHasCheckedLeavesNoVerdict(t *testing.T) {
	for _, tt := range []struct {
		name           string
		turns          turnRules
		mayBeDown      int
		isInconclusive bool
	}{
		{"no client takes the turns", turnRules{count: 1}, 1, true},
		{"the turns are skipped", turnRules{count: 1, isTaken: true, areSkipped: true}, 1, true},
		{"a client takes the turns", turnRules{count: 1, isTaken: true}, 1, false},
		{"the run has no turns", turnRules{}, 1, false},
		{"nothing is promised", turnRules{count: 1}, 0, false},
	} {
		h := &host{stage: stage{turns: tt.turns}}
		h.system.Availability.MayBeDown = tt.mayBeDown
		rigWant(t, tt.name, len((&turnsCheck{checkBase{h}}).judge(finished{})) > 0, tt.isInconclusive)
	}
}

func TestClientTakesTurnsIfItHasSomethingToAskFor(t *testing.T) {
	for _, tt := range []struct {
		name      string
		mayBeDown int
		final     *finalReader
		want      bool
	}{
		{"a promised write", 1, nil, true},
		{"final reads", 0, new(finalReader), true},
		{"neither", 0, nil, false},
	} {
		service := rigService()
		s := &stage{turns: turnRules{count: 1, mayBeDown: tt.mayBeDown}}
		taker := newTurnTaker(untypeService(&service), s, tt.final)
		rigWant(t, tt.name, taker != nil, tt.want)
	}
}

// rigTaker returns the first client before the first of two turns. One of its three servers may be down.
func rigTaker(v sim.View) *turnTaker {
	s := &stage{view: v, copies: rigCopies(v), readable: workingServers, turns: turnRules{count: 2, mayBeDown: 1,
		catchUp: time.Minute, reading: time.Minute, writing: time.Minute, begin: func(sim.View) bool { return true }}}
	service := rigService()
	taker := newTurnTaker(untypeService(&service), s, nil)
	taker.working = v.Servers()
	taker.since = v.Now()
	return taker
}

// rigTurnStep describes the next step of the client: the marks that it passes, and its operation or its wait.
func rigTurnStep(taker *turnTaker) string {
	var out sim.Effects
	call, wait := taker.next(&out)
	step := "the end"
	if call != nil {
		step = call.Op.(string)
	} else if wait > 0 {
		step = fmt.Sprint("wait ", wait)
	}
	if marks := rigEffects(&out); marks != "" {
		return marks + ", " + step
	}
	return step
}

func TestClusterRefusesEverythingIfNothingHasSucceededSinceTheHeal(t *testing.T) {
	history := func(op sim.Op) rigWorld { return rigWorld{history: []sim.Op{op}} }
	for _, tt := range []struct {
		name  string
		world rigWorld
		want  bool
	}{
		{"a refusal after the heal", history(rigOp(5, "get x", sim.Failed)), true},
		{"an answer before the heal", history(rigOp(1, "get x", sim.OK)), true},
		{"an answer after the heal", history(rigOp(5, "get x", sim.OK)), false},
		{"time is left to recover", rigWorld{now: 9 * rigSecond}, false},
		{"another client still tries", rigWorld{isBusy: true}, false},
	} {
		taker := rigTaker(tt.world.view(t))
		taker.healed = 5 * rigSecond
		taker.recovered = 10 * rigSecond
		rigWant(t, tt.name, taker.refusesEverything(), tt.want)
		taker.turns.mayBeDown = 0
		rigWant(t, tt.name+", without a promise", taker.refusesEverything(), false)
	}
}

func TestTurnsAreLeftOutIfTheFinalReadsHaveFailed(t *testing.T) {
	for _, tt := range []struct {
		name  string
		final *finalReader
		want  string
	}{
		{"no final reads", nil, "put x 0.7"},
		{"they have succeeded", &finalReader{}, "put x 0.7"},
		{"they have failed", &finalReader{gaveUp: true}, "the end"},
	} {
		taker := rigTaker(rigWorld{}.view(t))
		taker.final = tt.final
		rigWant(t, tt.name, rigTurnStep(taker), tt.want)
	}
}

func TestTurnWaitsForServersToCatchUp(t *testing.T) {
	all := []int{1, 2, 3}
	for _, tt := range []struct {
		name       string
		succeeded  bool
		holders    []int
		mayBeDown  int
		sinceWrite time.Duration
		want       string
	}{
		{"no write is promised", false, all, 0, 0, "closing-turn, wait 2ms, then closing-turn-over, wait 2ms"},
		{"no write has succeeded", false, all, 1, 0, "put x 0.7"},
		{"all servers have the value", true, all, 1, time.Second, "wait 100ms, then closing-turn, wait 2ms"},
		{"n3 is behind", true, all[:2], 1, 0, "wait 100ms, then wait 100ms"},
		{"n3 is still behind after a second", true, all[:2], 1, time.Second, "put x 0.7"},
		{"a single server must be able to take over", true, all, 2, 0, "wait 100ms, then wait 100ms"},
	} {
		v := rigWorld{}.view(t)
		taker := rigTaker(v)
		taker.enter(taker.catchUp)
		taker.succeeded = tt.succeeded
		taker.copies = rigCopies(v, tt.holders)
		taker.turns.mayBeDown = tt.mayBeDown
		taker.wroteAt = v.Now().Add(-tt.sinceWrite)
		got := rigTurnStep(taker)
		if taker.writes == 0 {
			got += ", then " + rigTurnStep(taker)
		}
		rigWant(t, tt.name, got, tt.want)
	}
}

func TestTurnReadsEverythingBeforeItWrites(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*turnTaker)
		// want lists the first two operations. The first one succeeds.
		want string
	}{
		{"final reads", func(*turnTaker) {}, "get x; put x 0.7"},
		{"no final reads", func(k *turnTaker) { k.final = nil }, "put x 0.7; closing-turn-over, wait 2ms"},
		{"no time for reads", func(k *turnTaker) { k.turns.reading = 0 },
			"put x 0.7; closing-turn-over, wait 2ms"},
		{"after the last turn", func(k *turnTaker) { k.begun = 3 }, "put x 0.7; the end"},
	} {
		taker := rigTaker(rigWorld{}.view(t))
		taker.final = &finalReader{FinalReads: rigUntypedFinalReads()}
		taker.enter(taker.survey)
		tt.change(taker)
		first := rigTurnStep(taker)
		taker.record(true)
		rigWant(t, tt.name, first+"; "+rigTurnStep(taker), tt.want)
	}
}

func TestNextTurnFollowsAtOnceIfNoServerMustCatchUp(t *testing.T) {
	for _, tt := range []struct {
		name, faults string
		mayBeDown    int
		want         string
	}{
		{"all servers run", "", 1, "closing-turn, wait 2ms"},
		{"a server has crashed", "1s crash n3", 1, "put x 0.7"},
		{"a single server must be able to take over", "", 2, "put x 0.7"},
	} {
		taker := rigTaker(rigWorld{faults: tt.faults}.view(t))
		taker.turns.mayBeDown = tt.mayBeDown
		taker.begun = 1
		taker.endTurn(new(sim.Effects))
		rigWant(t, tt.name, rigTurnStep(taker), tt.want)
	}
}

func TestFinalReadsAreRepeatedAfterTheTurnsUnlessTheyHaveOrdinaryOnes(t *testing.T) {
	for _, hasOrdinary := range []bool{false, true} {
		taker := rigTaker(rigWorld{}.view(t))
		taker.begun = 3
		taker.final = &finalReader{done: true}
		if hasOrdinary {
			taker.final.Ordinary = func([]sim.Op) []any { return nil }
		}
		taker.endTurn(nil)
		rigWant(t, fmt.Sprint("with ordinary reads ", hasOrdinary), taker.final.done, hasOrdinary)
	}
	taker := rigTaker(rigWorld{}.view(t))
	taker.begun = 3
	taker.enter(taker.endTurn)
	rigWant(t, "without final reads", rigTurnStep(taker), "the end")
}

func TestFailedTurnNamesTheServersThatLackTheLastValue(t *testing.T) {
	const failure = "no write has succeeded for 1m0s after n1 n2 n3 were all back"
	v := rigWorld{}.view(t)
	taker := rigTaker(v)
	rigWant(t, "no value is known", taker.failure().Reason, failure)
	taker.copies = rigCopies(v, []int{1, 2}, []int{1})
	rigWant(t, "n2 and n3 are behind", taker.failure().Reason, failure+
		"; n2 and n3 lack the last acknowledged value, as far as the files show")
	taker.copies = rigCopies(v, []int{1, 2})
	rigWant(t, "n3 has stored no recent value", taker.failure().Reason, failure+
		"; n3 lacks the last acknowledged value, as far as the files show")
}
