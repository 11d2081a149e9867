package programs

import (
	"fmt"
	"slices"

	"schism/scenarios/programs/internal/node"
)

// checkLoopbackPorts returns a checked copy of Cluster.LoopbackPorts, for a cluster with at most `size` servers.
func checkLoopbackPorts(rows [][]int, size int) (checked node.LoopbackPorts, err error) {
	seen := map[int]bool{}
	for _, row := range rows {
		if len(row) < size {
			return nil, fmt.Errorf("want a port for each of %d servers in each row of LoopbackPorts, not %v", size, row)
		}
		for _, port := range row {
			switch {
			case port < 1 || port > 65535:
				return nil, fmt.Errorf("want LoopbackPorts from 1 to 65535, not %d", port)
			case seen[port]:
				return nil, fmt.Errorf("want each port only once in LoopbackPorts, as on one host, but %d is repeated",
					port)
			}
			seen[port] = true
		}
		checked = append(checked, slices.Clone(row))
	}
	return checked, nil
}
