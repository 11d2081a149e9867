package faultplan

import (
	"time"

	"schism/nemesis"
	"schism/sim"
)

// LAN is the network of most scenarios: delays of a few milliseconds, and a loss of 1 %.
var LAN = sim.Link{
	Min: 500 * time.Microsecond, Max: 10 * time.Millisecond, Loss: sim.Percent,
	Tail: sim.Percent / 10, TailMax: 100 * time.Millisecond,
}

// SSD is the disk of all scenarios.
var SSD = sim.DiskProfile{SyncMin: 100 * time.Microsecond, SyncMax: 2 * time.Millisecond}

// The duration of an episode of faults, and of the time without faults before it. Both together fit into an
// EpisodeSlot.
const (
	CalmMin, CalmMax       = 1500 * time.Millisecond, 3 * time.Second
	EpisodeMin, EpisodeMax = 3 * time.Second, 6 * time.Second
	EpisodeSlot            = CalmMax + EpisodeMax
)

// Episodes returns a plan in which the faults happen one after the other, each healed before the next. The beginning
// and the duration of each episode are random. The last one has ended by len(faults)·EpisodeSlot.
func Episodes(faults ...nemesis.Fault) nemesis.Plan {
	return PlanOf(func(p *PlanBuilder, _, _ []sim.NodeID) {
		for i, f := range faults {
			p.episode(i, f)
		}
	})
}

// episode adds faults in the slot with the given index, and their recovery.
func (p *PlanBuilder) episode(slot int, faults ...nemesis.Fault) {
	begin := time.Duration(slot)*EpisodeSlot + p.Within(CalmMin, CalmMax)
	p.At(begin, faults...)
	p.At(begin+p.Within(EpisodeMin, EpisodeMax), nemesis.Recover{})
}

// Script returns the plan that text describes. It panics if text is not a valid schedule.
func Script(text string) nemesis.Plan {
	s, err := nemesis.ParseSchedule(text)
	if err != nil {
		panic("faultplan: " + err.Error())
	}
	return nemesis.Script(s)
}

// LeaseDriftPPM is the maximum drift of clocks in the scenarios of reads by lease, and the drift that leaders allow
// for. WildDriftPPM is the maximum drift in the scenarios where that allowance is too small.
const (
	LeaseDriftPPM = 100_000
	WildDriftPPM  = 500_000
)

// LogGrowth returns how many entries a built-in server may apply without shortening its log, if it saves a snapshot
// after every n. It keeps up to max(n, 16) entries for slow followers, begins the next snapshot at most n entries
// beyond these, and may apply another n while it saves that one.
func LogGrowth(n int) int { return max(n, 16) + 2*n }
