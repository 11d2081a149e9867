package services_test

import (
	"testing"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/services"
	"schism/sim"
)

// quitter is a server of a cluster whose last server exits at its first final read, which follows all probes. A
// supervisor starts that server again. If breaks is set, no server answers a write after that.
type quitter struct {
	sim.Machine
	id, last sim.NodeID
	breaks   bool
	host     sim.Host
}

func (q *quitter) Attach(h sim.Host) { q.host = h }
func (*quitter) Detach()             {}
func (*quitter) Listens(uint16) bool { return true }

func (q *quitter) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	r, isRequest := ev.Msg.(*scenarios.Request[model.Request])
	hasQuit := q.host.View().Incarnation(q.last) > 1
	switch {
	case isRequest && !hasQuit && q.id == q.last && r.Op.Server != "":
		q.host.Respawn("it quits", 500*time.Millisecond)
	case isRequest && hasQuit && q.breaks && r.Op.Do != "read":
	default:
		q.Machine.Step(now, ev, out)
	}
}

// lateQuitter returns a calm scenario of quitters, which count as whole programs.
func lateQuitter(w services.Workload, breaks bool) *scenarios.Scenario {
	y := system(w, variant{localReads: true})
	y.Protocol.Goroutines = true
	newServer := y.Server
	y.Server = func(id sim.NodeID, all []sim.NodeID) sim.Machine {
		return &quitter{Machine: newServer(id, all), id: id, last: all[len(all)-1], breaks: breaks}
	}
	return scenario(y, "calm")
}

func TestRestartAfterTheProbesIsProbedAgain(t *testing.T) {
	for _, w := range []services.Workload{
		{Model: "kv", Level: "eventual", PerClient: []int{4}},
		{Model: "set", Level: "eventual", PerClient: []int{4}},
	} {
		if r := lateQuitter(w, false).Run(1, scenarios.Options{}); r.Verdict != checker.Valid || r.Restarts != 1 {
			t.Errorf("%s: %s after %d restarts: %s", w.Model, r.ID(), r.Restarts, r.Reasons())
		}
		if r := lateQuitter(w, true).Run(1, scenarios.Options{}); r.ID() != "liveness-answer" {
			t.Errorf("%s: servers that take no write after the restart have %s: %s", w.Model, r.ID(), r.Reasons())
		}
	}
}
