package zkserver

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
	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
	"schism/zab/ztree"
)

// violationExample provokes the violation id with a new server. text is a part of its message, which identifies the
// check.
type violationExample struct {
	id, text string
	provoke  func(s *Server) error
}

// observeIgnored shows a [Ghost] a step in which s ignores an event.
func observeIgnored(s *Server, ev sim.Event) error {
	g := Ghost{Server: func(sim.Machine) *Server { return s }}
	return g.Observe(sim.View{}, &sim.StepInfo{Node: sim.Server(1), Machine: s, Event: &ev})
}

var violationExamples = []violationExample{
	{Upkeep, "outstanding", func(s *Server) error {
		s.tree.Apply(1, &zkapi.Txn{Session: 7, Delta: zkapi.Delta{Kind: zkapi.CreateSessionTxn, Timeout: 4000}}, nil)
		s.lead.prep.Prepare(&s.tree, 2, &ztree.Request{Session: 7, Op: &zkapi.Op{Kind: zkapi.Create, Path: "/x"}})
		return observeIgnored(s, sim.Event{Kind: sim.TaskRun, Task: taskApply})
	}},
	{Upkeep, "for its last snapshot", func(s *Server) error {
		s.applied = s.policy.snapshotEvery
		return observeIgnored(s, sim.Event{Kind: sim.TaskRun, Task: taskApply})
	}},
	{Upkeep, "a connection that is closed", func(s *Server) error {
		s.connections = []connection{{channel: 1}}
		return observeIgnored(s, sim.Event{Kind: sim.Closed, Chan: 1})
	}},
	{Upkeep, "does not renew session", func(s *Server) error {
		s.lead.sessions = []tracked{{id: 7, timeout: 4000}}
		return observeIgnored(s, sim.Event{Kind: sim.Receive, Msg: &zab.Forward{Body: &Revalidate{Session: 7}}})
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
			// The zoo has the examples of the conformance rules.
			if isDeclared && !isShown && !strings.HasSuffix(id, "-rule") {
				t.Errorf("%s of %s has no row in violationExamples", id, name)
			}
		}
	}
}
