package node

import (
	"time"

	"schism/sim"
)

const (
	// stableLife is the time that a process must run for its exit to begin a new series.
	stableLife = 2 * time.Second
	// maxRestartDelay bounds the backoff.
	maxRestartDelay = 16 * time.Second
	// promptExits is the number of exits in a series that get restartDelay. A correct server may exit until it finds a
	// leader, and a later start would miss the writes that show the recovery. An exit that the server has announced may
	// also wait for an operator, so promptAnnouncedExits applies to it.
	promptExits, promptAnnouncedExits = 8, 40
)

// backoff spaces the restarts of a server that keeps exiting, as a supervisor does.
type backoff struct {
	// started is the start of the current process, and exited the time of the last exit that was counted.
	started, exited sim.Time
	// series counts the exits since a process was last stable, or since the heal.
	series int
}

// next counts an exit at the time now, and returns the delay until the next start. The delay doubles after the first
// prompt exits of a series. The heal may remove the cause of the exits, so it ends both a long delay and the series.
func (b *backoff) next(now, healed sim.Time, prompt int) time.Duration {
	if now.Sub(b.started) >= stableLife || b.exited < healed && healed <= now {
		b.series = 0
	}
	b.series++
	b.exited = now
	delay := restartDelay
	for i := prompt; i < b.series && delay < maxRestartDelay; i++ {
		delay *= 2
	}
	if now < healed {
		delay = min(delay, max(restartDelay, healed.Sub(now)))
	}
	return delay
}

// backOff counts an exit of the process, and returns the delay until the next start.
func (p *process) backOff(prompt int) time.Duration {
	now := p.host.View().Now()
	delay := p.installed.backoff.next(now, p.run.Healed, prompt)
	if p.run.mustPoll(now) {
		return restartDelay
	}
	return delay
}

// expectedDelay returns the delay after an exit that is no violation. SIGTERM and disk errors come from faults, so they
// cause no endless series.
func (p *process) expectedDelay() time.Duration {
	switch {
	case p.diskFailed || p.terminating:
		return restartDelay
	case p.announcedExit:
		return p.backOff(promptAnnouncedExits)
	}
	return p.backOff(promptExits)
}
