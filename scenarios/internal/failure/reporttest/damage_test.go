//go:build expensive

package reporttest

import (
	"math"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/sim"
)

// stepsOf returns the opening of the report on a case, with one line for each step. It checks that the steps are few.
func stepsOf(t *testing.T, c *scenarios.Case) string {
	t.Helper()
	r, slice, err := c.Explain()
	if err != nil {
		t.Fatal(err)
	}
	slice.Width = math.MaxInt
	if len(slice.Cause) > 8 {
		t.Errorf("there are %d steps:\n%s", len(slice.Cause), r.Opening(slice))
	}
	return r.Opening(slice)
}

// wantNone fails if the report has one of the texts.
func wantNone(t *testing.T, report string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if strings.Contains(report, text) {
			t.Errorf("the report has %q:\n%s", text, report)
		}
	}
}

// losing returns c on a network that loses only the first message from one server to another after each given time.
func losing(c *scenarios.Case, from, to int, times ...time.Duration) *scenarios.Case {
	c.Network.Loss = 1
	for _, at := range times {
		c.Pins = append(c.Pins, sim.Pin{Decision: sim.DecideLoss, From: sim.Server(from), To: sim.Server(to),
			Since: sim.Time(at), Times: 1, Value: 1})
	}
	c.Pins = append(c.Pins, sim.Pin{Decision: sim.DecideLoss, Dull: true})
	return asShrunk(c)
}

// The confirmation of 1.1 is lost, so n2 forwards that write again after c2 has read it and written 2.1.
const repeatedWrite = "c1 10ms n2 write x 1.1\nc2 30ms n1 read x\nc2 20ms n1 write x 2.1\nc2 200ms n3 read x\n"

func TestTheWriteThatBringsAValueBackIsAStep(t *testing.T) {
	for _, test := range []struct {
		store    string
		isHidden bool
		want     string
	}{
		{"file", false, `this changes current.Value from "2.1" back to "1.1"`},
		{"memory", false, `this changes current.Value from "2.1" back to "1.1"`},
		{"file", true, `this writes the older "1.1" to file again, after "2.1"`},
		{"log", true, `this writes the older "1.1" to log again, after "2.1"`},
		{"memory", true, `this brings it the older "1.1" after "2.1"`},
	} {
		c := losing(caseOf(t, primaryWith(test.store, test.isHidden), repeatedWrite, ""), 1, 2, time.Millisecond)
		steps := stepsOf(t, c)
		wantInOrder(t, steps, "A replaced value came back, after a random loss of messages\n",
			"its Done to n2 is lost by chance, and the failure needs that\n", "n1 answers c2: write x 2.1",
			`n1 receives from n2 Forward "1.1"`,
			`n1 already got "1.1" at 0.011000s, and n2 has sent it again on a timer`,
			`n3 receives from n1 Copy "1.1" version 3`, test.want, "n3 answers c2: read x -> 1.1\n")
		r, slice, _ := c.Explain()
		if !slice.Overwritten || !slice.NeedsLoss {
			t.Errorf("%+v: Overwritten is %v, and NeedsLoss %v", test, slice.Overwritten, slice.NeedsLoss)
		}
		slice.Width = math.MaxInt
		wantNone(t, r.Explained(slice), "stale", "this involved only")
	}
}

func TestOnlyTheLossThatTheFailureNeedsIsAStep(t *testing.T) {
	const workload = "c1 10ms n1 write x 1.1\nc1 10ms n1 write x 1.2\nc1 10ms n1 write x 1.3\nc1 10ms n3 read x\n"
	c := losing(caseOf(t, primaryWith("file", false), workload, ""), 1, 3, time.Millisecond, 30*time.Millisecond)
	steps := stepsOf(t, c)
	wantInOrder(t, steps, "A read missed an acknowledged write, after a random loss of messages\n",
		`this sets current.Value to "1.2"`, "write x 1.3",
		"its Copy to n3 is lost by chance, and the failure needs that")
	wantNone(t, steps, "write x 1.1")
	if _, slice, _ := c.Explain(); slice.Overwritten {
		t.Error("a stale read counts as an overwrite")
	}
}

func TestALossThatTheFailureDoesNotNeedIsNoCause(t *testing.T) {
	c := losing(caseOf(t, primaryWith("file", false), "c1 10ms n1 write x 1.1\nc1 10ms n2 read x\n", ""), 1, 3, 1)
	wantNone(t, stepsOf(t, c), "loss", "is lost")
}

func TestAnIgnoredUpdateIsAStepWithTheRestartBehindIt(t *testing.T) {
	const workload = "c1 10ms n1 write x 1.1\nc1 200ms n1 write x 1.2\nc1 10ms n3 read x\n"
	c := asShrunk(caseOf(t, primaryWith("file", false), workload, "100ms crash n1\n110ms restart n1\n"))
	wantInOrder(t, stepsOf(t, c), "A read missed an acknowledged write, after a crash\n",
		`n3 receives from n1 Copy "1.1" version 1`, "n1: starts again; its memory no longer has counter=1",
		`n3 receives from n1 Copy "1.2" version 1; current.Value stays "1.1"`)
}

func TestALateUpdateIsAStep(t *testing.T) {
	c := caseOf(t, primaryWith("file", false), "c1 10ms n1 write x 1.1\nc1 10ms n3 read x\n",
		"0s links n1 -> n3 latency 15ms\n1s recover\n")
	wantInOrder(t, stepsOf(t, c), "n3 answers c1: read x -> nothing", `n3 receives from n1 Copy "1.1"`,
		"this is too late for the operation of c1")
}

func TestTheRepliesBehindAnAnswerAreShownIfTheyExplainIt(t *testing.T) {
	const workload = "c1 10ms n1 write x 1.1\nc1 10ms n2 read x\n"
	wantInOrder(t, stepsOf(t, caseOf(t, newVoter, workload, "0s isolate n1\n1s recover\n")),
		"n1 answers c1: write x 1.1", "it has received Reply only from n1 n1, so some more than once")
	wantInOrder(t, stepsOf(t, caseOf(t, newVoter, workload, "0s cut n1 -> n3\n15ms cut n1 -> n2\n1s recover\n")),
		`n2 receives from n2 Reply "1.1" version 0; so it has "1.1" before it answers c1`,
		"n2 answers c1: read x -> nothing")
}

func TestTheStepsOfAStuckOperationAreNoHeartbeats(t *testing.T) {
	table := scenarios.Usual("register", scenarios.System{Server: newMute, Service: scenarios.KV(1)})
	c := parseCase(t, table, "c1 10ms put x 1.1\nc1 11s put x 1.2\n", "")
	c.Probe = true
	steps := stepsOf(t, c)
	wantInOrder(t, steps, "VIOLATION liveness-answer", "n1 receives from", `Forward "`, "it sends nothing")
	wantNone(t, steps, "Ping")
}

// mute is a server that forwards each request to n1, which ignores it. All servers send heartbeats to n2.
type mute struct{}

func newMute(sim.NodeID, []sim.NodeID) sim.Machine { return mute{} }

func (mute) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start || ev.Kind == sim.Timeout {
		out.Send(sim.Server(2), &update{kind: "Ping"})
		out.SetTimer(0, 100*time.Millisecond, 100*time.Millisecond)
	}
	if m, ok := ev.Msg.(*scenarios.Request[scenarios.KVOp]); ok {
		out.Send(sim.Server(1), &update{kind: "Forward", value: m.Op.Value})
	}
}
