package rapidcheck

import (
	"testing"
	"time"
)

// Countdown ends a search with rapid so early that its result is printed before go test ends the process. Rapid does
// that itself only for a *testing.T, and not for the wrapper with which a [Search] edits its messages.
type Countdown struct {
	now func() time.Time
	// end is the time by which the last run must have ended. It is zero if the test has no timeout.
	end time.Time
	// asked is the time of the latest call of IsOver, and longest the longest time between two calls.
	asked   time.Time
	longest time.Duration
	isOver  bool
}

// Clock is the clock of new countdowns. Only tests replace it.
var Clock = time.Now

// NewCountdown returns the countdown of a search that begins now in the test t.
func NewCountdown(t *testing.T) *Countdown {
	deadline, isBounded := t.Deadline()
	if !isBounded {
		return &Countdown{}
	}
	return countdownTo(deadline, Clock)
}

// countdownTo returns a countdown that keeps a reserve for the report, and for the tests that follow.
func countdownTo(deadline time.Time, now func() time.Time) *Countdown {
	const maxReserve = 10 * time.Second
	return &Countdown{now: now, end: deadline.Add(-min(deadline.Sub(now())/10, maxReserve))}
}

// IsOver reports whether a further run may no longer fit. It must be called before each run, since it measures them.
// It allows the first run, and none after it has returned true.
func (c *Countdown) IsOver() bool {
	if c.end.IsZero() || c.isOver {
		return c.isOver
	}

	const safety = 3
	now := c.now()
	if !c.asked.IsZero() {
		c.longest = max(c.longest, now.Sub(c.asked))
		c.isOver = now.Add(safety * c.longest).After(c.end)
	}
	c.asked = now
	return c.isOver
}

// Halve gives up half of the time that is left. The report of a failure needs several runs after its shrinking.
func (c *Countdown) Halve() {
	if !c.end.IsZero() {
		c.end = c.end.Add(-max(0, c.end.Sub(c.now())/2))
	}
}
