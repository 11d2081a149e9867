package situations

import (
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/maintenance"
	"schism/scenarios/internal/faults/crashlines"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
)

// EveryLine is the name of the scenario that crashes servers at each line that changes a file.
const EveryLine = "every-line"

// Every run of that scenario takes the servers through the same life, so that a line which one run has passed in some
// phase is likely to be passed in that phase by the others too. The first phase has the start of the servers, and the
// second is calm. The others begin just before these times.
const (
	fallsBehindAt = 4 * time.Second
	losesPowerAt  = 8 * time.Second
	stopsAt       = 11 * time.Second
	lifeLength    = 13 * time.Second
)

// phases holds the times at which the phases begin.
var phases = [...]time.Duration{0, start - ms, fallsBehindAt - ms, losesPowerAt - ms, stopsAt - ms}

// Phases returns the times at which the phases begin in the runs of s, which has the plan of [CrashesAtLines].
func Phases(s *harness.Scenario) (times []sim.Time) {
	for _, t := range phases {
		times = append(times, sim.Time(s.System.Startup+t*(s.HealAt/lifeLength)))
	}
	return times
}

// CanCrashAtLines reports whether the servers of y are whole programs that may stall and crash.
func CanCrashAtLines(y *harness.System) bool {
	return y.Protocol.Goroutines && y.Assumes&(nemesis.TakesProcesses|nemesis.TakesSpeed) == 0
}

// CrashesAtLines returns the template whose runs crash at the entries of a list. Its plan calls list, which may make
// runs. With an empty list, the servers only go through their life.
func CrashesAtLines(y *harness.System, list func() *crashlines.List) faultplan.Template {
	return situation{name: EveryLine, servers: 1, length: lifeLength, isPlain: true,
		doc: "Servers are killed or lose power at a line that changes a file; each seed takes the next lines",
		draw: func(p *planBuilder) {
			p.life()
			if l := list(); len(l.Entries) > 0 {
				p.crashAtLines(p.entriesOf(l))
			}
		},
	}.template(y)
}

// life adds the faults that make servers run the code for elections, for catching up, for the operator's requests, for
// recovery and for a shutdown. It draws nothing.
func (p *planBuilder) life() {
	const back = fallsBehindAt + 2500*ms
	if p.minority() > 0 {
		p.Add(at(fallsBehindAt), nemesis.Isolate{Target: nemesis.Leader})
		p.Add(at(back-ms), nemesis.ResetChannels{A: nemesis.All, B: nemesis.All})
		p.Add(at(back), mendAll)
	}
	p.requestsOfLife()
	// With slow syncs, the crash is likely to interrupt a change, and so leaves files that recovery must repair.
	slow := sim.DiskProfile{SyncMin: 20 * ms, SyncMax: 100 * ms}
	p.Add(at(losesPowerAt-500*ms), nemesis.SetDisk{Target: nemesis.All, Disk: slow})
	crash := nemesis.Crash{Target: nemesis.All}
	if p.system.Assumes&nemesis.TakesUnsynced == 0 {
		crash.Loss = partialLoss
	}
	p.Add(at(losesPowerAt), crash, nemesis.ResetDisk{Target: nemesis.All})
	p.Add(at(losesPowerAt+restartDelay), nemesis.Restart{Target: nemesis.All})
	if p.provokes(sigterm) {
		p.Add(at(stopsAt), nemesis.Provoke{Target: nemesis.All, What: sigterm})
	}
}

// requestsOfLife sends each request of the operator for each server. The harmless ones are sent again while a server is
// away, so that it needs a snapshot to catch up. After the recovery, the last server is removed and added again.
//
// A request that another undoes is left out. It may discard the files that a crash has damaged, and a crash during it
// would keep the run from taking its turns, in which a damaged server shows.
func (p *planBuilder) requestsOfLife() {
	all := p.system.Protocol.Deployment.Operator
	harmless := all.Where(func(r maintenance.Request) bool { return !r.Disrupts })
	for i, r := range harmless {
		t := time.Duration(i) * time.Second / time.Duration(len(harmless))
		for _, n := range p.servers {
			p.request(at(2*time.Second+t.Truncate(ms)), r, n)
			p.request(at(fallsBehindAt+time.Second+t.Truncate(ms)), r, n)
		}
	}
	disrupting := all.Where(func(r maintenance.Request) bool {
		return r.Disrupts && !r.NeedsReversal() && !r.IsReversal()
	})
	for i, r := range disrupting {
		for j, n := range p.servers { // one at a time, since they may exclude each other
			t := time.Duration(i*len(p.servers)+j) * time.Second / time.Duration(len(disrupting)*len(p.servers))
			p.request(at(3*time.Second+t.Truncate(ms)), r, n)
		}
	}
	removals := all.Where(func(r maintenance.Request) bool { return r.Removes })
	if len(removals) == 0 || maintenance.MayBeRemoved(len(p.servers)) == 0 {
		return
	}
	last := p.servers[len(p.servers)-1]
	p.request(at(losesPowerAt+1300*ms), removals[0], last)
	if additions := all.Where(func(r maintenance.Request) bool { return r.Adds }); len(additions) > 0 {
		p.request(at(stopsAt-700*ms), additions[0], last)
		p.request(at(lifeLength-200*ms), additions[len(additions)-1], last) // the first may have failed
	}
}

// partialLoss is a loss of power that keeps some unsynced changes, and parts of some writes.
var partialLoss = sim.PowerLoss{Drop: 50 * sim.Percent, Tear: 50 * sim.Percent}

// restartDelay is the time for which a crashed server is down.
const restartDelay = 100 * ms

// entriesOf returns the entries of the run's seed. A chooser without a seed, as in a property test, draws one.
func (p *planBuilder) entriesOf(l *crashlines.List) []crashlines.Entry {
	if seeded, ok := p.Chooser.(*sim.Seeded); ok {
		return l.Of(seeded.Seed())
	}
	return []crashlines.Entry{oneOf(p, l.Entries...)}
}

// crashAtLines crashes each server for each entry, when it gets to that line. The replicas often do so at the same
// moment, and then none of them can repair the others. The entries must agree in LosesPower.
func (p *planBuilder) crashAtLines(entries []crashlines.Entry) {
	for i, e := range entries {
		pass := oneOf(p, e.Passes...)
		// In the longer window, other goroutines have time to rely on the change that has not happened.
		window := oneOf(p, ms, ms, 50*ms)
		stall := sim.Stall{At: e.At, From: e.From, AcrossRestarts: true, For: window, Crash: true}
		if e.LosesPower {
			stall.For = time.Second
			stall.Crash = false
			p.losePowerInStall(i+1, window)
		}
		p.prepareStall(i+1, stall, pass)
		if e.Again.Number > 0 {
			p.prepareStall(i+1, stall, e.Again)
		}
	}
}

// prepareStall orders a stall for the nth entry of a run, at the given pass.
func (p *planBuilder) prepareStall(nth int, stall sim.Stall, pass crashlines.Pass) {
	// A fault that shares its instant with another event takes a random number, which decides their order. The run
	// would then no longer repeat the origin of its entries.
	prepared := max(0, phases[pass.Phase]-time.Duration(nth)*time.Microsecond)
	stall.Pass = pass.Number
	p.Add(at(prepared), nemesis.StallGoroutine{Target: nemesis.All, Stall: stall})
}

// losePowerInStall cuts the power of each server the duration d after the beginning of its nth stall.
func (p *planBuilder) losePowerInStall(nth int, d time.Duration) {
	loss := oneOf(p, totalLoss, partialLoss)
	for _, n := range p.servers {
		c := p.chain(sim.Trigger{State: sim.StateStalled, On: n, Nth: nth}, p.End)
		c.then(d, nemesis.Crash{Target: nodes(n), Loss: loss})
		c.then(restartDelay, nemesis.Restart{Target: nodes(n)})
	}
}
