package usual_test

import (
	"slices"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/internal/plans/usual"
	"schism/sim"
)

func TestOnlyUnchangedScenariosOfThreeServersAreDuplicates(t *testing.T) {
	duplicates := func(sizes []int, change func(scenarios.Table)) (names []string) {
		server := func(sim.NodeID, []sim.NodeID) sim.Machine { return nil }
		table := scenarios.Table(scenarios.Usual("x", scenarios.System{Sizes: sizes, Server: server}))
		change(table)
		for _, s := range table {
			if other := usual.Duplicated(s, table); other != nil {
				names = append(names, s.Name+"="+other.Name)
			}
		}
		return names
	}
	if got := duplicates([]int{3}, func(scenarios.Table) {}); !slices.Equal(got,
		[]string{"x/ring=x/bridge"}) {
		t.Errorf("with three servers: %v", got)
	}
	if got := duplicates([]int{3, 5}, func(scenarios.Table) {}); got != nil {
		t.Errorf("with three or five servers: %v", got)
	}
	if got := duplicates([]int{3}, func(table scenarios.Table) {
		table.Must("x/ring").Plan = scenarios.Scripted("1s crash n1\n2s recover")
	}); got != nil {
		t.Errorf("with another plan: %v", got)
	}
	rename := func(table scenarios.Table) { table.Must("x/bridge").Name = "y/bridge" }
	if got := duplicates([]int{3}, rename); got != nil {
		t.Errorf("with another system: %v", got)
	}
}

func TestDescriptionsThatCountFiveServersSaySo(t *testing.T) {
	for size, scaled := range map[int]bool{3: true, 5: false} {
		server := func(sim.NodeID, []sim.NodeID) sim.Machine { return nil }
		table := scenarios.Table(scenarios.Usual("x", scenarios.System{Sizes: []int{size}, Server: server}))
		if doc := table.Must("x/bridge").Doc; strings.HasPrefix(doc, "Scaled from five") != scaled {
			t.Errorf("with %d servers: %s", size, doc)
		}
	}
}

// cutsALink reports whether the faults of s cut a link between its servers.
func cutsALink(s *scenarios.Scenario) (cuts bool) {
	sim.NewWorld(sim.Config{Servers: s.Servers, Chooser: sim.NewSeeded(1), Limit: sim.Time(s.Length()),
		NewServer: func(sim.NodeID) sim.Machine { return inert{} }, Faults: s.Schedule(1).Planned(),
		Until: func(v sim.View) bool {
			for _, a := range v.Servers() {
				cuts = cuts || slices.ContainsFunc(v.Servers(), func(b sim.NodeID) bool { return v.IsCut(a, b) })
			}
			return cuts
		}}).Run()
	return cuts
}

type inert struct{}

func (inert) Step(sim.Time, sim.Event, *sim.Effects) {}

func TestPartitionsThatCutNothingAreSkippedAndSaySo(t *testing.T) {
	for size := 1; size <= 5; size++ {
		server := func(sim.NodeID, []sim.NodeID) sim.Machine { return inert{} }
		table := scenarios.Table(scenarios.Usual("x", scenarios.System{Sizes: []int{size}, Server: server}))
		for _, name := range strings.Fields("split-2-3 split-2-2-1 isolate-leader one-way bridge ring") {
			s := table.Must("x/" + name)
			if strings.HasPrefix(s.Doc, "Like calm") == cutsALink(s) {
				t.Errorf("%s with %d servers: the description is wrong: %s", name, size, s.Doc)
			}
			if slices.Contains(table.Distinct(), s) == strings.HasSuffix(s.Doc, "skips it") {
				t.Errorf("%s with %d servers: Distinct disagrees with the description: %s", name, size, s.Doc)
			}
			if len(scenarios.Table{s}.Distinct()) != 1 {
				t.Errorf("%s with %d servers is skipped although it is alone", name, size)
			}
		}
	}
}
