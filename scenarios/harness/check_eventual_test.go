package harness

import (
	"fmt"
	"strings"
	"testing"

	"schism/checker"
	"schism/sim"
)

// kvHistory returns consecutive operations on one key, such as "c1 n1 put a, c2 n1 get a". The server "?" stands for
// an unknown outcome.
func kvHistory(text string) (history []sim.Op) {
	for i, line := range strings.Split(text, ", ") {
		f := append(strings.Fields(line), "")
		client, _ := sim.ParseNodeID(f[0])
		op := sim.Op{Client: client, Process: client.Number(), Input: KVOp{Key: "x"},
			CallSeq: uint64(2*i + 1), ReturnSeq: sim.StillOpen}
		if f[2] == "put" {
			op.Input = KVOp{Put: true, Key: "x", Value: f[3]}
		}
		if server, ok := sim.ParseNodeID(f[1]); ok {
			op.Output, op.Outcome, op.ReturnSeq = &answered{output: f[3], server: server}, sim.OK, op.CallSeq+1
		}
		history = append(history, op)
	}
	return history
}

// kvHost returns a host for a key-value store with both session guarantees.
func kvHost(scope SessionScope) *host {
	return &host{y: System{Eventual: Eventual{ReadYourWrites: scope, MonotonicReads: scope}},
		clients: KV(1).player(nil, &Run{})}
}

func TestEventualKV(t *testing.T) {
	for _, c := range []struct {
		scope                SessionScope
		history, final, want string
	}{
		{SameServer, "c1 n1 put a, c1 n2 get, c1 n1 get a", "x=a", ""},
		{AnyServer, "c1 n1 put a, c1 n2 get", "x=a", "read-your-writes"},
		{AnyServer, "c1 n1 put a, c2 n1 get", "x=a", ""},
		{SameServer, "c1 n1 put a, c1 n2 put b, c1 n2 get a", "x=a", ""},
		{AnyServer, "c1 n1 put a, c1 n2 put b, c1 n2 get a", "x=b", "read-your-writes"},
		{SameServer, "c2 n1 put a, c1 n1 put b, c1 n1 get a", "x=b", "read-your-writes"},
		{SameServer, "c2 ? put a, c1 n1 put b, c1 n1 get a", "x=a", ""},
		{SameServer, "c2 ? put a, c1 n1 get a, c1 n1 get", "", "monotonic-reads"},
		{SameServer, "c2 n2 put a, c2 n2 put b, c1 n1 get b, c1 n1 get a", "x=b", "monotonic-reads"},
		{SameServer, "c2 n2 put a, c2 n2 put b, c1 n1 get b, c1 n3 get a", "x=b", ""},
		{SameServer, "c1 n1 put a, c1 n1 put b, c1 n1 put a, c1 n1 get a", "x=a", ""},
		{SameServer, "c1 n1 put a, c2 n1 put b", "x=a", "update-lost"},
		{SameServer, "c1 n1 put a", "y=a", "update-lost"},
	} {
		j, got := newEventualJudge(kvHost(c.scope), kvHistory(c.history)), ""
		for _, r := range append(j.sessions(), j.updatesKept([][]string{{c.final}})) {
			if r.Verdict != checker.Valid {
				got += r.Check
			}
		}
		if got != c.want {
			t.Errorf("%s, then %s, in scope %d: got %q, want %q", c.history, c.final, c.scope, got, c.want)
		}
	}
}

func TestSessionsWithoutEvidenceHaveNoVerdict(t *testing.T) {
	for want, input := range map[string]any{"Eventual.Sees": "read", "System.Replies": KVOp{}} {
		for _, r := range newEventualJudge(kvHost(SameServer), []sim.Op{{Input: input, Outcome: sim.OK}}).sessions() {
			if r.Verdict != checker.Unknown || !strings.Contains(r.Reason, want) {
				t.Errorf("got %v, want a request for %s", r, want)
			}
		}
	}
}

func TestUncheckableGuaranteesAreRefused(t *testing.T) {
	for want, y := range map[string]System{
		"needs Of":           {Decisions: checker.Decisions{Partial: true}},
		"SafetyOnly":         {SafetyOnly: true, Eventual: Eventual{State: func(sim.Machine) []string { return nil }}},
		"Eventual.State":     {Eventual: Eventual{Holds: setHolds}},
		"ReadYourWrites":     {Eventual: Eventual{Sees: setSees}},
		"must be SameServer": {Eventual: Eventual{MonotonicReads: 3}},
		"needs a Service":    {Eventual: Eventual{MonotonicReads: AnyServer}},
	} {
		t.Run(want, func(t *testing.T) {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
					t.Errorf("got %s", got)
				}
			}()
			Scenario{}.WithSystem(y)
		})
	}
}

func FuzzParseSet(f *testing.F) {
	for _, text := range []string{"read", " add  1.2", "add", "read x", ""} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if op, err := parseSet(text); err == nil && op.String() != strings.Join(strings.Fields(text), " ") {
			t.Errorf("%q is read as %q", text, op)
		}
	})
}

func TestGuaranteesWithAllTheirPartsAreAccepted(t *testing.T) {
	state := func(sim.Machine) []string { return nil }
	for _, tt := range []struct {
		name   string
		system System
		want   string
	}{
		{"partial decisions", System{Decisions: checker.Decisions{Partial: true, Of: noDecisions}}, ""},
		{"safety only", System{SafetyOnly: true}, ""},
		{"a state alone", System{Eventual: Eventual{State: state}}, ""},
		{"Holds", System{Service: Set(), Eventual: Eventual{State: state, Holds: setHolds}}, ""},
		{"Holds without a service", System{Eventual: Eventual{State: state, Holds: setHolds}}, "needs a Service"},
		{"own writes", System{Service: Set(), Eventual: Eventual{Sees: setSees, ReadYourWrites: AnyServer}}, ""},
		{"monotonic reads", System{Service: Set(), Eventual: Eventual{Sees: setSees, MonotonicReads: AnyServer}}, ""},
	} {
		rigRefuses(t, tt.name, tt.want, func() { rigScenario().checkViews(&tt.system) })
	}
}

func TestSessionNeedsEvidenceOnlyForWhatIsPromised(t *testing.T) {
	anonymous := []sim.Op{{Input: KVOp{}, Outcome: sim.OK}}
	for _, tt := range []struct {
		name    string
		scope   SessionScope
		history []sim.Op
	}{
		{"no guarantee", 0, kvHistory("c1 n1 put a, c1 n1 get")},
		{"no operations", SameServer, nil},
		{"any server may have answered", AnyServer, anonymous},
	} {
		for _, r := range newEventualJudge(kvHost(tt.scope), tt.history).sessions() {
			rigWant(t, tt.name, r.Verdict, checker.Valid)
		}
	}
}

func TestEqualStatesAdmitThatLostUpdatesAreNotChecked(t *testing.T) {
	v := rigWorld{}.view(t)
	for _, tt := range []struct {
		name           string
		eventual       Eventual
		wantsAdmission bool
	}{
		{"without Holds", Eventual{State: sameStates}, true},
		{"with Holds", Eventual{State: sameStates, Holds: setHolds}, false},
		{"different states", Eventual{State: differentStates()}, false},
	} {
		j := &eventualJudge{Eventual: tt.eventual}
		rigMentions(t, tt.name, j.states(v, v.Servers())[1].Reason, "Eventual.Holds", tt.wantsAdmission)
	}
}

func TestOnlyAnAcknowledgedUpdateCanBeLost(t *testing.T) {
	for _, tt := range []struct {
		history  string
		hasHolds bool
		want     checker.Verdict
	}{
		{"c1 n1 put a", true, checker.Invalid},
		{"c1 n1 put a", false, checker.Valid},
		{"c1 ? put a", true, checker.Valid},
		{"c1 n1 get a", true, checker.Valid},
	} {
		j := newEventualJudge(kvHost(0), kvHistory(tt.history))
		if !tt.hasHolds {
			j.Holds = nil
		}
		rigWant(t, tt.history, j.updatesKept([][]string{nil}).Verdict, tt.want)
	}
}
