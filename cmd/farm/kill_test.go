//go:build unix

package farm

import (
	"math/rand/v2"
	"testing"
	"time"

	"schism/cmd/farm/internal/ledger"
)

// brisk are flags of serve for small tasks and quick redelivery.
const brisk = "--json --task-time 20ms --ack-wait 3s"

// killHunt is a hunt of about 6,000 runs.
const killHunt = "all --seeds 1-2000"

// killDuringHunt runs three workers. Each time that more runs are counted, it kills and replaces a random one, and
// calls strike, which may replace serve. Then it checks the result.
func (s site) killDuringHunt(url, serveFlags string, rounds int, strike func(serve *process) *process) {
	s.hold()
	serve := s.start("serve", killHunt, brisk, serveFlags)
	var workers [3]*process
	for i := range workers {
		workers[i] = s.start("work --slots 1 --url", url)
	}
	conn, counted := s.connect(url), 0
	for range rounds {
		goal, left := counted+1+rand.IntN(200), 0
		serve.await(conn, func(l *ledger.Ledger) bool {
			s.allow(20)
			counted, left = l.Progress()
			return counted >= goal
		})
		if left == 0 {
			s.Fatal("the hunt is complete before the kills")
		}
		s.allow(100)
		time.Sleep(rand.N(30 * time.Millisecond))
		i := rand.IntN(len(workers))
		workers[i].kill()
		workers[i] = s.start(workers[i].args)
		serve = strike(serve)
	}
	s.release()
	got := serve.equalsHunt(killHunt)
	if h := got.Hunt; h.Known == 0 || h.Mutants != 1 || len(got.Cases) != 2 {
		s.Errorf("the planted bugs gave %d known findings, %d mutants and the cases %v", h.Known, h.Mutants, got.Cases)
	}
}

func TestHuntSurvivesKillsOfTheEmbeddedServer(t *testing.T) {
	t.Parallel()
	s, address := newSite(t, "planted"), freeAddress()
	s.killDuringHunt(address, "--listen "+address, 5, func(serve *process) *process {
		serve.kill()
		return s.start(serve.args)
	})
}
