package quorums_test

import (
	"testing"

	"schism/checker"
	"schism/scenarios/internal/cases/quorums"
)

func TestToleratedAssumesTheWorstServersFail(t *testing.T) {
	for _, tt := range []struct {
		name          string
		m             checker.Membership
		servers, want int
	}{
		{"a majority", checker.MajorityOf(0b11111), 5, 2},
		{"three voters at the end", checker.MajorityOf(0b11100), 5, 1},
		{"a large election", checker.Quorums{Servers: 5, Election: 4, Commit: 2}, 5, 1},
		{"a commit by all", checker.Quorums{Servers: 5, Election: 1, Commit: 5}, 5, 0},
		{"the largest exact size", checker.Quorums{Servers: 16, Election: 1, Commit: 1}, 16, 15},
		{"too many sets", checker.Quorums{Servers: 32}, 32, 4},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := quorums.Tolerated(tt.m, tt.servers); got != tt.want {
				t.Errorf("got %d, want %d", got, tt.want)
			}
		})
	}
}
