package harness

import (
	"testing"

	"schism/checker"
)

// jointOfSix is a joint membership of six servers. Those in neither half are learners.
type jointOfSix [2]checker.ServerSet

func (j jointOfSix) Members() checker.ServerSet { return 0b111111 }
func (j jointOfSix) Passing() bool              { return true }

func (j jointOfSix) Quorum(have checker.ServerSet) bool {
	return checker.MajorityOf(j[0]).Quorum(have) && checker.MajorityOf(j[1]).Quorum(have)
}

func TestLearnersAreNoVoters(t *testing.T) {
	for _, j := range []jointOfSix{{0b1, 0b1}, {0b101101, 0b101101}, {0b111, 0b11100}, {0b11111, 0b100011}} {
		rigWant(t, "voters", votersOf(j, 6), j[0]|j[1])
	}
}
