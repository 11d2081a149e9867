package zkserver_test

import (
	"testing"
	"time"

	"schism/sim"
	"schism/sim/recipe"
	"schism/zab/zkserver"
)

// contest returns a run in which three clients take a lock in turn, and the fourth is the resource.
func contest(seed uint64) sim.Config {
	work := zkserver.LockWork{
		Rounds: 6, WritesMin: 1, WritesMax: 4, Resource: sim.Client(4),
		ThinkMin: 10 * time.Millisecond, ThinkMax: 100 * time.Millisecond,
	}
	var c sim.Config
	c = world(seed, everything(), 4, tuning{client: func(cc *zkserver.ClientConfig) {
		cc.Recipe = work.Draw(c.Chooser, cc.ID)
	}})
	play := c.NewClient
	c.NewClient = func(id sim.NodeID) sim.Machine {
		if id == work.Resource {
			return recipe.NewResource(true)
		}
		return play(id)
	}
	return c
}

func TestClientsTakeALockInTurn(t *testing.T) {
	c := contest(1)
	r := sim.Run(c)
	holder, token, writes := map[uint64]sim.NodeID{}, map[uint64]uint64{}, uint64(0)
	for i := range r.History {
		w, ok := r.History[i].Input.(*recipe.Write)
		if !ok {
			continue
		}
		answer := r.History[i].Output.(*recipe.Wrote)
		if !answer.Accepted {
			t.Errorf("in fine weather %v is refused", w)
		}
		writes++
		holder[answer.Place], token[answer.Place] = r.History[i].Client, uint64(w.Token)
	}
	if writes < 3*6 {
		t.Errorf("%d writes, want at least one for each round of each client", writes)
	}
	for place := uint64(2); place <= writes; place++ {
		before, after := token[place-1], token[place]
		if after < before || after == before && holder[place] != holder[place-1] {
			t.Errorf("place %d goes to %v with token %d, after %v with %d", place, holder[place], after,
				holder[place-1], before)
		}
	}
}
