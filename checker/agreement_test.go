package checker

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/sim"
)

// scripted is a server that performs its lines of a script, one line a second: "n1 decided 3 x", "n1 applied 3 x 7"
// with the state 7, "n1 restored 3", "n1 write", "n1 sync", "n1 crash" or "n1 forget".
type scripted struct {
	id        sim.NodeID
	script    []string
	decisions []Decision
}

func (s *scripted) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	line, wait := int(time.Duration(now)/time.Second), time.Second-time.Duration(now)%time.Second
	if line < len(s.script) {
		out.SetTimer(0, wait, wait)
	}
	if ev.Kind != sim.Timeout || !strings.HasPrefix(s.script[line-1], s.id.String()) {
		return
	}
	var d Decision
	var node, verb string
	_, _ = fmt.Sscan(s.script[line-1], &node, &verb, &d.Position, &d.Value, &d.State) // the last fields are optional
	switch verb {
	case "crash":
	case "write":
		out.Append("log", []byte{1})
	case "sync":
		out.Sync(0)
	case "forget":
		s.decisions = nil
	default:
		d.Kind = map[string]DecisionKind{"decided": Decided, "applied": Applied, "restored": Restored,
			"hashed": Hashed, "other": 9}[verb]
		s.decisions = append(s.decisions, d)
	}
}

// agreementOn returns the ID of the violation of two servers that perform the script, "" if there is none.
func agreementOn(t *testing.T, script []string, partial bool) string {
	faults := ""
	for i, line := range script {
		if node, ok := strings.CutSuffix(line, " crash"); ok {
			faults += fmt.Sprintf("%d.1s crash %s losing 100%%\n%[1]d.2s restart %[2]s\n", i+1, node)
		}
	}
	schedule, err := nemesis.ParseSchedule(faults)
	if err != nil {
		t.Fatal(err)
	}
	of := func(m sim.Machine) []Decision { return m.(*scripted).decisions }
	a := NewAgreement(Decisions{Of: of, Partial: partial}, nil)
	w := sim.NewWorld(sim.Config{Servers: 2, Chooser: sim.NewSeeded(1), Limit: sim.Time(time.Minute),
		NewServer: func(id sim.NodeID) sim.Machine { return &scripted{id: id, script: script} },
		Faults:    schedule.Planned(), Observers: []sim.Observer{a}})
	if v := w.Run().Violation; v != nil {
		return v.ID
	}
	if r := a.Converged(w.View().Servers(), 0); r.Verdict != Valid {
		t.Errorf("decisions after the given time count: %v", r)
	}
	if v := a.Converged(w.View().Servers(), sim.Never).Violation(); v != nil {
		return v.ID
	}
	return ""
}

func TestAgreement(t *testing.T) {
	for _, c := range []struct{ script, want, wantPartial string }{
		{"n1 decided 7 x, n1 decided 0 y, n2 decided 0 y, n2 decided 7 x, n2 decided 7 x", "", ""},
		{"n1 applied 0 x 1, n1 applied 4294967297 y 2, n2 applied 0 x, n2 applied 4294967297 y 2", "", ""},
		{"n1 applied 1 x, n1 applied 2 y, n2 restored 1, n2 applied 2 y", "", ""},
		{"n1 applied 1 x, n2 applied 1 x, n1 crash, n1 applied 1 x", "", ""},
		{"n1 write, n1 applied 1 x, n1 crash, n1 applied 1 y, n2 applied 1 y", "", ""},
		{"n2 decided 2 z, n1 write, n1 applied 1 x 1, n1 applied 2 z 2, n1 crash, " +
			"n2 applied 1 y 3, n2 applied 2 z 4, n1 restored 2 - 4", "", ""},
		{"n1 decided 1 x, n2 applied 1 y", "agreement", "agreement"},
		{"n1 decided 1 x, n1 crash, n1 decided 1 y", "agreement", "agreement"},
		{"n1 write, n1 decided 1 x, n1 sync, n1 crash, n1 decided 1 y", "agreement", "agreement"},
		{"n1 write, n1 decided 1 x, n2 decided 1 x, n1 crash, n1 decided 1 y", "agreement", "agreement"},
		{"n1 applied 1 x, n1 applied 1 x", "apply-order", ""},
		{"n1 applied 1 x, n2 applied 2 y", "apply-order", ""},
		{"n1 applied 2 y, n2 applied 1 x", "apply-order", ""},
		{"n1 applied 1 x 5, n2 restored 1 - 6", "state-divergence", "state-divergence"},
		{"n1 applied 1 x, n1 applied 2 y, n1 hashed 1 - 5, n2 applied 1 x 5, n2 applied 2 y", "", ""},
		{"n1 applied 1 x, n1 hashed 1 - 5, n2 applied 1 x, n2 hashed 1 - 6", "state-divergence", "state-divergence"},
		{"n1 applied 1 x, n2 hashed 1 - 5", "convergence", ""},
		{"n1 decided 1 x, n1 crash", "decision-lost", ""},
		{"n1 decided 1 x, n1 decided 2 y, n2 decided 2 y", "convergence", ""},
		{"n1 applied 1 x, n2 decided 1 x", "convergence", ""},
		{"n1 decided 1 x, n1 forget", InvalidView, InvalidView},
		{"n1 other 1 x", InvalidView, InvalidView},
	} {
		script := strings.Split(c.script, ", ")
		if got := agreementOn(t, script, false); got != c.want {
			t.Errorf("%s: got %q, want %q", c.script, got, c.want)
		}
		if got := agreementOn(t, script, true); got != c.wantPartial {
			t.Errorf("%s, partial: got %q, want %q", c.script, got, c.wantPartial)
		}
	}
}

func TestValuesAreQuotedOnce(t *testing.T) {
	for value, want := range map[string]string{`put x`: `"put x"`, `"put x"`: `"put x"`, `"a" "b"`: `"\"a\" \"b\""`,
		"'a'": `"'a'"`} {
		if got := quotedOnce(value); got != want {
			t.Errorf("%s: got %s, want %s", value, got, want)
		}
	}
}
