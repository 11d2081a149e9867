package zab

import (
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"testing"

	"schism/checker/reference"
	"schism/sim"
	"schism/sim/simtest"
)

// scene is a ghost in the middle of a step of the server n1. In a whole run one check often forestalls another, so each
// example changes a scene by hand until a single check fails.
type scene struct {
	*Ghost
	s *shadow
	p *Peer
}

// nth returns the position of the transaction i in a history that begins with epoch 2.
func nth(i Index) Position { return Position{2<<32 | Zxid(i), i} }

// newScene returns a healthy ensemble of three in which n1 leads epoch 2. All disks hold two transactions, of which the
// first is committed.
func newScene() scene {
	g := NewGhost()
	idle := func(id sim.NodeID) sim.Machine { return simtest.Puppet(id) }
	g.world = sim.NewWorld(sim.Config{Servers: 3, NewServer: idle, Chooser: sim.NewSeeded(1), Limit: 1}).View()
	p := New(DefaultConfig(sim.Server(1), g.world.Servers()))
	p.state = Leading
	p.phase = Broadcast
	p.acceptedEpoch = 2
	p.currentEpoch = 2
	p.history.txns = []Txn{{Zxid: nth(1).Zxid}, {Zxid: nth(2).Zxid}}
	c := scene{g, g.shadow(p.ID()), p}
	c.established(c.s, p)
	c.s.led = true

	// The world has no writes, and those of the scene have the number 0, so settle makes them durable.
	for _, id := range p.Servers {
		g.cur = g.shadow(id)
		c.writeEpoch(AcceptedEpochFile, 2)
		c.writeEpoch(CurrentEpochFile, 2)
		c.log(recordTxn, nth(1))
		c.log(recordTxn, nth(2))
		c.settle(g.cur)
	}

	g.cur = c.s
	c.commitTo(1)
	return c
}

// endStep checks the memory of n1.
func (c scene) endStep() { c.compare(c.s, c.p) }

func (c scene) commitTo(i Index) {
	c.p.committed = i
	c.endStep()
}

func (c scene) send(m sim.Message) { c.sent(c.s, c.p, &sim.Effect{Kind: sim.EffectSendOn, Msg: m}) }

func (c scene) log(kind recordKind, at Position) { c.record(appendRecord(nil, kind, at, nil)) }

func (c scene) writeEpoch(file string, epoch uint32) {
	c.replaced(c.cur, &sim.Effect{Name: file, Data: binary.LittleEndian.AppendUint32(nil, epoch)})
}

// reconfigAt declares the transaction i a reconfig, without the knowledge of n1.
func (c scene) reconfigAt(i Index) {
	c.reconfigs[nth(i).Zxid] = &Ensemble{Version: nth(i).Zxid, Voters: 0b011}
}

// tick checks the upkeep of n1 after a timeout.
func (c scene) tick() { c.checkUpkeep(c.s, c.p, &sim.Event{Kind: sim.Timeout}, false) }

// receive checks the upkeep of n1 after a message on channel 1.
func (c scene) receive(m sim.Message) {
	c.checkUpkeep(c.s, c.p, &sim.Event{Kind: sim.Receive, Chan: 1, Msg: m}, false)
}

// follow makes n1 a serving follower whose leader is on channel 1.
func (c scene) follow() {
	c.s.led = false
	c.p.state = Following
	c.p.learn.stage = serving
	c.p.learn.channel = 1
	c.tick()
}

// violationExample provokes the violation id. text is a part of its message, which identifies the check.
type violationExample struct {
	id, text string
	provoke  func(c scene)
}

var violationExamples = []violationExample{
	{OneLeaderPerEpoch, "both lead epoch 2", func(c scene) { c.established(c.shadows[1], &Peer{currentEpoch: 2}) }},
	{OnePromise, "had promised 2 to n2", func(c scene) {
		c.promises(c.s, 2, sim.Server(2))
		c.send(&LeaderInfo{Epoch: 2})
	}},
	{SameTransaction, "the first difference is 2:2, which it lacks", func(c scene) {
		c.made[nth(3).Zxid] = origin{after: nth(2).Zxid}
		c.made[NewZxid(3, 1)] = origin{after: nth(3).Zxid}
		c.log(recordTxn, Position{NewZxid(3, 1), 2})
	}},
	{SameTransaction, "the first difference is 2:1, which that leader did not have", func(c scene) {
		c.made[NewZxid(3, 1)] = origin{}
		c.log(recordTxn, Position{NewZxid(3, 1), 3})
	}},
	{SameTransaction, "up to 2:2 than the leader that proposed it: the transaction has other contents", func(c scene) {
		c.record(appendRecord(nil, recordTxn, nth(2), []byte("x")))
	}},
	{SameTransaction, "its disk one up to", func(c scene) {
		c.p.history.txns = c.p.history.txns[:1]
		c.endStep()
	}},
	{TotalOrder, "commits 1=2:1, others have committed 1:1 there", func(c scene) {
		c.committed = []link2{{zxid: NewZxid(1, 1)}, {zxid: NewZxid(1, 2)}}
		c.commitTo(2)
	}},
	{TotalOrder, "others have committed", func(c scene) {
		c.committed = append(c.committed, link2{zxid: 3<<32 + 1})
		c.commitTo(2)
	}},
	{LeaderCompleteness, "leads epoch 3 with a history up to 0=0:0, without 1=", func(c scene) {
		c.commitTo(2)
		c.shadows[1].written.history.cut(0)
		c.established(c.shadows[1], &Peer{currentEpoch: 3})
	}},
	{EpochLater, "a voter had accepted 2", func(c scene) {
		c.s.told = 2
		c.send(&LeaderInfo{Epoch: 2})
	}},
	{EpochSanity, "which it has not accepted", func(c scene) { c.writeEpoch(CurrentEpochFile, 3) }},
	{EpochSanity, "goes back to epoch 1", func(c scene) { c.writeEpoch(CurrentEpochFile, 1) }},
	{EpochSanity, "is in the epochs 3 and 2", func(c scene) {
		c.p.acceptedEpoch++
		c.endStep()
	}},
	{EpochSanity, "starts with the epochs 2 and 1", func(c scene) {
		c.p.currentEpoch--
		c.start(c.s, c.p)
	}},
	{AckDurable, "proposes epoch 3", func(c scene) { c.send(&LeaderInfo{Epoch: 3}) }},
	{AckDurable, "promises epoch 3", func(c scene) {
		c.p.learn.epoch = 3
		c.send(&AckEpoch{Counts: true})
	}},
	{AckDurable, "accepts the history of epoch 3", func(c scene) { c.send(&Ack{Zxid: 3 << 32}) }},
	{AckDurable, "acknowledges", func(c scene) {
		c.log(recordTxn, nth(3))
		c.send(&Ack{Zxid: nth(3).Zxid})
	}},
	{AckDurable, "up to 3 to be on its disk", func(c scene) {
		c.log(recordTxn, nth(3))
		c.p.disk.durable = 3
		c.endStep()
	}},
	{AckDurable, "starts with a history", func(c scene) {
		c.p.history.txns = nil
		c.start(c.s, c.p)
	}},
	{HistoryFirst, "makes epoch 2 current", func(c scene) {
		c.log(recordTxn, nth(3))
		c.writeEpoch(CurrentEpochFile, 2)
	}},
	{EpochSanity, "which was committed in epoch 2", func(c scene) {
		c.s.durable.accepted = 1
		c.checkEpochOfCommit(c.s, nth(1))
	}},
	{SnapshotCommitted, "damaged snapshot", func(c scene) { c.replaced(c.s, &sim.Effect{Name: SnapshotFile}) }},
	{SnapshotCommitted, "starts with a snapshot", func(c scene) {
		c.p.snapshots.last.at = nth(2)
		c.start(c.s, c.p)
	}},
	{SnapshotFirst, "has a snapshot up to 0", func(c scene) { c.log(recordBase, nth(1)) }},
	{CommittedKept, "cuts its history", func(c scene) { c.log(recordCut, Position{}) }},
	{CommittedKept, "begins its log after", func(c scene) {
		c.s.durable.snapshot = 2
		c.log(recordBase, nth(2))
	}},
	{CommittedKept, "has a history up to", func(c scene) {
		c.commitTo(2)
		c.s.written.history.cut(0)
		c.log(recordTxn, nth(1))
	}},
	{CommittedKept, "starts with a log after", func(c scene) {
		c.p.history = History{base: nth(2)}
		c.start(c.s, c.p)
	}},
	{CommitQuorum, "no leader has committed more than 1", func(c scene) {
		c.follow()
		c.commitTo(2)
	}},
	{CommitQuorum, "which 1 disk holds", func(c scene) {
		c.shadows[1].durable.history.cut(1)
		c.shadows[2].durable.history.cut(1)
		c.commitTo(2)
	}},
	{ActiveCommitted, "in force, which is not committed", func(c scene) {
		c.activated = &Ensemble{Version: nth(2).Zxid}
		c.activates(c.s)
	}},
	{ActiveCommitted, "that no reconfig has made", func(c scene) {
		c.reconfigAt(2)
		c.p.proposed = &Ensemble{Version: nth(2).Zxid, Voters: 0b101}
		c.endStep()
	}},
	{ActiveCommitted, "does not know that it is pending", func(c scene) {
		c.reconfigAt(2)
		c.endStep()
	}},
	{ActiveCommitted, "has committed the reconfig", func(c scene) {
		c.reconfigAt(1)
		c.checkInForce(c.s, c.p, &sim.Event{Kind: sim.Receive}, 0)
	}},
	{ActiveCommitted, "starts with the ensemble", func(c scene) {
		c.s.inForce.sure = nth(1).Zxid
		c.checkInForce(c.s, c.p, &sim.Event{Kind: sim.Start}, 0)
	}},
	{LeaderInEnsemble, "goes on committing", func(c scene) {
		c.active = &Ensemble{Voters: 0b110}
		c.commitTo(2)
	}},
	{Contiguous, "into a history of 1..2", func(c scene) { c.log(recordTxn, nth(4)) }},
	{Contiguous, "after 2:2", func(c scene) { c.log(recordTxn, Position{nth(4).Zxid, 3}) }},
	{Contiguous, "the last one of the epoch was 5", func(c scene) {
		c.lastOf[2] = 5
		c.log(recordTxn, nth(3))
	}},
	{Integrity, "no leader has proposed", func(c scene) {
		c.cur = c.shadows[1]
		c.log(recordTxn, nth(3))
	}},
	{IndexOrder, "from committed 1 to 0", func(c scene) { c.commitTo(0) }},
	{IndexOrder, "from applied 1 to 0", func(c scene) {
		c.s.applied = 1
		c.endStep()
	}},
	{IndexOrder, "handed out 2", func(c scene) {
		c.p.applying = 2
		c.endStep()
	}},
	{HandshakeMoves, "does not propose its epoch", func(c scene) {
		c.p.lead.connected = 0b011
		c.checkHandshake(c.s, c.p, &sim.StepInfo{})
	}},
	{Upkeep, "asks for no sync", func(c scene) {
		c.p.disk.dirty = true
		c.tick()
	}},
	{Upkeep, "keeps the old segments", func(c scene) {
		c.s.rewrites = maxRewrites + 1
		c.tick()
	}},
	{Upkeep, "keeps n2 as a learner", func(c scene) {
		c.p.lead.learners[1].stage = serving
		c.p.lead.tick++
		c.tick()
	}},
	{Upkeep, "its leader has announced", func(c scene) {
		c.follow()
		c.receive(&Commit{Zxid: nth(2).Zxid})
	}},
	{Upkeep, "has another role", func(c scene) {
		c.follow()
		c.p.state = Observing
		c.receive(&Ping{})
	}},
	{LeaderStays, "stops leading epoch 2", func(c scene) {
		c.p.state = Looking
		c.receive(&Ping{})
	}},
	{LeaderStays, "gives up its leader", func(c scene) {
		c.follow()
		c.p.learn.channel = 0
		c.receive(&Ping{})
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

func TestConformanceNamesTheTransactionThatASynchronizationLeavesOut(t *testing.T) {
	tests := []struct {
		name string
		next Zxid
		want string
	}{
		{"no gap", nth(2).Zxid, ""},
		{"the end of an epoch", NewZxid(3, 1), "n1 synchronizes n2 with 3:1 after 2:1, and leaves out 2:2"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			c := newScene()
			p := c.p
			p.history.txns = append(p.history.txns, Txn{Zxid: NewZxid(3, 1)})
			m := monitor{Conformance: NewConformance(c.Ghost), p: p, step: &sim.StepInfo{Node: p.ID()},
				reign: reign{learners: make([]downlink, 3)}}
			m.toLearner(1, &Sync{Mode: Diff, At: nth(1)})
			m.toLearner(1, &Propose{Txn{Zxid: test.next}})

			got := ""
			if v, ok := errors.AsType[*sim.Violation](m.err); ok {
				got = v.Detail
			}
			if got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestEveryViolationHasAnExample(t *testing.T) {
	for _, id := range reference.IDs() {
		// The zoo has the examples of the conformance rules.
		if !strings.HasPrefix(id, "zab-") || strings.HasSuffix(id, "-rule") {
			continue
		}
		if !slices.ContainsFunc(violationExamples, func(e violationExample) bool { return e.id == id }) {
			t.Errorf("%s has no row in violationExamples", id)
		}
	}
}
