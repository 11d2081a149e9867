package harness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/changes"
	"schism/scenarios/internal/observe/copies"
	"schism/scenarios/internal/observe/forced"
	"schism/scenarios/internal/observe/phases"
	"schism/scenarios/internal/observe/scripted"
	"schism/sim"
	"schism/sim/printable"
)

// Marks about leaders and partitions, which the harness records for every system.
const (
	// MarkTwoLeaders: two running servers believed at the same time that they lead, in different reigns.
	MarkTwoLeaders = "two-leaders"
	// MarkMinorityRefused: a server that is cut off from every quorum refused a write.
	MarkMinorityRefused = "minority-refused"
	// MarkMajorityAcked: while some servers were cut off, a server with a quorum acknowledged a write.
	MarkMajorityAcked = "majority-acked"
)

// TimelineEvent is one event of a run as a story prints it.
type TimelineEvent struct {
	At sim.Time
	// Seq is the number of the event in the run.
	Seq  uint64
	Node sim.NodeID
	Text string
	// Kind is the kind of the event. Op is the number of its operation in the history, from 1; 0 is none.
	Kind MomentKind
	Op   int
}

// replyTo returns the result of a write that m, a message from a server to a client, reports: OK if the server has done
// the write, and Failed if it has not. With any other outcome, the message is no answer to a write.
func (p *Protocol) replyTo(m sim.Message) sim.Outcome {
	if r, ready := m.(*Reply); ready {
		return r.outcome()
	}
	if p.WriteOutcome == nil {
		return sim.Unknown
	}
	return p.WriteOutcome(m)
}

// Side is a side of a partition. It is the index of Report.CutAcked and Report.CutRefused.
type Side uint8

// The sides: Majority for servers that reach a quorum, Minority for those that do not.
const (
	Majority Side = iota
	Minority
)

// toldPerCut is the greatest number of acknowledged writes that a story describes between two faults, for each side.
// The same bound holds for refused writes, and for operations that clients give up. Others are only counted.
const toldPerCut = 2

// narrator is an observer that follows who leads, which faults happen, and how writes end during a partition. It always
// counts and records marks. It writes a timeline only if telling is set.
type narrator struct {
	// The world looks for a panicJudge among its observers, and the narrator is the one that every checked run has.
	panicJudge

	// guess describes the latest written line that has asked for the leader in vain, until that line takes it.
	// callGuesses holds those of the calls that have not begun, by their numbers.
	guess       roleGuess
	callGuesses map[int]roleGuess

	// replyOf returns the result of a write that a message reports. marks has the text for each mark that belongs into
	// the story. reign is the protocol's name for a reign.
	replyOf func(m sim.Message) sim.Outcome
	marks   map[string]string
	reign   string
	// wordMark is the function of a markWorder, or nil.
	wordMark func(sim.View, sim.NodeID, *sim.Effect) string
	// resultOf is Protocol.WriteResult.
	resultOf func(m sim.Message) string
	// membership decides which servers are a quorum; nil means a majority of all servers.
	membership func() checker.Membership
	// forced is that of the host.
	forced *forced.Monitor
	// lists reads the own member lists of built-in servers in world. It is nil for other systems.
	lists forced.Protocol
	world sim.View

	telling bool
	// turn is the number of the last event at which a server began or ceased to lead or refused a write, turnAt the
	// index of its moment.
	turn    uint64
	turnAt  int
	servers int
	roles   []changes.Role // by server, from 0
	moments []TimelineEvent
	reached []sim.Reached
	// stallsOfStarts counts the stalls of slow starts, if telling is set.
	stallsOfStarts int
	// cuts is set if some servers were cut off from others when the last fault was applied.
	cuts bool
	// split is how the network separated the servers then, as sides returns it.
	split string
	// acked and refused count the answers to writes during partitions, by side. told counts those since the last fault,
	// by side and result, gaveUp the operations that clients gave up, and undecided the answers without an outcome.
	acked, refused    [2]int
	told              [2][3]int
	gaveUp, undecided int
	placeholders      [2]placeholder
	// observed is Report.observed.
	observed []sim.Reached
	// leaders is Report.Leaders, and leader the latest of them.
	leaders int
	// firstLeaderAt is the time at which the first of them began to lead.
	firstLeaderAt sim.Time
	leader        sim.NodeID
	// marked is the last event with a mark in the story, and campaign the latest election.
	marked   uint64
	campaign campaign
	// syncs has the oldest open sync of each server.
	syncs    []syncBegun
	ops      opTale
	sideTale sideTale
	sight    leaderSight
	unbacked unbackedWrites
	// followsPhases is set for a story, and for each run of an experiment; but see Options.NoPhases.
	followsPhases bool
	phases        phases.Tracker
}

// begin resets c for a run of the protocol p with the given number of servers.
func (c *narrator) begin(p *Protocol, servers int, telling bool) {
	*c = narrator{replyOf: p.replyTo, resultOf: p.WriteResult, marks: p.Marks, reign: cmp.Or(p.Reign, "reign"),
		telling: telling, servers: servers,
		roles:   append(c.roles[:0], make([]changes.Role, servers)...),
		moments: c.moments[:0], reached: c.reached[:0],
		syncs: append(c.syncs[:0], make([]syncBegun, servers)...)}
}

// Observe implements [sim.Observer].
func (c *narrator) Observe(v sim.View, s *sim.StepInfo) error {
	c.world = v
	if !c.telling {
		v.Subscribe(c, sim.TopicRole|sim.TopicMessage)
	} else {
		c.trackWrites(v, s)
	}
	if c.telling && classify.IsServer(s.Node) {
		c.watchDisk(s)
	}
	switch {
	case s.Event.Kind == sim.Faulted && (c.noteStallOfStart(s) || classify.IsState(s.Action)):
	case s.Event.Kind == sim.Faulted:
		c.cuts = c.anyCut(v)
		if c.telling {
			c.noteFault(v, s)
		}
		c.told, c.gaveUp, c.undecided = [2][3]int{}, 0, 0
		c.placeholders = [2]placeholder{}
	case s.Node == 0:
	case s.Node.IsClient():
		if c.telling {
			c.watchClient(v, s)
		}
	case s.Event.Kind == sim.Crashed:
		c.roles[s.Node.Number()-1].Leads = false
	default:
		if c.telling {
			c.watchCampaign(s)
			c.watchMarks(v, s) // first, since they are the reasons for the rest
		}
		c.watchLeader(s)
		if c.cuts && len(s.Effects) > 0 {
			c.watchReplies(v, s)
		}
		if c.telling {
			c.watchCopies(s)
		}
	}
	c.noteFates(s)
	c.watchSides(v, s)
	if c.followsPhases {
		c.watchPhases(v, s)
	}
	return nil
}

// noteState begins the timeline with the sentences on a declared state.
func (c *narrator) noteState(sentences []string) {
	for _, text := range sentences {
		c.moments = append(c.moments, TimelineEvent{Text: text, Kind: MomentState})
	}
}

// noteFault adds a fault to the timeline, with the sides of the partition if it has changed them.
func (c *narrator) noteFault(v sim.View, s *sim.StepInfo) {
	guess := c.takeGuess().remark(s.At)

	before := c.split
	if c.split = c.sides(v); c.split != before &&
		!strings.HasSuffix(s.Action.String(), strings.TrimPrefix(c.split, ":")) {
		c.note(s, MomentFault, "%s%s%s", nemesis.Happened(s.When, s.Action), c.sides(v, sizesOf(s.Action)...), guess)
	} else if servers := v.Aimed(); servers != "" {
		c.note(s, MomentFault, "%s (%s)%s", nemesis.Happened(s.When, s.Action), servers, guess)
	} else if !expired(s.Action, s.At) {
		c.note(s, MomentFault, "%s", nemesis.Happened(s.When, s.Action))
	}
}

// expired reports whether the trigger of a fault has come at a time at which the fault does nothing any more.
func expired(a sim.Action, at sim.Time) bool {
	_, expiry := classify.Fault(a)
	return at >= expiry
}

// note adds an event to the timeline if telling is set.
func (c *narrator) note(s *sim.StepInfo, kind MomentKind, format string, args ...any) {
	if c.telling {
		c.noteOp(s, 0, kind, fmt.Sprintf(format, args...))
	}
}

// noteOp adds an event to the timeline that is about the operation with the given number.
func (c *narrator) noteOp(s *sim.StepInfo, op int, kind MomentKind, text string) {
	c.moments = append(c.moments, TimelineEvent{At: s.At, Seq: s.Seq, Node: s.Node, Text: text, Kind: kind, Op: op})
}

// markAgain is mark, and also records each time and node, which known findings can require. The latest time would not
// do, since a run continues after a broken rule of Raft.
func (c *narrator) markAgain(s *sim.StepInfo, name string) {
	c.mark(s, name)
	c.observed = append(c.observed, sim.Reached{Mark: name, Node: s.Node, At: s.At, Seq: s.Seq})
}

// mark records that the run has reached a mark, if it is the first time.
func (c *narrator) mark(s *sim.StepInfo, name string) {
	for i := range c.reached {
		if c.reached[i].Mark == name {
			return
		}
	}
	c.reached = append(c.reached, sim.Reached{Mark: name, Node: s.Node, At: s.At, Seq: s.Seq})
}

// missedLeader reports whether another server has begun to lead in a step that the narrator has not seen, because an
// earlier observer has ended the run there.
func (c *narrator) missedLeader(v sim.View) bool {
	return slices.ContainsFunc(v.Leaders(), func(n sim.NodeID) bool {
		return n != c.leader && !c.roles[n.Number()-1].Leads
	})
}

// watchLeader records when a server begins or ceases to lead.
func (c *narrator) watchLeader(s *sim.StepInfo) {
	l, ok := s.Machine.(sim.Leader)
	if !ok {
		return
	}
	i := s.Node.Number() - 1
	began, ceased := c.roles[i].Update(l)
	if !began && !ceased {
		return
	}
	reign, _ := l.Reign()
	c.turn, c.turnAt = s.Seq, len(c.moments)
	if ceased {
		c.noteStepDown(s, c.roles[i].Led, reign)
		return
	}
	if c.telling {
		c.noteSight(s.Machine)
	}
	if c.leaders == 0 {
		c.firstLeaderAt = s.At
	}
	if s.Node != c.leader {
		c.leader, c.leaders = s.Node, c.leaders+1
	}
	beside := ""
	for j, other := range c.roles {
		if !other.Leads || j == i {
			continue
		}
		if other.Led == reign {
			if c.forced.HasBegun() { // otherwise a violation says so
				beside += fmt.Sprintf(", while %s still leads the same %s", sim.Server(j+1), c.reign)
			}
			continue
		}
		c.mark(s, MarkTwoLeaders)
		if c.telling && c.forced.HasBegun() && c.hasQuorum(c.world, sim.Server(j+1)) {
			beside += fmt.Sprintf(", while %s still leads %s %d with a quorum", sim.Server(j+1), c.reign, other.Led)
		} else if c.telling {
			beside += fmt.Sprintf(", while %s still believes that it leads %s %d",
				sim.Server(j+1), c.reign, other.Led)
		}
	}
	c.note(s, MomentLead, "%s leads %s %d%s", s.Node, c.reign, reign, beside)
}

// watchReplies records the answers to writes that a server sends during a partition.
func (c *narrator) watchReplies(v sim.View, s *sim.StepInfo) {
	for i := range s.Effects {
		f := &s.Effects[i]
		if f.Msg == nil || f.Kind != sim.EffectSendOn && !f.To.IsClient() {
			continue
		}
		said := c.replyOf(f.Msg)
		if said != sim.OK && said != sim.Failed {
			c.watchUndecided(v, s, f)
			continue
		}
		on := sideWith(c.countsAsQuorum(uncutFrom(v, s.Node)))
		verb, kind := "acknowledges", MomentSave
		if said == sim.OK {
			c.acked[on]++
		} else {
			verb, kind = "refuses", MomentRefuse
			c.refused[on]++
		}
		switch {
		case said == sim.OK && on == Majority:
			c.mark(s, MarkMajorityAcked)
		case said == sim.Failed && on == Minority:
			c.mark(s, MarkMinorityRefused)
		}
		if !c.telling {
			continue
		}

		side := c.peersOf(v, s.Node)
		on = sideWith(c.isQuorum(side))
		client := copies.Receiver(v, s.Node, f)
		if said == sim.OK {
			c.phases.Hear(client, s.Node)
		}
		result := c.result(f.Msg)
		if said == sim.OK && on == Minority && !strings.HasPrefix(result, errorResult) {
			c.noteMinorityAck(v, s, c.openOf(client), side)
		}
		who := fmt.Sprintf("%s, which reaches %s,", s.Node, c.shareOf(side))
		if said == sim.Failed && on == Majority { // the partition is not the reason
			who = s.Node.String()
		}
		text := fmt.Sprintf("%s %s a write of %s: %s", who, verb, client, result)
		if said == sim.OK && c.isRepetition(s, client, text) || !c.admits(on, said, client, result) {
			continue
		}
		if said == sim.Failed {
			c.turn, c.turnAt = s.Seq, len(c.moments)
		}
		c.noteOp(s, c.tell(client), kind, text)
	}
}

// watchUndecided records an answer to a write that neither acknowledges nor refuses it.
func (c *narrator) watchUndecided(v sim.View, s *sim.StepInfo, f *sim.Effect) {
	if !c.telling || c.resultOf == nil || c.resultOf(f.Msg) == "" {
		return
	}
	client := copies.Receiver(v, s.Node, f)
	text := fmt.Sprintf("%s cannot finish a write of %s: %s", s.Node, client, c.result(f.Msg))
	if c.isRepetition(s, client, text) {
		return
	}
	c.undecided++
	if c.ops.every || c.undecided <= toldPerCut {
		c.noteOp(s, c.tell(client), MomentAnswer, text)
	}
}

// isRepetition reports whether the timeline already has text about the open write of a client, or about any write in
// the step s. A client that gets no answer sends its write again, and a server answers each of the copies.
func (c *narrator) isRepetition(s *sim.StepInfo, client sim.NodeID, text string) bool {
	since := s.Seq
	if o := c.openOf(client); o != nil {
		since = o.called
	}
	for _, m := range slices.Backward(c.moments) {
		if m.Seq < since {
			break
		}
		if m.Text == text {
			return true
		}
	}
	return false
}

// result returns the text of the answer to a write.
func (c *narrator) result(m sim.Message) string {
	if r, ready := m.(*Reply); ready {
		return r.describe()
	}
	if c.resultOf != nil {
		return printable.Line(c.resultOf(m))
	}
	return printable.Line(m)
}

// watchClient records the operations of a client.
func (c *narrator) watchClient(v sim.View, s *sim.StepInfo) {
	if s.Event.Kind == sim.Crashed {
		c.closeCrashed(s)
	}
	c.watchMarks(v, s)
	c.watchNotification(s)
	c.watchRetries(v, s)
	c.watchGiveUps(s)
	c.watchReturns(v, s)
	c.watchCalls(v, s)
}

// markWorder is a Run.Reuse that describes marks more exactly than the fixed texts of Protocol.Marks can.
type markWorder interface {
	// NewMarkWording returns a function for one run, which is called for each effect of a node. For a mark, it
	// returns the text, or "" for the fixed one.
	NewMarkWording() func(v sim.View, node sim.NodeID, f *sim.Effect) string
}

// watchMarks adds to the timeline the marks for which the protocol has a text.
func (c *narrator) watchMarks(v sim.View, s *sim.StepInfo) {
	for i := range s.Effects {
		f := &s.Effects[i]
		exact := ""
		if c.wordMark != nil {
			exact = c.wordMark(v, s.Node, f)
		}
		if f.Kind != sim.EffectMark || scripted.NeedsScript(f.Name) && !c.ops.isOnlyCalled {
			continue
		}
		if words, ok := c.marks[f.Name]; ok {
			c.note(s, MomentMark, "%s %s", s.Node, cmp.Or(exact, words))
			c.marked = s.Seq
		}
	}
}

// isQuorum reports whether the servers in set are a quorum, by the membership that they know.
func (c *narrator) isQuorum(set checker.ServerSet) bool {
	if c.membership == nil {
		return set.Len() > c.servers/2
	}
	return c.membershipOf(set).Quorum(set)
}

// sideWith returns the side of a server that reaches a quorum, or does not.
func sideWith(hasQuorum bool) Side {
	if hasQuorum {
		return Majority
	}
	return Minority
}

// anyCut reports whether a link between two servers is cut.
func (c *narrator) anyCut(v sim.View) bool {
	for _, n := range v.Servers() {
		for _, m := range v.Servers() {
			if v.IsCut(n, m) {
				return true
			}
		}
	}
	return false
}
