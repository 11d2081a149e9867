package explain

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/internal/observe/record"
	"schism/sim"
)

// script builds the trace of a cluster of programs.
type script struct{ *causalTrace }

// newScript returns a trace in which three servers have started.
func newScript() script {
	s := script{newCausalTrace(words{system: new(harness.System)})}
	s.programs = programLog{any: true}
	for n := 1; n <= 3; n++ {
		s.states[sim.Server(n)] = &serverState{Server: new(record.Server)}
		s.step(0, n, event{Event: &fact{Kind: sim.Start}})
	}
	return s
}

func atSecond(second int) sim.Time { return sim.Time(second) * sim.Time(time.Second) }

// step appends a step of a server, which logs the given lines.
func (s script) step(second, server int, e event, lines ...string) *programStep {
	e.Event = new(*e.Event)
	e.Seq = uint64(len(s.Events))
	e.At = atSecond(second)
	e.Node = sim.Server(server)
	e.Before = s.Last[e.Node]
	e.message = e.input
	e.program = &programStep{head: e.Seq, printed: lines}
	s.Last[e.Node] = e.Seq
	s.Events = append(s.Events, e)
	return e.program
}

// check compares the numbered steps for a violation at the last event with texts that they must and must not have.
func (s script) check(t *testing.T, id string, b *programio.Hang, want, unwanted []string) {
	t.Helper()
	last := s.Events[len(s.Events)-1]
	v := &sim.Violation{ID: id, Seq: last.Seq, At: last.At, Node: last.Node}
	v.Evidence[0] = sim.Fact{Kind: sim.FactStep, Number: last.Seq}
	r := &harness.Report{Result: &sim.Result{Violation: v}, Violations: []*sim.Violation{v}}
	q := s.newInquiry(nil, r)
	q.blocked = b
	q.findClues()

	got := ""
	for _, step := range q.cause() {
		got += step.Text + "\n"
	}
	got += "end"
	for _, text := range want {
		if !strings.Contains(got, text) {
			t.Errorf("the steps lack %q:\n%s", text, got)
		}
	}
	for _, text := range unwanted {
		if strings.Contains(got, text) {
			t.Errorf("the steps have %q:\n%s", text, got)
		}
	}
}

// missingVote returns a run in which n3 catches up and then never votes, while the others repeat their votes.
func missingVote() script {
	s := newScript()
	s.step(1, 3, event{Event: &fact{Kind: sim.Receive, From: sim.Server(2)}, input: "Block 6"})
	s.step(2, 3, event{Event: &fact{Kind: sim.Timeout}}).condition = lagOf("a goroutine at early.go:1")
	s.step(2, 3, event{Event: &fact{Kind: sim.Receive, From: sim.Server(1)}, input: "Block 7"}, "caught up to 7")
	for second := 3; second < 60; second++ {
		s.step(second, 3, event{Event: &fact{Kind: sim.Receive, From: sim.Server(1)}, input: "Vote 8"},
			fmt.Sprint("up for ", second))
		s.step(second, 1, event{Event: &fact{Kind: sim.Timeout},
			toPeer: "Vote 8"}).condition = lagOf("late.go:1")
		s.step(second, 2, event{Event: &fact{Kind: sim.Timeout}, toPeer: "Vote 8"})
	}
	return s
}

func TestAStallNamesTheSilentServerAndNoLateLag(t *testing.T) {
	missingVote().check(t, "liveness-write", nil,
		[]string{"n3 receives from n1 Block 7: log -> caught up to 7; after this, n3 is silent"},
		[]string{"n1 is silent", "n2 is silent", "late.go"})
}

func TestAServerWithAnEffectOrAReasonIsNotSilent(t *testing.T) {
	n1, n2, n3 := sim.Server(1), sim.Server(2), sim.Server(3)
	cut := []sim.Touch{{From: n1, To: n3}, {From: n2, To: n3}}
	for _, tt := range []struct {
		name string
		edit func(script)
	}{
		{"votes", func(s script) { s.step(60, 3, event{Event: &fact{}, toPeer: "Vote 8"}) }},
		{"writes", func(s script) { s.step(60, 3, event{Event: &fact{Wrote: true}}) }},
		{"down", func(s script) { s.step(60, 3, event{Event: &fact{Kind: sim.Crashed}}) }},
		{"paused", func(s script) { s.Situations = []record.Situation{{Paused: []sim.NodeID{n3}}} }},
		{"isolated", func(s script) { s.Situations = []record.Situation{{Cut: cut}} }},
		{"follows", func(s script) { s.states[n1].Leads = true }},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := missingVote()
			tt.edit(s)
			s.check(t, "liveness-write", nil, nil, []string{"silent"})
		})
	}
}

// opaqueSegment holds bytes that no decoder has recognized.
type opaqueSegment struct{ sim.Message }

func (opaqueSegment) Bytes() []byte                  { return []byte{1} }
func (opaqueSegment) Messages() []*programio.Message { return nil }

func TestUndecodedDataMayBeARequest(t *testing.T) {
	vote := &programio.Message{Method: "Vote"}
	for _, tt := range []struct {
		name    string
		segment sim.Message
		want    string
	}{
		{"a request", fakeSegment{message: vote}, "Vote"},
		{"a reply", fakeSegment{message: &programio.Message{Request: vote}}, ""},
		{"a heartbeat", fakeSegment{message: &programio.Message{Method: "Ping"}}, ""},
		{"a heartbeat over HTTP", fakeSegment{message: &programio.Message{Method: "GET", Fields: "/ping"}}, ""},
		{"a client's word", fakeSegment{message: &programio.Message{Method: "PUT", Fields: "/ping"}}, "PUT /ping"},
		{"undecoded", opaqueSegment{}, "data"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := requestIn(tt.segment); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestTheStepsEndWhereAGoroutineIsBlocked(t *testing.T) {
	b := &programio.Hang{Server: sim.Server(3), Since: atSecond(2), Place: "store.go:12"}
	missingVote().check(t, "liveness-write", b,
		[]string{"Block 6", "early.go", "Block 7; from 2.000000s on, n3 has the hang at store.go:12\nend"},
		[]string{"Vote", "silent", "late.go"})
}
