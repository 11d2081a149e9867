package programs

import (
	"cmp"
	"time"
)

// defaultStopsWithin is the time that systemd gives a service. It is generous, since waiting costs only virtual time.
const defaultStopsWithin = 90 * time.Second

// maxStopsWithin keeps a run in which the servers stop one after the other within the longest time of a world.
const maxStopsWithin = 10 * time.Minute

// stopBound returns the time within which c must exit after SIGTERM, or 0 if it need not.
func (c *compiled) stopBound() time.Duration {
	if c.MayIgnoreSIGTERM {
		return 0
	}
	return cmp.Or(c.StopsWithin, defaultStopsWithin)
}

// longestStop returns the greatest stopBound of the servers.
func (b *blueprint) longestStop() (longest time.Duration) {
	for _, p := range b.serverPrograms() {
		longest = max(longest, p.stopBound())
	}
	return longest
}
