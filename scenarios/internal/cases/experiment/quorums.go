package experiment

import (
	"fmt"
	"strconv"

	"schism/checker"
	"schism/sim/printable"
)

// These settings declare the sizes of the two quorums. Majority is their default, which suits any number of servers.
const (
	ElectionQuorum = "election-quorum"
	CommitQuorum   = "commit-quorum"
	Majority       = "majority"
)

// QuorumSettings lists those settings.
var QuorumSettings = []string{ElectionQuorum, CommitQuorum}

// ParseQuorums reads the settings that valueOf returns, for a run with the given number of servers. It returns the zero
// value if both are a majority.
func ParseQuorums(servers int, valueOf func(name string) string) (checker.Quorums, error) {
	var sizes [2]int
	for i, name := range QuorumSettings {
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

// Quorums returns the quorums that s declares for a number of servers, or the zero value.
func (s Settings) Quorums(servers int) checker.Quorums {
	q, _ := ParseQuorums(servers, func(name string) string { // the system refuses a wrong value
		for _, chosen := range s {
			if chosen.Name == name {
				return chosen.Value
			}
		}
		return Majority
	})
	return q
}
