package hashicorpraft

import (
	"time"

	"schism/nemesis"
	"schism/sim"
)

// interruptChanges is a plan of rounds, in each of which the leader is cut off during a membership change or a
// transfer. A change then reaches only some servers, and the next leader may overwrite it. After a transfer, the next
// leader serves while the old one has not timed out yet. Some servers also restart, or miss changes.
func interruptChanges(c sim.Chooser, servers, _ []sim.NodeID) (s nemesis.Schedule) {
	const ms, heal = time.Millisecond, 12 * time.Second
	key := sim.Key{Decision: sim.DecidePlan}
	oneIn := func(n int) bool { return c.Index(key, n) == n-1 }
	within := func(least, most time.Duration) time.Duration { return c.Span(key, least, most).Truncate(ms) }
	anyServer := func() nemesis.Target { return nemesis.Nodes(servers[c.Index(key, len(servers))]) }
	mend := nemesis.Mend{From: nemesis.All, To: nemesis.All}

	if oneIn(3) { // several entries are in flight at once
		s = append(s, nemesis.Entry{When: sim.Trigger{After: 200 * ms},
			Do: nemesis.SetLinks{From: nemesis.All, To: nemesis.All, Link: sim.Link{Min: 10 * ms, Max: 30 * ms}}})
	}
	for begin, end := 700*ms, time.Duration(0); begin < heal-time.Second; begin = end {
		end = min(begin+within(1200*ms, 2400*ms), heal-10*ms)
		when, limit := sim.Trigger{Mark: markReconfigures, Since: begin + 200*ms}, end-500*ms
		if oneIn(3) {
			when.Mark = markTransfers
		}
		then := func(d time.Duration, f nemesis.Fault) {
			when.After, limit = when.After+d, min(limit+d, heal)
			s = append(s, nemesis.Entry{When: when, Do: nemesis.Before{At: limit, Do: f}})
		}
		if oneIn(4) { // the server needs a snapshot afterwards
			s = append(s, nemesis.Entry{When: sim.Trigger{After: begin}, Do: nemesis.Isolate{Target: anyServer()}},
				nemesis.Entry{When: sim.Trigger{After: end - ms}, Do: mend})
			continue
		}
		var heard time.Duration // the time for which the leader's messages still arrive
		if when.Mark == markTransfers || oneIn(3) {
			heard = within(5*ms, 20*ms)
			then(0, nemesis.Deafen{Target: nemesis.Leader})
		}
		then(heard, nemesis.Isolate{Target: nemesis.Leader})
		if follower := anyServer(); oneIn(2) {
			then(0, nemesis.Mend{From: nemesis.Leader, To: follower})
			then(0, nemesis.Mend{From: follower, To: nemesis.Leader})
			if when.Mark == markReconfigures { // the two are a side of their own
				then(0, nemesis.Cut{From: follower, To: nemesis.Followers})
			}
		}
		then(within(500*ms, 1100*ms), mend)
		if oneIn(3) {
			then(within(0, 300*ms), nemesis.Crash{Target: nemesis.All})
			then(5*ms, nemesis.Restart{Target: nemesis.All})
		}
	}
	s.Sort()
	return append(s, nemesis.Entry{When: sim.Trigger{After: heal}, Do: nemesis.Recover{}})
}
