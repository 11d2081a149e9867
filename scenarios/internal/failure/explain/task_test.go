package explain

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// fakeSegment is a segment with one message.
type fakeSegment struct {
	sim.Message
	message *programio.Message
}

func (fakeSegment) Bytes() []byte                    { return nil }
func (s fakeSegment) Messages() []*programio.Message { return []*programio.Message{s.message} }

// fakeChange is an operation on the file "db".
type fakeChange struct {
	sim.VolumeChange
	op programio.FileOp
}

func (fakeChange) String() string               { return "a change" }
func (c fakeChange) File() programio.FileChange { return programio.FileChange{Op: c.op, Name: "db"} }

// fakeProgram is a machine that counts as a whole program.
type fakeProgram struct{ sim.External }

func TestAConnectionThatNeverOpenedWasRefused(t *testing.T) {
	trace := newCausalTrace(words{})
	for i, tt := range []struct {
		kind    sim.EventKind
		channel sim.ChanID
		want    string
	}{
		{sim.Opened, 1, "c1: connection opened with n1"},
		{sim.Closed, 2, "c1: connection refused by n1"},
		{sim.Closed, 1, "c1: connection closed with n1"},
	} {
		trace.Trace(&sim.Record{StepInfo: &sim.StepInfo{Seq: uint64(i + 1), Node: sim.Client(1), Machine: fakeProgram{},
			Event: &sim.Event{Kind: tt.kind, From: sim.Server(1), Chan: tt.channel}}})
		if got := plainly(lineOf(trace.Events[i+1])); got != tt.want {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}

// The second request waits for a lock, and writes in the step that answers the first.
func TestWritesOfAWaitingRequestMakeNoReplyEarly(t *testing.T) {
	trace, first, second := newCausalTrace(words{}), new(programio.Message), new(programio.Message)
	step := func(ev sim.Event, effects ...sim.Effect) {
		seq := uint64(len(trace.Events))
		e := event{Event: &fact{Seq: seq, Node: sim.Server(1), Kind: ev.Kind, Before: seq - 1}}
		trace.recordProgram(&e, &sim.Record{StepInfo: &sim.StepInfo{Event: &ev, Effects: effects}})
		trace.Events = append(trace.Events, e)
	}
	change := func(op programio.FileOp) sim.Effect { return sim.Effect{Value: fakeChange{op: op}} }
	reply := func(to *programio.Message) sim.Effect {
		return sim.Effect{Msg: fakeSegment{message: &programio.Message{Fields: "OK", Request: to}}}
	}
	write, start, end := change(programio.Write), change(programio.StartSync), change(programio.EndSync)
	step(sim.Event{Kind: sim.Receive, Msg: fakeSegment{message: first}}, write, start)
	step(sim.Event{Kind: sim.Receive, Msg: fakeSegment{message: second}})
	step(sim.Event{Kind: sim.Synced}, end, write, reply(first), start)
	step(sim.Event{Kind: sim.Synced}, end, reply(second))
	trace.addStart(&event{Event: &fact{Seq: 5, Node: sim.Server(1)}, undone: undoneWrite("db")}, nil)
	trace.describePrograms()
	for _, e := range trace.Events[1:3] {
		if diff := cmp.Diff([]string{"writes and syncs db", "replies OK"}, e.Said); diff != "" {
			t.Errorf("request %d:\n%s", e.Seq, diff)
		}
	}
}

func TestAStuckClientsIncompleteReplyIsQuoted(t *testing.T) {
	send := func(channel sim.ChanID, text string) sim.Effect {
		return sim.Effect{Chan: channel, Msg: rawSegment{data: text}}
	}
	const silent = "it is not seen to reply"
	long := strings.Repeat("x", 50)
	for _, tt := range []struct {
		sent []sim.Effect
		want string
	}{
		{nil, silent},
		{[]sim.Effect{send(2, "to another")}, silent},
		{[]sim.Effect{send(1, "\x00\x08")}, silent},
		{[]sim.Effect{send(1, "$5\r\n"), send(1, "1.1\r\n")},
			`it begins a reply with "$5\r\n1.1\r\n", and is not seen to complete it`},
		{[]sim.Effect{send(1, long), send(1, long), send(1, long)},
			`it begins a reply with "` + long + long[:10] + `", and is not seen to complete it`},
	} {
		trace := newCausalTrace(words{})
		e := event{Event: &fact{Seq: 1, Node: sim.Server(1), From: sim.Client(1), Kind: sim.Receive}}
		request := sim.Event{Kind: sim.Receive, Chan: 1, Msg: fakeSegment{message: new(programio.Message)}}
		trace.recordProgram(&e, &sim.Record{StepInfo: &sim.StepInfo{Event: &request, Effects: tt.sent}})
		trace.Events = append(trace.Events, e)

		q := &inquiry{causalTrace: trace, violation: &sim.Violation{ID: "liveness-answer", Seq: 2},
			subjects: []sim.NodeID{sim.Client(1)}, report: &harness.Report{Result: new(sim.Result)}}
		if diff := cmp.Diff([]string{tt.want}, q.deadEnd().remarks); diff != "" {
			t.Error(diff)
		}
	}
}

func TestAHashOfTheStateIsNoDecision(t *testing.T) {
	trace, e := newCausalTrace(words{}), &event{Event: &fact{Seq: 1}, program: new(programStep)}
	decisions := []checker.Decision{{Kind: checker.Applied, Position: 1, Value: "a"},
		{Kind: checker.Hashed, Position: 1, State: 7}}
	trace.describeDecisions(&serverState{hash: 7}, decisions, e, func(_ outcomeSet, _ string, args ...any) {
		e.Said = append(e.Said, args[0].(string))
	})
	if diff := cmp.Diff([]string{"applies 1 (a)"}, e.Said); diff != "" || e.program.hash != "stays the same" {
		t.Errorf("the hash %s\n%s", e.program.hash, diff)
	}
}
