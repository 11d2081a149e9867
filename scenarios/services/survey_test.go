package services_test

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker/model"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/internal/hunt/survey"
	"schism/scenarios/services"
	"schism/scenarios/tool"
	"schism/sim"
)

func surveyOf(t *testing.T, y scenarios.System, workers int) (*survey.Subject, *survey.Result) {
	t.Helper()
	subject, trialError, err := tool.SubjectOfSurvey(scenarios.Table(scenarios.Usual("s", y)), io.Discard)
	if trialError != nil || err != nil {
		t.Fatal(trialError, err)
	}
	r, err := subject.Survey(t.Context(), survey.Options{Runs: 12, Workers: workers,
		Command: func(reference string) string { return reference }})
	if err != nil {
		t.Fatal(err)
	}
	return subject, r
}

func TestSurveyOffersTheClaimOrLess(t *testing.T) { testOffers(t, true) }

// testOffers surveys either one of the servers, or all the others.
func testOffers(t *testing.T, sample bool) {
	const linearizable = `Level: "linearizable"`
	windowed := []string{"{UpTo: services.Pauses, " + linearizable + "}",
		"{UpTo: services.DiskErrors, " + linearizable + ", MayLose: 3 * time.Second}"}
	unchanged := []string{"{UpTo: services.DiskErrors, " + linearizable + "}"}
	plain := services.Workload{}
	modest := services.Workload{Promises: []services.Promise{{UpTo: services.Network}}}
	for _, tt := range []struct {
		name   string
		system scenarios.System
		want   []string
	}{
		{"sync", system(plain, variant{}), unchanged},
		{"stated convergent", system(services.Workload{Level: "convergent"}, variant{}),
			[]string{`{UpTo: services.DiskErrors, Level: "convergent"}`}},
		{"stated too little", system(modest, variant{}), []string{"{UpTo: services.Network, " + linearizable + "}"}},
		{"no sync", system(plain, variant{noSync: true}), unchanged},
		{"wipes", system(plain, variant{wipes: true}), unchanged},
		{"local reads", system(plain, variant{localReads: true}),
			[]string{`{UpTo: services.DiskErrors, Level: "local-reads"}`}},
		{"dirty reads", system(plain, variant{dirty: true}),
			[]string{windowed[0], "{UpTo: services.DiskErrors, " + linearizable + ", DirtyReads: true}"}},
		{"flushes", system(plain, flushing), windowed},
		{"wrapped", wrapped(plain, flushing), windowed},
		{"log", system(services.Workload{Model: "log"}, flushing), windowed},
		{"set", system(services.Workload{Model: "set"}, flushing), windowed},
		{"counter", system(services.Workload{Model: "counter"}, flushing), windowed},
		{"bank", system(services.Workload{Model: "bank"}, variant{}), unchanged},
	} {
		if sample != (tt.name == "wrapped") {
			continue
		}
		t.Run(tt.name, func(t *testing.T) {
			_, r := surveyOf(t, tt.system, 0)
			if diff := cmp.Diff(tt.want, r.Promises); diff != "" {
				t.Errorf("%s\n%s", diff, r.Text())
			}
		})
	}
}

func TestSurveyPromisesNothingWithoutFinalReads(t *testing.T) {
	y := system(services.Workload{}, variant{})
	server := y.Server
	y.Server = func(id sim.NodeID, all []sim.NodeID) sim.Machine { return panicsAfterRestart{server(id, all)} }
	y.Assumes = nemesis.TakesDiskSuccess
	_, r := surveyOf(t, y, 0)
	wantText(t, r.Text(), "NO VERDICT: too few runs judged", "1 kind of panic or exit", "not tested: assumed away",
		"cannot recover", "To measure it, fix them")
	if text := r.Text(); strings.Contains(text, "UpTo") {
		t.Error(text)
	}
}

// hooked is a machine that calls a function before each step.
type hooked struct {
	sim.Machine
	before func(sim.Event)
}

func (h hooked) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	h.before(ev)
	h.Machine.Step(now, ev, out)
}

// withHook returns a correct system with a small workload, whose servers call a function before each step.
func withHook(before func(sim.Event)) scenarios.System {
	y := system(services.Workload{PerClient: []int{10}}, variant{})
	server := y.Server
	y.Server = func(id sim.NodeID, all []sim.NodeID) sim.Machine { return hooked{server(id, all), before} }
	return y
}

func TestSurveyPrintsNoticesAndWayPastRarePanic(t *testing.T) {
	y := withHook(func(ev sim.Event) {
		if r, ok := ev.Msg.(*scenarios.Request[model.Request]); ok && r.Op.String() == "write x 2.3" {
			panic("a poisoned value in slot 17")
		}
	})
	y.Setup = func(r *scenarios.Run) scenarios.System {
		r.Notice("the server polls")
		return scenarios.System{}
	}
	_, r := surveyOf(t, y, 0)
	wantText(t, r.Text(), "notice: the server polls\n", ".WithKnown(", `Detail: "a poisoned value in slot", `)
	if len(r.Known) != 1 || len(r.Notices) != 1 {
		t.Error(r.Text())
	}
}

func TestInterruptedSurveyDropsItsCurrentRun(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	var finished, lateSteps int
	y := withHook(func(sim.Event) {
		if finished == 2 {
			interrupt()
			lateSteps++
		}
	})
	subject, _, err := tool.SubjectOfSurvey(scenarios.Table(scenarios.Usual("s", y)), io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	r, err := subject.Survey(ctx, survey.Options{Runs: 4, Workers: 1, Command: func(string) string { return "" },
		Progress: func(int, int) { finished++ }})
	if err != nil {
		t.Fatal(err)
	}
	if r.Runs != 2 || lateSteps != 1 || !r.Interrupted {
		t.Errorf("%d steps after the interruption:\n%s", lateSteps, r.Text())
	}
}

func TestSurveyThatEndsEarlyPromisesNothing(t *testing.T) {
	table := scenarios.Table(scenarios.Usual("s", system(services.Workload{}, variant{})))
	subject, _, err := tool.SubjectOfSurvey(table, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	r, err := subject.Survey(ctx, survey.Options{Runs: 4, Workers: 1, Command: func(string) string { return "" },
		Progress: func(done, _ int) {
			if done >= 4 {
				interrupt()
			}
		}})
	if err != nil || len(r.Promises) > 0 {
		t.Fatal(err, r)
	}
	wantText(t, r.Text(), "Give the survey more time", "not tested: no runs")
}

func TestSurveyRefusesServicesWithoutLevels(t *testing.T) {
	own := system(services.Workload{}, variant{})
	ready := services.Workload{}.Service()
	own.Service = service{Op: ready.Op, Parse: ready.Parse, Judge: ready.Judge}
	for want, y := range map[string]scenarios.System{
		"its service has no levels": own,
		"its Judge never calls":     changed(variant{}, func(s *service) { s.Judge = nil }),
	} {
		_, _, err := tool.SubjectOfSurvey(scenarios.Table(scenarios.Usual("s", y)), io.Discard)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q in: %v", want, err)
		}
	}
	_, _, err := tool.SubjectOfSurvey(scenarios.Table(scenarios.All), io.Discard)
	if err == nil || !strings.Contains(err.Error(), "one system") {
		t.Error(err)
	}
}
