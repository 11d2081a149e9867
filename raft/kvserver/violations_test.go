package kvserver

import (
	"bytes"
	"errors"
	"go/build"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"schism/checker/reference"
	"schism/raft/kvapi"
	"schism/sim"
)

// violationExample provokes the violation id with a new server. text is a part of its message, which identifies the
// check.
type violationExample struct {
	id, text string
	provoke  func(s *Server) error
}

// observeAnswers shows a [Ghost] two answers in one session: to request 1 by entry 5, and to seq by the entry index.
func observeAnswers(seq kvapi.Seq, index uint64) error {
	send := func(seq kvapi.Seq, index uint64) sim.Effect {
		m := &kvapi.Response{Session: 1, Seq: seq, Op: kvapi.Put}
		m.Out.Index = index
		return sim.Effect{Kind: sim.EffectSend, To: sim.Client(1), Msg: m}
	}
	step := &sim.StepInfo{Node: sim.Server(1), Effects: []sim.Effect{send(1, 5), send(seq, index)}}
	return NewGhost().Observe(sim.View{}, step)
}

// observeIgnored shows [Duties] a step in which s ignores an event from a client.
func observeIgnored(s *Server, ev sim.Event) error {
	ev.From = sim.Client(1)
	d := Duties{servers: []duties{{Server: s}}}
	return d.Observe(sim.View{}, &sim.StepInfo{Node: sim.Server(1), Machine: s, Event: &ev})
}

var violationExamples = []violationExample{
	{SessionOnce, "as entry 5 has done", func(*Server) error { return observeAnswers(1, 6) }},
	{SessionOnce, "the one before by entry 5", func(*Server) error { return observeAnswers(2, 4) }},
	{RequestDropped, "which it has passed", func(s *Server) error {
		s.applied = 1
		s.proposals = []proposal{{index: 1}}
		return observeIgnored(s, sim.Event{Kind: sim.Receive})
	}},
	{RequestDropped, "forgets a request", func(s *Server) error {
		return observeIgnored(s, sim.Event{Kind: sim.Receive, Msg: &kvapi.Request{}})
	}},
	{RequestDropped, "does not lead", func(s *Server) error {
		s.reads = []read{{id: 1}}
		return observeIgnored(s, sim.Event{Kind: sim.Receive})
	}},
	{WatchNeglected, "a stream that is closed", func(s *Server) error {
		s.streams = []stream{{channel: 1}}
		return observeIgnored(s, sim.Event{Kind: sim.Closed, Chan: 1})
	}},
	{WatchNeglected, "a watch that is canceled", func(s *Server) error {
		s.streams = []stream{{channel: 1, watches: []watch{{op: &kvapi.Op{Kind: kvapi.Watch, WatchID: 1}, next: 2}}}}
		cancel := &kvapi.Request{Op: kvapi.Op{Kind: kvapi.CancelWatch, WatchID: 1}}
		return observeIgnored(s, sim.Event{Kind: sim.Receive, Chan: 1, Msg: cancel})
	}},
	{WatchNeglected, "leaves a watch at revision 0", func(s *Server) error {
		s.streams = []stream{{watches: []watch{{op: &kvapi.Op{Kind: kvapi.Watch}, next: 1}}}}
		return observeIgnored(s, sim.Event{Kind: sim.Receive})
	}},
	{WatchNeglected, "no progress notification", func(s *Server) error {
		op := &kvapi.Op{Kind: kvapi.Watch, Flags: kvapi.FlagProgress}
		s.streams = []stream{{watches: []watch{{op: op, next: 2}}}}
		return observeIgnored(s, sim.Event{Kind: sim.Receive})
	}},
}

func TestViolationsFire(t *testing.T) {
	for _, example := range violationExamples {
		t.Run(example.id+"/"+example.text, func(t *testing.T) {
			err := example.provoke(NewServer(DefaultConfig(sim.Server(1), []sim.NodeID{sim.Server(1)})))
			var found *sim.Violation
			if !errors.As(err, &found) || found.ID != example.id || !strings.Contains(found.Detail, example.text) {
				t.Errorf("got %v, want %s with %q", err, example.id, example.text)
			}
		})
	}
}

func TestEveryViolationHasAnExample(t *testing.T) {
	pkg, err := build.ImportDir(".", 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range pkg.GoFiles {
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, id := range reference.IDs() {
			isDeclared := bytes.Contains(source, []byte(" = "+strconv.Quote(id)))
			isShown := slices.ContainsFunc(violationExamples, func(e violationExample) bool { return e.id == id })
			if isDeclared && !isShown {
				t.Errorf("%s of %s has no row in violationExamples", id, name)
			}
		}
	}
}
