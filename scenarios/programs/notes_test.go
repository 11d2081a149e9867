//go:build expensive && linux

package programs_test

import (
	"fmt"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/scenarios/services"
	"schism/sim"
)

// notes returns one server of testdata/notes.
func notes(clients programs.HTTP, args ...string) programs.Cluster {
	clients.Port = 7070
	return programs.Cluster{Server: programs.Program{Package: "./testdata/notes", Args: args}, Clients: clients,
		Sizes: []int{1}}
}

// noteSet returns the clients of the set, which read it with the given path.
func noteSet(level, path string) programs.HTTP {
	return programs.HTTP{Workload: services.Workload{Model: "set", Level: level},
		Requests: map[string]string{"add": "POST /notes/{value}", "read": "GET /notes -> " + path}}
}

// noteCells returns the clients of the registers.
func noteCells(w services.Workload) programs.HTTP {
	return programs.HTTP{Get: "GET /cells/{key}", Put: "PUT /cells/{key}/{value}", Workload: w}
}

func TestTypedAndLineByLineRepliesAreJudgedRightly(t *testing.T) {
	for name, clients := range map[string]programs.HTTP{
		"expression":    noteSet("eventual", `/text":"([\w.~]+)/`),
		"path":          noteSet("eventual", "*.text"),
		"padded values": noteCells(services.Workload{ValueSize: []int{16}}),
	} {
		if warnings, err := try(t, notes(clients)); err != nil || warnings != "" {
			t.Errorf("%s: %s %v", name, warnings, err)
		}
		if r := usual(t, notes(clients), "calm").Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
			t.Errorf("%s: the correct server: %v %s", name, r.Violations, r.Reasons())
		}
		if r := usual(t, notes(clients, "-lossy"), "calm").Run(1, scenarios.Options{}); r.Verdict != checker.Invalid {
			t.Errorf("%s: the server that loses updates is %v", name, r.Verdict)
		}
	}
}

func TestTrialRefusesMisreadReplies(t *testing.T) {
	deaf := func(level string) programs.HTTP {
		h := noteCells(services.Workload{Level: level, ValueSize: []int{16}})
		h.Value = func([]byte) (string, error) { return "", nil }
		return h
	}
	const allLines = "The value is at the path *.text, so set:"
	for name, tt := range map[string]struct {
		cluster programs.Cluster
		want    string
	}{
		"numbers":         {notes(noteCells(services.Workload{})), "ValueSize: []int{16}"},
		"no path":         {notes(noteSet("eventual", "")), allLines},
		"first line only": {notes(noteSet("convergent", `/^\{"text":"([\w.~]+)/`)), allLines},
		"deaf":            {notes(deaf("convergent")), "Correct HTTP.Value"},
		"deaf and strict": {notes(deaf("linearizable")), "Correct HTTP.Value"},
		"panic":           {notes(noteSet("eventual", "*.text"), "-broken=panic"), "at main.loadLimits ("},
		"fatal error":     {notes(noteSet("eventual", "*.text"), "-broken=fatal"), "at main.releaseTwice ("},
	} {
		t.Run(name, func(t *testing.T) {
			skipByDay(t, "deaf_and_strict", "fatal_error")
			if _, err := try(t, tt.cluster); !strings.Contains(fmt.Sprint(err), tt.want) {
				t.Errorf("want %s in: %v", tt.want, err)
			} else {
				t.Log(err)
			}
		})
	}
}

func TestFinalReadsThatFailAreRetriedAndShown(t *testing.T) {
	clients := noteCells(services.Workload{Level: "eventual", Keys: []int{100}, ValueSize: []int{16}})
	c := scenarios.DrawCase(usual(t, notes(clients, "-flaky=1"), "calm"), 1, sim.NewSeeded(1))
	c.Workload = scenarios.Workload{{"0s write x 1.1"}}
	r, err := c.Run(scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	contains(t, fmt.Sprint(r.Violations), `read x at n1 failed: 500 unexpected EOF`)

	s := usual(t, notes(clients, "-flaky=4"), "calm")
	if r := s.Run(1, scenarios.Options{}); r.Verdict != checker.Valid || r.FinalReads > 100 {
		t.Errorf("after %d final reads: %v %s", r.FinalReads, r.Violations, r.Reasons())
	}
}
