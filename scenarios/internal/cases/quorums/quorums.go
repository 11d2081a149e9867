// Package quorums names and reads the two settings that declare the sizes of quorums, and counts the failures that
// any quorums tolerate. The engine of the teaching page imports it, and must stay small, so it is no part of package
// experiment.
package quorums

import (
	"fmt"
	"strconv"

	"schism/checker"
	"schism/sim/printable"
)

// These settings declare the sizes of the two quorums. Majority is their default, which suits any number of servers.
const (
	Election = "election-quorum"
	Commit   = "commit-quorum"
	Majority = "majority"
)

// Settings lists those settings.
var Settings = []string{Election, Commit}

// Parse reads the settings that valueOf returns, for a run with the given number of servers. It returns the zero
// value if both are a majority.
func Parse(servers int, valueOf func(name string) string) (checker.Quorums, error) {
	var sizes [2]int
	for i, name := range Settings {
		value := valueOf(name)
		if value == Majority {
			continue
		}

		size, err := strconv.Atoi(value)
		switch {
		case err != nil || size < 1:
			return checker.Quorums{}, fmt.Errorf("setting %s: want a number from 1, or %s, not %s", name, Majority,
				printable.Excerpt(value))
		case size > servers:
			return checker.Quorums{}, fmt.Errorf("setting %s: want at most %d, since a run has %s, not %d; --servers "+
				"(in Go, WithServers) chooses their number", name, servers, printable.Count(servers, "server"), size)
		}
		sizes[i] = size
	}

	if sizes == [2]int{} {
		return checker.Quorums{}, nil
	}
	return checker.Quorums{Servers: servers, Election: sizes[0], Commit: sizes[1]}, nil
}
