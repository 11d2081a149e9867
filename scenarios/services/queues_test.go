package services_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/services"
	"schism/sim"
)

// broker is a queue in one server. Its state belongs to the run, so a crash loses only what its switches say.
type broker struct {
	// skips drops an element at each restart, and resets begins the positions anew.
	skips, resets bool
	// swallows leaves the first dequeue of an element without an answer. The element returns after the time returns,
	// or never if that is 0.
	swallows bool
	returns  time.Duration
	// copies is the number of further deliveries of each element.
	copies int
	// ignores leaves the first dequeue of an element without an answer, and without an effect.
	ignores bool
	// hiccups is the number of dequeues that wrongly find nothing, once five elements are delivered.
	hiccups int

	elements []string
	position int
	hidden   string
	hiddenAt sim.Time
}

func (b *broker) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start && b.skips && len(b.elements) > 0 {
		b.skips = false
		b.elements = b.elements[1:]
	}
	if ev.Kind == sim.Start && b.resets {
		b.position = 0
	}
	if b.hidden != "" && b.returns > 0 && now.Sub(b.hiddenAt) >= b.returns {
		b.elements = append(b.elements, b.hidden)
		b.hidden = ""
	}
	r, ok := ev.Msg.(*scenarios.Request[model.Request])
	switch {
	case !ok:
	case r.Op.Do == "enqueue":
		b.elements = append(b.elements, slices.Repeat([]string{r.Op.Value}, 1+b.copies)...)
		b.position++
		out.Send(r.Client, r.Answer(model.Reply{Value: strconv.Itoa(b.position)}))
	case len(b.elements) == 0:
		out.Send(r.Client, r.Answer(model.Reply{}))
	case b.hiccups > 0 && b.position-len(b.elements) >= 5:
		b.hiccups--
		out.Send(r.Client, r.Answer(model.Reply{}))
	case b.ignores:
		b.ignores = false
	case b.swallows:
		b.swallows = false
		b.hidden = b.elements[0]
		b.hiddenAt = now
		b.elements = b.elements[1:]
	default:
		out.Send(r.Client, r.Answer(model.Reply{Value: b.elements[0]}))
		b.elements = b.elements[1:]
	}
}

// brokerScenario returns a scenario in which the broker restarts once.
func brokerScenario(w services.Workload, b broker) *scenarios.Scenario {
	w.Model = "queue"
	w.Level = "total-queue"
	y := scenarios.System{Service: w.Service(), Setup: func(*scenarios.Run) scenarios.System {
		own := b
		return scenarios.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return &own }}
	}}
	return scenarios.Hosting(scenarios.Scenario{Name: "s/restart", Servers: 1, Clients: 2, HealAt: 7 * time.Second,
		Plan: scenarios.Scripted("6s crash n1\n7s recover")}, y)
}

func TestQueuesAreJudgedByTheirDeclarations(t *testing.T) {
	const lost = "level:total-queue"
	both := []string{"enqueue", "enqueue", "dequeue"}
	plain := services.Workload{Operations: both}
	redelivers := services.Workload{Operations: both, Redelivers: true}
	positions := services.Workload{Operations: both, UniquePositions: true}
	calmOnly := positions
	calmOnly.Promises = []services.Promise{{UpTo: services.NoFaults}}
	late := broker{swallows: true, returns: 45 * time.Second}
	for name, tt := range map[string]struct {
		workload services.Workload
		broker   broker
		want     string
	}{
		"an unanswered dequeue":              {plain, broker{swallows: true}, "clean"},
		"one such dequeue and two losses":    {plain, broker{swallows: true, skips: true}, lost},
		"an element that must return":        {redelivers, broker{swallows: true}, lost},
		"an element that returns late":       {redelivers, late, "clean"},
		"three deliveries of everything":     {services.Workload{}, broker{copies: 2}, "clean"},
		"a queue that is empty too early":    {services.Workload{}, broker{hiccups: 20}, "clean"},
		"positions that grow":                {positions, broker{}, "clean"},
		"positions that begin anew":          {positions, broker{resets: true}, "position-repeated"},
		"such positions, but no declaration": {plain, broker{resets: true}, "clean"},
		"a crash beyond the promises":        {calmOnly, broker{}, "unknown"},
		"positions beyond the promises":      {calmOnly, broker{resets: true}, "unknown"},
	} {
		if r := brokerScenario(tt.workload, tt.broker).Run(1, scenarios.Options{}); r.ID() != tt.want {
			t.Errorf("%s: got %s, want %s: %v", name, r.ID(), tt.want, r.Judgements)
		}
	}
}

func TestHuntsCountTheElementsThatDequeuesExcuse(t *testing.T) {
	for _, tt := range []struct {
		broker        broker
		want, missing string
	}{
		{broker{}, "would have shown: 2 of 2", "missing element"},
		{broker{swallows: true}, "2 missing elements in 2 runs, which dequeues", "their histories pass with one"},
		{broker{ignores: true}, "would have shown: 0 of 2", "missing element"},
	} {
		s := brokerScenario(services.Workload{Operations: []string{"enqueue", "enqueue", "dequeue"}}, tt.broker)
		r := scenarios.HuntAll(t.Context(), []*scenarios.Scenario{s},
			scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 2}})
		text := r.Result(huntreport.ResultOptions{}).Text()
		if !strings.Contains(text, tt.want) || strings.Contains(text, tt.missing) {
			t.Errorf("%+v:\n%s", tt.broker, text)
		}
	}
}

func TestPositionsNeedReplies(t *testing.T) {
	y := system(services.Workload{Model: "queue", UniquePositions: true}, variant{})
	if r := scenario(y, "calm").Run(1, scenarios.Options{}); !strings.Contains(r.Reasons(), "has no position") {
		t.Error(r.Judgements)
	}
	for _, w := range []services.Workload{{UniquePositions: true}, {Model: "queue", Redelivers: true}} {
		if w.Check() == nil {
			t.Errorf("%+v is accepted", w)
		}
	}
}

func TestQueueIsReadDuringFaults(t *testing.T) {
	s := brokerScenario(services.Workload{}, broker{})
	r := scenarios.HuntAll(t.Context(), []*scenarios.Scenario{s},
		scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 4}})
	text := r.Result(huntreport.ResultOptions{}).Summary()
	if strings.Contains(text, "the operation dequeue") || strings.Contains(text, "operation enqueue") {
		t.Errorf("an operation is listed as not tested:\n%s", text)
	}
}
