package scenarios

import (
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/sim"
)

func TestCaseOfACopyReplaysAlone(t *testing.T) {
	s := Must("zab/zk/calm").WithServers(3)
	s.Clients = 8
	s.Settle += time.Minute
	saved, err := CaseOf(s.WithFaults("1s call put x 1 by c7"), 1)
	if err != nil {
		t.Fatal(err)
	}
	text := string(saved.Text())

	c, err := ParseCase([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	if _, drift, err := (&CorpusCase{Case: c}).Replay(); err != nil || drift != nil {
		t.Errorf("the replay has the differences %q and the error %v", drift, err)
	}
	if got, want := c.Scenario.Length(), saved.Scenario.Length(); got != want {
		t.Errorf("the run may take %v, want %v", got, want)
	}

	for _, line := range []string{"clients 0", "clients 1001", "clients many", "settle 25h", "settle 5", "constant a"} {
		word, _, _ := strings.Cut(line, " ")
		_, err := ParseCase([]byte(strings.Replace(text, "clients 8", line, 1)))
		if err == nil || !strings.Contains(err.Error(), word+": want") {
			t.Errorf("%s: got the error %v", line, err)
		}
	}
}

// bufferedSystem returns a system whose server panics if its setting has the value fatal.
func bufferedSystem(fatal int, values ...int) System {
	setUp := func(r *Run) System {
		isBroken := Pick(r, "buffer", values[0], values[1:]...) == fatal
		return System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine {
			if isBroken {
				return confused{}
			}
			return new(drowsy)
		}}
	}
	return System{Setup: setUp, Cost: 30, Sizes: []int{1},
		Service: ServiceOf[string, string]{Op: func(func(int) int, string) string { return "write" }}}
}

func TestRegressionCaseHasItsOwnConstantAndTodays(t *testing.T) {
	table := func(fatal int, values ...int) Table {
		return Table{Hosting(Scenario{Name: "s", Servers: 1, Clients: 1}, bufferedSystem(fatal, values...))}
	}
	saved, err := CaseOf(table(0, 10)[0], 1)
	if err != nil {
		t.Fatal(err)
	}
	saved.Guard = &harness.Guard{Violation: "panic"}

	for _, tt := range []struct {
		name  string
		table Table
		want  CaseStatus
	}{
		{"a harmless change", table(0, 1000), CasePassed},
		{"the bug needs the former value", table(10, 1000), CaseRegressed},
		{"the new value is the bug", table(1000, 1000), CaseRegressed},
		{"the bug needs a further value", table(1000, 10, 1000), CaseRegressed},
		{"a further value", table(10, 1000, 10), CaseRegressed},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, err := tt.table.ParseCase(saved.Text())
			if err != nil {
				t.Fatal(err)
			}
			if r, err := (&CorpusCase{Case: c}).Check(t.Context(), false); err != nil || r.Status != tt.want {
				t.Errorf("got %+v, %v, want %s", r, err, tt.want)
			}
		})
	}
}

func TestCaseOutlivesItsDefaultScenario(t *testing.T) {
	wide := bufferedSystem(10, 10)
	wide.Sizes = []int{1, 3}
	narrow := wide
	narrow.Assumes = ^nemesis.Takes(0)
	table := Table(Usual("store", narrow))

	for _, s := range Usual("store", wide) {
		saved := DrawCase(s, 1, sim.NewSeeded(1))
		c, err := table.ParseCase(saved.Text())
		if err != nil {
			t.Fatal(err)
		}
		if c.Scenario.Length() != s.Length() || c.Scenario.System.Assumes != narrow.Assumes {
			t.Errorf("%s has the length %v, and assumes %v", s.Name, c.Scenario.Length(), c.Scenario.System.Assumes)
		}
	}
	for _, name := range []string{"store/hung-dsik", "shop/hung-disk"} {
		if _, err := table.findSaved(name); err == nil {
			t.Errorf("the table has %s", name)
		}
	}
}
