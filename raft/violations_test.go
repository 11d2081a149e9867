package raft

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker/reference"
	"schism/raft/quorum"
	"schism/sim"
)

// scene is a ghost in the middle of a step of the server n1. In a whole run one check often forestalls another, so each
// example changes a scene by hand until a single check fails.
type scene struct {
	*Ghost
	s *shadow
	n *Node
}

// newScene returns a healthy cluster of three in which n1 leads term 2. All disks hold three entries with the terms 1,
// 2 and 2, of which none is committed.
func newScene() scene {
	g := NewGhost()
	g.configs = []ghostConfig{{Membership: majority(0b111)}}
	n := New(DefaultConfig(sim.Server(1), []sim.NodeID{sim.Server(1), sim.Server(2), sim.Server(3)}))
	n.ApplyConfigAt = AtAppend
	n.role = Leader
	n.term = 2
	n.vote = n.ID()

	var log chain
	log.reset()
	for _, e := range []Entry{{Term: 1, Index: 1}, {Term: 2, Index: 2}, {Term: 2, Index: 3}} {
		hash := Extend(log.at(e.Index-1).hash, &e)
		log.put(e.Index, link{term: e.Term, hash: hash})
		g.origins.add(at(&e), log.at(e.Index-1).term, hash)
		n.log.append(e)
	}
	for i, id := range n.Servers {
		n.peers[i].next = 4
		s := g.shadow(id)
		s.slot = quorum.Slot(i)
		for _, disk := range []*holdings{&s.written, &s.durable} {
			*disk = holdings{term: n.term, vote: n.vote}
			disk.log.copyFrom(&log)
		}
	}

	g.cur = g.shadow(n.ID())
	c := scene{g, g.cur, n}
	c.elected(c.s, n)
	c.endStep()
	return c
}

// endStep checks the memory of n1 after a message from n2.
func (c scene) endStep() {
	c.compare(c.s, c.n, &sim.Event{Kind: sim.Receive, From: sim.Server(2), Msg: &AppendEntriesResponse{}})
}

// heartbeat checks the memory of n1 after its heartbeat timer has fired.
func (c scene) heartbeat() { c.compare(c.s, c.n, &sim.Event{Kind: sim.Timeout, Timer: heartbeatTimer}) }

func (c scene) commitTo(i Index) {
	c.n.commit = i
	c.endStep()
}

// send lets n1 send m to n2, which has asked for a vote with an empty log.
func (c scene) send(m sim.Message) {
	request := &sim.Event{Kind: sim.Receive, From: sim.Server(2), Msg: &RequestVote{}}
	c.sent(c.s, c.n, &sim.Effect{Kind: sim.EffectSend, To: request.From, Msg: m}, request)
}

func (c scene) write(e Entry) { c.record(appendEntry(nil, &e)) }

func (c scene) writeChange(i Index, change Change) {
	data := []byte{byte(change.Transition), byte(change.Voters), byte(change.Learners), byte(change.Removed)}
	c.write(Entry{Term: 2, Index: i, Type: EntryConfig, Data: data})
}

// restart checks a restart of n1 that has found s.written, and no snapshot.
func (c scene) restart() { c.checkStart(c.s, Position{}, 0) }

func (c scene) elect(server int, term Term) {
	s := c.shadow(sim.Server(server))
	c.elected(s, &Node{settings: c.n.settings, term: term})
	s.role = Leader
	s.term = term
}

func (c scene) confirm(r Read) {
	c.n.reads.done = append(c.n.reads.done, r)
	c.n.reads.finished++
	c.endStep()
}

// violationExample provokes the violation id. text is a part of its message, which identifies the check.
type violationExample struct {
	id, text string
	provoke  func(c scene)
}

var violationExamples = []violationExample{
	{ElectionSafety, "both lead term 2", func(c scene) { c.elect(2, 2) }},
	{LeaderAppendOnly, "overwrites 3", func(c scene) { c.write(Entry{Term: 2, Index: 3, Data: []byte("x")}) }},
	{LogMatching, "into a log of 1..3", func(c scene) { c.write(Entry{Term: 2, Index: 5}) }},
	{LogMatching, "first differs at 2^1, where that leader had 2^2", func(c scene) {
		c.n.role = Follower
		c.origins.add(Position{2, 4}, 2, 7)
		c.s.written.log.put(2, link{term: 1})
		c.s.written.log.put(3, link{term: 1})
		c.write(Entry{Term: 2, Index: 4})
	}},
	{LogMatching, "has another log up to 3^2 than the leader that created it: the entry has other contents",
		func(c scene) {
			c.n.role = Follower
			c.write(Entry{Term: 2, Index: 3, Data: []byte("x")})
		}},
	{LogMatching, "its disk one up to", func(c scene) {
		c.n.log.append(Entry{Term: 2, Index: 4})
		c.endStep()
	}},
	{LogMatching, "sends entries after", func(c scene) { c.send(&AppendEntries{Term: 2, Prev: Position{2, 4}}) }},
	{LogMatching, "another entry was written there first", func(c scene) {
		c.send(&AppendEntries{Term: 2, Entries: []Entry{{Term: 1, Index: 1, Data: []byte("x")}}})
	}},
	{LeaderCompleteness, "without entry 1, committed in term 2", func(c scene) {
		c.commitTo(2)
		c.shadows[1].written.log.reset()
		c.elect(2, 3)
	}},
	{LeaderCompleteness, "without entry 1, which n1 commits", func(c scene) {
		c.shadows[1].written.log.reset()
		c.elect(2, 3)
		c.commitTo(2)
	}},
	{StateMachineSafety, "up to 3, and has the entry 2^2 where another one is committed", func(c scene) {
		c.committed = []sim.Digest{c.s.written.log.at(1).hash, 7, 8}
		c.commitTo(3)
	}},
	{CommitQuorum, "commits entry 1 of term 1", func(c scene) { c.commitTo(1) }},
	{CommitQuorum, "only the disks of", func(c scene) {
		c.shadows[1].durable.log.reset()
		c.shadows[2].durable.log.reset()
		c.commitTo(2)
	}},
	{CommitQuorum, "no leader has committed beyond 0", func(c scene) {
		c.s.role = Follower
		c.n.role = Follower
		c.commitTo(2)
	}},
	{OneVote, "in which it voted for n1", func(c scene) {
		c.send(&RequestVote{Term: 2})
		c.send(&RequestVoteResponse{Term: 2, Granted: true})
	}},
	{OneVote, "writes that it voted for n1", func(c scene) { c.send(&RequestVoteResponse{Term: 2, Granted: true}) }},
	{OneVote, "before that is on its disk", func(c scene) {
		c.s.durable.vote = 0
		c.send(&RequestVote{Term: 2})
	}},
	{OneVote, "writes a vote for n2", func(c scene) { c.record(appendState(nil, 2, sim.Server(2))) }},
	{OneVote, "restarts with the vote", func(c scene) {
		c.s.written.vote = 0
		c.restart()
	}},
	{VoteUpToDate, "votes for n2", func(c scene) {
		c.s.written.vote = sim.Server(2)
		c.s.durable.vote = sim.Server(2)
		c.send(&RequestVoteResponse{Term: 2, Granted: true})
	}},
	{TermSanity, "after term 2, in term 2", func(c scene) { c.write(Entry{Term: 1, Index: 4}) }},
	{TermSanity, "from term 2 back to 1", func(c scene) { c.record(appendState(nil, 1, 0)) }},
	{TermSanity, "is in term 2 and sends", func(c scene) { c.send(&AppendEntriesResponse{Term: 3}) }},
	{TermSanity, "its disk says 2", func(c scene) {
		c.n.term++
		c.endStep()
	}},
	{TermSanity, "restarts in term 1", func(c scene) {
		c.s.written.term--
		c.restart()
	}},
	{IndexOrder, "from commit index 0 to 4", func(c scene) { c.commitTo(4) }},
	{IndexOrder, "from applied index 0 to 1", func(c scene) {
		c.n.applied++
		c.endStep()
	}},
	{IndexOrder, "handed out 1", func(c scene) {
		c.n.applying++
		c.endStep()
	}},
	{MatchSanity, "match 4 and next 4", func(c scene) {
		c.n.match[1] = 4
		c.endStep()
	}},
	{MatchSanity, "lowers its match index for n2 from 3 to 2", func(c scene) {
		c.n.followers = 0b110
		c.n.match[1] = 3
		c.endStep()
		c.n.match[1] = 2
		c.n.peers[1].inflight++ // a consequence
		c.endStep()
	}},
	{MatchSanity, "takes 3 as acknowledged", func(c scene) {
		c.shadows[1].durable.log.reset()
		c.n.match[1] = 3
		c.endStep()
	}},
	{MatchSanity, "up to 3 to be on its disk", func(c scene) {
		c.s.durable.log.reset()
		c.n.disk.durable = 3
		c.endStep()
	}},
	{LeaderSublog, "sends AppendEntries in term 1", func(c scene) { c.send(&AppendEntries{Term: 1}) }},
	{LeaderSublog, "sends a snapshot in term 1", func(c scene) { c.send(&InstallSnapshot{Term: 1}) }},
	{LeaderSublog, "hands over term 1", func(c scene) { c.send(&TimeoutNow{Term: 1}) }},
	{LeaderSublog, "which no leader has written", func(c scene) {
		c.s.role = Follower
		c.n.role = Follower
		c.write(Entry{Term: 2, Index: 4})
	}},
	{PrefixWithinTerm, "the last one of the term was 5", func(c scene) {
		c.lastOf = []Index{2: 5}
		c.write(Entry{Term: 2, Index: 4})
	}},
	{ConfigSafety, "appends the change", func(c scene) { c.writeChange(4, Change{Removed: 0b110}) }},
	{ConfigSafety, "before it has committed anything", func(c scene) { c.writeChange(4, Change{Removed: 0b100}) }},
	{ConfigSafety, "is pending", func(c scene) {
		c.commitTo(2)
		c.writeChange(4, Change{Removed: 0b100})
		c.writeChange(5, Change{Removed: 0b010})
	}},
	{ConfigSafety, "in force", func(c scene) {
		c.n.configs.now.Membership = majority(0b011)
		c.endStep()
	}},
	{ConfigSafety, "is elected, and has no vote", func(c scene) {
		c.configs[0].Membership = majority(0b011)
		c.elect(3, 3)
	}},
	{ConfigSafety, "still leads", func(c scene) {
		c.configs[0].Membership = majority(0b110)
		c.endStep()
	}},
	{ConfigSafety, "can commit without any of them", func(c scene) {
		c.commitTo(2)
		c.configs = append(c.configs, ghostConfig{Membership: majority(0b010)})
		c.shadows[1].config = 1
		c.elect(2, 3)
	}},
	{ConfigSafety, "saves a snapshot", func(c scene) {
		c.commitTo(2)
		c.snapshotWritten(newImage(Position{2, 2}, config{Membership: majority(0b011)}, nil).file)
	}},
	{TermSanity, "saves a snapshot up to 2, which was committed in term 2", func(c scene) {
		c.commitTo(2)
		c.s.durable.term = 1
		c.snapshotWritten(ImageOf(Position{2, 2}, nil))
	}},
	{TermSanity, "restarts with the commit index 1, which was committed in term 2", func(c scene) {
		c.commitTo(2)
		c.s.durable.term = 1
		c.n.term = 1
		c.n.commit = 1
		c.start(c.s, c.n)
	}},
	{SnapshotPrefix, "damaged snapshot", func(c scene) { c.snapshotWritten([]byte("x")) }},
	{SnapshotPrefix, "which is not committed", func(c scene) { c.snapshotWritten(ImageOf(Position{2, 2}, nil)) }},
	{SnapshotPrefix, "has another state", func(c scene) {
		c.commitTo(2)
		c.snapshotWritten(ImageOf(Position{2, 2}, []byte("x")))
		c.snapshotWritten(ImageOf(Position{2, 2}, []byte("y")))
	}},
	{SnapshotPrefix, "begins its log after", func(c scene) {
		c.commitTo(2)
		c.record(appendBase(nil, Position{2, 2}))
	}},
	{ReadFresh, "confirms a read at 1", func(c scene) {
		c.commitTo(2)
		c.confirm(Read{OK: true, Index: 1})
	}},
	{ReadFresh, "confirms a read at 0", func(c scene) {
		c.commitTo(2)
		c.n.peers[1].inflight++ // its check runs first, but is less basic
		c.confirm(Read{OK: true})
	}},
	{LeaseExclusive, "term 3 has committed", func(c scene) {
		c.commits = []commit{{Position: Position{3, 4}}}
		c.confirm(Read{OK: true, Lease: true})
	}},
	{Accounting, "as uncommitted", func(c scene) {
		c.n.uncommitted++
		c.commitTo(3)
	}},
	{Accounting, "as under way", func(c scene) {
		c.n.peers[1].inflight++
		c.endStep()
	}},
	{Durability, "lost entry 2", func(c scene) {
		c.shadows[1].durable.log.reset()
		c.commitTo(2)
		c.s.durable.log.reset()
		c.checkDurability(c.s)
	}},
	{Durability, "restarts with a snapshot", func(c scene) {
		c.s.durable.saved = 2
		c.restart()
	}},
	{Durability, "restarts with another log up to 3^2 than that which was durable; it first differs at 2^2",
		func(c scene) {
			c.s.written.log.links[2].hash++
			c.s.written.log.links[3].hash++
			c.restart()
		}},
	{Durability, "restarts in term 2 with a log", func(c scene) {
		c.s.written.log.reset()
		c.restart()
	}},
	{Upkeep, "asks for no sync", func(c scene) {
		c.n.disk.dirty = true
		c.endStep()
	}},
	{Upkeep, "keeps the old segments", func(c scene) {
		c.s.rewrites = maxRewrites + 1
		c.endStep()
	}},
	{Upkeep, "reads waiting", func(c scene) {
		c.n.reads.pending = make([]pendingRead, c.n.MaxReads+1)
		c.endStep()
	}},
	{Upkeep, "still hands its leadership over", func(c scene) {
		c.n.transfer.to = sim.Server(2)
		c.n.now = sim.Time(2 * c.n.ElectionMax)
		c.heartbeat()
	}},
	{Upkeep, "has no lease", func(c scene) {
		c.n.Lease = time.Second
		c.heartbeat()
	}},
	{LeaderStays, "stops leading term 2", func(c scene) {
		c.n.role = Follower
		c.endStep()
	}},
}

func TestViolationsFire(t *testing.T) {
	for _, example := range violationExamples {
		t.Run(example.id+"/"+example.text, func(t *testing.T) {
			c := newScene()
			if c.err != nil {
				t.Fatalf("the healthy scene has a violation: %v", c.err)
			}

			example.provoke(c)
			var found *sim.Violation
			if !errors.As(c.err, &found) || found.ID != example.id || !strings.Contains(found.Detail, example.text) {
				t.Errorf("got %v, want %s with %q", c.err, example.id, example.text)
			}
		})
	}
}

func TestConformanceSaysWhatAServerDidWithItsLeadersMessage(t *testing.T) {
	heartbeat := &AppendEntries{Term: 2, Prev: Position{2, 3}}
	answer := sim.Effect{Kind: sim.EffectSendSafe, To: sim.Server(2),
		Msg: &AppendEntriesResponse{Term: 2, Success: true, Match: 3}}
	tests := []struct {
		name     string
		role     Role
		msg      sim.Message
		effects  []sim.Effect
		restarts bool
		want     string
	}{
		{"correct", Follower, heartbeat, []sim.Effect{answer}, true, ""},
		{"no restart", Follower, heartbeat, []sim.Effect{answer}, false,
			"raft-timer-rule: n1 handles AppendEntries from n2, and does not restart its election timeout"},
		{"no reaction", Follower, heartbeat, nil, false,
			"raft-follower-rule: n1 ignores AppendEntries from n2, the leader of its term 2; it is a follower, and " +
				"has voted for n1"},
		{"no reaction to a snapshot", Candidate, &InstallSnapshot{Term: 2}, nil, false,
			"raft-follower-rule: n1 ignores InstallSnapshot from n2, the leader of its term 2; it is a candidate"},
		{"an answer as a candidate", Candidate, heartbeat, []sim.Effect{answer}, false,
			"raft-follower-rule: n1 hears from n2, the leader of its term, and is a candidate"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			c := newScene()
			c.n.role = test.role
			c.n.leader = sim.Server(2)
			c.n.now = sim.Time(time.Second)
			m := monitor{ghost: c.Ghost, n: c.n, step: &sim.StepInfo{Node: c.n.ID(), Effects: test.effects,
				Event: &sim.Event{Kind: sim.Receive, From: sim.Server(2), Msg: test.msg}}}
			m.remember()
			if test.restarts {
				c.n.lastContact = c.n.now
			}

			m.check()
			got := ""
			if v, ok := errors.AsType[*sim.Violation](m.err); ok {
				got = v.ID + ": " + v.Detail
			}
			if !strings.HasPrefix(got, test.want) || test.want == "" && got != "" {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestEveryViolationHasAnExample(t *testing.T) {
	for _, id := range reference.IDs() {
		// The zoo has the examples of the conformance rules, and kvserver those of sessions.
		if !strings.HasPrefix(id, "raft-") || strings.HasSuffix(id, "-rule") || id == "raft-session-once" {
			continue
		}
		if !slices.ContainsFunc(violationExamples, func(e violationExample) bool { return e.id == id }) {
			t.Errorf("%s has no row in violationExamples", id)
		}
	}
}

func TestGhostAcceptsARestartInTheSavedTerm(t *testing.T) {
	c := newScene()
	c.n.term = 3
	c.n.vote = 0
	c.n.SavedTerm = 3
	c.start(c.s, c.n)
	if c.err != nil {
		t.Error(c.err)
	}
}
