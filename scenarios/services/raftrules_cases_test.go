package services_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/failure/shrink"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/hunt/triage"
	"schism/scenarios/internal/observe/raftrules"
	"schism/sim"
)

// These tests follow the case of a broken rule, from the cut of its run to the conclusion about its fix.

// The first restart in each of these schedules breaks the rule, long before the end of the run.
const (
	earlyRestart   = "200ms crash n1; 300ms restart n1; 5s crash n1; 6s restart n1; 50s recover"
	awaitedRestart = "0s when acknowledged crash n1; 100ms when acknowledged restart n1; 50s recover"
)

// watch returns s with one more observer, which newObserver makes for each run.
func watch(s *scenarios.Scenario, newObserver func(*scenarios.Run) sim.Observer) *scenarios.Scenario {
	setUp := s.System.Setup
	s.System.Setup = func(r *scenarios.Run) scenarios.System {
		y := setUp(r)
		observers := y.Observers
		y.Observers = func() []sim.Observer { return append(observers(), newObserver(r)) }
		return y
	}
	return s
}

type observerFunc func(sim.View, *sim.StepInfo) error

func (f observerFunc) Observe(v sim.View, s *sim.StepInfo) error { return f(v, s) }

func TestOnlyANewRuleEarlyInItsRunIsCut(t *testing.T) {
	for _, tt := range []struct {
		name          string
		system        voting
		faults, known string
		isCut         bool
	}{
		{"an early rule", fickle, earlyRestart, "", true},
		{"a fault that waits", fickle, awaitedRestart, "", true},
		{"a known violation after it", harmful, earlyRestart, "linearizability", true},
		{"a known rule", fickle, earlyRestart, raftrules.OneVote, false},
		{"another violation after a known rule", harmful, earlyRestart, raftrules.OneVote, false},
		{"a late rule", fickle, "49s crash n1; 49500ms restart n1; 50s recover", "", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := tt.system.scenario(tt.faults, strings.Fields(tt.known)...)
			c := scenarios.DrawCase(s, 1, sim.NewSeeded(1))
			whole := must(c.Run(scenarios.Options{}))
			cut := shrink.Cut(c, whole)
			if whole.Verdict != checker.Invalid || (cut != nil) != tt.isCut {
				t.Fatalf("the result is %s, and the cut %v", whole.ID(), cut)
			}
			if cut == nil {
				return
			}

			saved := must(scenarios.Table{s}.ParseCase(cut.Case.Text()))
			r := must(saved.Run(scenarios.Options{}))
			if saved.Drift(r) != nil || r.ID() != raftrules.OneVote || 2*r.Events > whole.Events {
				t.Errorf("the whole run has %d events, and the case is\n%s", whole.Events, saved.Text())
			}
			if original := must(saved.Guard.Original.Run(scenarios.Options{})); original.Digest != whole.Digest {
				t.Error("the original run of the case is not the whole one")
			}
		})
	}
}

// folderWatcher holds the first cases that a triage has written to a folder.
type folderWatcher struct {
	triage.Unwatched
	dir   string
	cases []string
}

func (w *folderWatcher) Changed() {
	if w.cases == nil {
		w.cases = must(filepath.Glob(filepath.Join(w.dir, "*.txtar")))
	}
}

func TestTriageOfARuleMakesTheWholeRunOnce(t *testing.T) {
	const name = "s-votes-1-raft-one-vote.txtar"
	for _, tt := range []struct {
		name        string
		shrinks     int
		first, note string
	}{
		{"with a search", 1, "s-votes-1-draft-raft-one-vote.txtar", "shrunk   2 -> 1 fault, "},
		{"without a search", 0, name, "events; the whole run also has linearizability\n"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			wholeRuns := 0
			s := watch(harmful.scenario(earlyRestart), func(*scenarios.Run) sim.Observer {
				isLong := false
				return observerFunc(func(_ sim.View, step *sim.StepInfo) error {
					if !isLong && step.At > sim.Time(50*time.Second) {
						isLong = true
						wholeRuns++
					}
					return nil
				})
			})
			s.System.Cost = 10
			f := &result.Failure{Status: result.Failed, Kind: result.Kind{ID: raftrules.OneVote}, HasSeed: true}
			f.Seed = 1
			w := &folderWatcher{dir: t.TempDir()}
			work := triage.Triage{Keeper: corpus.NewKeeper(func(file string) string { return file }), Watcher: w,
				Budget:   triage.Budget{Dir: w.dir, Shrinks: tt.shrinks, ShrinkTime: time.Hour, Workers: 1},
				Scenario: func(string) *scenarios.Scenario { return s }}
			work.First(t.Context(), result.Located{Check: &result.Check{Scenario: s.Name}, Failure: f})

			if wholeRuns != 1 {
				t.Errorf("the whole run was made %d times", wholeRuns)
			}
			last := must(filepath.Glob(filepath.Join(w.dir, "*.txtar")))
			got := strings.ReplaceAll(fmt.Sprint(w.cases, last), w.dir+string(filepath.Separator), "")
			if want := fmt.Sprintf("[%s] [%s]", tt.first, name); got != want {
				t.Errorf("the first and the last cases are %s, want %s", got, want)
			}
			wantText(t, f.Account.Notes, tt.note)
			wantText(t, string(must(os.ReadFile(f.Case))), "50s recover")
		})
	}
}

func TestSavedRuleIsJudgedByItself(t *testing.T) {
	const kept = "runs of the shrunk case and its variants have checked and kept raft:one-vote"
	// endsAt returns the system without the bug, in which a violation ends each run at a time.
	endsAt := func(id string, at time.Duration) *scenarios.Scenario {
		return watch(voting{}.scenario(withRestart), func(*scenarios.Run) sim.Observer {
			return observerFunc(func(_ sim.View, step *sim.StepInfo) error {
				if step.At >= sim.Time(at) {
					return sim.Violatef(id, "the run ends here")
				}
				return nil
			})
		})
	}
	runs := 0
	mostlyOff := watch(voting{}.scenario(withRestart), func(r *scenarios.Run) sim.Observer {
		runs++
		if runs > 3 {
			harness.RaftRules(r).Lose(raftrules.FaultModel, "a message is unknown")
		}
		return observerFunc(func(sim.View, *sim.StepInfo) error { return nil })
	})

	found := fickle.scenario(withRestart)
	found.System.Cost = 10
	small := must(scenarios.Shrink(t.Context(), must(scenarios.CaseOf(found, 1)), scenarios.ShrinkBudget(found))).Case
	for _, tt := range []struct {
		name     string
		scenario *scenarios.Scenario
		// want lists the parts of the conclusion. isAnnounced is set if it precedes the triage of another failure.
		want        []string
		isAnnounced bool
	}{
		{"a fix", voting{}.scenario(withRestart), []string{"no longer fails: ", kept}, false},
		{"no fix", harmful.scenario(withRestart), []string{"still fails: raft:one-vote"}, false},
		{"a second bug after restarts", voting{variant: harmful.variant}.scenario(withRestart),
			[]string{"the saved failure is gone: ", kept, ": linearizability, in "}, true},
		{"missed deadlines", endsAt("liveness-leader", time.Second),
			[]string{"the saved failure is gone: ", kept, ": liveness-leader, in "}, true},
		{"runs that end too early", endsAt("ended", 1),
			[]string{"fails differently: it is open", ": ended, in "}, false},
		{"a rule that is mostly off", mostlyOff,
			[]string{"no verdict: ", "raft:one-vote was on throughout only"}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			tt.scenario.System.Cost = 10
			saved := &scenarios.CorpusCase{Case: must(scenarios.Table{tt.scenario}.ParseCase(small.Text()))}
			review := saved.Review()
			review.Concludes = true
			review.Triage.Dir = t.TempDir()
			review.Triage.Shrinks = 1
			isAnnounced := false
			review.OnRuleKept = func(sentence string) {
				wantText(t, sentence, kept)
				isAnnounced = len(must(os.ReadDir(review.Triage.Dir))) == 0
			}

			wantText(t, must(review.Check(t.Context())).Summary(), tt.want...)
			if isAnnounced != tt.isAnnounced {
				t.Errorf("the rule was announced before any triage: %t", isAnnounced)
			}
		})
	}
}
