package harness

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/sim"
)

func TestServiceNeedsItsParts(t *testing.T) {
	type service = ServiceOf[string, string]
	op := rigService().Op
	draw := func(sim.Chooser, sim.NodeID) []Call[string] { return nil }
	withoutParse := KV(1)
	withoutParse.Parse = nil
	for _, tt := range []struct {
		name string
		y    Service
		want string
	}{
		{"Op", service{Op: op}, ""},
		{"Draw", service{Draw: draw}, ""},
		{"neither", service{}, "needs Op or Draw"},
		{"operations of another type", KV(1), ""},
		{"these without Parse", withoutParse, "needs Parse"},
		{"PerClient", service{Op: op, PerClient: -1}, "negative"},
		{"Pause", service{Op: op, Pause: -1}, "negative"},
		{"Patience", service{Op: op, Patience: -1}, "negative"},
		{"GiveUp", service{Op: op, GiveUp: -1}, "negative"},
	} {
		rigRefuses(t, tt.name, tt.want, tt.y.check)
	}
}

func TestProbesAreDrawnByOpUnlessTheServiceListsThem(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*ServiceOf[string, string])
		want   int
	}{
		{"by default", func(*ServiceOf[string, string]) {}, probes},
		{"a list", func(y *ServiceOf[string, string]) { y.Probes = []string{"get x"} }, 1},
		{"no Op", func(y *ServiceOf[string, string]) { y.Op = nil }, 0},
		{"only reads", func(y *ServiceOf[string, string]) { y.ReadOnly = func(string) bool { return true } }, 0},
	} {
		y := rigService()
		tt.change(&y)
		p := y.player(nil, NewRun(rigScenario(), 1)).(*clientsPlayer[Call[string], string, string])
		rigWant(t, tt.name, len(p.Probes), tt.want)
	}
}

func TestOnlyOperationsOfTheServiceWriteOrDisrupt(t *testing.T) {
	y := rigService()
	y.Disrupts = func(op string) bool { return op != "get x" }
	r := NewRun(rigScenario(), 1)
	y.player(nil, r)
	for input, want := range map[any]bool{"remove n1": true, "get x": false, 7: false} {
		rigWant(t, fmt.Sprint(input, " writes"), y.writes(input), want)
		rigWant(t, fmt.Sprint(input, " disrupts"), r.disrupts(input), want)
	}
	y.ReadOnly = nil
	rigWant(t, "without ReadOnly, everything writes", y.writes("get x"), true)
}

func TestBusyClientsWriteLessUnlessTheirValuesAreReadFinally(t *testing.T) {
	for _, tt := range []struct {
		name    string
		busyFor time.Duration
		y       ServiceOf[string, string]
		want    int
	}{
		{"busy", time.Second, rigService(), 4},
		{"not busy", 0, rigService(), 1},
		{"no reads", time.Second, ServiceOf[string, string]{}, 1},
		{"final reads", time.Second,
			ServiceOf[string, string]{ReadOnly: rigService().ReadOnly, Final: rigFinalReads()}, 1},
	} {
		r := &Run{runState: runState{busyFor: tt.busyFor, chooser: &playback{answers: []int64{1}}}}
		rigWant(t, tt.name, tt.y.writeEvery(r), tt.want)
	}
}

// rigCycle returns a ServiceOf.Op that draws the given operations in turn. A ? stands for the unique value.
func rigCycle(ops ...string) func(func(int) int, string) string {
	calls := 0
	return func(_ func(int) int, unique string) string {
		calls++
		return strings.ReplaceAll(ops[(calls-1)%len(ops)], "?", unique)
	}
}

func TestWriteOfATurnIsHarmlessAndPrefersItsValue(t *testing.T) {
	for _, tt := range []struct {
		ops  []string
		want string
	}{
		{[]string{"get ?", "remove ?", "delete x", "put x ?"}, "put x 0.7"},
		{[]string{"get x", "delete x"}, "delete x"},
		{[]string{"get x", "remove n1"}, ""},
		{nil, ""},
	} {
		y := rigService()
		y.Disrupts = func(op string) bool { return strings.HasPrefix(op, "remove") }
		y.Op = nil
		if tt.ops != nil {
			y.Op = rigCycle(tt.ops...)
		}
		write, _ := y.writeOf("0.7")
		rigWant(t, fmt.Sprint(tt.ops), write, tt.want)
	}
}

func TestWritesBetweenTheAllowedOnesAreDrawnAgain(t *testing.T) {
	for _, tt := range []struct {
		ops  []string
		want string
	}{
		{[]string{"put a", "put b", "get c"}, "put a, get c, put a"},
		{[]string{"put ?"}, "put 1.1, put 1.2, put 1.3"}, // a service without reads keeps its writes
	} {
		y := rigService()
		y.Op = rigCycle(tt.ops...)
		y.PerClient = 3
		var ops []string
		for _, call := range y.draw(nil, sim.NewSeeded(1), sim.Client(1), 3, 2) {
			ops = append(ops, call.Op)
		}
		rigWant(t, fmt.Sprint(tt.ops), strings.Join(ops, ", "), tt.want)
	}
}

func TestParseMustReadAnOperationBack(t *testing.T) {
	for _, tt := range []struct {
		name, op string
		err      error
		want     string
	}{
		{"the same operation", "get x", nil, ""},
		{"another operation", "get y", nil, "returns get y"},
		{"an error", "get x", errors.New("no key"), "no key"},
	} {
		y := ServiceOf[string, string]{Parse: func(string) (string, error) { return tt.op, tt.err }}
		rigRefuses(t, tt.name, tt.want, func() { y.readsBack(Call[string]{Op: "get x"}) })
	}
}

func TestCallHasAPauseAndMayNameAServer(t *testing.T) {
	for text, want := range map[string]Call[string]{
		"1s n2 get x": {time.Second, sim.Server(2), "get x"},
		"1s get x":    {time.Second, 0, "get x"},
		"1s c2 get x": {time.Second, 0, "c2 get x"},
	} {
		if got, err := rigService().parse(text); err != nil || got != want {
			t.Errorf("%q is read as %#v, %v, want %#v", text, got, err, want)
		}
	}
	for _, text := range []string{"get x", "-1s get x"} {
		_, err := rigService().parse(text)
		rigWant(t, text+" is refused", err != nil, true)
	}
}
