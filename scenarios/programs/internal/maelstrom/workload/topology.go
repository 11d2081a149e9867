package workload

import (
	"fmt"
	"strings"

	"schism/sim/printable"
)

// Topology returns the neighbours of the node with the index i among n nodes, in Maelstrom's order. The result may
// include indexes outside of 0 to n-1, which stand for no node.
type Topology func(i, n int) []int

// TopologyNames lists the names that [FindTopology] accepts.
var TopologyNames = []string{"grid", "line", "total", "tree", "tree2", "tree3", "tree4"}

// FindTopology returns the topology with the given name.
func FindTopology(name string) (Topology, error) {
	switch name {
	case "grid":
		return grid, nil
	case "line":
		return func(i, _ int) []int { return []int{i - 1, i + 1} }, nil
	case "total":
		return total, nil
	case "tree", "tree2":
		return tree(2), nil
	case "tree3":
		return tree(3), nil
	case "tree4":
		return tree(4), nil
	}
	return nil, fmt.Errorf("unknown topology %s; want one of %s", printable.Excerpt(name),
		strings.Join(TopologyNames, ", "))
}

// Of maps the name of each node to those of its neighbours.
func (t Topology) Of(nodes []string) map[string][]string {
	all := map[string][]string{}
	for i, node := range nodes {
		all[node] = []string{}
		for _, j := range t(i, len(nodes)) {
			if j >= 0 && j < len(nodes) {
				all[node] = append(all[node], nodes[j])
			}
		}
	}
	return all
}

// grid fills the rows of the smallest square that has room for all nodes.
func grid(i, n int) []int {
	side := 1
	for side*side < n {
		side++
	}
	neighbours := []int{i + side, i - side}
	if i%side < side-1 {
		neighbours = append(neighbours, i+1)
	}
	if i%side > 0 {
		neighbours = append(neighbours, i-1)
	}
	return neighbours
}

func total(i, n int) (neighbours []int) {
	for j := range n {
		if j != i {
			neighbours = append(neighbours, j)
		}
	}
	return neighbours
}

// tree returns the topology in which each node has a parent, and up to the given number of children.
func tree(children int) Topology {
	return func(i, _ int) (neighbours []int) {
		if i > 0 {
			neighbours = append(neighbours, (i-1)/children)
		}
		for child := range children {
			neighbours = append(neighbours, i*children+1+child)
		}
		return neighbours
	}
}
