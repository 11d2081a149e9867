package sim

import "slices"

// Windows are states that last from one step of a server to its next. The world recognizes them without help from the
// machine. For a trigger, every step that opens a window counts, also if the step before opened the same one.
const (
	// StateStarted follows the first step after a start or a restart.
	StateStarted = "started"
	// StateWrote follows a step that wrote to the disk.
	StateWrote = "wrote"
	// StateSynced follows the end of a sync, when the messages that waited for it have just left.
	StateSynced = "synced"
	// StateSentUnsynced follows a step that sent a message while a write of the server was not durable.
	StateSentUnsynced = "sent-unsynced"
	// StateReplied follows a step at which a message left for a client.
	StateReplied = "replied"
	// StateReignRaised follows a step in which a [Leader] entered a higher reign, as candidates and their voters do.
	StateReignRaised = "reign-raised"
	// StateAcknowledged follows the step of a client in which a write succeeded; see Config.Writes. It belongs to the
	// server from which the client has last received a message.
	StateAcknowledged = "acknowledged"
	// StateTookOver follows a step in which a [Leader] began to lead. For another machine it is a StateAcknowledged
	// that follows one of another server, or of an earlier incarnation: the first sign of a new leader from outside.
	// A server that leads at Config.WaitsFrom takes over with the next write.
	StateTookOver = "took-over"
)

// The marks that a world records for servers that implement [Leader]; see Config.LeaderMarks.
const (
	// MarkLeaderElected means that a server has begun to lead a reign.
	MarkLeaderElected = "leader-elected"
	// MarkLeaderSteppedDown means that a running server has ceased to lead.
	MarkLeaderSteppedDown = "leader-stepped-down"
)

// windowSet is a set of windows. Bit i is the window windowNames[i].
type windowSet uint8

const (
	windowStarted windowSet = 1 << iota
	windowWrote
	windowSynced
	windowSentUnsynced
	windowReplied
	windowReignRaised
	windowAcknowledged
	windowTookOver
)

var windowNames = [...]string{StateStarted, StateWrote, StateSynced, StateSentUnsynced, StateReplied, StateReignRaised,
	StateAcknowledged, StateTookOver}

// windowNamed returns the window with the given name, or 0 if there is none.
func windowNamed(name string) windowSet {
	if i := slices.Index(windowNames[:], name); i >= 0 {
		return 1 << i
	}
	return 0
}

// lastStep describes a server after its last step. It is up to date only while a trigger waits for a state, or with
// Config.LeaderMarks.
type lastStep struct {
	windows windowSet
	reign   Reign
	leads   bool
	// heldReplies is the number of messages to clients that wait for a sync.
	heldReplies int
	// heard, of a client, is the server from which it has last received a message.
	heard NodeID
}

// incarnation is one life of a server.
type incarnation struct {
	id   NodeID
	life uint32
}

// ownMarks records which of the marks about leaders the machines of a run have recorded themselves.
type ownMarks struct{ elected, steppedDown bool }

// repliesOnChannel reports whether the current step of n sends data to a client over a channel. It must precede the
// effects of the step, since they may close that channel, as an HTTP server does after its reply.
func (w *World) repliesOnChannel(n *process) bool {
	for i := range w.out.list {
		f := &w.out.list[i]
		if !w.isOnClientChannel(n, f) {
			continue
		}
		if segment, ok := f.Msg.(divisible); ok && segment.StreamLen() == 0 {
			continue // a window update or a reset is no reply
		}
		closes := func(earlier Effect) bool { return earlier.Kind == EffectCloseChan && earlier.Chan == f.Chan }
		if !slices.ContainsFunc(w.out.list[:i], closes) {
			return true
		}
	}
	return false
}

// isOnClientChannel reports whether f sends on a channel from n to a client that is open now.
func (w *World) isOnClientChannel(n *process, f *Effect) bool {
	return f.Kind == EffectSendOn && w.View().OtherEnd(n.id, f.Chan).IsClient()
}

// afterStep updates n.last once the effects of a step of n are carried out. hasReplied is the result of
// repliesOnChannel.
func (w *World) afterStep(n *process, hasReplied bool) {
	if n.id.IsClient() {
		w.hear(n)
	}
	if n.machine == nil || n.id.IsClient() {
		return
	}
	switch n.last.windows = 0; w.event.Kind {
	case Start:
		n.last = lastStep{windows: windowStarted}
	case Synced:
		n.last.windows = windowSynced
	case SyncFailed:
		n.last.heldReplies = 0 // they were dropped
	}
	if hasReplied {
		n.last.windows |= windowReplied
	}
	if len(w.watches) > 0 {
		w.openWindows(n)
	}
	if l, ok := n.machine.(Leader); ok {
		w.followLeader(n, l)
	}
}

// hear updates last.heard of a client by the current event.
func (w *World) hear(client *process) {
	if from := w.event.From; w.event.Kind == Receive && !from.IsClient() {
		client.last.heard = from
	}
}

// acknowledged opens the windows that the success of an operation of a client opens on its server.
func (w *World) acknowledged(client *process, input any) {
	w.hear(client)
	n := w.node(client.last.heard)
	if n == nil || n.machine == nil || w.now < w.cfg.WaitsFrom || w.cfg.Writes != nil && !w.cfg.Writes(input) {
		return
	}
	open := func(n *process, window windowSet) {
		w.lookAt(n, func(s *watch) bool { return s.in == nil && s.window == window })
	}
	open(n, windowAcknowledged)
	if _, shows := n.machine.(Leader); shows {
		leader, ok := w.View().Leader()
		if !ok || w.serving != (incarnation{}) {
			return
		}
		n = w.node(leader) // it was elected before triggers counted
	}
	if serving := (incarnation{n.id, n.life}); w.serving != serving {
		w.serving = serving
		open(n, windowTookOver)
	}
}

// openWindows adds the windows that the effects of the current step open.
func (w *World) openWindows(n *process) {
	replies := n.last.heldReplies
	for i := range w.out.list {
		switch f := &w.out.list[i]; {
		case f.Msg != nil:
			if f.To.IsClient() {
				replies++
			}
			if f.Kind != EffectSendSafe && n.disk.pendingWrites() {
				n.last.windows |= windowSentUnsynced
			}
		case writes(*f):
			n.last.windows |= windowWrote
		}
	}
	n.last.heldReplies = 0
	for i := range n.storage.outbox {
		if n.storage.outbox[i].to.IsClient() {
			n.last.heldReplies++
		}
	}
	if replies > n.last.heldReplies {
		n.last.windows |= windowReplied
	}
}

// followLeader compares the reign and the role of n with those before the step, and records the marks that follow.
func (w *World) followLeader(n *process, l Leader) {
	before := n.last
	reign, leads := l.Reign()
	n.last.reign, n.last.leads = reign, leads
	if reign > before.reign && w.event.Kind != Start {
		n.last.windows |= windowReignRaised
	}
	elected := leads && (!before.leads || reign != before.reign)
	if elected && w.now >= w.cfg.WaitsFrom {
		n.last.windows |= windowTookOver
		w.serving = incarnation{n.id, n.life}
	}
	switch {
	case !w.cfg.LeaderMarks:
	case elected && !w.ownMarks.elected:
		w.mark(n.id, MarkLeaderElected)
	case !leads && before.leads && !w.ownMarks.steppedDown:
		w.mark(n.id, MarkLeaderSteppedDown)
	}
}

// add notes that a machine has recorded the mark with the given name.
func (m *ownMarks) add(name string) {
	m.elected = m.elected || name == MarkLeaderElected
	m.steppedDown = m.steppedDown || name == MarkLeaderSteppedDown
}
