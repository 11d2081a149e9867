// Package quorums names and reads the two settings that declare quorums, and computes what follows from them. The
// engine of the teaching page imports it, and must stay small, so it is no part of package experiment.
package quorums

import (
	"fmt"
	"strings"

	"schism/checker"
	"schism/sim/threshold"
)

// These settings declare the two quorums. Majority is their default, which suits any number of servers.
const (
	Election = "election-quorum"
	Commit   = "commit-quorum"
	Majority = "majority"
)

// Settings lists those settings.
var Settings = []string{Election, Commit}

// Parse reads the settings that valueOf returns, for a run with the given number of servers. It returns nil if both are
// a majority.
func Parse(servers int, valueOf func(name string) string) (_ *threshold.Quorums, err error) {
	values := [2]string{valueOf(Election), valueOf(Commit)}
	if strings.EqualFold(values[0], Majority) && strings.EqualFold(values[1], Majority) {
		return nil, nil
	}

	var rules [2]*threshold.Rule
	for i, value := range values {
		if rules[i], err = threshold.Parse(value, servers); err != nil {
			return nil, fmt.Errorf("setting %s: %w", Settings[i], err)
		}
	}
	return &threshold.Quorums{Servers: servers, Election: rules[0], Commit: rules[1]}, nil
}

// Membership is the [checker.Electing] membership of two rules.
type Membership struct{ *threshold.Quorums }

// Quorum implements [checker.Membership].
func (m Membership) Quorum(have checker.ServerSet) bool { return m.Commit.Spares(^uint64(have)) }

// Elects implements [checker.Electing].
func (m Membership) Elects(have checker.ServerSet) bool { return m.Election.Spares(^uint64(have)) }

// Members implements [checker.Membership].
func (m Membership) Members() checker.ServerSet { return 1<<m.Servers - 1 }

// Passing implements [checker.Membership].
func (Membership) Passing() bool { return false }

// VoteOf implements sides.Weighted. Each server is a voter, even if it counts only in elections.
func (Membership) VoteOf(int) (group, weight int) { return 0, 1 }

// Sizes returns the numbers of servers that elect and that commit. Both are 0 if it matters which servers they are.
func (m Membership) Sizes() (election, commit int) {
	if !m.ArePlain() {
		return 0, 0
	}
	return m.Election.Need, m.Commit.Need
}
