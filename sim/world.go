package sim

import (
	"cmp"
	"math"
)

// World is one run in progress: the nodes, what connects them, and what is scheduled. It is used from one
// goroutine. Most callers only need [Run].
type World struct {
	cfg       Config
	chooser   Chooser
	maxEvents uint64

	now   Time
	queue queue
	// instant holds the slots of what is due now, in order of insertion, while there is more than one.
	instant []uint32
	// lasting is the number of entries at the beginning of instant that are known to stay due until they are chosen.
	lasting int
	// flying is where dropFlying gathers slots. It is no part of the state.
	flying []uint32

	nodes []process // servers, then clients
	ids   []NodeID  // of nodes
	links []link    // from node × to node
	rules []rule
	holds holds
	// hasStopped is set if a hold has stopped a message since the last call of StepBefore began.
	hasStopped bool
	channels   []channel
	triggers   []trigger
	watches    []watch
	// markWaits lists the triggers that wait for a mark, in rising order. dormant lists those that will wait for a mark
	// or a state, by their Trigger.Since.
	markWaits, dormant []int
	ownMarks           ownMarks
	// serving is the server that has last taken over; see StateTookOver.
	serving incarnation
	storage storage
	backups []backup

	// What the step in progress is about.
	event    Event
	info     StepInfo
	out      Effects
	stepping bool
	audience audience
	// subscribed holds the topics of the observer that is running.
	subscribed Topics
	// arriving is the digest, made when it was sent, of the message that the event brings.
	arriving Digest
	// sending is the event for which messages are being sent, cause the one that sent what the event at hand brings;
	// traces want to know.
	sending, cause uint32
	// lastMsg is the last message that was sent, and lastSum its digest: a broadcast sends one message several times.
	lastMsg Message
	lastSum Digest
	// acts records the current fault, if a trace or Control.Record needs it.
	acts []Act
	// aims holds the roles of the current fault, and pastAims those of the earlier ones, the latest last. lineAims has
	// the earlier ones by the texts of their faults. No list has an aim twice.
	aims, pastAims []aim
	lineAims       map[string][]aim
	// hitFiles lists the files that a pattern in the current fault has meant.
	hitFiles []hitFile
	// applying is the fault that is being applied. hasActed and hasHeld describe the latest one; see holders.go.
	applying          holder
	hasActed, hasHeld bool
	// claims holds the changes that will end by themselves, and begun the current fault if it has such; see timed.go.
	claims map[Property][]claim
	begun  *timedFault
	// postponed lists the faults that are due now but wait for their turn, in order; see firstWritten.
	postponed []uint32
	// holdsStarts is set while the first starts wait for such faults.
	holdsStarts bool
	// sums are the digests of the messages of the step's effects, by their places.
	sums []Digest
	// kinds caches the digests of message kinds, indexed by the length of the kind's name.
	kinds [32]kindSum
	// mask is nil if the digest covers all texts in full.
	mask digestMask

	// stable is set by Stabilize.
	stable bool
	// deferred lists the events after the limit; see Config.KeepBeyondLimit.
	deferred []deferredEvent
	// beyond says that something was due only after the limit.
	beyond   bool
	askUntil bool
	// hasCalled is set while the action that was just applied is a call; see Order.IsCall.
	hasCalled bool
	processes int // process numbers given to clients
	result    Result
}

// Run makes the world that c describes, runs it to its end and returns what it leaves. It panics if c is
// not valid, with a message that says why.
func Run(c Config) *Result {
	w := NewWorld(c)
	defer w.Close()
	return w.Run()
}

// NewWorld returns the world that c describes, before its first event. It panics if c is not valid.
func NewWorld(c Config) *World {
	w := &World{}
	w.Reset(c)
	return w
}

// Reset makes w the world that c describes, before its first event, and keeps its memory: many short runs
// go faster in one world. Results that w has returned stay as they are. It panics if c is not valid.
func (w *World) Reset(c Config) {
	c.check()
	w.Close()
	c.Checkpoint = cmp.Or(c.Checkpoint, DefaultCheckpoint)
	w.cfg = c
	c.Moments.reset()
	w.chooser = c.Chooser
	w.maxEvents = c.MaxEvents
	if c.MaxEvents == 0 {
		w.maxEvents = math.MaxUint64
	}
	w.now = 0
	w.beyond = false
	w.askUntil = false
	w.processes = 0
	w.stable = false
	w.deferred = nil
	w.queue.reset()
	w.instant = w.instant[:0]
	w.lasting = 0
	w.info = StepInfo{Event: &w.event}
	w.audience.reset(len(c.Observers))
	w.mask = maskAmong(c.Observers)
	w.out.Reset()
	w.out.tracing = c.Trace != nil
	w.lastMsg = nil
	w.lastSum = 0
	w.result = Result{
		History: w.result.History[:0], Reached: w.result.Reached[:0],
		Applied: w.result.Applied[:0], Checkpoints: w.result.Checkpoints[:0],
	}
	w.storage.reset()
	w.resetNodes()
	w.resetNetwork()
	w.planFaults()
	w.planStarts()
}

// check panics if c cannot be run.
func (c *Config) check() {
	switch {
	case c.Servers < 0 || c.Clients < 0 || c.Servers+c.Clients >= int(clientBit):
		panic("sim: Config: the numbers of servers and clients must be between 0 and 32,767")
	case c.Dependencies < 0 || c.Dependencies > MaxDependencies || Client(c.Clients) > lastClient:
		panic("sim: Config: there are ids for 32 dependencies and 32,735 clients")
	case c.Servers+c.Dependencies > 0 && c.NewServer == nil || c.Clients > 0 && c.NewClient == nil:
		panic("sim: Config: NewServer and NewClient are needed for the nodes that exist")
	case c.Chooser == nil:
		panic("sim: Config: a Chooser is needed")
	case c.Limit <= 0 || c.Limit > MaxTime:
		panic("sim: Config: Limit must be positive and at most MaxTime")
	}
	for _, p := range c.Faults {
		if p.When.State != "" && c.state(p.When.State) == nil && windowNamed(p.When.State) == 0 {
			panic("sim: Config: nobody knows the state " + p.When.State)
		}
	}
}

// Run runs w to its end and returns what it leaves.
func (w *World) Run() *Result {
	w.advance(math.MaxUint64)
	return w.Result()
}

// Extend lets a run that has come to its bound on events go on, by Run or Step, until it has had maxEvents in all. What
// happens in it does not depend on where it was interrupted. It changes nothing if the run ended otherwise.
func (w *World) Extend(maxEvents uint64) {
	if w.result.Stop == StopEvents && maxEvents > w.maxEvents {
		w.maxEvents = maxEvents
		w.result.Stop = 0
	}
}

// Result returns a copy of what the run has left so far.
func (w *World) Result() *Result {
	r := w.result
	r.End = w.now
	r.Holds = w.holds.faults()
	r.History = append([]Op(nil), r.History...)
	r.Reached = append([]Reached(nil), r.Reached...)
	r.Applied = append([]AppliedFault(nil), r.Applied...)
	r.Checkpoints = append([]Digest(nil), r.Checkpoints...)
	return &r
}

// View returns the view of w as it is between two events.
func (w *World) View() View { return View{w} }

// Step handles the next event, and reports whether the run goes on. A message that is lost is no event.
func (w *World) Step() (running bool) {
	w.advance(w.result.Events + 1)
	return w.result.Stop == 0
}

// Advance handles up to the given number of events, and reports whether the run goes on.
func (w *World) Advance(events uint64) (running bool) {
	w.advance(w.result.Events + min(events, math.MaxUint64-w.result.Events))
	return w.result.Stop == 0
}

// advance handles events until the run has ended or has had so many.
func (w *World) advance(until uint64) { w.advanceBefore(until, Never) }

// advanceBefore is advance for the events that are due before the time end.
func (w *World) advanceBefore(until uint64, end Time) {
	returned := false
	defer w.recoverMachine()
	defer w.recoverCheck(&returned)
	for w.result.Events < until && w.result.Stop == 0 {
		// Time jumps to the next event, so an idle hour costs nothing.
		slot, ok := w.next(end)
		if !ok {
			if end == Never {
				w.finish()
			}
			break
		}
		p := w.queue.slab[slot]
		w.queue.release(slot)
		if w.cfg.Moments != nil {
			w.noteDue(&p)
		}
		w.handle(&p)
		if w.result.Events >= w.maxEvents && w.result.Stop == 0 {
			w.result.Stop = StopEvents
		}
	}
	returned = true
}

// finish ends a run for which nothing is scheduled any more.
func (w *World) finish() {
	w.result.Stop = StopQuiet
	if w.beyond {
		w.result.Stop = StopLimit
		w.now = w.cfg.Limit
	}
}

// schedule plans p for the instant at, or for now if that has passed.
func (w *World) schedule(at Time, p *pending) {
	at = max(at, w.now)
	switch {
	case at > w.cfg.Limit:
		w.beyond = true
		if w.cfg.KeepBeyondLimit {
			w.deferred = append(w.deferred, deferredEvent{at, *p})
		}
	case at == w.now:
		w.instant = append(w.instant, w.queue.store(p))
	default:
		w.queue.push(at, w.queue.store(p))
	}
}

// next takes what is due next out of the schedule and moves now there. Among several things due at one
// instant the chooser chooses; choice 0 is the one that was scheduled first. This one rule holds for every
// chooser, so that a recorded run and its replay ask the same questions. It does not move now to end or beyond.
func (w *World) next(end Time) (slot uint32, ok bool) {
	for {
		if len(w.postponed) > 0 && len(w.instant) == 0 {
			return w.queue.store(&pending{kind: pendFault, aux: w.takePostponed()}), true
		}
		if len(w.instant) == 0 {
			first := w.queue.first()
			if first >= end || w.hasStopped && end != Never {
				return 0, false
			}
			w.now = first
			slot := w.queue.pop()
			if w.queue.first() != first {
				if w.settle(slot) {
					return slot, true
				}
				continue
			}
			w.gather(slot)
		} else if len(w.instant) == 1 && w.lasting == 0 {
			slot := w.instant[0]
			w.instant = w.instant[:0]
			if w.settle(slot) {
				return slot, true
			}
			continue
		}
		w.settleInstant()
		if n := len(w.instant); n > 0 {
			i := 0
			if n > 1 {
				i = w.chooser.Index(Key{Decision: DecideTie, From: NodeID(w.queue.slab[w.instant[0]].dest)}, n)
			}
			if i < w.lasting {
				w.lasting--
			}
			slot := w.instant[i]
			w.instant = append(w.instant[:i], w.instant[i+1:]...)
			return slot, true
		}
	}
}

// gather collects slot and everything else that is due now.
func (w *World) gather(slot uint32) {
	w.instant = append(w.instant, slot)
	for w.queue.first() == w.now {
		w.instant = append(w.instant, w.queue.pop())
	}
}

// settleInstant drops from the instant what is not due after all, so that no choice is asked about it. The faults and
// datagrams at its beginning stay due and are passed over: else n of them, as after a heal that ends a hold, would take
// time proportional to n².
func (w *World) settleInstant() {
	kept := w.instant[:w.lasting]
	for _, slot := range w.instant[w.lasting:] {
		if !w.settle(slot) {
			continue
		}
		if kind := w.queue.slab[slot].kind; len(kept) == w.lasting && (kind == pendFault || kind == pendDatagram) {
			w.lasting++
		}
		kept = append(kept, slot)
	}
	w.instant = kept
}

// settle reports whether the entry in slot is really due. If not, it is released: the incarnation that it
// was meant for is gone, it was cancelled, or its timer has been set anew, for which it may be scheduled
// again.
func (w *World) settle(slot uint32) bool {
	p := &w.queue.slab[slot]
	due := p.kind != pendNothing
	if p.life != 0 && w.nodes[p.dest].life != p.life {
		due = false
	}
	if due && p.kind == pendTimer {
		due = w.timerDue(p)
	}
	if !due {
		w.queue.release(slot)
	}
	return due
}

// handle carries out the next scheduled item. A fault changes the world, and anything else becomes an event of a node.
func (w *World) handle(p *pending) {
	w.cause = 0
	// The fate of a message is decided when it arrives. So a partition also stalls a channel, and drops the datagrams
	// in flight (TestCutDropsWhatIsInFlight).
	switch p.kind {
	case pendFault:
		w.applyFault(int(w.firstWritten(p.aux)))
		w.releaseStarts()
		return
	case pendStall:
		w.tellStall(p)
		return
	case pendBackup:
		w.makeBackup(int(p.aux))
		return
	case pendDatagram:
		if !w.arrive(p) {
			return
		}
		p.kind = pendArrived
	case pendStream:
		if !w.streamArrives(p) {
			return
		}
	}

	n := &w.nodes[p.dest]
	if p.kind == pendIdle {
		w.idle(n)
		return
	}

	// A paused or busy node loses nothing: it gets these events in a burst when it continues. One that was paused
	// before its start takes that one step, since it would otherwise look like a node that is down.
	if n.waits() && p.kind != pendStart && !w.unblocks(n, p) {
		if p.kind == pendTimer {
			n.timers[p.id].queued = Never // resume looks at the timers again
			return
		}
		n.backlog = append(n.backlog, *p)
		return
	}

	if !w.present(n, p) {
		return
	}
	w.step(n)

	if len(w.watches) > 0 {
		w.lookAtStates(n)
	}
	if n.stepMax > 0 {
		w.occupy(n)
	}

	if (w.askUntil || w.result.Events%untilEvery == 0) && w.result.Stop == 0 {
		w.askUntil = false
		if w.cfg.Until != nil && w.cfg.Until(View{w}) {
			w.result.Stop = StopUntil
		}
	}
}

// present fills in w.event with what n is told by p. It returns false if there is nothing to tell.
func (w *World) present(n *process, p *pending) bool {
	ev := &w.event
	*ev = Event{From: p.from}
	w.arriving = 0
	switch p.kind {
	case pendStart:
		ev.Kind = Start
		ev.Disk = &n.disk
		ev.Joins = n.replaced > 0
		n.disk.open()
		n.start(w)
	case pendArrived:
		if n.machine == nil {
			w.drop(p, "down")
			w.refuseDatagram(n, p)
			return false
		}
		w.cause = p.aux
		w.received(p, ev)
	case pendTimer:
		ev.Kind = Timeout
		ev.Timer = TimerID(p.id)
		n.timers[p.id].set = false
		n.timers[p.id].queued = Never
	case pendTask:
		ev.Kind = TaskRun
		ev.Task = TaskID(p.id)
	case pendSyncDone:
		return !n.hangs() && !n.holdBack(p.kind) && w.syncDone(n, ev)
	case pendAnswer:
		if n.holdBack(p.kind) {
			return false
		}
		w.nextAnswer(n, ev)
	case pendReadDone:
		w.readDone(n, p, ev)
	case pendWriteFail:
		w.writeFailTold(n, p, ev)
	case pendReset, pendBroken, pendDialTimeout:
		if !w.resetArrives(p) {
			return false
		}
		w.news(p, ev)
	case pendNews:
		w.news(p, ev)
	}
	return true
}
