package harness

import (
	"fmt"

	"schism/scenarios/internal/clients/calls"
	"schism/sim"
)

// roleGuess records that a written line has had a role while no server claimed to lead. Its zero value is no guess.
type roleGuess struct {
	isSet bool
	at    sim.Time
	// inferred is the leader by the evidence, or 0.
	inferred sim.NodeID
}

// remark returns the end of the line that has the role. A call begins later than its guess if its client is busy or
// paused, and a leader may be known by then.
func (g roleGuess) remark(now sim.Time) string {
	switch {
	case !g.isSet:
		return ""
	case g.inferred != 0 && g.at == now:
		return fmt.Sprintf("; %s is inferred to lead", g.inferred)
	case g.inferred != 0:
		return fmt.Sprintf("; %s was inferred to lead at %v", g.inferred, g.at.Sub(0))
	case g.at == now:
		return "; no leader is known, so the role is a guess"
	}
	return fmt.Sprintf("; no leader was known at %v, so the role is a guess", g.at.Sub(0))
}

// takeGuess returns the guess of the line that has just happened, and forgets it.
func (c *narrator) takeGuess() roleGuess {
	g := c.guess
	c.guess = roleGuess{}
	return g
}

// keepCallGuess keeps the guess of the line that has just happened for the call with the given number.
func (c *narrator) keepCallGuess(number int) {
	if g := c.takeGuess(); g.isSet {
		c.callGuesses[number] = g
	}
}

// takeCallGuess returns the guess of the call on which a desk works. Only the first request of that call gets it.
func (c *narrator) takeCallGuess(desk *calls.Desk) roleGuess {
	if c.ops.isCalled == nil || !c.ops.isCalled() { // a call may wait for an operation of the workload
		return roleGuess{}
	}
	g := c.callGuesses[desk.CallNumber()]
	delete(c.callGuesses, desk.CallNumber())
	return g
}
