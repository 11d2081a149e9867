package doctest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/raft/kvapi"
	"schism/scenarios"
	"schism/scenarios/steps"
	"schism/zab/zkapi"
)

const (
	faultsPage     = "reference/faults.md"
	operationsPage = "reference/experiments.md"
)

var builtInStores = []string{"raft/kv/calm", "zab/zk/calm"}

// cells returns the pieces of code in one column of a section's table. The first column is 0.
func cells(t *testing.T, page, heading string, column int) (all []string) {
	t.Helper()
	_, text, _ := strings.Cut(read(t, page), "# "+heading+"\n")
	text, _, _ = strings.Cut(text, "\n#")
	for line := range strings.Lines(text) {
		if row := strings.Split(line, "|"); strings.HasPrefix(line, "|") {
			all = append(all, captures("`([^`]+)`", row[column+1])...)
		}
	}
	if len(all) == 0 {
		t.Fatalf("%s has no table under %q", page, heading)
	}
	return all
}

// settingsOf returns the settings that a scenario names when it refuses another one.
func settingsOf(s *scenarios.Scenario) (names []string) {
	defer func() {
		_, list, _ := strings.Cut(fmt.Sprint(recover()), "the settings are ")
		names = strings.Split(strings.Replace(list, " and ", ", ", 1), ", ")
	}()
	s.WithSetting("unknown", "true")
	return nil
}

func TestTableOfOperationsIsCompleteAndRuns(t *testing.T) {
	t.Chdir(manualDir)
	// The servers and their clients make these operations themselves.
	ofServers := []string{"open-session", "lease-checkpoint", "disarm", "delete-container", "set-watches",
		"create-session", "check"}
	var kinds [2][]string
	for k := kvapi.OpKind(1); !strings.HasPrefix(k.String(), "OpKind"); k++ {
		kinds[0] = append(kinds[0], k.String())
	}
	for k := zkapi.OpKind(1); !strings.HasPrefix(k.String(), "OpKind"); k++ {
		kinds[1] = append(kinds[1], k.String())
	}

	for i, name := range builtInStores {
		t.Run(name, func(t *testing.T) {
			operations := cells(t, operationsPage, "Operations of Raft and ZAB", i+1)
			for _, kind := range kinds[i] {
				isOfKind := func(op string) bool { return strings.Fields(op)[0] == kind }
				if !slices.ContainsFunc(operations, isOfKind) && !slices.Contains(ofServers, kind) {
					t.Errorf("the table lacks %s", kind)
				}
			}

			c := steps.Start(t, scenarios.Must(name))
			for _, op := range operations {
				_, _ = c.Do(op) // the store may refuse it, but a text that is no operation ends the test
			}
		})
	}
}

func TestTableOfSettingsIsComplete(t *testing.T) {
	t.Chdir(manualDir)
	listed := map[string]bool{}
	for _, setting := range cells(t, operationsPage, "Settings", 0) {
		name, _, _ := strings.Cut(setting, "=")
		listed[name] = true
	}

	known := map[string]bool{}
	for _, name := range slices.Concat(builtInStores, []string{"etcd/defaults", "zookeeper/defaults"}) {
		for _, setting := range settingsOf(scenarios.Must(name)) {
			known[setting] = true
		}
	}
	if diff := cmp.Diff(slices.Sorted(maps.Keys(known)), slices.Sorted(maps.Keys(listed))); diff != "" {
		t.Errorf("%s lists other settings than the systems have (-systems +page):\n%s", operationsPage, diff)
	}
}

func TestTableOfProvocationsIsComplete(t *testing.T) {
	t.Chdir(manualDir)
	listed := cells(t, faultsPage, "Provocations", 0)
	for _, name := range builtInStores {
		for _, p := range scenarios.Must(name).System.Protocol.Provocations {
			if !slices.Contains(listed, "provoke n2 "+p.Name) {
				t.Errorf("%s lacks the provocation %s of %s", faultsPage, p.Name, name)
			}
		}
	}
}

func crashAfterOneCopy(t logger, c *steps.Cluster) {
	leader := c.Leader()
	follower := c.Others(leader)[0]
	c.Must(c.Put("x", "1"))
	last := c.State(leader).Last
	c.Until(func() bool { return c.State(follower).Applied == last })

	c.Go(func() { c.At(leader).Put("x", "2") })
	c.Until(func() bool { return c.State(follower).Last > last })
	c.Fault("crash %v", leader)
	t.Log(c.State(follower))
}

// logger keeps what an example logs.
type logger struct{ state *steps.State }

func (l logger) Log(s steps.State) { *l.state = s }

func TestExampleOfSeeingTheServers(t *testing.T) {
	t.Chdir(manualDir)
	var state steps.State
	crashAfterOneCopy(logger{&state}, steps.Start(t, scenarios.Must("raft/kv/calm")))

	_, code, _ := strings.Cut(read(t, "internal/doctest/steps_test.go"), "c *steps.Cluster) {\n\t")
	code, _, _ = strings.Cut(code, "\n}\n")
	want := strings.ReplaceAll(code, "\n\t", "\n") + " // " + state.String() + "\n"
	if !strings.Contains(read(t, "reference/steps.md"), want) {
		t.Errorf("reference/steps.md lacks this example:\n%s", want)
	}
}
