package programs

import (
	"fmt"
	"slices"

	"schism/scenarios/harness"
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
