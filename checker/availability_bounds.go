package checker

import (
	"errors"
	"fmt"
	"time"

	"schism/sim"
)

// Availability bounds how fast a system serves while a quorum of its servers is healthy, whatever happens to the
// others. Leader, Answer and Lag are independent promises; a zero value promises nothing.
type Availability struct {
	// Leader is for the time without a leader, after an election became necessary.
	Leader Allowance
	// Answer is for the time until an operation is answered that a client calls while there is a leader.
	Answer Allowance
	// Lag is the longest time that a follower may take to apply an entry after the leader has committed it. 0 promises
	// nothing.
	Lag time.Duration
	// Misled is set if a server that is partly connected to the quorum may keep it from making progress, as in ZAB.
	// Deadlines then hold only while each other server reaches all of the quorum or none.
	Misled bool
	// Moves is set if leaders may step down without a fault and without an operator's action, as in Raft without
	// PreVote.
	Moves bool
	// Except reports whether an operation may take longer, such as a wait for a lock. Nil means that none may.
	Except func(input any) bool
	// Disrupts reports whether an operation is an action of an operator, such as a transfer of the leadership or a
	// change of the membership. Nil means that none is. No deadline of Availability holds until the operation returns,
	// but for at most the longest of them. After the recovery, each action allows one reign more than Bounds.Reigns.
	//
	// A provocation of a machine is an action too, which ends at once. A server that a fault cuts off during an action
	// may still depose the leader when it returns.
	Disrupts func(input any) bool
	// Lingers is Misled for leaders only. It is set if a leader without a quorum does not step down, as in Raft without
	// CheckQuorum.
	Lingers bool
	// MayBeDown promises that writes succeed while that many servers are down, whichever they are: 1 for Raft on three
	// servers, or for a primary with one backup. The default scenarios then end by taking servers down in turn. The
	// number holds for the largest of System.Sizes; smaller clusters need a majority. It needs no other field, and
	// must not come from System.Setup.
	//
	// In each turn, a write must succeed within five times the longer of Bounds.Leader and Bounds.Answer. If the Bounds
	// have no Baseline, the limit is the sum of the two. Bounds.Converge limits the time that the servers get to catch
	// up before a turn.
	MayBeDown int
	// BareQuorum is MayBeDown for any minority, and promises more: the other servers need no time to catch up first.
	// The scenario bare-quorum then ends with a minority that never returns, so no probe or judge may need them all.
	BareQuorum bool
	// Baseline is the share of runs that may miss a deadline of one kind. If it is 0, every miss is a violation.
	// Otherwise the bounds are estimates: a run fails only if a rerun confirms that the system is stuck, and a hunt
	// fails if significantly more of its runs have a miss.
	Baseline sim.Ratio
}

// DefaultBaseline is a baseline for the bounds that [Timing] derives.
const DefaultBaseline = sim.Percent

// Promises reports whether a has any bound.
func (a Availability) Promises() bool { return a.longest() > 0 }

// Check returns an error if a cannot be checked in a run with the given number of servers.
func (a Availability) Check(servers int) error {
	switch {
	case min(a.Leader.Usual, a.Leader.Reserve, a.Answer.Usual, a.Answer.Reserve, a.Lag) < 0:
		return errors.New("a bound is negative")
	case a.MayBeDown < 0:
		return fmt.Errorf("MayBeDown is %d: want a number of servers", a.MayBeDown)
	case a.Baseline > sim.Always:
		return fmt.Errorf("the Baseline is %v: want at most 100%%", a.Baseline)
	case a.Baseline > 0 && !a.Promises():
		return errors.New("it has a Baseline but no bound: set Leader, Answer or Lag")
	case a.Promises() && servers > MaxServers:
		return fmt.Errorf("there are %d servers: want at most %d", servers, MaxServers)
	}
	return nil
}

// longest returns the longest of the bounds.
func (a *Availability) longest() time.Duration { return max(a.Leader.total(), a.Answer.total(), a.Lag) }

// grace returns the time within which the system nearly always recovers from a disturbance.
func (a *Availability) grace() time.Duration { return a.longest() / graceDivisor }

// Allowance bounds how long something takes that happens again and again, and whose duration is partly luck. Each time
// may take Usual. What it takes longer is taken from Reserve, and what it takes less is put back, up to the whole
// Reserve. So one election that needs three attempts is no violation, and ten elections that need two attempts each
// are one.
type Allowance struct {
	Usual, Reserve time.Duration
}

// Used is the greatest part of each [Allowance.Reserve], and of [Availability.Lag], that a run or a hunt has used, in
// percent. More than 100 is a miss.
type Used struct {
	Leader, Answer, Lag int
}

// Max returns the greater part for each reserve.
func (u Used) Max(other Used) Used {
	return Used{max(u.Leader, other.Leader), max(u.Answer, other.Answer), max(u.Lag, other.Lag)}
}

// Most returns the greatest of the parts.
func (u Used) Most() int { return max(u.Leader, u.Answer, u.Lag) }

// total returns the longest time that a allows.
func (a Allowance) total() time.Duration { return a.Usual + a.Reserve }

// used returns the part of the reserve that a has used at most, in percent.
func (a *Allowance) used(spent time.Duration) int { return int(100 * spent / max(a.Reserve, 1)) }

// account is an [Allowance] with what is spent of its reserve. most is the most that ever was.
type account struct {
	Allowance
	spent, most time.Duration
}

// settle counts something that has taken the time took.
func (a *account) settle(took time.Duration) {
	a.spent = max(0, a.spent+took-a.Usual)
	a.most = max(a.most, a.spent)
	if a.spent > a.Reserve { // the miss is counted, and must not cause another one
		a.spent = 0
	}
}

// left returns the longest time that the next one may take.
func (a *account) left() time.Duration { return a.Usual + a.Reserve - a.spent }

// Availability returns what a system with this timing achieves. The reserves are five elections without a result, and
// four requests that are not answered. A follower learns with the next heartbeat of what is committed, or, if the
// messages before changed their order, with the one after that.
func (t Timing) Availability() Availability {
	a := Availability{
		Leader: Allowance{Usual: (3*t.Election + t.RoundTrip) / 4, Reserve: 5 * t.Election},
		Answer: Allowance{Usual: t.Retry / 10, Reserve: 4 * t.Retry},
	}
	if t.Heartbeat > 0 {
		a.Lag = 2 * (t.Heartbeat + t.RoundTrip)
	}
	return a
}
