//go:build expensive

package reporttest

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/services"
	"schism/sim"
)

// counter is a server of a counter, of which only n1 gets additions. It has two mistakes: n1 sends an addition before
// it is durable, and the others ignore one whose number is not above the last. All servers count their heartbeats.
type counter struct {
	id                 sim.NodeID
	beats, total, last int
}

func newCounter(id sim.NodeID, _ []sim.NodeID) sim.Machine { return &counter{id: id} }

func (s *counter) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start {
		data, _ := ev.Disk.ReadFile("log")
		for _, amount := range strings.Fields(string(data)) {
			s.add(amount, s.last+1)
		}
	}
	if ev.Kind == sim.Start || ev.Kind == sim.Timeout {
		out.Send(sim.Server(2), &update{kind: "Beat"})
		out.SetTimer(0, time.Second, time.Second)
	}
	switch m := ev.Msg.(type) {
	case *update:
		s.beats++
		if m.version > s.last {
			s.add(m.value, m.version)
		}
	case *request:
		if m.Op.Do == "read" {
			out.Send(m.Client, m.Answer(model.Reply{Value: strconv.Itoa(s.total)}))
			return
		}
		s.add(m.Op.Value, s.last+1)
		out.Append("log", []byte(m.Op.Value+"\n"))
		out.Sync(0)
		out.SendSafe(m.Client, m.Answer(model.Reply{}))
		out.Send(sim.Server(2), &update{kind: "Add", value: m.Op.Value, version: s.last})
		out.Send(sim.Server(3), &update{kind: "Add", value: m.Op.Value, version: s.last})
	}
}

func (s *counter) add(amount string, number int) {
	n, _ := strconv.Atoi(amount)
	s.total += n
	s.last = number
}

func TestTheUpdatesOfACounterAreSteps(t *testing.T) {
	table := scenarios.Usual("register", scenarios.System{Server: newCounter,
		Service: services.Workload{Model: "counter", Level: "eventual"}.Service()})
	const workload = "c1 10ms n1 add x 3\nc2 30ms n1 add x 4\n"
	for _, test := range []struct {
		name, schedule string
		want, none     []string
	}{
		{"a reordering", "0s links n1 -> n2 latency 50ms\n20ms links n1 -> n2 latency 1ms\n1s recover\n",
			[]string{"add x 3: writes log", "add x 4: writes log", "this sets total to 7 (from 3)",
				`n2 receives from n1 Add "4" version 2; this sets total to 4 and last to 2; it overtakes Add "3"`,
				`n2 receives from n1 Add "3" version 1` + "\n"},
			[]string{"synced", "lost"}},
		{"a lost message", "0s cut n1 -> n2\n20ms recover\n",
			[]string{"add x 3: writes log", "its Add to n2 is lost", `n2 receives from n1 Add "4"`},
			[]string{"synced", "overtakes"}},
		{"an undone write", "0s disk n1 sync 8ms\n15ms crash n1 losing 100%\n16ms recover\n",
			[]string{"add x 3: writes log", "it sends Add to n", "before its write to log is synced",
				"the power loss undid a write to log"},
			[]string{"overtakes"}},
		{"a restart", "100ms crash n2\n110ms recover\n",
			[]string{`n2 receives from n1 Add "4" version 2; this sets total to 7 (from 3)`,
				"n2: starts again; its memory no longer has", "total=7"},
			[]string{"synced", "overtakes"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			steps := stepsOf(t, asShrunk(parseCase(t, table, workload, test.schedule)))
			wantInOrder(t, steps, test.want...)
			wantNone(t, steps, append(test.none, "sets beats", "from n3 Beat")...)
		})
	}
}

// quitter is a server that never answers. It asks n1 about a request, and sets a timer. onBusy handles the reply.
type quitter struct{ onBusy func(*sim.Effects) }

func (s quitter) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch m := ev.Msg.(type) {
	case *scenarios.Request[scenarios.KVOp]:
		if m.Op.Value == "1.1" {
			out.Send(sim.Server(1), &update{kind: "Ask"})
			out.SetTimer(0, 100*time.Millisecond, 100*time.Millisecond)
		}
	case *update:
		if m.kind == "Ask" {
			out.Send(ev.From, &update{kind: "Busy"})
		} else {
			s.onBusy(out)
		}
	}
}

func TestTheEndOfAStuckServersLastTimerIsAStep(t *testing.T) {
	steps := func(onBusy func(*sim.Effects)) string {
		server := func(sim.NodeID, []sim.NodeID) sim.Machine { return quitter{onBusy} }
		table := scenarios.Usual("register", scenarios.System{Server: server, Service: scenarios.KV(1)})
		c := parseCase(t, table, "c1 10ms put x 1.1\nc1 11s put x 1.2\n", "")
		c.Probe = true
		return stepsOf(t, c)
	}
	wantInOrder(t, steps(func(out *sim.Effects) { out.StopTimer(0) }),
		"receives from n1 Busy", "it stops a timer, and from here on", "it sends nothing")
	wantInOrder(t, steps(func(*sim.Effects) {}), "a timer fires; from here on", "it sends nothing")
	wantNone(t, steps(func(out *sim.Effects) {
		out.StopTimer(0)
		out.SetTimer(1, time.Hour, time.Hour)
	}), "timer")
}

// repeater is a server of a list, which n1 keeps. Its mistake is that the others forward an append twice.
type repeater struct{ list []string }

func newRepeater(sim.NodeID, []sim.NodeID) sim.Machine { return &repeater{} }

func (s *repeater) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch m := ev.Msg.(type) {
	case *update:
		s.list = append(s.list, m.value)
		out.Append("list", []byte(m.value+"\n"))
	case *request:
		if m.Op.Do == "append" {
			out.Send(sim.Server(1), &update{kind: "Forward", value: m.Op.Value, version: 1})
			out.Send(sim.Server(1), &update{kind: "Forward", value: m.Op.Value, version: 2})
		}
		out.Send(m.Client, m.Answer(model.Reply{Values: s.list}))
	}
}

func TestBothCopiesOfADuplicateAreSteps(t *testing.T) {
	table := scenarios.Usual("register", scenarios.System{Server: newRepeater, SafetyOnly: true,
		Service: services.Workload{Model: "log"}.Service()})
	c := asShrunk(parseCase(t, table, "c1 10ms n2 append x 1.1\nc1 10ms n1 read x\n", ""))
	wantInOrder(t, stepsOf(t, c), "n1 receives from n2 Forward", "n1 receives from n2 Forward",
		`so n1 receives and writes "1.1" again, as it did at 0.011000s`, "read x -> [1.1 1.1]")
}
