package command

import (
	"fmt"
	"sync/atomic"
	"time"

	"schism/scenarios"
	"schism/sim"
)

// virtualClock shows the virtual time of the run that has started last. It is safe for concurrent use.
type virtualClock struct{ latest atomic.Pointer[runClock] }

// runClock holds the virtual time of one run.
type runClock struct{ now atomic.Int64 }

// Observe implements [sim.Observer].
func (c *runClock) Observe(v sim.View, _ *sim.StepInfo) error {
	c.now.Store(int64(v.Now()))
	return nil
}

// watch connects c with the runs of y, whose Setup must return a system with Observers.
func (c *virtualClock) watch(y *scenarios.System) {
	setup := y.Setup
	y.Setup = func(r *scenarios.Run) scenarios.System {
		system := setup(r)
		others := system.Observers
		system.Observers = func() []sim.Observer {
			own := new(runClock)
			c.latest.Store(own)
			return append(others(), own)
		}
		return system
	}
}

func (c *virtualClock) text() string {
	var now time.Duration
	if run := c.latest.Load(); run != nil {
		now = time.Duration(run.now.Load())
	}
	return fmt.Sprintf("the latest at %.1f s of virtual time", now.Seconds())
}

// clockWatcher is a watcher that shows a clock instead of the runs per second.
type clockWatcher struct {
	*watcher
	clock *virtualClock
}

// Hunting adds the clock to the progress of the hunt.
func (w clockWatcher) Hunting(title string, o *scenarios.HuntOptions) (end func()) {
	end = w.watcher.Hunting(title, o)

	w.hunting.mu.Lock()
	defer w.hunting.mu.Unlock()
	w.hunting.left = int(o.Seeds.Count())
	w.hunting.detail = w.clock.text
	return end
}
