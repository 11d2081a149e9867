package scenarios

import (
	"slices"
	"strings"
	"testing"

	"schism/sim"
)

func TestOnlyUnchangedScenariosOfThreeServersAreDuplicates(t *testing.T) {
	duplicates := func(sizes []int, change func(Table)) (names []string) {
		server := func(sim.NodeID, []sim.NodeID) sim.Machine { return nil }
		table := Table(Usual("x", System{Sizes: sizes, Server: server}))
		change(table)
		for _, s := range table {
			if other := duplicated(s, table); other != nil {
				names = append(names, s.Name+"="+other.Name)
			}
		}
		return names
	}
	if got := duplicates([]int{3}, func(Table) {}); !slices.Equal(got,
		[]string{"x/split-2-2-1=x/split-2-3", "x/ring=x/bridge"}) {
		t.Errorf("with three servers: %v", got)
	}
	if got := duplicates([]int{3, 5}, func(Table) {}); got != nil {
		t.Errorf("with three or five servers: %v", got)
	}
	if got := duplicates([]int{3}, func(table Table) {
		table.Must("x/ring").Plan = Scripted("1s crash n1\n2s recover")
		table.Must("x/split-2-3").Name = "y/split-2-3"
	}); got != nil {
		t.Errorf("with another plan and another system: %v", got)
	}
}

func TestDescriptionsThatCountFiveServersSaySo(t *testing.T) {
	for size, scaled := range map[int]bool{3: true, 5: false} {
		server := func(sim.NodeID, []sim.NodeID) sim.Machine { return nil }
		table := Table(Usual("x", System{Sizes: []int{size}, Server: server}))
		if doc := table.Must("x/split-2-3").Doc; strings.HasPrefix(doc, "Scaled from five") != scaled {
			t.Errorf("with %d servers: %s", size, doc)
		}
	}
}
