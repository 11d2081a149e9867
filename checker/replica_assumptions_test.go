package checker

import (
	"math/rand/v2"
	"slices"
	"testing"

	"schism/sim"
)

// arbitrary is a replica whose bounds need not fit its entries.
type arbitrary struct {
	*actor
	shift *[2]Position
}

func (a arbitrary) FirstPosition() Position { return a.actor.FirstPosition() + a.shift[0] }
func (a arbitrary) LastPosition() Position  { return a.actor.LastPosition() + a.shift[1] }

func (arbitrary) ChangeAt(Position, Membership) (Membership, bool) { return nil, false }

func TestArbitraryReplicaNeverCausesPanic(t *testing.T) {
	found := map[string]bool{}
	for seed := range uint64(10_000) {
		random, shift := rand.New(rand.NewPCG(seed, 0)), new([2]Position)
		st := newStage(t, NewSplitBrain(func(m sim.Machine) Replica { return arbitrary{m.(*actor), shift} }, asReply))
		log := entries(1, 1, 2, 2)[:random.IntN(5)]
		st.write(1, log, 1, 2, 3)
		st.commit(Position(random.IntN(len(log)+1)), 1, 2)
		for i := 0; i < 20 && st.found == nil; i++ {
			n := 3 + random.IntN(2)
			a, p := st.at(n), Position(random.IntN(6))-1
			fields := []*Position{&a.base, &a.committed, &a.applied, &a.touched, &shift[0], &shift[1]}
			switch k := random.IntN(len(fields) + 2); k - len(fields) {
			case 0:
				a.log = slices.Clone(log[random.IntN(len(log)+1):])
			case 1:
				st.crash(n)
				st.start(n)
				continue
			default:
				*fields[k] = p
			}
			st.step(n, random.IntN(2) == 0)
		}
		if st.found != nil {
			found[st.found.ID] = true
		}
	}
	if !found[InvalidView] {
		t.Errorf("no view was invalid: %v", found)
	}
}
