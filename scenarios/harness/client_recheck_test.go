package harness

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios/internal/cases/recorded"
	"schism/sim"
)

// recheckingClient returns the busy client c1, after writes to the given keys have succeeded. Its script has eight
// operations, and then a probe.
func recheckingClient(keys string) *readyClient {
	c := &readyClient{id: sim.Client(1), service: untypeService(&ServiceOf[string, string]{
		ReadOnly: func(op string) bool { return strings.HasPrefix(op, "get") },
		Final: FinalReads[string]{Ordinary: func(history []sim.Op) []string {
			return []string{strings.Replace(history[0].Input.(string), "put", "get", 1)}
		}},
	})}
	c.script.Ops = make([]Call[any], 9)
	c.script.NotBefore = make([]sim.Time, 1)
	c.script.stage = &stage{busyUntil: sim.Time(time.Minute), clientHabits: clientHabits{rechecks: true}}
	for _, key := range strings.Fields(keys) {
		c.open = &Request[any]{Op: "put " + key}
		c.rememberWrite()
	}
	return c
}

func TestRecheckAimsReadsAtRecentWrites(t *testing.T) {
	for _, tt := range []struct {
		name, written, op string
		next              int
		isOff, isIdle     bool
		want              string
	}{
		{name: "the latest write", written: "a b c", op: "get z", next: 1, want: "get c"},
		{name: "the write before it", written: "a b c", op: "get z", next: 0, want: "get b"},
		{name: "an age beyond the first write", written: "a b c", op: "get z", next: 6, want: "get a"},
		{name: "the last read before the probe", written: "a b c", op: "get z", next: 7, want: "get c"},
		{name: "the probe", written: "a b c", op: "get z", next: 8, want: "get z"},
		{name: "a write", written: "a b c", op: "put z", want: "put z"},
		{name: "nothing is written", op: "get z", want: "get z"},
		{name: "the setting is off", written: "a", op: "get z", isOff: true, want: "get z"},
		{name: "the scenario is not busy", written: "a", op: "get z", isIdle: true, want: "get z"},
	} {
		c := recheckingClient(tt.written)
		c.next = tt.next
		s := c.script.stage
		s.rechecks = !tt.isOff
		if tt.isIdle {
			s.busyUntil = 0
		}
		if got := c.recheck(Call[any]{Pause: time.Second, Op: tt.op}); got != tt.want {
			t.Errorf("%s: the client calls %q, want %q", tt.name, got, tt.want)
		}
		// Case.Literal needs each replacement, or a saved case would read other keys.
		var want []replacedOp
		if tt.want != tt.op {
			want = []replacedOp{{c.id, tt.next, "1s " + tt.want}}
		}
		if !slices.Equal(s.rechecked, want) {
			t.Errorf("%s: recorded %v, want %v", tt.name, s.rechecked, want)
		}
	}
}

func TestOnlyWholeProgramsDrawTheHabitsOfTheirClients(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*host)
		want   string
	}{
		{"a busy cluster of programs", func(*host) {}, "persists true, insists true, backs off true"},
		{"machines", func(h *host) { h.system.Protocol.Goroutines = false },
			"persists false, insists false, backs off false"},
		{"no final reads", func(h *host) { h.Run.hasFinalReads = false },
			"persists false, insists true, backs off true"},
		{"no promise", func(h *host) { h.system.Availability.MayBeDown = 0 },
			"persists true, insists false, backs off true"},
		{"not busy", func(h *host) { h.scenario.Busy = false }, "persists true, insists true, backs off false"},
		{"one server", func(h *host) { h.Run.Servers = h.Run.Servers[:1] },
			"persists true, insists false, backs off false"},
	} {
		h := rigRunner(rigScenario()).Host
		h.scenario.Busy = true
		h.system.Protocol.Goroutines = true
		h.system.Availability.MayBeDown = 1
		h.Run.hasFinalReads = true
		tt.change(h)
		h.drawHabits()
		b := h.habits
		rigWant(t, tt.name, fmt.Sprintf("persists %v, insists %v, backs off %v", b.isPersistent, b.insists, b.backsOff),
			tt.want)
	}
}

func TestWritesAreRememberedOnlyForRechecks(t *testing.T) {
	s := new(stage)
	rigSteps(rigClient(s, "put x"), "call opened answer")
	rigWant(t, "remembered writes", len(s.acknowledged), 0)
}

func TestRefusedClientBacksOffDuringFaults(t *testing.T) {
	for _, tt := range []struct {
		name     string
		client   int
		backsOff bool
		healed   sim.Time
		want     string
	}{
		{"c2", 2, true, 11 * rigSecond, "retry in 40ms"},
		{"c1", 1, true, 11 * rigSecond, "retry in 20ms"},
		{"the setting is off", 2, false, 11 * rigSecond, "retry in 20ms"},
		{"after the heal", 2, true, 10 * rigSecond, "retry in 20ms"},
	} {
		s := &stage{view: rigWorld{}.view(t), healed: tt.healed, clientHabits: clientHabits{backsOff: tt.backsOff}}
		c := rigClient(s, "get x")
		c.id = sim.Client(tt.client)
		rigWant(t, tt.name, rigSteps(c, "call refusal refusal refusal"), tt.want)
	}
}

func TestLiteralCopiesOnlyACaseThatLeavesSomethingToItsRun(t *testing.T) {
	for _, tt := range []struct {
		setting Setting
		want    bool
	}{
		{Setting{Name: recorded.RecheckingClients, Value: "true"}, true},
		{Setting{Name: recorded.PromisedClass, Value: asStruck}, true},
		{Setting{Name: recorded.KnownExits, Value: asListed}, true},
		{Setting{Name: recorded.RecheckingClients, Value: "false"}, false},
		{Setting{Name: recorded.BusyClients, Value: "true"}, false},
	} {
		c := &Case{Scenario: rigScenario(), Servers: 3, Settings: []Setting{tt.setting}}
		literal, err := c.Literal()
		if err != nil {
			t.Fatal(err)
		}
		rigWant(t, tt.setting.String(), literal != c, tt.want)
	}
}
