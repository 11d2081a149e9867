package situations

import (
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
)

// The other plans crash servers within milliseconds or seconds after a write. If the system may lose its last seconds,
// these crashes excuse nearly every write, and a server that deletes all its data would pass. The two plans here crash
// rarely, and so expose writes of all ages.

// The names of the scenarios.
const (
	OneCrash  = "one-crash"
	LateCrash = "late-crash"
)

const (
	// clientsEnd is about the time at which the default clients have called all their operations.
	clientsEnd = 15 * time.Second
	// leastQuiet is the shortest time between that and the late crash.
	leastQuiet = 30 * time.Second
	// outage is the time for which the servers are down.
	outage = time.Second
)

// RareCrashes returns the templates of one-crash and late-crash, or none if the system y must not crash. Their clients
// are not busy, since they would overwrite the old values.
func RareCrashes(y *harness.System) []faultplan.Template {
	if y.Assumes&nemesis.TakesProcesses != 0 {
		return nil
	}
	quiet := leastQuiet
	if w := harness.WorkloadOf(y); w != nil {
		for _, p := range w.Promises {
			quiet = max(quiet, 2*p.MayLose)
		}
	}
	late := clientsEnd + quiet
	situations := []situation{
		{name: OneCrash, length: clientsEnd + outage, draw: (*planBuilder).oneCrash,
			doc: "All servers crash once while clients write, which shows how recent a write must be to get lost"},
		{name: LateCrash, length: late + outage, draw: func(p *planBuilder) { p.lateCrash(late) },
			doc: "All servers crash after a long quiet time, so that even the oldest writes are exposed"},
	}
	var templates []faultplan.Template
	for _, s := range situations {
		s.isPlain = true
		t := s.template(y)
		t.Clients = faultplan.Calm.Clients
		t.Pace = 0
		t.Busy = false
		t.Budget.Takes = faultplan.Crashes.Takes &^ y.Assumes
		templates = append(templates, t)
	}
	return templates
}

// oneCrash draws the time of the crash, since a fixed one could always fall just after a periodic flush.
//
// Half of its power losses keep some unsynced writes. A cluster that never syncs would otherwise lose its membership
// too, and never answer the reads that show the lost updates.
func (p *planBuilder) oneCrash() {
	when := at(p.Within(clientsEnd/3, clientsEnd-ms))
	loss := p.loss(sim.PowerLoss{}, totalLoss)
	if loss == totalLoss && p.OneIn(2) {
		loss.Drop = 10 * sim.Percent
	}
	p.Add(when, nemesis.Crash{Target: nemesis.All, Loss: loss})
}

// lateCrash crashes all servers at the time `late`. Half of the runs have an early crash too, so that the late one
// meets files that a recovery has written.
func (p *planBuilder) lateCrash(late time.Duration) {
	if p.OneIn(2) {
		early := p.Within(2*time.Second, 8*time.Second)
		p.Add(at(early), p.crash(nemesis.All))
		p.Add(at(early+outage), nemesis.Restart{Target: nemesis.All})
	}
	p.Add(at(late), p.crash(nemesis.All))
}
