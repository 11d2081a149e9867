// Package copies follows written values through the messages and disks of any system, so that faults can aim at its
// weak moments. Written values are unique, so a search for their bytes shows which servers have stored one, and which
// server has had it first.
//
// All results are suspicions, never violations. A system may hide its values by compression, or have unusual quorums.
// A wrong suspicion only wastes a fault, since the verdict comes from the answers that clients get.
//
// The search covers only the latest values, so reports take one fact from it: that a server lacks the last acknowledged
// value. All other sentences about copies come from a repetition of the run that records every write.
package copies

import (
	"cmp"
	"slices"
	"time"

	"schism/checker"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// Medium is a place in which a copy of a value counts as safe.
type Medium uint8

// The media, from the safest to the least safe.
const (
	// Synced is a file after its sync.
	Synced Medium = iota
	// Written is a file, for systems that assume that the power never fails.
	Written
	// Memory is a process, for systems that assume that none crashes.
	Memory
)

// Config describes the system that a [Tracker] follows.
type Config struct {
	// Servers is the number of servers. MayBeDown is the size of [Tracker.Minority].
	Servers, MayBeDown int
	// Needed is the number of safe copies that an acknowledged value should have, and Safe their medium.
	Needed int
	Safe   Medium
	// SeesElections makes the winner of the latest election the only leader. Without it, a server leads from the first
	// value that it stores or broadcasts before the others, which is some round trips later.
	SeesElections bool
}

// MayBeDown returns how many of the servers of a run may be down under the promise a, which was made for a cluster of
// the size largest. A smaller cluster needs a majority: if 2 of 5 may be down, then 1 of 3.
func MayBeDown(a checker.Availability, servers, largest int) int {
	minority := max(0, servers-1) / 2
	promised := max(0, min(a.MayBeDown, servers-1))
	if servers < largest {
		promised = min(promised, minority)
	}
	if a.BareQuorum {
		return max(promised, minority)
	}
	return promised
}

// Tracker is the observer that follows the values of one run. Clients report their writes by Begin and Acknowledge.
type Tracker struct {
	config Config
	// recent holds the latest values, oldest first. Only these are searched for.
	recent []*value
	// writing maps each client to the value of its last write.
	writing map[sim.NodeID]*value
	// latest is the value that was acknowledged last, or nil.
	latest *value
	// begun and acknowledged count the values. stored counts those that any server has written to a file, and seen
	// those that were found anywhere.
	begun, acknowledged, stored, seen int
	// answered counts the acknowledged writes, also those without a unique value.
	answered  int
	servers   []server
	elections elections
	// lastMinority is the previous result of Minority, at the event lastChosen.
	lastMinority []sim.NodeID
	lastChosen   uint64
}

// server is the state of one server.
type server struct {
	// leadsSince is the number of the value with which the server has begun to lead, or 0 if it does not lead.
	leadsSince int
	// storedAt is the time at which it last wrote a recent value that it did not have.
	storedAt sim.Time
	// inherits is set if its last step has stored a value that the leader had before its election.
	inherits bool
	disk     disk
}

// maxRecent bounds the values that are searched for. It is well above the writes that are in flight at one time.
const maxRecent = 16

// New returns the tracker for a run.
func New(c Config) *Tracker {
	return &Tracker{config: c, writing: map[sim.NodeID]*value{}, servers: make([]server, c.Servers),
		elections: newElections(c.Servers)}
}

// Begin records that a client calls a write. Its value is the last unique one in the text of the operation.
func (t *Tracker) Begin(client sim.NodeID, operation string) {
	x := newValue(operation)
	t.writing[client] = x
	if x == nil {
		return
	}
	t.begun++
	x.number = t.begun
	limit := maxRecent
	if t.config.SeesElections { // an inherited value has waited for several terms
		limit *= 4
	}
	t.recent = append(t.recent[max(0, len(t.recent)+1-limit):], x)
}

// Acknowledge records that a server has answered the write of a client. It reports whether the value has too few safe
// copies at this moment.
func (t *Tracker) Acknowledge(client, by sim.NodeID) (isSuspect bool) {
	x := t.writing[client]
	t.answered++
	if x != nil {
		t.acknowledged++
		t.latest = x
		x.hasGap = !t.isRecent(x)
	}
	if x == nil && t.IsVisible() {
		return false // a delete, for example
	}
	if !t.IsVisible() {
		t.assumeLeader(by)
		return false
	}
	t.elections.acknowledged(x.origin, x.originatedAt)
	x.safe = x.in(t.config.Safe)
	x.isSuspect = x.safe.Len() < t.config.Needed && (t.config.Safe == Memory || t.isVisibleInFiles())
	return x.isSuspect
}

// IsVisible reports whether most values were found in messages or files. Short values also occur by chance, so a
// single find proves nothing.
func (t *Tracker) IsVisible() bool { return 2*t.seen > t.acknowledged }

func (t *Tracker) isVisibleInFiles() bool { return 2*t.stored > t.acknowledged }

// RevealingWrites returns the number of writes so far that could reveal a new leader while the old one is cut off. That
// is 0 unless the values are visible in files. Messages reveal a leader only by a broadcast, and a leader of three
// servers that cannot reach one of them sends each value only once.
func (t *Tracker) RevealingWrites() int {
	if !t.isVisibleInFiles() {
		return 0
	}
	return t.begun
}

// Answered returns the number of calls of Acknowledge.
func (t *Tracker) Answered() int { return t.answered }

// Observe implements [sim.Observer].
func (t *Tracker) Observe(v sim.View, st *sim.StepInfo) error {
	n := st.Node
	if n == 0 || n.IsClient() {
		return nil
	}
	s := t.server(n)
	s.inherits = false
	if t.config.SeesElections {
		t.elections.shown(v)
	}
	switch ev := st.Event; {
	case ev.Kind == sim.Crashed:
		s.leadsSince = 0
		t.elections.crashed(n)
	case ev.Kind == sim.Opened && !ev.From.IsClient():
		t.elections.opened(n, ev.Chan)
	case ev.Kind == sim.Receive && !ev.From.IsClient() && ev.From != n:
		data := payload(ev.Msg)
		if len(data) > 0 {
			t.elections.received(n, ev.From, st.At)
		}
		t.search(data, func(x *value) { t.received(x, n) })
	}
	s.disk.observe(v, st, func(data []byte) (found []*value) {
		t.search(data, func(x *value) {
			t.wrote(x, n, st.At)
			found = append(found, x)
		})
		if x := t.latest; x != nil && !t.isRecent(x) && x.OccursIn(data) {
			x.writtenLate |= only(n)
		}
		return found
	})
	for i := range st.Effects {
		f := &st.Effects[i]
		to := Receiver(v, n, f)
		if f.Msg != nil && to != 0 && to != n && !to.IsClient() {
			data := payload(f.Msg)
			if len(data) > 0 {
				t.elections.sent(n, f.Chan, st.At)
			}
			t.search(data, func(x *value) { t.sent(x, n, to, st.At) })
		}
		// Some libraries keep the term and the vote in the name of a file.
		if op := fileChange(f).Op; op == programio.Write || op == programio.Rename {
			t.elections.wrote(n, st.At)
		}
	}
	return nil
}

// Receiver returns the node to which an effect of n sends its message, if it has one.
func Receiver(v sim.View, n sim.NodeID, f *sim.Effect) sim.NodeID {
	if f.Kind == sim.EffectSendOn {
		return v.OtherEnd(n, f.Chan)
	}
	return f.To
}

func (t *Tracker) server(n sim.NodeID) *server { return &t.servers[n.Number()-1] }

// isRecent reports whether search still looks for x.
func (t *Tracker) isRecent(x *value) bool { return x.number >= t.recent[0].number }

// search calls found for each recent value in data.
func (t *Tracker) search(data []byte, found func(*value)) {
	for _, x := range t.recent {
		if !x.OccursIn(data) {
			continue
		}
		if !x.isSeen {
			x.isSeen = true
			t.seen++
		}
		found(x)
	}
}

// received records that the server n has got x from another one.
func (t *Tracker) received(x *value, n sim.NodeID) {
	x.received |= only(n)
	t.follow(x, n)
}

// wrote records that the server n has written x to a file.
func (t *Tracker) wrote(x *value, n sim.NodeID, now sim.Time) {
	if x.written == 0 {
		t.stored++
	}
	if x.written&only(n) == 0 {
		s := t.server(n)
		s.storedAt = now
		s.inherits = s.inherits || t.elections.isInherited(x)
	}
	x.written |= only(n)
	t.originate(x, n, now)
	t.follow(x, n)
}

// broadcastWindow is the time within which two messages count as one broadcast.
const broadcastWindow = 20 * time.Millisecond

// sent records that a server has sent x to another one. A follower that forwards a request sends the value before the
// leader does, but to one server at a time. So only a broadcast shows the leader.
func (t *Tracker) sent(x *value, from, to sim.NodeID, now sim.Time) {
	last := x.lastSent
	x.lastSent = transfer{from, to, now}
	if last.from == from && last.to != to && now.Sub(last.at) <= broadcastWindow {
		t.originate(x, from, now)
	}
}

// originate makes n the origin of x, unless it has one. The origin of a value leads.
func (t *Tracker) originate(x *value, n sim.NodeID, now sim.Time) {
	if x.origin != 0 {
		return
	}
	x.origin = n
	x.originatedAt = now
	if s := t.server(n); s.leadsSince == 0 {
		s.leadsSince = x.number
	}
}

// follow ends the leadership of n if x, which n has just got, is a newer value of another origin. Until then a leader
// that is cut off continues to lead beside its successor, as it would according to its own log.
func (t *Tracker) follow(x *value, n sim.NodeID) {
	if s := t.server(n); x.origin != 0 && x.origin != n && x.number > s.leadsSince {
		s.leadsSince = 0
	}
}

// assumeLeader takes n, which has answered a write, for the only leader. That is wrong if it has forwarded the write,
// but it is the best guess without visible values.
func (t *Tracker) assumeLeader(n sim.NodeID) {
	for i := range t.servers {
		t.servers[i].leadsSince = 0
	}
	t.server(n).leadsSince = max(1, t.begun)
}

// Leads reports whether the server n seems to lead.
func (t *Tracker) Leads(n sim.NodeID) bool {
	if t.followsElections() {
		return t.elections.leader == n
	}
	return t.server(n).leadsSince > 0
}

// followsElections reports whether the leader is the winner of an election. A system that shows neither its elections
// nor its values is left to assumeLeader.
func (t *Tracker) followsElections() bool { return t.config.SeesElections && t.elections.electedAt > 0 }

// Leader returns the server that seems to have begun to lead last, or 0.
func (t *Tracker) Leader() (leader sim.NodeID) {
	if t.followsElections() {
		return t.elections.leader
	}
	since := 0
	for i, s := range t.servers {
		if s.leadsSince > since {
			leader = sim.Server(i + 1)
			since = s.leadsSince
		}
	}
	return leader
}

// StateInherited is the name of the state of [Tracker.Inherits], for triggers.
const StateInherited = "inherited"

// Inherits reports whether the last step of the server n has stored a value that the leader had before its election.
func (t *Tracker) Inherits(n sim.NodeID) bool { return t.server(n).inherits }

// Behind returns the servers that lack the latest acknowledged value. Without visible values that is all of them.
func (t *Tracker) Behind() checker.ServerSet {
	all := checker.AllServers >> max(0, checker.MaxServers-t.config.Servers)
	switch {
	case t.latest == nil || !t.IsVisible():
		return all
	case t.isVisibleInFiles():
		return all &^ t.latest.in(Written)
	}
	return all &^ t.latest.in(Memory)
}

// StoppedStoring reports whether the latest acknowledged value is in the writes of other servers, and in none of the
// server n. A report may state that, since this one value is followed however many writes have failed after it.
//
// It also returns the time at which n has last stored a recent value, or 0. That is only a clue to the cause, which no
// report may state: n may have stored older values at any time, for example in a snapshot.
func (t *Tracker) StoppedStoring(n sim.NodeID) (last sim.Time, stopped bool) {
	last = t.server(n).storedAt
	x := t.latest
	if x == nil || x.hasGap || !t.isVisibleInFiles() {
		return last, false
	}
	holders := x.written | x.writtenLate
	return last, holders != 0 && holders&only(n) == 0
}

// Minority returns Config.MayBeDown servers, chosen so that the others are the most likely to fail without them. In
// order of precedence, it takes servers that:
//
//  1. have the latest acknowledged value, so that the others must prove that they have it, or can store values at all;
//  2. were not in the previous result, so that repeated faults reach all servers;
//  3. lead, so that another server must. But a leader is spared if it has left a server behind, since a new leader
//     might cure that server.
func (t *Tracker) Minority(v sim.View) []sim.NodeID {
	if t.lastChosen == v.Seq() {
		return t.lastMinority // one fault may ask several times
	}
	lacking := t.Behind()
	sparesLeader := t.IsVisible() && lacking&^sides.SetOf(t.lastMinority) != 0
	if t.latest != nil && t.latest.isSuspect {
		lacking = ^t.latest.safe
		sparesLeader = false
	}
	leader, isShown := v.Leader()
	if !isShown {
		leader = t.Leader()
	}
	servers := slices.Clone(v.Servers())
	slices.SortStableFunc(servers, func(a, b sim.NodeID) int {
		return cmp.Or(
			prefer(a, b, func(n sim.NodeID) bool { return lacking&only(n) == 0 }),
			prefer(a, b, func(n sim.NodeID) bool { return !slices.Contains(t.lastMinority, n) }),
			prefer(a, b, func(n sim.NodeID) bool { return (n == leader) != sparesLeader }))
	})
	t.lastMinority = slices.Sorted(slices.Values(servers[:t.config.MayBeDown]))
	t.lastChosen = v.Seq()
	return t.lastMinority
}

// prefer compares two servers so that one with a property comes before one without it.
func prefer(a, b sim.NodeID, has func(sim.NodeID) bool) int {
	return cmp.Compare(sim.Bit(has(b)), sim.Bit(has(a)))
}

func only(n sim.NodeID) checker.ServerSet { return 1 << (n.Number() - 1) }
