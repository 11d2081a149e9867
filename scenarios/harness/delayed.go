package harness

import (
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
)

// This file waits for delayed work. A slow sync, read, step or task can outlast its fault, and the recovery too.

// timeForDelayedWork returns the time by which such work extends the limit of the run. A scenario that draws its faults
// has chosen its limit for them.
func (h *host) timeForDelayedWork() time.Duration {
	if !h.runsAsWritten(h.schedule) {
		return 0
	}
	return longestDelay(h.schedule)
}

// longestDelay returns the longest time that a fault of the schedule gives to one sync, read, step or task.
func longestDelay(schedule nemesis.Schedule) (longest time.Duration) {
	for _, e := range schedule {
		fault, _ := classify.Fault(e.Do)
		longest = max(longest, classify.WorkDelayOf(fault))
	}
	return longest
}
