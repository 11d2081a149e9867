package services_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/failure/waypast"
	"schism/scenarios/services"
	"schism/scenarios/tool"
	"schism/sim"
)

// intercepted is a server that gets only the events for which handles returns false.
type intercepted struct {
	*server
	handles func(*server, sim.Event, *sim.Effects) bool
}

func (i intercepted) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if !i.handles(i.server, ev, out) {
		i.server.Step(now, ev, out)
	}
}

// single returns a system of one intercepted server.
func single(w services.Workload, handles func(*server, sim.Event, *sim.Effects) bool) scenarios.System {
	w.PerClient = []int{10}
	y := system(w, variant{})
	y.Sizes = []int{1}
	y.Assumes = services.Crashes.Above()
	newServer := y.Server
	y.Server = func(id sim.NodeID, all []sim.NodeID) sim.Machine {
		return intercepted{newServer(id, all).(*server), handles}
	}
	return y
}

func TestQueueThatDeliversTwiceIsDrained(t *testing.T) {
	w := services.Workload{Model: "queue", Level: "total-queue"}
	y := single(w, func(s *server, ev sim.Event, _ *sim.Effects) bool {
		if r, ok := ev.Msg.(*scenarios.Request[model.Request]); ok && r.Op.Do == "enqueue" {
			s.store.Apply(r.Op)
		}
		return false
	})
	c := scenarios.DrawCase(scenario(y, "calm"), 1, sim.NewSeeded(1))
	r := run(t, c)
	if r.Verdict != checker.Valid {
		t.Fatal(r.Reasons())
	}
	if last := r.History[len(r.History)-1].Output; fmt.Sprint(last) != "nothing" {
		t.Errorf("the last dequeue has returned %v", last)
	}
}

// wipesAtFourthStart makes a server ignore its log once.
func wipesAtFourthStart(s *server, ev sim.Event, out *sim.Effects) bool {
	if ev.Kind == sim.Start {
		starts, _ := ev.Disk.ReadFile("starts")
		s.wipes = len(starts) == 3
		out.Replace("starts", make([]byte, len(starts)+1))
	}
	return false
}

func TestCrashesDoNotKeepSavedUpdateYoung(t *testing.T) {
	const faults = "2s crash n1\n2100ms restart n1\n4s crash n1\n4100ms restart n1\n6s crash n1\n7s recover"
	updates := map[string]string{"kv": "write x 1.1", "log": "append x 1.1", "set": "add x 1.1", "counter": "add x 3"}
	for name, update := range updates {
		w := mayLose(name)
		runWith := func(window time.Duration) *scenarios.Report {
			w.Promises[1].MayLose = window
			c := scripted(t, single(w, wipesAtFourthStart), faults, "1s n1 "+update, "4s n1 read x")
			c.Servers = 1
			return run(t, c)
		}
		r := runWith(3 * time.Second)
		if r.Verdict != checker.Invalid || !strings.Contains(r.Violations[0].Detail, "reaches back 5s") {
			t.Errorf("%s: %s", name, r.Story())
		}
		checkFile(t, r, w)
		if r := runWith(6 * time.Second); r.Verdict != checker.Valid {
			t.Errorf("%s, within the window: %s", name, r.Story())
		}
	}
}

// The server answers one read as if it had not loaded its file yet, which the level eventual allows. Its second crash
// loses only the addition of 2, which is within the window.
func TestStaleReadAfterRestartIsNoLossOfSavedUpdate(t *testing.T) {
	const faults = "2s crash n1\n2100ms restart n1\n6s crash n1\n6100ms restart n1\n9s recover"
	for name, empty := range map[string]model.Reply{"set": {}, "counter": {Value: "0"}} {
		w := mayLose(name)
		w.Level = "eventual"
		isLoading := false
		y := single(w, func(s *server, ev sim.Event, out *sim.Effects) bool {
			r, ok := ev.Msg.(*scenarios.Request[model.Request])
			switch {
			case ok && r.Op.Value == "2":
				out.Send(ev.From, r.Answer(s.store.Apply(r.Op)))
			case ok && r.Op.Do == "read" && isLoading:
				out.Send(ev.From, r.Answer(empty))
			default:
				isLoading = isLoading || ev.Kind == sim.Start
				return false
			}
			isLoading = false
			return true
		})
		c := scripted(t, y, faults, "1s n1 add x 7", "4s n1 add x 2", "100ms n1 read x", "2s n1 read x")
		c.Servers = 1
		r := run(t, c)
		if loss := harness.ReadyRunOf(r).OldestSavedLoss(name, r.History); loss.Age > 0 || r.Verdict != checker.Valid {
			t.Errorf("%s: a saved loss of the age %v in %s", name, loss.Age, r.Story())
		}
	}
}

func TestSurveyPinsNoWindowForLossOfSavedUpdates(t *testing.T) {
	_, r := surveyOf(t, single(services.Workload{Model: "counter"}, wipesAtFourthStart), 1)
	wantText(t, r.Text(), "EVEN SAVED ONES", "survived an earlier crash")
	if strings.Contains(strings.Join(r.Promises, ""), "MayLose") {
		t.Error(r.Text())
	}
}

func TestReadOfRefusedUpdatePointsToTheRefusal(t *testing.T) {
	y := system(services.Workload{}, variant{wipes: true})
	r := run(t, scripted(t, y, "5s crash n1\n6s recover", "1s n1 write x 1.1", "1s n1 read x"))
	wantText(t, fmt.Sprint(waypast.Text(r, r, nil)), "Workload.Promises")
	r.History[0].Outcome = sim.Failed // as the client of a whole program records a refusal
	wantText(t, fmt.Sprint(waypast.Text(r, r, nil)), "Replies.Refused")
}

func TestSurveyWithoutCrashesPassesOnlyRecoveredPanics(t *testing.T) {
	y := single(services.Workload{}, wipesAtFourthStart)
	y.Assumes = services.NoFaults.Above()
	y.Setup = func(r *scenarios.Run) scenarios.System {
		if passes := harness.PromisesOf(r).PassesExit; passes != nil {
			passes(&sim.Violation{ID: "panic:main.get", Detail: "panic: nil map; " + promise.RecoveredPanic})
			if passes(&sim.Violation{ID: "exit:main.main"}) {
				t.Error("the run continues after an exit")
			}
		}
		return scenarios.System{}
	}
	_, r := surveyOf(t, y, 1)
	wantText(t, r.Text(), ".WithKnown(", "AllowHandlerPanics")
}

func TestPromisesDoNotChangeTheRunsOfASurvey(t *testing.T) {
	digest := func(promises ...services.Promise) sim.Digest {
		y := single(services.Workload{Model: "queue", Promises: promises}, wipesAtFourthStart)
		subject, _, err := tool.SubjectOfSurvey(scenarios.Table(scenarios.Usual("s", y)), t.Output())
		if err != nil {
			t.Fatal(err)
		}
		return subject.Calm().Run(1, scenarios.Options{}).Digest
	}
	if digest() != digest(services.Promise{UpTo: services.Network, Level: "total-queue"}) {
		t.Error("the promise has changed the run")
	}
}
