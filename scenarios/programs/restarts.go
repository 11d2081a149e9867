package programs

import (
	"fmt"
	"slices"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/classify"
	"schism/scenarios/programs/internal/node"
)

// restartSetting selects the delay after an expected exit. Cases without it were saved when that was always 500 ms.
const restartSetting, restartSteadily, restartWithBackoff = "host.restarts", "steady", "backoff"

// timelyRepair is the name of the setting for node.Run.RepairsOnTime. In cases without it, a server whose clock has
// stood still gets its restart that much later.
const timelyRepair = "host.timely-repair"

// backsOff returns node.Run.BacksOff. Only a cluster whose servers may exit by themselves has the setting.
func (b *blueprint) backsOff(r *harness.Run) bool {
	mayExit := func(p *compiled) bool { return p.MayExit || p.patterns.Exits != nil }
	if b.lease == nil && !slices.ContainsFunc(b.all, mayExit) {
		return false
	}
	value := harness.Revise(r, restartSetting, restartSteadily, restartWithBackoff)
	if value != restartSteadily && value != restartWithBackoff {
		harness.Refuse(fmt.Errorf("setting %s: want %s or %s, not %q", restartSetting, restartWithBackoff,
			restartSteadily, value))
	}
	return value == restartWithBackoff
}

// maxStopsWithin keeps a run in which the servers stop one after the other within the longest time of a world.
const maxStopsWithin = 10 * time.Minute

// longestStop returns the greatest Program.StopsWithin of the servers.
func (b *blueprint) longestStop() (longest time.Duration) {
	for _, p := range b.all {
		if p != b.client {
			longest = max(longest, p.StopsWithin)
		}
	}
	return longest
}

// setUpStops applies classify.StopSetting to a run.
func (b *blueprint) setUpStops(run *node.Run) {
	current := classify.StopsAwaited
	if b.longestStop() > 0 {
		current = classify.StopsBounded
	}

	value := harness.Revise(run.Run, classify.StopSetting, classify.StopsIgnored, current)
	run.BoundsStops = value == classify.StopsBounded
	run.AwaitsStops = run.BoundsStops || value == classify.StopsAwaited
	if !run.AwaitsStops && value != classify.StopsIgnored {
		harness.Refuse(fmt.Errorf("setting %s: want %s, %s or %s, not %q", classify.StopSetting,
			classify.StopsBounded, classify.StopsAwaited, classify.StopsIgnored, value))
	}
}
