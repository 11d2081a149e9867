package checker

import "schism/sim"

// deadlineMode is the meaning of the bounds of [Service] and [Liveness].
type deadlineMode uint8

const (
	// hardDeadlines are bounds that the system promises. Every miss in a timely environment is a violation.
	hardDeadlines deadlineMode = iota
	// estimatedDeadlines are bounds that nearly all runs keep. A miss is only counted, for the comparison with the
	// baseline. The violation is an obligation that a rerun finds to be stuck.
	estimatedDeadlines
)

// modeOf returns the mode of bounds with the given baseline.
func modeOf(baseline sim.Ratio) deadlineMode {
	if baseline == 0 {
		return hardDeadlines
	}
	return estimatedDeadlines
}

// The divisors by which the checks of progress derive shorter times from their bounds. They are heuristics: each
// comment gives the reason why the time is a part of the bound, not a proof of the exact number.
const (
	// graceDivisor divides the longest bound of an [Availability]. The bounds include a reserve for repeated bad luck,
	// so a system nearly always recovers from one disturbance in half of the time.
	graceDivisor = 2
	// givenUpDivisor divides Availability.Answer. Clients time out before the whole allowance is used, so a stuck
	// operation shows as one that fails after half of it. An earlier failure is a prompt refusal.
	givenUpDivisor = 2
	// rejoinDivisor divides Availability.Lag. With the derived bound, a quarter is about half a heartbeat and half a
	// round trip. A follower that is still outside the leader's reign by then is catching up, and owes no deadline.
	rejoinDivisor = 4
	// newLeaderDivisor divides Bounds.Leader, which allows for many elections. A quarter of it after a change of the
	// leader, the change no longer explains an operation that is given up.
	newLeaderDivisor = 4
	// wastedDivisor divides the duration of an operation. If its client has spent more than a third of it on servers
	// that are no members, the members have not had the time that the client's timeout assumes.
	wastedDivisor = 3
	// settlingDivisor divides the duration of a rerun. Its first half is for the backlog and the late messages from
	// before the stabilization. Only the second half is evidence that the system is stuck.
	settlingDivisor = 2
	// catchUpDivisor divides the horizon of a rerun. A server may catch up in batches with a timeout between them, so
	// it has ceased only if it applies nothing in the last quarter.
	catchUpDivisor = 4
)
