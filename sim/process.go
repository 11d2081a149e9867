package sim

import "time"

// process is one node as the world sees it: its machine, if it runs, and what surrounds it. The fields that
// each step reads come first, so that they share cache lines.
type process struct {
	id      NodeID
	machine Machine // nil while the node is down
	// life numbers the incarnations from 1 and is what pending entries are matched with; a crash ends it.
	life uint32
	// revisits holds the observers that have asked for the next step.
	revisits observerSet
	// starting is true from the decision to start the node until its Start event.
	starting bool
	// isAwaited is set while its first start waits for faults; see Config.NeedsProcess.
	isAwaited bool
	paused    bool
	// busy says that the last step still goes on; stepMin and stepMax bound how long steps do.
	busy bool
	// blocked says that the process waits for its running sync, see DiskProfile.SyncBlocks.
	blocked          bool
	stepMin, stepMax time.Duration
	// external is the machine while it is an attached [External].
	external External
	clock    clock

	// dark says that the node went down by a loss of power, so that not even its operating system answers.
	dark bool
	// stalled is the time at which the last item arrives that is on its way through a channel of the node for at least
	// stallMin.
	stalled Time
	// late is the time at which the last datagram arrived that was late, see isLate.
	late Time
	// faultyAt is the last time at which the node was recorded as faulty.
	faultyAt Time
	// doomed says that the process ends in the middle of its next step that writes, and doom how.
	doomed bool
	doom   PowerLoss
	// stalls holds the indexes in Result.Stalls of the goroutines that are stalled; see [Control.Stall].
	stalls []int
	// lastingStalls holds the slow starts, and the stalls with AcrossRestarts that have not happened yet.
	lastingStalls []Stalled
	// dead says that the node never starts again.
	dead bool
	// endedByFault is the result of [View.DownByFault] while the node is down.
	endedByFault bool
	// isDamaged is set from a fault that damages its files until their repair.
	isDamaged bool
	// replaced counts the machines that had the name of the node before.
	replaced int
	// wipes counts the wipes of its disk under Config.ServerFile.
	wipes int
	// config is the last file with File.Rewrite that the node has got, or nil.
	config *File
	// backlog is what became due during a pause, or while the node was busy.
	backlog []pending
	last    lastStep

	// clockAtStart is how the clocks were configured.
	clockAtStart ClockProfile
	timers       [MaxTimers]timer

	taskMin, taskMax time.Duration

	disk    Disk
	profile DiskProfile
	filling filling
	holders [propertyStall - propertyDown]holder
	storage nodeStorage

	// open is the index in the history of the client's open operation, -1 for none; processNumber is the
	// number under which it calls, -1 before the first call and after an unknown outcome.
	open          int
	processNumber int
	// volume is the file system that an [External] has mounted.
	volume Volume

	diskEffects diskEffects
	// delayedUntil is the result of [View.DelayedUntil] for the node.
	delayedUntil Time
}

// timer is one timer of a node. At most one pending entry stands for it: setting it later than that entry
// leaves the entry, which then finds that it is early and goes back into the queue.
type timer struct {
	set bool
	// generation is that of the valid entry.
	generation uint32
	// deadline is when it runs out, on the node's monotonic clock.
	deadline Time
	// queued is the true time of its valid entry, Never if there is none.
	queued Time
}

// resetNodes makes every node as it is before the run.
func (w *World) resetNodes() {
	n := w.cfg.Servers + w.cfg.Clients + w.cfg.Dependencies
	for len(w.nodes) < n {
		w.nodes = append(w.nodes, process{})
	}
	w.nodes = w.nodes[:n]
	w.ids = w.ids[:0]
	for i := range w.nodes {
		id := Server(i + 1)
		if first := n - w.cfg.Dependencies; i >= first {
			id = Dependency(i + 1 - first)
		} else if i >= w.cfg.Servers {
			id = Client(i + 1 - w.cfg.Servers)
		}
		w.ids = append(w.ids, id)
		w.nodes[i].reset(id, &w.cfg)
	}
}

// reset makes n a node that is about to start for the first time. It keeps the memory of its backlog and its storage.
func (n *process) reset(id NodeID, c *Config) {
	*n = process{
		id: id, life: 1, starting: true, open: -1, processNumber: -1,
		taskMin: c.TaskMin, taskMax: c.TaskMax, profile: c.Disk,
		backlog: n.backlog[:0], disk: n.disk, storage: n.storage,
	}
	n.clearTimers()

	n.disk.reset(c.Disk)
	n.fill(&n.profile, 0)
	n.storage.reset()
	n.storage.acked = 0
	if int(id) <= len(c.Files) {
		for _, f := range c.Files[id.Number()-1] {
			n.put(&f)
		}
	}

	if c.Clock != nil {
		n.clockAtStart = c.Clock(id)
	}
	n.clock.reset(n.clockAtStart)
}

func (n *process) clearTimers() {
	for i := range n.timers {
		t := &n.timers[i]
		t.set = false
		t.queued = Never
		t.generation++
	}
}

// at returns the place of id in w.nodes, or -1 if there is no such node.
func (w *World) at(id NodeID) int {
	switch {
	case int(id) <= w.cfg.Servers:
		return int(id) - 1
	case uint(id-clientBit-1) < uint(w.cfg.Clients):
		return w.cfg.Servers + int(id-clientBit-1)
	case uint(id-lastClient-1) < uint(w.cfg.Dependencies):
		return len(w.nodes) - w.cfg.Dependencies + int(id-lastClient-1)
	}
	return -1
}

// node returns the process of id, or nil if there is no such node.
func (w *World) node(id NodeID) *process {
	if i := w.at(id); i >= 0 {
		return &w.nodes[i]
	}
	return nil
}

// start makes the machine of n, which is about to be stepped with Start.
func (n *process) start(w *World) {
	n.starting = false
	n.faultyAt = w.now
	if n.id.IsClient() && !n.id.IsDependency() {
		n.machine = w.cfg.NewClient(n.id)
	} else {
		n.machine = w.cfg.NewServer(n.id)
	}
	if n.external, _ = n.machine.(External); n.external != nil {
		n.external.Attach(Host{w, n})
		n.prepareLastingStalls()
	}
}

// end throws away the machine of n and everything that was meant for it.
func (w *World) end(n *process) {
	n.rewriteConfig(w.cfg.ServerFile)
	n.machine = nil
	n.starting = false
	n.isAwaited = false
	n.paused = false
	n.busy = false
	n.blocked = false
	n.doomed = false
	n.detach()
	n.life++
	w.crashStalls(n)
	n.clearTimers()
	w.leaveStates(n)
	n.storage.reset()
	n.diskEffects.endSync(w.now)
	n.delayedUntil = min(n.delayedUntil, w.now)
	if n.open >= 0 { // nobody will ever know the outcome
		n.open = -1
		n.processNumber = -1
	}
	for i := range n.backlog {
		if n.backlog[i].kind == pendArrived {
			w.drop(&n.backlog[i], "down")
		}
	}
	n.backlog = n.backlog[:0]
}

// losePower lets loss decide about the un-synced writes of n.
func (w *World) losePower(n *process, loss PowerLoss) {
	files := w.files(n)
	files.LosePower(loss)
	n.storage.settled(&n.disk)
	if f, ok := files.(interface{ Undid() bool }); ok && f.Undid() && !n.id.IsClient() {
		w.result.LossyOutages++
	}
}

// crash ends the process n and lets loss decide about its un-synced writes.
func (w *World) crash(n *process, loss PowerLoss) {
	if n.machine == nil && !n.starting {
		if loss != (PowerLoss{}) && !n.dark { // its machine stops, too
			n.dark = true
			w.losePower(n, loss)
		}
		return
	}
	w.end(n)
	n.endedByFault = true
	delete(w.claims, Property{propertyPause, Touch{From: n.id}})
	if loss != (PowerLoss{}) {
		w.losePower(n, loss)
	}
	w.crashChannels(n, loss == (PowerLoss{}))
	w.event = Event{Kind: Crashed}
	w.tell(n.id, nil)
}

// exit ends the process n at its own wish.
func (w *World) exit(n *process) {
	outlived := w.diskFaultOutlived(n)
	w.end(n)
	n.endedByFault = (w.event.Kind == WriteFailed || w.event.Kind == SyncFailed) && n.profile != w.cfg.Disk
	w.crashChannels(n, true)
	w.event = Event{Kind: Crashed}
	w.tell(n.id, nil)
	if outlived {
		w.restart(n)
	}
}

// tell counts the event w.event, which no machine sees, and shows it to the observers and the trace.
func (w *World) tell(node NodeID, a Action) {
	sum := Digest(0)
	if a != nil && !w.cfg.NoDigest {
		sum = w.faultSum(a)
	}
	w.begin(node, w.event.Kind, sum)
	w.info.Action = a
	if w.result.Stop == 0 {
		w.observe(AllTopics, 0)
	}
	if w.cfg.Trace != nil {
		w.traceStep()
	}
}

// restart starts n, which is down, with what its disk holds.
func (w *World) restart(n *process) {
	if n.machine != nil || n.starting || n.dead {
		return
	}
	n.starting = true
	n.dark = false
	w.schedule(w.now, &pending{kind: pendStart, dest: uint16(w.at(n.id)), life: n.life})
}

// resume lets n handle, in a burst, what became due while it was paused.
func (w *World) resume(n *process) {
	if !n.paused {
		return
	}
	n.paused = false
	if !n.waits() {
		w.catchUp(n)
	}
}

// catchUp lets n handle what has waited for it.
func (w *World) catchUp(n *process) {
	for i := range n.backlog {
		w.schedule(w.now, &n.backlog[i])
	}
	n.backlog = n.backlog[:0]
	w.requeueTimers(n)
	w.moveStalled(n.id, 0)
}

// setTimer draws when the timer runs out and makes sure that an entry stands for it.
func (w *World) setTimer(n *process, f *Effect) {
	lo, hi := time.Duration(f.Min), time.Duration(f.Max)
	delay := lo
	if lo < hi {
		delay = w.chooser.Span(Key{DecideTimer, n.id, NodeID(f.Timer)}, lo, hi)
	}
	t := &n.timers[f.Timer]
	t.set = true
	t.deadline = n.clock.monotonic(w.now).Add(min(delay, time.Duration(2*MaxTime)))
	w.queueTimer(n, f.Timer)
}

// queueTimer makes sure that an entry no later than its deadline stands for the timer.
func (w *World) queueTimer(n *process, id TimerID) {
	t := &n.timers[id]
	due := n.clock.when(t.deadline, w.now)
	if due >= t.queued {
		return
	}
	t.generation++
	t.queued = due
	w.schedule(due, &pending{kind: pendTimer, dest: uint16(w.at(n.id)), life: n.life,
		aux: t.generation, id: uint8(id)})
}

// requeueTimers derives anew when the timers of n run out, after a change of its clock or a pause.
func (w *World) requeueTimers(n *process) {
	for i := range n.timers {
		if t := &n.timers[i]; t.set {
			t.queued = Never
			w.queueTimer(n, TimerID(i))
		}
	}
}

// timerDue reports whether the timer that p stands for runs out now. If it is set for later, it goes back
// into the queue.
func (w *World) timerDue(p *pending) bool {
	n := &w.nodes[p.dest]
	t := &n.timers[p.id]
	if p.aux != t.generation {
		return false
	}
	if t.set && n.clock.monotonic(w.now) >= t.deadline {
		return true
	}
	t.queued = Never
	if t.set {
		w.queueTimer(n, TimerID(p.id))
	}
	return false
}

// runTask queues the task of n.
func (w *World) runTask(n *process, id TaskID) {
	delay := w.span(DecideTask, n.id, NodeID(id), n.taskMin, n.taskMax)
	w.noteWork(n, delay, max(w.cfg.TaskMin, w.cfg.TaskMax))
	w.schedule(w.now.Add(delay), &pending{kind: pendTask, dest: uint16(w.at(n.id)), life: n.life, id: uint8(id)})
}
