package nemesis

import (
	"math/bits"
	"slices"
	"time"

	"schism/sim"
)

// Aimed is the plan of faults that hit windows which are too short for faults at random times. Each run draws the
// lasting conditions of [Dense], and several faults for each of up to four aims:
//
//   - a loss of power after a message has left and before an earlier write is durable;
//   - a crash with an immediate restart, just after a reply, a write, a sync, a start or a vote;
//   - messages that are held back across a change of the leader, or across a restart;
//   - two candidates at once;
//   - new leaders that are deposed, or lose power, before they have replicated their logs;
//   - clients that lose their server just after a reply;
//   - a server that fails just after a write, or in one of config.States.
//
// Only config.States needs help from the system: the world recognizes the other windows, such as
// [sim.StateSentUnsynced]. An aim is left out unless config allows the kinds of fault that it consists of. The defaults
// and the last entry are those of Dense.
func Aimed(config SwarmConfig) Plan {
	return config.densePlan(func(s *swarm) {
		s.aimFault(0, durability)
		for i := range 3 {
			s.aimFault(1+i, aims...)
		}
	})
}

// An aim is a combination of faults for one kind of window.
type aim struct {
	// kinds are those that the configuration must allow.
	kinds []Kind
	// draw adds the nth fault of a run with this aim, from 1, and its undoing.
	draw func(s *swarm, d draw, nth int)
}

// durability is the aim that applies to every system with a disk, with a leader or without.
var durability = aim{[]Kind{KindCrashAll, KindSlowSync}, (*swarm).loseAcknowledged}

// aims lists all aims. The random draws of a run depend on their order.
var aims = []aim{
	{[]Kind{KindPowerLoss}, (*swarm).loseUnsynced},
	durability,
	{[]Kind{KindPowerLoss, KindSlowSync}, (*swarm).loseBacklog},
	{[]Kind{KindCrash}, (*swarm).bounce},
	{[]Kind{KindCrash, KindHold}, (*swarm).holdAcrossRestart},
	{[]Kind{KindIsolateLeader, KindHold}, (*swarm).holdAcrossElection},
	{[]Kind{KindIsolateLeader, KindDelay}, (*swarm).delayAcrossElection},
	{[]Kind{KindIsolateLeader, KindPause}, (*swarm).rivalCandidates},
	{[]Kind{KindLeaderSide}, (*swarm).deposeNewLeader},
	{[]Kind{KindPowerLoss}, (*swarm).bounceNewLeader},
	{[]Kind{KindIsolate, KindCrash, KindPause}, (*swarm).failInState},
	{[]Kind{KindClients, KindResetChannels}, (*swarm).moveClients},
}

// aimFault draws one of the candidates or none, and four to eight faults with this aim. The calls for one run have
// different numbers.
func (s *swarm) aimFault(number int, candidates ...aim) {
	allowed := slices.DeleteFunc(slices.Clone(candidates), func(a aim) bool {
		return slices.ContainsFunc(a.kinds, func(k Kind) bool { return !s.allows(k) })
	})
	d := aspectOf(s.chooser, aspectAims, sim.NodeID(number))
	if chosen := d.index(len(allowed) + 1); chosen > 0 {
		for nth := range 4 + d.index(5) {
			allowed[chosen-1].draw(s, d, nth+1)
		}
	}
}

// A window is a state of servers, with about the number of times that one server enters it in a short run.
type window struct {
	state string
	times uint
}

var (
	started      = window{sim.StateStarted, 4}
	wrote        = window{sim.StateWrote, 64}
	synced       = window{sim.StateSynced, 64}
	sentUnsynced = window{sim.StateSentUnsynced, 64}
	replied      = window{sim.StateReplied, 32}
	reignRaised  = window{sim.StateReignRaised, 4}
)

// inWindow draws a trigger for one of the windows on one server. Systems differ in how often they open a window, so
// half of the triggers wait for an early time.
func (s *swarm) inWindow(d draw, windows ...window) sim.Trigger {
	w := oneOf(d, windows...)
	if d.coin() {
		w.times >>= d.index(bits.Len(w.times))
	}
	return sim.Trigger{State: w.state, On: oneOf(d, s.servers...), Nth: 1 + d.index(int(w.times))}
}

// atRandom draws an instant at which a fault can begin.
func (s *swarm) atRandom(d draw) sim.Trigger {
	return sim.Trigger{After: d.span(s.Start, s.end()-s.MinFor)}
}

// later returns the trigger that fires the duration d after t.
func later(t sim.Trigger, d time.Duration) sim.Trigger {
	t.After += d
	return t
}

// strike lets do happen upon the trigger, unless the time for faults is over, and undo after the given duration.
func (s *swarm) strike(when sim.Trigger, do Fault, duration time.Duration, undo Fault) {
	end := later(when, duration)
	switch {
	case when.Waits():
		do = Before{s.end(), do}
	case when.After >= s.end():
		return
	default:
		end.After = min(end.After, s.end())
	}
	s.schedule = append(s.schedule, Entry{When: when, Do: do}, Entry{When: end, Do: undo})
}

// moment draws a time that is shorter than most round trips and syncs.
func (d draw) moment() time.Duration { return d.span(time.Millisecond, 10*time.Millisecond) }

// outage draws the duration of a fault that is meant to outlast an election timeout.
func (s *swarm) outage(d draw) time.Duration { return d.span(max(s.MinFor, s.MaxFor/3), s.MaxFor) }

// slowSyncs replaces the lasting condition of the target's disks.
func (s *swarm) slowSyncs(t Target, shortest, longest time.Duration) {
	s.add(s.Start+time.Millisecond, SetDisk{Target: t, Disk: sim.DiskProfile{SyncMin: shortest, SyncMax: longest}})
}

// totalLoss is the loss of power that no unsynced write survives.
var totalLoss = sim.PowerLoss{Drop: sim.Always}

// loseUnsynced cuts the power of a server that has sent a message before its writes were durable.
func (s *swarm) loseUnsynced(d draw, _ int) {
	when := s.inWindow(d, sentUnsynced, sentUnsynced, wrote)
	n := Nodes(when.On)
	s.strike(when, Crash{n, oneOf(d, totalLoss, totalLoss, d.powerLoss())}, d.moment(), Restart{n})
}

// loseAcknowledged cuts the power of all servers just after one of them has replied to a client. Syncs are slower
// than round trips, so that a reply which does not wait for them overtakes them.
func (s *swarm) loseAcknowledged(d draw, nth int) {
	if nth == 1 {
		s.slowSyncs(All, 30*time.Millisecond, 80*time.Millisecond)
	}
	when := later(s.inWindow(d, replied), time.Millisecond) // the reply arrives first
	s.strike(when, Crash{All, totalLoss}, d.moment(), Restart{All})
}

// loseBacklog makes the syncs of one server so slow that whole elections and commits overtake them, and cuts its power
// again and again while it sends.
func (s *swarm) loseBacklog(d draw, nth int) {
	when := s.inWindow(d, sentUnsynced, reignRaised)
	when.On = s.struck[0]
	n := Nodes(when.On)
	if nth == 1 {
		s.slowSyncs(n, s.MaxFor/10, s.MaxFor/2)
	}
	s.strike(later(when, d.span(0, oneOf(d, s.MinFor, soonAfter))), Crash{n, totalLoss}, d.moment(), Restart{n})
}

// bounce restarts a server so quickly that messages for its previous incarnation are still in flight.
func (s *swarm) bounce(d draw, _ int) {
	when := s.inWindow(d, replied, wrote, synced, started, reignRaised)
	crash := Crash{Target: Nodes(when.On)}
	if s.allows(KindPowerLoss) && d.coin() {
		crash.Loss = totalLoss
	}
	s.strike(later(when, oneOf(d, 0, d.moment())), crash, time.Millisecond, Restart{crash.Target})
}

// holdAcrossRestart delivers messages from or for one incarnation of a server while the next one runs.
func (s *swarm) holdAcrossRestart(d draw, _ int) {
	when := s.inWindow(d, wrote, replied, reignRaised)
	n := Nodes(when.On)
	hold := oneOf(d, Hold{All, n}, Hold{n, All})
	crashAfter, down := d.span(time.Millisecond, soonAfter), d.moment()
	s.strike(when, hold, crashAfter+down+oneOf(d, d.moment(), s.outage(d)), Release(hold))
	s.strike(later(when, crashAfter), Crash{Target: n}, down, Restart{n})
}

// holdAcrossElection holds the messages of a leader until just after the next one is elected.
func (s *swarm) holdAcrossElection(d draw, nth int) {
	when := sim.Trigger{Mark: s.Mark, Nth: nth, After: d.span(s.MinFor, s.MaxFor)}
	release := Release{All, All}
	s.strike(when, Hold{Leader, All}, s.MaxFor, release)
	if d.coin() {
		s.strike(when, Hold{All, Leader}, s.MaxFor, release)
	}
	s.schedule = append(s.schedule, uponMark(s.Mark, nth+1, d.span(0, s.MinFor), release))
}

// delayAcrossElection delays the last messages from or to a leader, and isolates it. They arrive among the messages of
// a later reign.
func (s *swarm) delayAcrossElection(d draw, _ int) {
	when, outage := s.atRandom(d), s.outage(d)
	rule := AddRule{Action: sim.RuleDelay, From: Leader, To: All, Share: sim.Always,
		For: d.span(time.Millisecond, soonAfter)}
	rule.Delay = rule.For + outage + d.span(0, s.MaxFor)
	if d.coin() {
		rule.From, rule.To = All, Leader
	}
	if when.After+rule.For+rule.Delay < s.end() {
		s.add(when.After, rule)
		s.strike(later(when, rule.For), IsolateLeader, outage, Mend{All, All})
	}
}

// rivalCandidates isolates the leader and pauses the others, whose election timers then all fire when they resume.
func (s *swarm) rivalCandidates(d draw, _ int) {
	when, pause := s.atRandom(d), d.span(s.MinFor, s.MaxFor/2)
	s.strike(when, IsolateLeader, pause+d.span(s.MinFor, s.MaxFor/2), Mend{All, All})
	s.strike(later(when, time.Millisecond), Pause{Followers}, pause, Resume{All})
}

// deposeNewLeader leaves a new leader with a minority, so that logs diverge in reign after reign (Raft, figure 8).
func (s *swarm) deposeNewLeader(d draw, nth int) {
	when := sim.Trigger{Mark: s.Mark, Nth: nth, After: oneOf(d, 0, d.moment(), d.span(0, soonAfter))}
	s.schedule = append(s.schedule, Entry{When: when, Do: Mend{All, All}}) // the previous leader may take part again
	s.strike(later(when, time.Millisecond), SplitLeader{d.index(len(s.servers) / 2)}, s.outage(d), Mend{All, All})
}

// bounceNewLeader cuts the power of a new leader, whose first writes may not be durable yet.
func (s *swarm) bounceNewLeader(d draw, nth int) {
	when := sim.Trigger{Mark: s.Mark, Nth: nth, After: oneOf(d, d.moment(), d.span(0, soonAfter))}
	s.strike(when, Crash{Leader, totalLoss}, d.moment(), Restart{All})
}

// failInState isolates, crashes or pauses a server just after a write, or in a state of its protocol.
func (s *swarm) failInState(d draw, _ int) {
	windows := []window{wrote, synced}
	for _, state := range s.States {
		windows = append(windows, window{state, 8})
	}
	when := later(s.inWindow(d, windows...), oneOf(d, 0, d.moment()))
	switch n, duration := Nodes(when.On), d.span(s.MinFor, s.MaxFor); d.index(3) {
	case 0:
		s.strike(when, Isolate{n}, duration, Mend{All, All})
	case 1:
		s.strike(when, Crash{Target: n}, duration, Restart{n})
	default:
		s.strike(when, Pause{n}, duration, Resume{n})
	}
}

// moveClients separates the clients from a server that has just replied, so that they continue at one that is behind.
func (s *swarm) moveClients(d draw, _ int) {
	when := later(s.inWindow(d, replied), time.Millisecond)
	n := Nodes(when.On)
	s.schedule = append(s.schedule, Entry{When: when, Do: Before{s.end(), ResetChannels{Clients, n}}})
	s.strike(later(when, time.Millisecond), Cut{Clients, n}, d.span(s.MinFor, s.MaxFor), Mend{Clients, n})
}
