//go:build expensive

package systemtest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

// putAndRestart writes a key, and never reads it.
func putAndRestart(key string) string {
	return "1s call put " + key + " blue; 2s crash all; 3s restart all"
}

func TestLostWriteIsFoundWithoutARead(t *testing.T) {
	for _, service := range []string{"KV", "Workload", "text"} {
		for _, key := range []string{"color", "x"} { // the probes overwrite x
			t.Run(service+" "+key, func(t *testing.T) {
				run := func(forgets string) *scenarios.Report {
					s := calmOf(storeSystem(service, forgets)).WithFaults(putAndRestart(key))
					return s.Run(1, harness.Options{})
				}
				if r := run(key); r.ID() != checker.Linearizability {
					t.Errorf("a store that forgets the key has the result %s", r.ID())
				}
				if r := run(""); r.Verdict != checker.Valid || admitsUnreadKeys(r) {
					t.Errorf("a correct store has the result %s, and the notices %q", r.ID(), r.Notices)
				}
			})
		}
	}
}

func TestWritesInTheWordsOfAModelAreRead(t *testing.T) {
	y := storeSystem("KV", "color")
	y.Service = scenarios.ServiceOf[model.Request, model.Reply]{
		Op: func(pick func(int) int, unique string) model.Request {
			return [...]model.Request{{Do: "read", Key: "x"}, {Do: "write", Key: "x", Value: unique}}[pick(2)]
		},
		Parse:    model.ParseRequest,
		ReadOnly: func(r model.Request) bool { return r.Do == "read" },
		Judge:    scenarios.Linearizable(model.CASRegister()),
	}
	r := calmOf(y).WithFaults("1s call write color blue; 2s crash all").Run(1, harness.Options{})
	if r.ID() != checker.Linearizability {
		t.Errorf("a store that forgets the key has the result %s, and the notices %q", r.ID(), r.Notices)
	}
}

// The probes overwrite x before the final reads of the service begin.
func TestOwnFinalReadsHideNoLoss(t *testing.T) {
	acknowledgedKeys := func(history []sim.Op) (reads []string) {
		for _, op := range history {
			if op.Outcome == sim.OK {
				reads = append(reads, "get "+parseText(op.Input.(string)).Key)
			}
		}
		return reads
	}
	run := func(service scenarios.Service) *scenarios.Report {
		y := storeSystem("text", "x")
		y.Service = service
		return calmOf(y).WithFaults(putAndRestart("x")).Run(1, harness.Options{})
	}

	service := textService
	service.Final.Reads = func(history []sim.Op, _ sim.NodeID) []string { return acknowledgedKeys(history) }
	service.Final.Ordinary = acknowledgedKeys
	if r := run(service); r.ID() != checker.Linearizability {
		t.Errorf("with ordinary reads, the result is %s, with the notices %q", r.ID(), r.Notices)
	}

	service.Final.Ordinary = nil
	service.Op = func(_ func(int) int, unique string) string { return "put x " + unique }
	if r := run(service); !admitsUnreadKeys(r) {
		t.Errorf("without ordinary reads, the result is %s, with the notices %q", r.ID(), r.Notices)
	}
}

// A read of such a system may be stale, and the probes replace the value of x before the states are compared.
func TestEventualSystemAdmitsOverwrittenKeys(t *testing.T) {
	service := scenarios.KV(3)
	service.Judge = nil
	run := func(key string) *scenarios.Report {
		y := storeSystem("KV", key)
		y.Service = service
		y.Eventual.State = func(m sim.Machine) (items []string) {
			for key, value := range m.(*store).values {
				items = append(items, key+"="+value)
			}
			return items
		}
		return calmOf(y).WithFaults(putAndRestart(key)).Run(1, harness.Options{})
	}

	if r := run("color"); r.ID() != "update-lost" {
		t.Errorf("the loss of another key has the result %s", r.ID())
	}
	if r := run("x"); !strings.Contains(fmt.Sprint(r.Notices), `the probes have overwritten the key "x"`) {
		t.Errorf("the loss of x has the result %s, with the notices %q", r.ID(), r.Notices)
	}
}

func TestRunSaysWhyKeysWereNotRead(t *testing.T) {
	withoutGet := textService
	withoutGet.Op = func(_ func(int) int, unique string) string { return "put x " + unique }
	tests := []struct {
		want string
		edit func(*scenarios.Scenario)
	}{
		{"System.SafetyOnly", func(s *scenarios.Scenario) { s.System.SafetyOnly = true }},
		{"Scenario.Whole", func(s *scenarios.Scenario) { s.Whole = true }},
		{"Final.Ordinary", func(s *scenarios.Scenario) { s.System.Service = withoutGet }},
	}
	for _, tt := range tests {
		t.Run(tt.want, func(t *testing.T) {
			s := calmOf(storeSystem("KV", "color"))
			tt.edit(s)
			r := s.WithFaults(putAndRestart("color")).Run(1, harness.Options{})
			if r.Verdict != checker.Valid || !admitsUnreadKeys(r) || !strings.Contains(fmt.Sprint(r.Notices), tt.want) {
				t.Errorf("the result is %s, with the notices %q", r.ID(), r.Notices)
			}

			if r := s.WithFaults("1s crash all; 2s end").Run(1, harness.Options{}); admitsUnreadKeys(r) {
				t.Errorf("a script that writes nothing has the notices %q", r.Notices)
			}
		})
	}
}

// refuser is a store that refuses to read a key which it has lost.
type refuser struct{ store }

func (s *refuser) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if r, ok := ev.Msg.(*scenarios.Request[scenarios.KVOp]); ok && !r.Op.Put && s.values[r.Op.Key] == "" {
		out.Send(r.Client, r.Refuse())
		return
	}
	s.store.Step(now, ev, out)
}

func TestKeyThatNoServerReadsIsNoPass(t *testing.T) {
	y := storeSystem("KV", "")
	y.Server = func(sim.NodeID, []sim.NodeID) sim.Machine {
		return &refuser{store{values: map[string]string{}, forgets: "color"}}
	}
	r := calmOf(y).WithFaults(putAndRestart("color")).Run(1, harness.Options{})
	if r.Verdict == checker.Valid || !strings.Contains(fmt.Sprint(r.Reasons(), r.Violations), "get color") {
		t.Errorf("the result is %s: %s %v", r.ID(), r.Reasons(), r.Violations)
	}
}

// readsAfter returns the operations that were answered after the given time, up to the first probe.
func readsAfter(r *scenarios.Report, recovery sim.Time) (reads []string) {
	for _, op := range r.History {
		text := fmt.Sprint(op.Input)
		if strings.Contains(text, "probe.") {
			break
		}
		if op.Call >= recovery && op.Outcome == sim.OK {
			reads = append(reads, text)
		}
	}
	return reads
}

func TestBuiltInStoresReadEachWrittenKey(t *testing.T) {
	tests := []struct {
		scenario, script string
		want             []string
	}{
		{"raft/kv/calm", "1s call put a 1; 2s call put a 2; 3s call get b; 4s call delete c",
			[]string{"get a", "get c"}},
		{"raft/kv/calm", `1s call txn {mod a = 1} then {put b 1} else {delete c to e}`,
			[]string{"get b", "get c to e"}},
		{"raft/kv/calm", "1s call put a 1 by c2; 2s crash c2 forever", []string{"get a"}},
		{"raft/kv/update-delete", "1s call put a 1", []string{"get a"}},
		{"zab/zk/calm", `1s call put "a/b" 1`, []string{"sync /a%2Fb", "get /a%2Fb"}},
		{"zab/zk/calm", "1s call multi {create /a 1; create /a/s- 2 persistent-sequential}",
			[]string{"sync /a", "get /a", "children /a"}},
	}
	for _, tt := range tests {
		t.Run(tt.script, func(t *testing.T) {
			s := scenarios.Must(tt.scenario).WithFaults(tt.script)
			r := s.Run(1, harness.Options{})
			if diff := cmp.Diff(tt.want, readsAfter(r, sim.Time(s.HealAt))); diff != "" || admitsUnreadKeys(r) {
				t.Errorf("the notices are %q, and the reads differ:\n%s", r.Notices, diff)
			}
		})
	}
}

func TestOnlyCasesWithARunLackTheReads(t *testing.T) {
	s := calmOf(storeSystem("KV", "color"))
	const handwritten = "-- case --\nschema 2\nscenario store/calm\nseed 1\n-- workload --\n-- schedule --\n" +
		"1s call put color blue\n2s crash all\n3s restart all\n"
	result := func(text string) (*scenarios.Case, string) {
		c, err := scenarios.Table{s}.ParseCase([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		r, err := c.Run(harness.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return c, r.ID()
	}

	c, id := result(handwritten)
	if id != checker.Linearizability {
		t.Errorf("a handwritten case has the result %s", id)
	}
	if _, id := result(string(c.Text())); id != checker.Linearizability {
		t.Errorf("a printed case has the result %s", id)
	}
}
