package zabzk

import (
	"fmt"
	"strconv"
	"time"

	"schism/scenarios/harness"
	"schism/zab"
)

// limit is a setting that counts ticks.
type limit struct {
	name string
	// usual is the value in ZooKeeper's sample configuration, for which the deadlines of the scenarios are made.
	usual int
}

var (
	initLimit = limit{"init-limit", 10}
	syncLimit = limit{"sync-limit", 5}
)

// The range of both limits.
const leastTicks, mostTicks = 2, 30

// request returns the user's value of the limit, or 0 if the run has none.
func (l limit) request(r *harness.Run) int {
	usual := strconv.Itoa(l.usual)
	text := harness.RequestsOf(r).Text(l.name, usual, usual)
	if r.Setting(l.name) == "" {
		return 0
	}

	ticks, err := strconv.Atoi(text)
	if err != nil || ticks < leastTicks || ticks > mostTicks {
		harness.Refuse(fmt.Errorf("setting %s: want %d to %d ticks, not %q", l.name, leastTicks, mostTicks, text))
	}
	return ticks
}

// equivalentTick returns the tick with which the usual limit would last as long as the requested one. It refuses a
// limit that is shorter than the default's, since the usual delays of the network would then cost a leader its quorum.
func (l limit) equivalentTick(requested int, c *zab.Config) time.Duration {
	length := time.Duration(requested) * c.Tick
	if least := time.Duration(l.usual) * zabTick; requested > 0 && length < least {
		harness.Refuse(fmt.Errorf("setting %s: %d ticks of %v are less than %v; set a longer tick", l.name, requested,
			c.Tick, least))
	}
	return length / time.Duration(l.usual)
}
