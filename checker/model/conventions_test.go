package model

import (
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/sim"
)

// inTurn is serial for operations that begin with the name of their client, and whose reply may be "?" for an
// unknown outcome.
func inTurn(t *testing.T, text string) (history []sim.Op) {
	var clients, lines []string
	for line := range strings.SplitSeq(text, "; ") {
		client, rest, _ := strings.Cut(line, " ")
		clients = append(clients, client)
		lines = append(lines, rest)
	}
	for i, op := range serial(t, lines...) {
		in := requestOf(&op)
		in.Client = clients[i]
		op.Input = in
		op.Process = i
		if replyOf(&op).Value == "?" {
			op.Outcome = sim.Unknown
			op.Output = nil
			op.ReturnSeq = sim.StillOpen
		}
		history = append(history, op)
	}
	return history
}

func TestAnyConventionAcceptsOneForAWholeHistory(t *testing.T) {
	const twice = "a acquire -> ok; a acquire -> ok; "
	for _, tt := range []struct {
		model, history string
		// blocked is the operation that the report names, or "" if the history is valid.
		blocked string
	}{
		{"log", "a append p -> 1; b append q -> 2; a read -> [p q]", ""},
		{"log", "a append p -> 1; b append p -> 2; a read -> [p p]", ""},
		{"log", "a append p -> 1; b append q -> ?; a append r -> 3", ""},
		{"log", "a append p -> 0; b append q -> 2", "append q -> 2"},
		{"log", "a append p -> 2", "append p -> 2"},
		{"log", "a append p -> 1; b append q -> 2; a append r -> 2", "append r -> 2"},
		{"log", "a append p -> 1; b append q -> 2; a read -> [p]", "read -> [p]"},
		{"mutex", twice + "b acquire -> no; a release -> ok; b acquire -> ok", ""},
		{"mutex", twice + "a release -> ok; b acquire -> no; a release -> ok; b acquire -> ok", ""},
		{"mutex", "a acquire -> ?; b acquire -> no; a acquire -> ok; a release -> ok; a release -> ok", ""},
		{"mutex", "a acquire -> 5; a acquire -> 5; a acquire -> 6; a release -> ok; b acquire -> 7", ""},
		{"mutex", "a acquire -> 5; a acquire -> 4", "acquire -> 4"},
		{"mutex", "a acquire -> 5; a acquire -> 6; a release -> ok; b acquire -> 6", "acquire -> 6"},
		{"mutex", twice + "b acquire -> 9", "acquire -> 9"},
		{"mutex", twice + "a release -> ok; b acquire -> no; b acquire -> 9", "acquire -> 9"},
	} {
		m, _ := Find(tt.model)
		history := inTurn(t, tt.history)
		if r, _ := m.Judge(history, "", checker.DefaultBudget); r.Verdict != checker.Invalid {
			t.Errorf("%s: the model itself says %v", tt.history, r.Verdict)
		}
		r, err := m.AnyConvention().Judge(history, "", checker.DefaultBudget)
		if err != nil || r.Verdict == checker.Unknown {
			t.Fatalf("%s: %v, %s", tt.history, err, r.Reason)
		}
		blocked := ""
		if r.Verdict == checker.Invalid {
			op := &r.Core[r.Blocked]
			blocked = Describe(requestOf(op), replyOf(op))
		}
		if blocked != tt.blocked {
			t.Errorf("%s: blocked is %q, want %q; %s", tt.history, blocked, tt.blocked, r.Reason)
		}
	}
}

// A counterexample of sequential consistency has no operation at which it fails.
func TestAnyConventionJudgesSequentialHistories(t *testing.T) {
	m, _ := Find("log")
	history := inTurn(t, "a append p -> 1; a append q -> 2; a read -> [p]")
	for i := range history {
		history[i].Process = 0
	}

	r, err := m.AnyConvention().JudgeLevel(history, "", "sequential", checker.Options{Budget: checker.DefaultBudget})
	if err != nil || r.Verdict != checker.Invalid {
		t.Fatalf("the verdict is %v, and the error %v", r.Verdict, err)
	}
	if !slices.ContainsFunc(r.Core, func(op sim.Op) bool { return requestOf(&op).Do == "read" }) {
		t.Errorf("the counterexample lacks the wrong read: %v", r.Core)
	}
}
