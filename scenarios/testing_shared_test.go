package scenarios

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/process/plaindata"
	"schism/sim"
)

func TestEachBuiltInScenarioIsPlainData(t *testing.T) {
	names := map[plaindata.Key]string{}
	for _, s := range All {
		key, isPlain := plaindata.KeyOf([]any{harness.Essence(s)})
		if !isPlain || names[key] != "" {
			t.Errorf("%s: plain %v, with the key of %q", s.Name, isPlain, names[key])
		}
		names[key] = s.Name
	}
}

// named is a test with another name.
type named struct {
	*testing.T
	name string
}

func (n named) Name() string { return n.name }

func TestOnlySystemsOfEqualPlainDataShareTheResultOfACase(t *testing.T) {
	calm := Must("raft/kv/calm")
	c, err := CaseOf(calm.WithServers(3).WithFaults("1s call put x 1; 2s call get x"), 1)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "kept.txtar")
	if err := os.WriteFile(file, c.Text(), 0o666); err != nil {
		t.Fatal(err)
	}

	edited := func(edit func(*Scenario)) *Scenario {
		s := calm.WithServers(5)
		edit(s)
		return s
	}
	judged := edited(func(s *Scenario) {
		s.System.Judge = func([]sim.Op, checker.Budget) []checker.Report { return nil }
	})
	wrapped := edited(func(s *Scenario) {
		setUp := s.System.Setup
		s.System.Setup = func(r *Run) System { return setUp(r) }
	})
	patient := func(s *Scenario) { s.System.Bounds.Leader = time.Minute }
	hosted := func() *Scenario { return Hosting(Scenario{Name: calm.Name, Servers: 3, Clients: 4}, calm.System) }
	planned := func() *Scenario {
		return Hosting(Scenario{Name: calm.Name, Servers: 3, Clients: 4, Plan: nemesis.Script(nil)}, calm.System)
	}

	for _, tt := range []struct {
		name     string
		s        *Scenario
		isShared bool
	}{
		{"the first", calm, false},
		{"the same", calm, true},
		{"the servers of the case", calm.WithServers(3), true},
		{"other faults and settings", calm.WithFaults("2s crash n1").WithSetting("forwarding", "false"), true},
		{"a judge", judged, false},
		{"the same judge", judged, false},
		{"a wrapped Setup", wrapped, false},
		{"the same wrapped Setup", wrapped, false},
		{"other bounds", edited(patient), false},
		{"equal bounds", edited(patient), true},
		{"hosted", hosted(), false},
		{"hosted alike", hosted(), true},
		{"a plan", planned(), false},
		{"a like plan", planned(), false},
	} {
		k, err := corpus.ReadFor(file, tt.s)
		if err != nil {
			t.Fatalf("%s: %v", tt.name, err)
		}
		got := (&caseTest{t: named{t, tt.name}}).guardOnce(&k.CorpusCase)
		if isShared := got.test != tt.name; isShared != tt.isShared {
			t.Errorf("%s: got the result of %q", tt.name, got.test)
		}
	}
}
